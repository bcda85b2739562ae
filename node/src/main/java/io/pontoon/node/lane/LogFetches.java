package io.pontoon.node.lane;

import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalEntry;
import io.pontoon.node.wal.WalReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads entries from the WAL for the lagging followers of a lane's leaders. The groups take turns,
 * and share one limit on the unacknowledged bytes for each receiving node. So the memory that a
 * catch-up needs on either node does not depend on the number of groups. Owned by the lane's
 * thread; the reads run on the disk thread.
 */
@NullMarked
final class LogFetches {
  private static final Logger log = LoggerFactory.getLogger(LogFetches.class);

  private static final Entry.Kind[] KINDS = Entry.Kind.values();

  private static final int READS_MAX = 2;

  /** The bound on the bytes that were read for one node and that it has not acknowledged. */
  private static final long WINDOW_BYTES = 8 << 20;

  /**
   * Entries that are not acknowledged in this time are assumed to be lost, and no longer count
   * against {@link #WINDOW_BYTES}.
   */
  private static final long LOST_NANOS = 2_000_000_000;

  private record Request(Replica replica, long term, int node, Ready.Fetch fetch) {
    boolean isStale() {
      return replica.isClosed() || !replica.leads() || replica.softState().term() != term;
    }
  }

  private record Sent(Request request, long last, long bytes, long at) {
    boolean isSettled(long now) {
      return request.isStale()
          || request.replica.tail().matchOf(request.fetch.to()) >= last
          || now - at > LOST_NANOS;
    }
  }

  private final Lane lane;
  private final LaneContext parts;
  private final ArrayDeque<Request> waiting = new ArrayDeque<>();
  private final List<Request> reading = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();

  LogFetches(Lane lane, LaneContext parts) {
    this.lane = lane;
    this.parts = parts;
  }

  void add(Replica replica, Ready.Fetch fetch) {
    int node = replica.info().nodeOf(fetch.to());
    waiting.add(new Request(replica, replica.softState().term(), node, fetch));
  }

  /**
   * Starts as many of the waiting WAL reads as the limits allow. Costs nothing while no follower
   * lags.
   */
  void pump(long now) {
    if (!sent.isEmpty()) {
      sent.removeIf(each -> each.isSettled(now));
    }
    if (waiting.isEmpty()) {
      return;
    }
    for (Iterator<Request> all = waiting.iterator();
        all.hasNext() && reading.size() < READS_MAX; ) {
      Request request = all.next();
      // The map may have named the follower's node only after the request was made.
      int node = request.replica.info().nodeOf(request.fetch.to());
      if (request.isStale()) {
        all.remove();
      } else if (parts.links().takesBulk(node) && inWindow(node) < WINDOW_BYTES) {
        all.remove();
        Request begun = new Request(request.replica, request.term, node, request.fetch);
        int group = request.replica.group();
        reading.add(begun);
        parts.disk().execute(() -> read(group, begun));
      }
    }
  }

  private long inWindow(int node) {
    long bytes = 0;
    for (Request each : reading) {
      bytes += each.node == node ? each.fetch.bytes() : 0;
    }
    for (Sent each : sent) {
      bytes += each.request.node == node ? each.bytes : 0;
    }
    return bytes;
  }

  /** Runs on the disk thread. */
  private void read(int group, Request request) {
    Ready.Fetch fetch = request.fetch;
    List<Entry> entries = new ArrayList<>();
    try {
      entries.addAll(read(parts.wal(), group, fetch.first(), fetch.last(), fetch.bytes()));
    } catch (IOException failed) {
      log.warn("group {}: {}; replica {} gets a snapshot", group, failed.getMessage(), fetch.to());
    }
    lane.call(() -> onRead(request, entries));
  }

  /** See {@link WalReader#read}. Runs on the disk thread. */
  static List<Entry> read(Wal wal, int group, long first, long last, long bytes)
      throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (WalEntry each : wal.reader().read(group, first, last, bytes)) {
      entries.add(new Entry(each.term(), each.index(), KINDS[each.kind()], each.payload()));
    }
    return entries;
  }

  private void onRead(Request request, List<Entry> entries) {
    reading.remove(request);
    if (request.isStale()) {
      return;
    }
    if (!entries.isEmpty()) {
      long bytes = entries.stream().mapToLong(Entry::cost).sum();
      sent.add(new Sent(request, entries.getLast().index(), bytes, lane.now()));
      parts.meters().walReadBytes().add(bytes);
    }
    lane.prepare(request.replica);
    request.replica.tail().onFetched(request.fetch, entries);
  }
}
