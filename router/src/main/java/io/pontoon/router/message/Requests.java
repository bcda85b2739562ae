package io.pontoon.router.message;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Sends the internal commands of this package to groups; those for a slot's channels keep their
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

  /** By slot: commands that wait for those sent to its former group. */
  private final Map<Integer, List<Runnable>> held = new HashMap<>();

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

  /** Whether shard channels live in their own slots, by this loop's map. */
  boolean hasShardSlots() {
    return cluster.table().map().version() >= ClusterVersion.SHARD_SLOTS;
  }

  /** The slot that has the subscribers of a name; {@code bySlot}: see {@link #hasShardSlots}. */
  static int slotOf(ChannelKind kind, String name, boolean bySlot) {
    return kind == ChannelKind.SHARD && bySlot
        ? Slots.plain(name.getBytes(StandardCharsets.ISO_8859_1))
        : ChannelKind.SLOT;
  }

  /** The key by which a command names the slot of its channels. */
  static byte[] keyOf(int slot) {
    return slot == ChannelKind.SLOT ? new byte[0] : Slots.keyOf(slot);
  }

  /** Sends a command to the group that has the channels of a slot. */
  void toChannels(int slot, String command, ChannelKind kind, List<String> words, ReplySink sink) {
    List<String> all = new ArrayList<>(words.size() + 2);
    all.add(new String(keyOf(slot), StandardCharsets.ISO_8859_1));
    all.add(Integer.toString(kind.ordinal()));
    all.addAll(words);
    Args args = args(all);
    List<Runnable> queue = held.computeIfAbsent(slot, _ -> new ArrayList<>());
    queue.add(() -> send(cluster.table().groupOf(slot), command, args, sink));
    if (queue.size() == 1) {
      release(slot, queue);
    }
  }

  private void release(int slot, List<Runnable> queue) {
    if (cluster.slotBarrier().isHeld(slot)) {
      cluster.slotBarrier().await(() -> release(slot, queue));
      return;
    }
    for (int i = 0; i < queue.size(); i++) { // a sink may add more
      queue.get(i).run();
    }
    held.remove(slot);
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
