package io.pontoon.node.store.encoding;

/**
 * An entry that a consumer has got and not acknowledged.
 *
 * @param consumer its number in its group, see {@link StreamGroups#nameOf}
 * @param deliveredAt when it last got it; of a released entry, its position among those
 * @param deliveries how often it was delivered
 */
public record StreamPending(StreamId id, int consumer, long deliveredAt, long deliveries) {
  /** The consumer of an entry that XNACK has released. */
  public static final int NOBODY = -1;

  public boolean isReleased() {
    return consumer == NOBODY;
  }

  /** A released entry counts as idle for any time. */
  public boolean isIdleFor(long millis, long now) {
    return isReleased() || now - deliveredAt >= millis;
  }
}
