package io.pontoon.node.lane.capacity;

import io.pontoon.common.protocol.Frame;

/**
 * How much the node may still write to its disk, and what. The WAL is truncated only behind
 * snapshots, and those need disk space themselves: so commands are refused while there is still
 * enough for the largest snapshot, and Raft's own writes are accepted for longer than that.
 * Thread-safe: the thread that maintains the WAL measures, all lanes read.
 */
public final class DiskSpace {
  /** Entries up to this size most likely hold no client data. */
  private static final int SMALL_BYTES = 4 << 10;

  private static final long VOTING_BYTES = 1 << 20;

  /** How long to wait for snapshots to free space before clients get an error. */
  private static final long SNAPSHOT_WAIT_NANOS = 2_000_000_000;

  /** Larger than any disk, and small enough for sums not to overflow. */
  private static final long UNBOUNDED = 1L << 60;

  /**
   * One measurement of the disk.
   *
   * @param free free bytes
   * @param prepared bytes of the segments allocated in advance for the WAL
   * @param log bytes of the WAL's segments
   * @param cuttable whether snapshots would free some of those
   * @param largest the most that the largest snapshot of a group may take
   * @param open bytes left in the segment that is being written
   */
  public record Found(
      long free, long prepared, long log, boolean cuttable, long largest, long open) {}

  /** Body of {@link Frame#DISK_SPACE}: the state of the sender's disk. */
  public record Told(int state) {}

  private final long segmentBytes;

  /** The WAL takes client data up to this position, counted as {@code submitted} is. */
  private volatile long dataUpTo = UNBOUNDED;

  /** The same for small entries. */
  private volatile long smallUpTo = UNBOUNDED;

  /** The same for all but empty entries, so that the WAL keeps room for terms and votes. */
  private volatile long votingUpTo = UNBOUNDED;

  private volatile long free = UNBOUNDED;
  private volatile boolean hopeless;
  private long logBytesMax;
  private long logBound;
  private long reserve;
  private long shortSince;
  private boolean isShort;
  private final PeerDiskSpace peers = new PeerDiskSpace();

  /**
   * @param logBytesMax the WAL's bound on a disk that is large enough
   * @param segmentBytes size of one segment
   */
  public DiskSpace(long logBytesMax, long segmentBytes) {
    this.logBytesMax = logBytesMax;
    this.segmentBytes = segmentBytes;
    this.logBound = logBytesMax;
  }

  /** Changes the WAL's bound on a disk that is large enough. For the measuring thread. */
  public void logBytesMax(long bytes) {
    logBytesMax = bytes;
  }

  /**
   * Takes a measurement. Called by one thread.
   *
   * @param taken bytes submitted to the WAL at the time of the measurement, counted since its start
   * @param now monotonic nanoseconds
   * @return whether to log a message: the disk has become short of space, or no longer is
   */
  public boolean measured(Found found, long taken, long now) {
    peers.expire(now);
    boolean wasShort = isShort;
    long available = Math.min(UNBOUNDED, found.free) + found.prepared;
    reserve = found.largest + found.largest / 8 + segmentBytes;
    long spendable = available - reserve - segmentBytes;
    logBound = Math.clamp((found.log + spendable) / 2, 0, logBytesMax);
    // Where a snapshot could free space, the space that it needs is kept for it.
    smallUpTo =
        found.cuttable && available >= found.largest
            ? taken + available - found.largest - found.largest / 8
            : UNBOUNDED;
    // A node whose WAL is stalled cannot vote. The last prepared segment is for the next start.
    long writable =
        found.open + Math.min(UNBOUNDED, found.free) + Math.max(0, found.prepared - segmentBytes);
    votingUpTo = taken + writable - Math.min(VOTING_BYTES, segmentBytes / 8);
    free = found.free;
    // Hysteresis: once short, the disk counts as short until a whole segment more is free.
    isShort = spendable <= (wasShort ? segmentBytes : 0);
    dataUpTo = isShort ? Long.MIN_VALUE : taken + spendable;
    if (isShort && !wasShort) {
      shortSince = now;
    }
    hopeless = isShort && (!found.cuttable || now - shortSince > SNAPSHOT_WAIT_NANOS);
    return isShort != wasShort;
  }

  /** The state of this disk that other nodes are sent. For the measuring thread. */
  public byte state() {
    return hopeless ? PeerDiskSpace.HOPELESS : isShort ? PeerDiskSpace.SHORT : PeerDiskSpace.ENOUGH;
  }

  /** The states of the other nodes' disks. */
  public PeerDiskSpace peers() {
    return peers;
  }

  /** The size of the WAL above which groups are asked for snapshots. For the measuring thread. */
  public long logBound() {
    return logBound;
  }

  /** Disk space reserved for snapshots. For the measuring thread. */
  public long reserve() {
    return reserve;
  }

  /** Whether commands are refused. For the measuring thread. */
  public boolean isShort() {
    return isShort;
  }

  /**
   * Whether commands of so many bytes may go into the WAL; {@code submitted}: bytes submitted to it
   * so far.
   */
  public boolean takesCommands(long bytes, long submitted) {
    return submitted + bytes <= dataUpTo;
  }

  /**
   * Whether a follower may accept entries of so many bytes. Small ones are accepted for longer:
   * without a new leader's first entry no reads could be served.
   */
  public boolean takesEntries(long bytes, long submitted) {
    return submitted + bytes <= (bytes <= SMALL_BYTES ? smallUpTo : dataUpTo)
        && (bytes == 0 || submitted + bytes <= votingUpTo);
  }

  /**
   * Whether even a short disk has space to write uncommitted entries again, which frees their
   * segment.
   */
  public boolean takesRewrite(long bytes, long submitted) {
    return submitted + bytes <= Math.min(smallUpTo, votingUpTo);
  }

  /** Whether there is space for a snapshot of a state of so many bytes. */
  public boolean takesSnapshot(long bytes) {
    return free >= bytes + SMALL_BYTES;
  }

  /** Whether this node cannot soon free space by itself. */
  public boolean isHopeless() {
    return hopeless;
  }
}
