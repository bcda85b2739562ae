package io.pontoon.node.lane.capacity;

import io.pontoon.common.protocol.Frame;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How much the node may still write to its disk, and what. Writes that add data stop while the disk
 * still has a reserve for the snapshots that truncate the WAL, for the cold files, and for the log
 * of the writes that free space. Of those, moves and scripts stop first, and deletions only when
 * nothing but the space for votes is left.
 *
 * <p>Thread-safe: the thread that maintains the WAL measures, and all lanes read and claim.
 */
public final class DiskSpace {
  /** What a snapshot's file takes beside its state. */
  private static final int SNAPSHOT_EXTRA_BYTES = 4 << 10;

  /** New cold data takes its files, as much reserve for rewriting them, and a snapshot. */
  private static final int COPIES_OF_COLD = 3;

  /** Data takes up to three times its size, so that this part of the reserve leaves some. */
  private static final int LENT_PART = 4;

  private static final long VOTING_BYTES = 1 << 20;

  /** How long to wait for snapshots to free space before clients get an error. */
  private static final long SNAPSHOT_WAIT_NANOS = 2_000_000_000;

  /** Larger than any disk, and small enough for sums not to overflow. */
  private static final long UNBOUNDED = 1L << 60;

  /**
   * One measurement of the disk, in bytes.
   *
   * @param free the free space
   * @param prepared the segments that are allocated in advance for the WAL
   * @param log the WAL's segments
   * @param cuttable whether snapshots would free some of those
   * @param open what is left in the segment that is being written
   */
  public record Found(
      long free,
      long prepared,
      long log,
      boolean cuttable,
      long open,
      SnapshotSpace snapshots,
      Cold cold) {}

  /**
   * The space for cold files, in bytes.
   *
   * @param reserve what they may still take of this disk without new data
   * @param spare what their own disk has beyond its reserve
   */
  public record Cold(long reserve, long spare) {
    /** A node without tiering. */
    public static final Cold NONE = new Cold(0, Long.MAX_VALUE);
  }

  /** Body of {@link Frame#DISK_SPACE}: the state of the sender's disk. */
  public record Told(int state) {}

  /**
   * The result of a measurement. Each limit is a position of the WAL, counted as its submitted
   * bytes are.
   *
   * @param spare the bytes beyond the reserve
   * @param reserved the part of the reserve that is not allocated yet
   * @param dataBytes how much of them the log of new data may take
   * @param open the limit that needs no new segment
   * @param writable the limit of a log that takes all free space
   */
  private record Limits(
      long free,
      long spare,
      long reserved,
      long room,
      long dataBytes,
      long data,
      long moves,
      long open,
      long writable,
      boolean isFreeing,
      byte state) {}

  /** The space for a snapshot that is being written or received. Owned by one lane. */
  public final class Claim {
    private long left;

    private Claim(long bytes) {
      left = bytes;
      claimed.addAndGet(bytes);
    }

    public void wrote(long bytes) {
      long used = Math.min(left, bytes);
      left -= used;
      claimed.addAndGet(-used);
    }

    /** Ends the claim. A complete snapshot is about to free a part of the WAL. */
    public void release(boolean isComplete) {
      wrote(left);
      completed.addAndGet(isComplete ? 1 : 0);
    }
  }

  private final long segmentBytes;

  /** The reserve for the WAL: a segment for the next start, one in use, and some for deletions. */
  private final long logReserve;

  private final long votingBytes;
  private final AtomicLong claimed = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private final ReserveLoans loans = new ReserveLoans();
  private final PeerDiskSpace peers = new PeerDiskSpace();
  private volatile Limits limits =
      new Limits(
          UNBOUNDED,
          UNBOUNDED,
          0,
          Long.MAX_VALUE,
          UNBOUNDED,
          UNBOUNDED,
          UNBOUNDED,
          UNBOUNDED,
          UNBOUNDED,
          false,
          PeerDiskSpace.ENOUGH);

  // These belong to the measuring thread.
  private long logBytesMax;
  private long logBound;
  private long snapshotReserve;
  private long leftByLog;
  private long shortSince;
  private long dataWhenShort;
  private long completedBefore;
  private long freeingUntil = Long.MIN_VALUE;

  /**
   * @param logBytesMax the WAL's bound on a disk that is large enough
   * @param segmentBytes size of one segment
   * @param diskBytes size of the disk; 0 if it is not known
   */
  public DiskSpace(long logBytesMax, long segmentBytes, long diskBytes) {
    this.logBytesMax = logBytesMax;
    this.segmentBytes = segmentBytes;
    this.logBound = logBytesMax;
    this.logReserve = 2 * segmentBytes + Math.min(2 * segmentBytes, diskBytes / 16);
    this.votingBytes = Math.min(VOTING_BYTES, segmentBytes / 8);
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
    boolean wasShort = isShort();
    long free = Math.min(UNBOUNDED, found.free);
    long needed = found.snapshots.neededBytes();
    // After this round of snapshots has freed the log, the next one must fit as well.
    long next = found.snapshots.addedBytes() + found.snapshots.largestBytes() - found.log;
    snapshotReserve = Math.max(needed, next) + needed / 8 + SNAPSHOT_EXTRA_BYTES;
    long own = free + found.prepared - snapshotReserve - logReserve - found.cold.reserve;
    // Cold files cannot use the WAL's prepared segments, and they leave one segment free.
    long forCold = found.cold.reserve == 0 ? 0 : found.cold.reserve + segmentBytes;
    leftByLog =
        Math.clamp(
            free + found.prepared - segmentBytes, snapshotReserve, snapshotReserve + forCold);
    logBound = Math.clamp((found.log + own) / 2, 0, logBytesMax);
    long spare = Math.min(own, found.cold.spare);
    // Hysteresis: once short, the disk counts as short until a whole segment more is free.
    boolean isShort = spare <= (wasShort ? segmentBytes : 0);
    shortSince = isShort && wasShort ? shortSince : now;
    boolean isFreeing = isFreeing(now);
    // The last prepared segment is for the next start.
    long allocatable = free + Math.max(0, found.prepared - segmentBytes);
    long moveBytes = moveBytes(found, allocatable, now);
    boolean isTiered = found.cold.spare != Long.MAX_VALUE;
    // Each byte of data goes into the log and into a snapshot, and with tiering into a cold file.
    long dataBytes = isShort ? 0 : (spare + segmentBytes) / (isTiered ? 3 : 2);
    byte state = isShort ? PeerDiskSpace.SHORT : PeerDiskSpace.ENOUGH;
    boolean lags = loans.measured(isShort, now);
    if (isShort && (!found.cuttable || now - shortSince > SNAPSHOT_WAIT_NANOS)) {
      boolean isExhausted = lags || moveBytes < 0 || (moveBytes == 0 && !isFreeing);
      state = isExhausted ? PeerDiskSpace.EXHAUSTED : PeerDiskSpace.HOPELESS;
    }
    limits =
        new Limits(
            free,
            spare,
            Math.max(0, free - own),
            isTiered ? Math.max(1, spare / COPIES_OF_COLD) : Long.MAX_VALUE,
            dataBytes,
            isShort ? Long.MIN_VALUE : taken + dataBytes,
            taken + moveBytes,
            taken + found.open,
            taken + found.open + allocatable,
            isFreeing,
            state);
    return isShort != wasShort;
  }

  private boolean isFreeing(long now) {
    long count = completed.get();
    if (count != completedBefore) {
      completedBefore = count;
      freeingUntil = now + SNAPSHOT_WAIT_NANOS;
    }
    return claimed.get() > 0 || now < freeingUntil;
  }

  /**
   * The bytes that moves and scripts may log; negative if they have added too much data. They may
   * free nothing, so they leave space for deletions, and for snapshots that would truncate the log.
   */
  private long moveBytes(Found found, long allocatable, long now) {
    long data = found.snapshots.totalBytes();
    long needed = found.snapshots.neededBytes();
    if (now - shortSince <= SNAPSHOT_WAIT_NANOS) {
      dataWhenShort = now == shortSince ? data : Math.max(dataWhenShort, data);
    } else if (data - dataWhenShort > Math.max(segmentBytes / 2, needed / 32)) {
      return -1;
    }
    long bytes = found.open + allocatable - votingBytes - segmentBytes / 2;
    if (found.cuttable && allocatable >= needed + SNAPSHOT_EXTRA_BYTES) {
      bytes = Math.min(bytes, found.open + Math.max(0, allocatable - needed - segmentBytes));
    }
    return Math.max(0, bytes);
  }

  /** The state of this disk that other nodes are sent. */
  public byte state() {
    return limits.state;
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
    return snapshotReserve;
  }

  /** The free space for which the WAL gives up its prepared segments. For the measuring thread. */
  public long leftByLog() {
    return leftByLog;
  }

  /** The free space that the process's other writers must leave on this disk. */
  public long reservedBytes() {
    return limits.reserved;
  }

  /** Whether writes that add data are refused. */
  public boolean isShort() {
    return state() >= PeerDiskSpace.SHORT;
  }

  /** Whether this node cannot soon free space for new data by itself. */
  public boolean isHopeless() {
    return state() >= PeerDiskSpace.HOPELESS;
  }

  /** Whether a snapshot is under way or has just ended, so that the WAL may shrink soon. */
  public boolean isFreeing() {
    return limits.isFreeing;
  }

  /**
   * Whether commands of so many bytes may go into the WAL; {@code submitted}: bytes submitted to it
   * so far.
   */
  public boolean takesCommands(long bytes, long submitted) {
    return submitted + bytes <= limits.data;
  }

  /** Whether waiting cannot help commands of this size, although the disk takes smaller ones. */
  public boolean isTooLarge(long bytes) {
    Limits now = limits;
    return now.state == PeerDiskSpace.ENOUGH && !now.isFreeing && bytes > now.dataBytes;
  }

  /** As {@link #takesCommands}, for moves and scripts. */
  public boolean takesMoves(long bytes, long submitted) {
    return submitted + bytes <= limits.moves && takesDeletions(bytes, submitted);
  }

  /**
   * As {@link #takesCommands}, for deletions. They leave only the space of snapshots under way, and
   * that for terms and votes. A new leader's empty entry is always taken, or no reads were served.
   */
  public boolean takesDeletions(long bytes, long submitted) {
    Limits now = limits;
    long limit =
        Math.min(now.writable - votingBytes, Math.max(now.open, now.writable - claimed.get()));
    // A record is not split, so one that does not fit the open segment leaves its rest unused.
    // Those that have come since the measurement may thus have taken twice their size.
    long start =
        submitted + bytes <= now.open
            ? submitted
            : now.open + 2 * Math.max(0, submitted - now.open);
    return bytes == 0 || start + bytes <= limit;
  }

  /**
   * The bytes that one write may add to the cold files. Without tiering there is no bound, because
   * apply then needs no disk space.
   */
  public long room() {
    return limits.room;
  }

  /**
   * Lets a lagging replica add so many bytes of data to the reserve; false if it has had its part.
   *
   * @param isUrgent whether its group may have no majority until it has caught up
   */
  public boolean lend(long bytes, boolean isUrgent) {
    return loans.take(bytes, segmentBytes + (isUrgent ? limits.reserved / LENT_PART : 0));
  }

  /** Whether so many bytes can be written without touching the reserve. */
  public boolean hasSpare(long bytes) {
    return bytes <= limits.spare;
  }

  /** Whether a snapshot of a state of so many bytes fits beside those that are under way. */
  public boolean takesSnapshot(long bytes) {
    return limits.free - claimed.get() >= bytes + SNAPSHOT_EXTRA_BYTES;
  }

  /** Keeps the WAL and other snapshots out of so many bytes. */
  public Claim claim(long bytes) {
    return new Claim(bytes);
  }
}
