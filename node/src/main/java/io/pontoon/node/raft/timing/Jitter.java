package io.pontoon.node.raft.timing;

/** The Raft core's only source of randomness, from its seed (SplitMix64). */
public final class Jitter {
  private long state;

  public Jitter(long seed) {
    this.state = seed;
  }

  public long next() {
    state += 0x9e3779b97f4a7c15L;
    long z = state;
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }

  /** A number from {@code from} to {@code to}, both included. */
  public int between(int from, int to) {
    return from + (int) Long.remainderUnsigned(next(), to - from + 1L);
  }
}
