package io.pontoon.tests.network;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * What a link does to its packets.
 *
 * @param roundTrip each direction delays packets by half of it
 * @param loss the share of packets that vanish, from 0 to 1
 * @param packetMax larger packets vanish, and no ICMP message says so; 0 for no limit
 * @param megabits the rate of each direction in a second; 0 for no limit
 */
@NullMarked
public record Link(Duration roundTrip, double loss, int packetMax, int megabits) {
  /** A link that loses every packet. */
  public static final Link CUT = new Link(Duration.ZERO, 1, 0, 0);

  public static Link of(Duration roundTrip) {
    return new Link(roundTrip, 0, 0, 0);
  }

  public Link slowerBy(Duration more) {
    return new Link(roundTrip.plus(more), loss, packetMax, megabits);
  }

  public Link droppingAbove(int bytes) {
    return new Link(roundTrip, loss, bytes, megabits);
  }

  public Link limitedTo(int megabitsPerSecond) {
    return new Link(roundTrip, loss, packetMax, megabitsPerSecond);
  }
}
