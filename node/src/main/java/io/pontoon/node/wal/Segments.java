package io.pontoon.node.wal;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Randomness;
import java.io.IOException;
import java.util.ArrayDeque;

/** The files of the log in order, the last of them being written. Owned by the log's thread. */
final class Segments {
  private final Disk disk;
  private final WalConfig config;
  private final Clock clock;
  private final Randomness randomness;
  private final WalListener listener;
  private volatile long lastSyncNanos;
  private volatile long syncedEnd;
  private long recoveredEnd;
  private final GroupTable groups;
  private final SpareSegments spareSegments;
  private final RecordWriter writer;
  private final ArrayDeque<Segment> segments = new ArrayDeque<>();
  private Segment current;
  private boolean freeing;
  private long syncs; // of the current segment
  private long synced; // offset in the current segment up to which all is durable

  Segments(
      Disk disk,
      WalConfig config,
      Clock clock,
      Randomness randomness,
      WalListener listener,
      GroupTable groups,
      SpareSegments spareSegments) {
    this.disk = disk;
    this.config = config;
    this.clock = clock;
    this.randomness = randomness;
    this.listener = listener;
    this.groups = groups;
    this.spareSegments = spareSegments;
    writer = new RecordWriter(config.bufferBytes());
  }

  /**
   * Goes on after what recovery found, always in a new segment: a new salt keeps whatever lies
   * behind a cut from ever being read again.
   */
  void start(Recovery recovered) throws IOException {
    segments.addAll(recovered.segments());
    long number = segments.isEmpty() ? 1 : segments.getLast().number + 1;
    recoveredEnd = number == 1 ? 0 : position(number - 1, recovered.end());
    SpareSegments.Spare first = spareSegments.take(bytesFor(0), true);
    if (first == null) {
      throw new Disk.NoSpaceException(disk.describe());
    }
    begin(first, number, recovered.end(), 0);
  }

  Segment oldest() {
    return segments.getFirst();
  }

  RecordWriter writer() {
    return writer;
  }

  Segment current() {
    return current;
  }

  /** Says whether what waits to be written frees files of the log. */
  void freeing(boolean frees) {
    freeing = frees;
  }

  /** First record of a group commit. Returns false, and does nothing, without space for it. */
  boolean putSynced() throws IOException {
    if (!makeRoom(Record.HEADER)) {
      return false;
    }
    writer.put(Record.SYNCED, (byte) 0, 0, synced, 0, WalBatch.NOTHING);
    return true;
  }

  /**
   * Begins a new segment when this one cannot take so many more bytes. Returns false, and leaves
   * all as it is, when the disk has no space for one. The last file made in advance is kept for the
   * next start then, unless what waits would free others.
   */
  boolean makeRoom(int bytes) throws IOException {
    if (writer.end() + bytes > current.size) {
      SpareSegments.Spare next = spareSegments.take(bytesFor(bytes), freeing);
      if (next == null) {
        return false;
      }
      sync();
      long end = writer.end();
      current.end = end;
      spareSegments.filled(end, syncs);
      syncs = 0;
      current.file.close();
      current.file = null;
      begin(next, current.number + 1, end, bytes);
    }
    return true;
  }

  boolean isSynced() {
    return synced == writer.end();
  }

  /** A place in the log as one number, which grows as the log is written. */
  private static long position(long segment, long offset) {
    return segment << Integer.SIZE | offset;
  }

  long syncedEnd() {
    return syncedEnd;
  }

  long recoveredEnd() {
    return recoveredEnd;
  }

  /** How long the last sync took. */
  long lastSyncNanos() {
    return lastSyncNanos;
  }

  /** Writes what is left in the buffer and syncs. */
  void sync() throws IOException {
    writer.flush();
    if (isSynced()) {
      return;
    }
    long before = clock.monotonicNanos();
    current.file.sync();
    synced = writer.end();
    syncedEnd = position(current.number, synced);
    lastSyncNanos = clock.monotonicNanos() - before;
    syncs++;
    listener.synced(lastSyncNanos);
  }

  /**
   * Frees the oldest segments that no group needs. All that frees them must be durable, so it syncs
   * if it must.
   */
  boolean collect() throws IOException {
    boolean freedAny = false;
    while (segments.getFirst() != current && segments.getFirst().live == 0) {
      sync();
      spareSegments.free(segments.removeFirst());
      freedAny = true;
    }
    return freedAny;
  }

  WalStatus status() {
    long bytes = 0;
    for (Segment segment : segments) {
      bytes += segment.size;
    }
    Segment oldest = segments.getFirst();
    return new WalStatus(
        bytes,
        segments.size(),
        oldest.number,
        oldest == current ? new int[0] : groups.holders(oldest));
  }

  /**
   * Ends with a statement that all is synced, so that the next start can tell damage even in the
   * last group commit.
   */
  void close() throws IOException {
    sync();
    if (writer.end() + Record.HEADER <= current.size) {
      putSynced();
      sync();
    }
    current.file.truncate(writer.end());
    current.file.sync();
    current.file.close();
  }

  /** After a failure: nothing more is written. */
  void abandon() throws IOException {
    if (current.file != null) {
      current.file.close();
    }
  }

  /**
   * The file gets its name only when header and checkpoint are durable in it; so a named segment
   * without them is damaged.
   */
  private void begin(SpareSegments.Spare spare, long number, long previousEnd, int space)
      throws IOException {
    Segment segment = new Segment(number, Math.max(spare.file().size(), bytesFor(space)));
    segment.file = spare.file();
    segment.salt = (int) randomness.nextLong();
    writer.begin(
        segment.file,
        new Segment.Header(config.nodeId(), config.clusterId(), number, previousEnd, segment.salt));
    putCheckpoint();
    writer.flush();
    segment.file.sync();
    disk.rename(spare.name(), segment.name);
    disk.syncDirectory();
    current = segment;
    segments.addLast(segment);
    synced = writer.end();
    syncedEnd = position(number, synced);
  }

  private void putCheckpoint() throws IOException {
    for (int i = 0; i < groups.limit(); i++) {
      GroupState group = groups.find(i);
      if (group == null) {
        continue;
      }
      writer.put(Record.HARD_STATE, (byte) 0, i, group.term, group.votedFor, WalBatch.NOTHING);
      writer.put(Record.INSTALL, (byte) 0, i, group.markIndex, group.markTerm, WalBatch.NOTHING);
      writer.put(Record.METADATA, (byte) 0, i, 0, 0, group.metadata);
      writer.put(Record.LAST_INDEX, (byte) 0, i, group.lastIndex, 0, WalBatch.NOTHING);
      writer.put(Record.SETTLED, (byte) 0, i, group.settledIndex, 0, WalBatch.NOTHING);
    }
    writer.put(Record.CHECKPOINT_END, (byte) 0, 0, 0, 0, WalBatch.NOTHING);
  }

  /**
   * Size of a segment that takes a record of so many bytes. It has at least as much room as its
   * checkpoint takes, or many groups would make each record begin a new one.
   */
  private long bytesFor(int record) {
    long checkpoint = checkpointBytes();
    return Segment.Header.BYTES + checkpoint + Record.HEADER + Math.max(record, checkpoint);
  }

  private long checkpointBytes() {
    long bytes = Record.HEADER;
    for (int i = 0; i < groups.limit(); i++) {
      GroupState group = groups.find(i);
      if (group != null) {
        bytes += 4 * Record.HEADER + Record.sizeOf(group.metadata.length);
      }
    }
    return bytes;
  }
}
