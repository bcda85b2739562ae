package io.pontoon.tests.sim.base;

import org.jspecify.annotations.NullMarked;

/**
 * The properties of one direction of the link between two machines.
 *
 * @param delay nanoseconds that a packet takes on top of the world's latency
 * @param bytesPerSecond the rate of each connection
 * @param loss the probability that TCP must send a frame again, after a timeout
 * @param largestPacket a longer frame is dropped each time, and so blocks its connection
 */
@NullMarked
public record LinkShape(long delay, long bytesPerSecond, double loss, int largestPacket) {
  public static final LinkShape IDEAL = new LinkShape(0, Long.MAX_VALUE, 0, Integer.MAX_VALUE);

  private static final long MILLI = 1_000_000;
  private static final long MEGABIT = 125_000;

  /** A healthy link, which is longer and narrower between zones than within one. */
  public static LinkShape healthy(SimRandom random, boolean crossesZones) {
    return new LinkShape(
        crossesZones ? random.magnitude(MILLI / 5, 2 * MILLI) : 0,
        random.magnitude(crossesZones ? 100 : 1_000, 10_000) * MEGABIT,
        random.chance(0.2) ? 0.0001 * random.unit() : 0,
        Integer.MAX_VALUE);
  }

  /** A link with one or more faults. */
  public static LinkShape faulty(SimRandom random) {
    int worst = random.below(4);
    return new LinkShape(
        worst == 0 || random.chance(0.2) ? random.magnitude(5 * MILLI, 200 * MILLI) : 0,
        worst == 1 || random.chance(0.2) ? random.magnitude(1, 100) * MEGABIT : Long.MAX_VALUE,
        worst == 2 || random.chance(0.2) ? 0.2 * random.unit() : 0,
        worst == 3 || random.chance(0.2) ? (int) random.magnitude(500, 9_000) : Integer.MAX_VALUE);
  }

  public LinkShape withDelay(long nanos) {
    return new LinkShape(nanos, bytesPerSecond, loss, largestPacket);
  }

  public LinkShape withRate(long megabits) {
    return new LinkShape(delay, megabits * MEGABIT, loss, largestPacket);
  }

  public LinkShape withLoss(double probability) {
    return new LinkShape(delay, bytesPerSecond, probability, largestPacket);
  }

  public LinkShape withLargestPacket(int bytes) {
    return new LinkShape(delay, bytesPerSecond, loss, bytes);
  }

  /** The path over this link and the next one. */
  public LinkShape and(LinkShape next) {
    return new LinkShape(
        delay + next.delay,
        Math.min(bytesPerSecond, next.bytesPerSecond),
        1 - (1 - loss) * (1 - next.loss),
        Math.min(largestPacket, next.largestPacket));
  }

  /** The nanoseconds that it takes to put so many bytes on the link. */
  public long nanosFor(long bytes) {
    return bytes * 1_000_000_000L / bytesPerSecond;
  }
}
