package io.pontoon.router.pipeline;

import io.pontoon.common.command.Calls;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.request.Request;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes the reads of one {@link ReadRun} that need linked keys, without locks. Each is executed
 * as several rounds of plain reads, which carry the group's log index as it was known when the run
 * was sent. If no key has changed after that index, the reply is a consistent snapshot of that
 * moment.
 */
@NullMarked
final class LinkedReads {
  private final ClusterClient cluster;
  private final RouteTable routes;

  /** The known log index of each group, in the order of {@link RouteTable#groups}. */
  private final long[] indexes;

  /** Must be created in the turn of the loop in which the run is sent. */
  LinkedReads(ClusterClient cluster) {
    this.cluster = cluster;
    this.routes = cluster.table();
    this.indexes = Arrays.stream(routes.groups()).mapToLong(this::knownIndex).toArray();
  }

  private long knownIndex(int group) {
    GroupLink link = cluster.link(group);
    return link == null ? 0 : link.knownIndex();
  }

  /**
   * {@code sink} gets the reply, or {@link ReplySink#onMoved} if a key has changed or moved.
   *
   * @param links those that the group's refusal has carried; null if there are none, or if the key
   *     may have changed since the run was sent
   */
  void run(Request request, byte @Nullable [] links, ReplySink sink) {
    Calls calls = (spec, args, _, then) -> call(request, spec, args, new Marked(then, sink));
    Consumer<byte[]> done = reply -> sink.onReply(reply, 0, reply.length);
    if (links != null && routes.map().effectiveVersion() >= ClusterVersion.REFUSED_WITH_LINKS) {
      LinkedCommands.resume(calls, request.spec(), request.args(), links, done);
    } else {
      LinkedCommands.run(calls, request.spec(), request.args(), true, done);
    }
  }

  private void call(Request request, CommandSpec spec, Args args, ReplySink sink) {
    if (cluster.table().slotsEpoch() != routes.slotsEpoch()) {
      sink.onMoved();
      return;
    }
    int group = routes.groupOf(args.bytes(spec.firstKey() - 1));
    long since = indexes[Arrays.binarySearch(routes.groups(), group)];
    String refused = request.session().readSince(cluster.link(group), spec, args, sink, since);
    if (refused != null) {
      sink.onError(Failure.of(refused));
    }
  }

  /** Receives the reply to one call. */
  private record Marked(Consumer<byte[]> then, ReplySink whole) implements ReplySink {
    @Override
    public Timing timing() {
      return whole.timing();
    }

    @Override
    public void onUnchanged(byte[] from, int offset, int length, long moment) {
      then.accept(Arrays.copyOfRange(from, offset, offset + length));
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      whole.onMoved();
    }

    @Override
    public void onError(Failure failure) {
      whole.onError(failure);
    }
  }
}
