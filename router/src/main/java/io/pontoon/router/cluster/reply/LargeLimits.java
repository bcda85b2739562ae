package io.pontoon.router.cluster.reply;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.common.resp.Args;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which commands are sent in pieces, and how much of a router's heap large commands and
 * replies may take together. Shared by all loops, and thread-safe.
 *
 * <p>Heap is either <i>taken</i>, by work that will finish without more of it, or <i>parked</i>, by
 * replies that wait for other replies. Parking is kept low, so that it cannot starve the replies
 * for which it waits. <i>Output</i>, which clients have not read, may be outside the heap.
 */
@NullMarked
public final class LargeLimits {
  /**
   * The size of the pieces of a large command. It is chosen so that exactly the commands above
   * {@code ClientBatch.COMMAND_MAX} are split.
   */
  public static final int PIECE_BYTES = 1 << 20;

  /** The number of simultaneous heap copies of a command or reply that is split up or rewritten. */
  public static final int COPIES = 4;

  private static final int ALLOCATED_AT_ONCE = 48 << 20;

  /** The serial collector's old generation, as a share of the usable heap. */
  private static final int OLD_PERCENT = 69;

  /** The heap of a router without clients. It lowers the limit only for a small heap. */
  private static final int IDLE_BYTES = 18 << 20;

  /** A reply up to this length is never dropped. The inline limit bounds the number of these. */
  private static final int ALWAYS_PARKED_MAX = 16 << 10;

  /** The inline limit while clients are slow to read. */
  private static final int INLINE_WHILE_UNSENT = 256 << 10;

  private static final long REFUSED_NANOS = 1_000_000_000;

  private final long heap;
  private final int pieceBytes;
  private final int wholeMax;

  /** The free part of the old generation, which is the only place for a large array. */
  private final long oldRoom;

  private final long max;
  private final KeyAllowance someKeys;
  private final KeyAllowance manyKeys;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong parked = new AtomicLong();
  private final AtomicLong output = new AtomicLong();
  private final AtomicInteger starvedLoops = new AtomicInteger();
  private final AtomicLong starvedUntil = new AtomicLong(Long.MIN_VALUE);

  public LargeLimits(int pieceBytes, long heap) {
    this.heap = heap;
    this.pieceBytes = pieceBytes;
    this.wholeMax = 16 * pieceBytes + pieceBytes / 8;
    this.oldRoom = Math.max(heap / 4, heap / 100 * OLD_PERCENT - IDLE_BYTES);
    this.max = Math.min(heap / 16 * 9, oldRoom);
    this.someKeys = new KeyAllowance(heap / 16);
    this.manyKeys = new KeyAllowance(heap / 16);
  }

  /** The allowance of transactions with some hundred keys, which must not wait for larger ones. */
  public KeyAllowance someKeys() {
    return someKeys;
  }

  /** The allowance of transactions with thousands of keys. */
  public KeyAllowance manyKeys() {
    return manyKeys;
  }

  public int pieceBytes() {
    return pieceBytes;
  }

  /** The size in bytes above which a command is sent in pieces. */
  public int wholeMax() {
    return wholeMax;
  }

  /** Whether the command is sent to its group in pieces. */
  public boolean isSplit(Args args) {
    return CommandCodec.sizeBound(args) > wholeMax;
  }

  /**
   * The size in bytes above which a client's command or transaction counts as large, because it may
   * have to be sent in pieces once the router has wrapped it in an internal command.
   */
  public int largeFrom() {
    return wholeMax / 4;
  }

  /** Reserves heap. Returns false and reserves nothing if not enough is free. */
  public boolean take(long bytes) {
    return take(bytes, 0);
  }

  /** The same for a caller that will then stop parking {@code ownParked} bytes. */
  boolean take(long bytes, long ownParked) {
    long limit = Math.min(max, oldRoom + earlyMax() - parked.get() + ownParked);
    return taken.getAndUpdate(now -> now + bytes <= limit ? now + bytes : now) + bytes <= limit;
  }

  /** The bytes that may be fetched early. They never keep a reply from being taken. */
  private long earlyMax() {
    return heap / 32;
  }

  /** The bound on taken and parked bytes together. */
  private long totalMax() {
    return max + heap / 8;
  }

  /** Counts replies that wait for others, or stops counting them if {@code bytes} is negative. */
  void park(long bytes) {
    parked.addAndGet(bytes);
  }

  /** Whether a reply that has arrived unasked may be kept. If not, it must be dropped. */
  public boolean mayPark(long bytes) {
    if (bytes <= ALWAYS_PARKED_MAX) {
      return true;
    }
    // A reply that changes its owner is taken twice for a moment, which must not drop others.
    return parked.get() + bytes <= Math.min(heap / 8 * 3, totalMax() - Math.min(max, taken.get()));
  }

  /** Whether so many more bytes fit the old generation beside all that are taken or parked. */
  boolean hasRoom(long bytes) {
    return countedBytes() + bytes <= oldRoom + earlyMax();
  }

  /** The same for a short reply, which fits the young generation too. */
  boolean hasRoomForShort(long bytes) {
    return countedBytes() + bytes <= totalMax();
  }

  /** Whether a reply may be fetched although it will have to wait behind others. */
  boolean mayFetchEarly(long bytes, boolean isStalled) {
    return parked.get() + bytes <= (isStalled ? max / 2 : earlyMax()) && hasRoom(bytes);
  }

  /** Whether so many more bytes of output stay below the default {@code maxmemory-clients}. */
  boolean hasOutputRoom(long bytes) {
    return output.get() + bytes <= heap / 16 * 7;
  }

  /** Whether so much is parked that the router must slow its clients. */
  public boolean isCrowded() {
    return isCrowded(0);
  }

  boolean isCrowded(long ownParked) {
    return parked.get() - ownParked > heap / 16;
  }

  /** The present {@link LongReply.InlineLimit} for all nodes. */
  public int inlineLimit() {
    long usual = heap / 64;
    if (isCrowded()) {
      return 0;
    } else if (output.get() > heap / 4) {
      return INLINE_WHILE_UNSENT;
    }
    return usual < LongReply.FROM ? (int) usual : LongReply.InlineLimit.NONE;
  }

  /** Counts replies that clients have not read, including those that are being fetched. */
  public void outputChanged(long by) {
    output.addAndGet(by);
  }

  /** Called by a loop when it begins or ceases to be {@linkplain #isStarved starved}. */
  public void starvedChanged(boolean isStarved) {
    starvedLoops.addAndGet(isStarved ? 1 : -1);
  }

  /** Called when a command is refused for now. Its client will probably send it again. */
  public void refused(long now) {
    starvedUntil.set(now + REFUSED_NANOS);
  }

  /**
   * Whether a client that has read all its replies has long been waiting for room for the next, or
   * a command has just found no room.
   */
  public boolean isStarved(long now) {
    return starvedLoops.get() > 0 || now < starvedUntil.get();
  }

  /** The bytes that are taken or parked. */
  public long countedBytes() {
    return taken.get() + parked.get();
  }

  /** Counts heap that is in use already. */
  public void takeAnyway(long bytes) {
    taken.addAndGet(bytes);
  }

  public void giveBack(long bytes) {
    taken.addAndGet(-bytes);
  }

  /**
   * Allocates an array whose heap has already been reserved. Allocation takes about a millisecond
   * per megabyte, so a large array is allocated on another thread to avoid stalling a router loop.
   */
  public static CompletableFuture<byte[]> allocate(int length) {
    return length <= ALLOCATED_AT_ONCE
        ? CompletableFuture.completedFuture(new byte[length])
        : CompletableFuture.supplyAsync(() -> new byte[length]);
  }

  /** Whether {@code bytes} could be reserved if nothing else were reserved. */
  public boolean couldTake(long bytes) {
    return bytes <= max;
  }

  /**
   * The {@link #refusal} as a failure. If the bytes never fit, its kind makes the router move the
   * values in pieces where it can.
   */
  public Failure failure(long bytes) {
    return new Failure(
        couldTake(bytes) ? Failure.Kind.OUT_OF_ROOM : Failure.Kind.TOO_LARGE, refusal(bytes));
  }

  /** The error for a command or reply for which a total of {@code bytes} could not be reserved. */
  public String refusal(long bytes) {
    return couldTake(bytes)
        ? Failure.NO_ROOM
        : "OOM the command or its reply needs "
            + bytes
            + " bytes of the router's heap, and may take "
            + max
            + "; raise the router's -Xmx in PONTOON_JAVA_OPTS; not executed";
  }
}
