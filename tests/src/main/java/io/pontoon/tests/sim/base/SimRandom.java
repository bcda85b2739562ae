package io.pontoon.tests.sim.base;

import io.pontoon.common.env.Randomness;

/**
 * The world's only chance: SplitMix64. Streams with different names are independent, so that what
 * one part of the world draws does not shift what another one gets.
 */
public final class SimRandom implements Randomness {
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private long state;

  public SimRandom(long seed) {
    this.state = mix(seed + GOLDEN);
  }

  /** A stream of its own. */
  public SimRandom stream(String name) {
    return new SimRandom(state ^ mix(name.hashCode() * GOLDEN));
  }

  public SimRandom stream(long number) {
    return new SimRandom(state ^ mix((number + 1) * GOLDEN));
  }

  @Override
  public long nextLong() {
    state += GOLDEN;
    return mix(state);
  }

  public static long mix(long z) {
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }

  /** From 0 to {@code bound}, exclusive. */
  public int below(int bound) {
    return (int) Long.remainderUnsigned(nextLong(), bound);
  }

  /** Both included. */
  public long between(long from, long to) {
    return from + Long.remainderUnsigned(nextLong(), to - from + 1);
  }

  /** From 0 to 1, exclusive. */
  public double unit() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  public boolean chance(double probability) {
    return unit() < probability;
  }

  /** Exponentially distributed: mostly small, sometimes several times the mean. */
  public long around(long mean) {
    return (long) (-Math.log(1 - unit()) * mean);
  }

  /** Between both, each magnitude as likely as another. */
  public long magnitude(long from, long to) {
    return (long) (from * Math.exp(unit() * Math.log((double) to / from)));
  }

  public <T> T pick(java.util.List<T> from) {
    return from.get(below(from.size()));
  }
}
