package io.pontoon.router.cluster.group;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which commands are sent in pieces, and how much of a router's heap large commands and
 * replies may take together. Shared by all loops, and thread-safe.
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

  private final int pieceBytes;
  private final int wholeMax;
  private final long max;
  private final AtomicLong taken = new AtomicLong();

  public LargeLimits(int pieceBytes, long heap) {
    this.pieceBytes = pieceBytes;
    this.wholeMax = 16 * pieceBytes + pieceBytes / 8;
    this.max = heap / 16 * 9; // less than the old generation, which holds large arrays
  }

  public int pieceBytes() {
    return pieceBytes;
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
    return taken.getAndUpdate(now -> now + bytes <= max ? now + bytes : now) + bytes <= max;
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

  /** The error for a command or reply for which a total of {@code bytes} could not be reserved. */
  public String refusal(long bytes) {
    return couldTake(bytes)
        ? "BUSY large commands and replies in flight fill the router's heap (-Xmx); not executed,"
            + " try again"
        : "OOM the command or its reply needs "
            + bytes
            + " bytes of the router's heap, and may take "
            + max
            + "; raise the router's -Xmx in PONTOON_JAVA_OPTS; not executed";
  }
}
