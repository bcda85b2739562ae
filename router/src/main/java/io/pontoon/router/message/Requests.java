package io.pontoon.router.message;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ClientReads;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.GroupLink;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Sends the internal commands of this package to groups; those for the channels' slot keep their
 * order when it moves. Owned by one loop.
 */
final class Requests {
  /** For commands that are repeated anyway, or need not arrive. */
  static final ReplySink UNHEARD = sink(number -> {}, error -> {});

  /** A command was taken back because some slot has moved; the group is well. */
  private static final Failure MOVED =
      new Failure(Failure.Kind.SLOTS_MOVED, "TRYAGAIN a slot has migrated; not executed");

  private final CommandTable table;
  private final ClusterClient cluster;
  private final MessageLoop loop;
  private final Map<String, CommandSpec> rows = new HashMap<>();
  private final List<Runnable> held = new ArrayList<>();

  Requests(CommandTable table, ClusterClient cluster, MessageLoop loop) {
    this.table = table;
    this.cluster = cluster;
    this.loop = loop;
  }

  /** {@code done} gets the reply if it is a number, else 0; {@code failed} an error. */
  static ReplySink sink(LongConsumer done, Consumer<Failure> failed) {
    return new ReplySink() {
      @Override
      public void onReply(byte[] from, int offset, int length) {

        if (ReplyScan.isError(from, offset)) {
          onError(Failure.ofReply(from, offset));
        } else {
          done.accept(from[offset] == ':' ? ReplyScan.number(from, offset) : 0);
        }
      }

      @Override
      public void onError(Failure failure) {
        failed.accept(failure);
      }

      @Override
      public void onMoved() {
        onError(MOVED);
      }

      @Override
      public boolean isForClient() {
        return false;
      }
    };
  }

  /** Sends a command whose arguments are numbers. */
  void toGroup(int group, String command, ReplySink sink, long... numbers) {
    send(group, command, args(Arrays.stream(numbers).mapToObj(Long::toString).toList()), sink);
  }

  /** Sends a command to the group that has the channels. */
  void toChannels(String command, ChannelKind kind, List<String> words, ReplySink sink) {
    List<String> all = new ArrayList<>(words.size() + 2);
    all.add("");
    all.add(Integer.toString(kind.ordinal()));
    all.addAll(words);
    Args args = args(all);
    held.add(() -> send(cluster.table().groupOf(ChannelKind.SLOT), command, args, sink));
    if (held.size() == 1) {
      release();
    }
  }

  private void release() {
    if (cluster.slotBarrier().isHeld(ChannelKind.SLOT)) {
      cluster.slotBarrier().await(this::release);
      return;
    }
    for (int i = 0; i < held.size(); i++) { // a sink may add more
      held.get(i).run();
    }
    held.clear();
  }

  private void send(int group, String command, Args args, ReplySink sink) {
    loop.wake();
    CommandSpec row = rows.computeIfAbsent(command, table::internal);
    GroupLink link = cluster.link(group);
    if (CommandCodec.sizeBound(args) > ClientBatch.COMMAND_MAX) {
      sink.onError(Failure.of("ERR a pub/sub command may take at most 16 MiB; not executed"));
    } else if (link == null
        || !link.add(row.id(), 0, row.isWrite(), new ClientReads(), args, sink, loop.now())) {
      sink.onError(Failure.busy(group));
    }
  }

  private static Args args(List<String> words) {
    Args args = new Args();
    args.reset(String.join("", words).getBytes(StandardCharsets.ISO_8859_1));
    int at = 0;
    for (String word : words) {
      args.add(at, word.length());
      at += word.length();
    }
    return args;
  }
}
