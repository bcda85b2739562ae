package io.pontoon.common.net;

import io.pontoon.common.protocol.Hello;
import java.net.InetSocketAddress;

/**
 * Whom a link is to reach, and where it may try. Belongs to one link, and is used on its thread.
 */
public interface PeerTarget {
  /** Where to try next, with the host by its name; null when there is nowhere to at present. */
  InetSocketAddress next();

  /**
   * Whether the one sought has greeted there. Otherwise the connection is closed before the other
   * end has learnt of it, and the next place is tried.
   */
  boolean isRight(Hello theirs);

  /**
   * Notes that nothing listens at the last address: its host has refused the connection, or its
   * name has no address. A timeout or a silent name server is not reported, because a running
   * process may be behind it.
   */
  default void onRefused() {}

  /** Notes that a member of another cluster of the same name has greeted at the last address. */
  default void onOtherCluster() {}

  /** Whether a recent attempt has met a member of another cluster instead of the target. */
  default boolean leadsToOtherCluster() {
    return false;
  }

  /** Whoever is there. */
  static PeerTarget anybodyAt(InetSocketAddress address) {
    return new PeerTarget() {
      @Override
      public InetSocketAddress next() {
        return address;
      }

      @Override
      public boolean isRight(Hello theirs) {
        return true;
      }
    };
  }
}
