package io.pontoon.node.lane.wire;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits how many snapshots a node sends at once, and how many it receives. Thread-safe: all lanes
 * share it.
 */
public final class TransferLimit {
  private final int max;
  private final AtomicInteger out = new AtomicInteger();
  private final AtomicInteger in = new AtomicInteger();

  /** {@code max}: in each direction. */
  public TransferLimit(int max) {
    this.max = max;
  }

  public boolean takeOut() {
    return take(out);
  }

  public void giveBackOut() {
    out.decrementAndGet();
  }

  public boolean takeIn() {
    return take(in);
  }

  public void giveBackIn() {
    in.decrementAndGet();
  }

  private boolean take(AtomicInteger turns) {
    return turns.getAndUpdate(taken -> taken < max ? taken + 1 : taken) < max;
  }
}
