package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.router.cluster.group.LargeLimits;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LongReply long replies} that one loop fetches from nodes. Each waits until the router
 * has heap for it, and arrives a few pieces at a time, so that other replies pass between them.
 */
@NullMarked
final class Downloads {
  private static final int WINDOW = 4 * LongReply.PIECE_BYTES;

  /**
   * While a reply waits for free heap in the router, the router requests it again at this interval.
   * Otherwise the node that holds the reply would discard it.
   */
  private static final long KEEP_NANOS = 1_000_000_000L;

  /** The longest wait for heap, in multiples of the deadline. */
  private static final int WAITS_DEADLINES = 6;

  private static final byte[] NOT_YET = {};

  private final ClusterClient cluster;
  private final List<Download> downloads = new ArrayList<>();

  private static final class Download {
    final Signal.InPieces reply;
    final ReplySource source;
    final ReplySink sink;
    final long began;
    long heardAt;
    long keptAt;

    /** The array for the reply; null until heap is reserved for it. */
    @Nullable CompletableFuture<byte[]> room;

    byte[] bytes = NOT_YET;
    int asked;
    int received;

    Download(Signal.InPieces reply, ReplySource source, ReplySink sink, long now) {
      this.reply = reply;
      this.source = source;
      this.sink = sink;
      this.began = now;
      this.heardAt = now;
      this.keptAt = now;
    }

    /**
     * The bytes of heap to reserve for the reply. A reply with many elements counts several times,
     * because it may be copied while it is combined with other replies.
     */
    long heap() {
      return (long) reply.length() * (reply.isString() || sink.passesOn() ? 1 : LargeLimits.COPIES);
    }
  }

  Downloads(ClusterClient cluster) {
    this.cluster = cluster;
  }

  /** Fetches a reply from the replica whose batch is being delivered. */
  void add(Signal.InPieces reply, ReplySink sink, long now) {
    Download download = new Download(reply, cluster.replySource().copy(), sink, now);
    downloads.add(download);
    begin(download, now);
  }

  private void begin(Download download, long now) {
    LargeLimits limits = cluster.large();
    if (download.room == null && limits.take(download.heap())) {
      download.room = LargeLimits.allocate(download.reply.length());
    }
    if (download.room != null && download.room.isDone()) {
      download.bytes = download.room.join();
      download.heardAt = cluster.now();
      ask(download);
    } else if (!limits.couldTake(download.heap())
        || now - download.began > WAITS_DEADLINES * cluster.deadline()) {
      fail(download, limits.refusal(download.heap()));
    } else if (now - download.keptAt > KEEP_NANOS) {
      download.keptAt = now;
      fetch(download, 0, 0);
    }
  }

  private void ask(Download download) {
    int end = (int) Math.min(download.bytes.length, (long) download.received + WINDOW);
    while (download.asked < end) {
      int count = Math.min(LongReply.PIECE_BYTES, download.bytes.length - download.asked);
      fetch(download, download.asked, count);
      download.asked += count;
    }
  }

  private void fetch(Download download, int offset, int count) {
    NodeLink node = cluster.nodes().find(download.source.node());
    if (node != null) {
      node.fetch(download.source.group(), download.reply.id(), offset, count);
    }
  }

  /** Handles the body of a {@code REPLY_PIECE} frame. */
  void onPiece(int node, ByteBuf body, long now) {
    LongReply.Piece piece = LongReply.Piece.read(body);
    Download download = find(node, piece);
    int offset = piece.offset();
    int count = body.readableBytes();
    if (download == null) {
      return;
    }
    if (offset == LongReply.GONE) {
      lost(download);
    } else if (offset == download.received && count > 0 && count <= download.asked - offset) {
      body.readBytes(download.bytes, offset, count);
      download.received += count;
      download.heardAt = now;
      ask(download);
      if (download.received == download.bytes.length) {
        deliver(download);
      }
    }
  }

  private @Nullable Download find(int node, LongReply.Piece piece) {
    for (Download each : downloads) {
      if (each.source.node() == node
          && each.source.group() == piece.group()
          && each.reply.id() == piece.id()) {
        return each;
      }
    }
    return null;
  }

  private void deliver(Download download) {
    end(download);
    cluster.replySource().resume(download.source);
    download.sink.onReply(download.bytes, 0, download.bytes.length);
    cluster.replySource().end();
  }

  private void end(Download download) {
    downloads.remove(download);
    fetch(download, LongReply.GONE, 0);
    if (download.room != null) { // the client's connection accounts for the heap from now on
      cluster.later(() -> cluster.large().giveBack(download.heap()));
    }
  }

  private void lost(Download download) {
    fail(download, "TRYAGAIN the reply to this read was lost; send it again");
  }

  private void fail(Download download, String ofRead) {
    end(download);
    download.sink.onError(
        Failure.of(
            download.reply.ofWrite()
                ? "INDETERMINATE the command was executed, but its reply of "
                    + download.reply.length()
                    + " bytes was lost or does not fit the router's heap (-Xmx)"
                : ofRead));
  }

  void onNodeDown(int node) {
    downloads.stream().filter(each -> each.source.node() == node).toList().forEach(this::lost);
  }

  /** Returns whether any reply is still being fetched. */
  boolean onTimer(long now) {
    if (downloads.isEmpty()) {
      return false;
    }
    for (Download each : List.copyOf(downloads)) {
      if (each.bytes.length == 0) {
        begin(each, now);
      } else if (cluster.transfers().isPaused(each.source.node(), now)) {
        each.heardAt = now;
      } else if (now - each.heardAt > cluster.deadline()) {
        lost(each);
      }
    }
    return !downloads.isEmpty();
  }
}
