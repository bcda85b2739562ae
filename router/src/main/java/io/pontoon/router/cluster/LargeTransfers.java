package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One event loop's uploads of large commands and downloads of long replies. */
@NullMarked
public final class LargeTransfers {
  final Downloads downloads;
  private final PeerPauses pauses = new PeerPauses();
  private final ClusterClient cluster;
  private final Randomness randomness;
  private final Runnable wake;
  private int inlineLimit = LongReply.InlineLimit.NONE;

  LargeTransfers(ClusterClient cluster, Randomness randomness, Runnable wake) {
    this.cluster = cluster;
    this.randomness = randomness;
    this.wake = wake;
    this.downloads = new Downloads(cluster);
  }

  private boolean hasUploads() {
    RouteTable table = cluster.table();
    return table != null && table.map().version() >= ClusterVersion.LARGE_COMMANDS;
  }

  /** Whether the command must be sent by {@link #upload}. */
  public boolean isSplit(Args args) {
    return cluster.large().isSplit(args) && hasUploads();
  }

  /** The error for a command or transaction of this size; null if groups accept it. */
  public @Nullable String sizeRefusal(long bytes) {
    if (bytes <= ClientBatch.COMMAND_MAX) {
      return null;
    }
    if (!hasUploads()) {
      return "ERR the command or transaction is larger than 16 MiB, the limit until UPGRADE FINISH;"
          + " not executed";
    }
    return bytes > UploadHeader.COMMAND_MAX ? UploadHeader.TOO_LARGE : null;
  }

  /**
   * Sends a large command through a group's log in pieces; see {@link Upload}. Returns false, and
   * nothing is done, if the link's queue is full.
   *
   * @param deadline the original deadline if another group has returned the command; otherwise null
   */
  public boolean upload(
      GroupLink link, int id, int flags, Args args, ReplySink sink, @Nullable Long deadline) {
    if (CommandCodec.sizeBound(args) > UploadHeader.COMMAND_MAX) {
      cluster.later(() -> sink.onError(Failure.of(UploadHeader.TOO_LARGE)));
      return true;
    }
    Args own = args.copy();
    own.share();
    MovedCommand.Large command = new MovedCommand.Large(id, flags, own);
    return new Upload(cluster, link, randomness.nextLong(), command, sink, deadline).begin();
  }

  /** The {@link LongReply.InlineLimit} for this loop's connections. */
  int inlineLimit() {
    return inlineLimit;
  }

  /** At the end of a tick: begins downloads, and tells the nodes of a new inline limit. */
  void flush(long now) {
    downloads.admit(now);
    int limit = cluster.large().inlineLimit();
    RouteTable table = cluster.table();
    if (limit != inlineLimit
        && table != null
        && table.map().version() >= ClusterVersion.INLINE_LIMITS) {
      inlineLimit = limit;
      for (NodeLink link : cluster.nodes().all()) {
        link.limitInline();
      }
    }
  }

  /** See {@link Downloads#onStuckClient}. */
  public void onStuckClient() {
    downloads.onStuckClient(cluster.now());
  }

  void onPause(int node, PeerPauses.Pause pause) {
    pauses.onPause(node, pause, cluster.now());
  }

  /** Whether the node has announced that it is busy with a large command. */
  boolean isPaused(int node, long now) {
    return pauses.isPaused(node, now);
  }

  void onReplyPiece(int node, ByteBuf body) {
    wake.run();
    downloads.onPiece(node, body, cluster.now());
  }

  /** Whether a replica of the link's group is busy with a large command. */
  boolean isPaused(GroupLink link, long now) {
    return !pauses.isEmpty() && link.hasReplica(node -> isPaused(node, now));
  }

  void onNodeDown(int node) {
    downloads.onNodeDown(node);
    pauses.onBroken(node);
  }
}
