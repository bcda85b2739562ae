package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LongReply long replies} that one loop fetches from nodes. Each waits until its {@link
 * HeldReplies account} has heap for it, and arrives a few pieces at a time, so that other replies
 * pass between them.
 */
@NullMarked
final class Downloads {
  private static final int WINDOW = 4 * LongReply.PIECE_BYTES;

  /**
   * While a reply waits for free heap in the router, the router requests it again at this interval.
   * Otherwise the node that holds the reply would discard it.
   */
  private static final long KEEP_NANOS = 1_000_000_000L;

  /** The longest wait for heap while no queued reply arrives, in multiples of the deadline. */
  private static final int WAITS_DEADLINES = 6;

  /** The downloads count as stalled if no queued reply has made progress for this long. */
  private static final long STALL_NANOS = 1_000_000_000L;

  private static final Failure LOST =
      Failure.of("TRYAGAIN the reply to this read was lost; send it again");

  private static final byte[] NOT_YET = {};

  private final ClusterClient cluster;

  /** All downloads, in the order of their announcements. */
  private final Map<Name, Download> downloads = new LinkedHashMap<>();

  /** Those that have not yet asked for a piece. */
  private final Set<Download> waiting = new LinkedHashSet<>();

  /** When a piece of a reply that had to queue for heap last arrived. */
  private long progressAt = Long.MIN_VALUE;

  /** This loop's part of {@link LargeLimits#isStarved}. */
  private boolean isStarved;

  /** The replies that were announced before this time have waited behind a stuck client. */
  private long stuckAt = Long.MIN_VALUE;

  private record Name(int node, int group, long id) {}

  private static final class Download {
    final Signal.InPieces reply;
    final ReplySource source;
    final ReplySink sink;
    final ReplyConsumer consumer;
    final HeldReplies account;
    final boolean ownsAccount;
    final int round;
    final long began;
    long heardAt;
    long keptAt;
    boolean hasQueued;

    /** The array for the reply; null until heap is reserved for it. */
    @Nullable CompletableFuture<byte[]> room;

    byte[] bytes = NOT_YET;
    int asked;
    int received;

    Download(
        Signal.InPieces reply, ReplySource source, ReplySink sink, LargeLimits limits, long now) {
      this.reply = reply;
      this.source = source;
      this.sink = sink;
      this.consumer = sink.consumer();
      HeldReplies shared = consumer.account();
      this.ownsAccount = shared == null;
      this.account =
          shared != null
              ? shared
              : new HeldReplies(limits, consumer, consumer.copies(reply.isString()));
      this.round = account.announce(reply.length());
      this.began = now;
      this.heardAt = now;
      this.keptAt = now;
    }

    Name name() {
      return new Name(source.node(), source.group(), reply.id());
    }
  }

  Downloads(ClusterClient cluster) {
    this.cluster = cluster;
  }

  /** Fetches a reply from the replica whose batch is being delivered; see {@link #admit}. */
  void add(Signal.InPieces reply, ReplySink sink, long now) {
    ReplySource source = cluster.replySource().copy();
    if (downloads.containsKey(new Name(source.node(), source.group(), reply.id()))) {
      sink.onError(failure(reply, LOST)); // The network has repeated a late reply.
      return;
    }
    Download download = new Download(reply, source, sink, cluster.large(), now);
    downloads.put(download.name(), download);
    waiting.add(download);
    download.consumer.onHeldByNode();
  }

  /**
   * Begins the downloads for which there is heap, and ends those that have waited in vain. Clients
   * with unread replies come last, so that they cannot take all the heap that becomes free.
   */
  void admit(long now) {
    if (waiting.isEmpty() && !isStarved) {
      return;
    }
    List<Download> inOrder = new ArrayList<>(waiting);
    if (waiting.stream().anyMatch(each -> each.began <= stuckAt)) {
      Collections.reverse(inOrder);
    }
    inOrder.sort(Comparator.comparing(each -> each.account.isBehind()));
    boolean isQueueBlocked = false;
    boolean isReaderBlocked = false;
    boolean starves = false;
    for (Download each : inOrder) {
      HeldReplies account = each.account;
      if (!waiting.contains(each)) {
        continue;
      } else if (account.isDiscarded()) {
        fail(each, LOST);
        continue;
      }
      if (!account.isReserved(each.round) && !account.awaitsParts() && account.refusal() == null) {
        each.hasQueued = account.mustQueue();
        boolean isBehind = account.isBehind();
        boolean isStalled = isStalled(each, isQueueBlocked, now) && !(isBehind && isReaderBlocked);
        if ((isStalled || !each.hasQueued || !isQueueBlocked)
            && !account.reserveAnnounced(isStalled)) {
          isQueueBlocked |= each.hasQueued && account.refusal() == null;
          isReaderBlocked |= isQueueBlocked && !isBehind;
          starves |= each.hasQueued && !isBehind && now - each.began > STALL_NANOS;
        }
      }
      proceed(each, now);
    }
    if (starves != isStarved) {
      isStarved = starves;
      cluster.large().starvedChanged(starves);
    }
  }

  /**
   * Called when a client is disconnected for not reading. Those that wait now may be of its kind,
   * and each takes a second to show it. So the newest replies go first until these are gone.
   */
  void onStuckClient(long now) {
    stuckAt = now;
  }

  /**
   * A reply that is not next for its client is fetched early only as a last resort, since it would
   * take the heap for which the earlier replies wait.
   */
  private boolean isStalled(Download download, boolean isQueueBlocked, long now) {
    return (idleNanos(download, now) > STALL_NANOS && (download.hasQueued || !isQueueBlocked))
        || now - download.began > WAITS_DEADLINES / 2 * cluster.deadline();
  }

  private long idleNanos(Download download, long now) {
    return now - Math.max(download.began, progressAt);
  }

  private void proceed(Download download, long now) {
    HeldReplies account = download.account;
    if (account.isReserved(download.round)) {
      if (download.room == null) {
        download.room = LargeLimits.allocate(download.reply.length());
      }
      if (download.room.isDone()) {
        waiting.remove(download);
        download.bytes = download.room.join();
        download.heardAt = cluster.now();
        ask(download);
        return;
      }
    } else {
      // Requests that hold heap and need more may be waiting for each other, so they give up first.
      int deadlines = account.hasReservation() ? 1 : WAITS_DEADLINES;
      if (account.refusal() == null && idleNanos(download, now) > deadlines * cluster.deadline()) {
        account.refuse();
      }
      Failure refusal = account.refusal();
      if (refusal != null) {
        fail(download, refusal);
        return;
      }
    }
    if (now - download.keptAt > KEEP_NANOS) {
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
    Download download = downloads.get(new Name(node, piece.group(), piece.id()));
    int offset = piece.offset();
    int count = body.readableBytes();
    if (download == null) {
      return;
    }
    if (offset == LongReply.GONE) {
      fail(download, LOST);
    } else if (offset == download.received && count > 0 && count <= download.asked - offset) {
      body.readBytes(download.bytes, offset, count);
      download.received += count;
      download.heardAt = now;
      progressAt = download.hasQueued ? now : progressAt;
      ask(download);
      if (download.received == download.bytes.length) {
        deliver(download);
      }
    }
  }

  private void deliver(Download download) {
    end(download);
    cluster.replySource().resume(download.source);
    download.sink.onReply(download.bytes, 0, download.bytes.length);
    cluster.replySource().end();
    if (download.ownsAccount) { // A sink that keeps the reply has counted it by now.
      download.account.release();
    }
  }

  private void end(Download download) {
    downloads.remove(download.name());
    waiting.remove(download);
    fetch(download, LongReply.GONE, 0);
    if (!download.ownsAccount) {
      download.account.withdraw(download.reply.length(), download.round);
    }
  }

  private void fail(Download download, Failure ofRead) {
    end(download);
    if (download.ownsAccount) {
      download.account.release();
    }
    download.sink.onError(failure(download.reply, ofRead));
  }

  private static Failure failure(Signal.InPieces reply, Failure ofRead) {
    return reply.ofWrite() ? Failure.replyLost(reply.length()) : ofRead;
  }

  void onNodeDown(int node) {
    downloads.values().stream()
        .filter(each -> each.source.node() == node)
        .toList()
        .forEach(each -> fail(each, LOST));
  }

  /** Returns whether any reply is still being fetched. */
  boolean onTimer(long now) {
    if (downloads.isEmpty() && !isStarved) {
      return false;
    }
    admit(now);
    for (Download each : List.copyOf(downloads.values())) {
      if (each.asked == 0 || cluster.transfers().isPaused(each.source.node(), now)) {
        each.heardAt = now;
      } else if (now - each.heardAt > cluster.deadline()) {
        fail(each, LOST);
      }
    }
    return !downloads.isEmpty();
  }
}
