package io.pontoon.tests.together;

import java.util.List;

/** A client, as far as its task knows it. */
public interface Asker {
  /** Its own among all clients. */
  int number();

  /** Another one for each connection that it has, and while it has none. */
  int connections();

  /** Whether the servers know the time; else keys may expire long before they should. */
  default boolean keepsTime() {
    return true;
  }

  /** Whether the servers are known never to evict a key that has a TTL. */
  default boolean keepsVolatileKeys() {
    return false;
  }

  /** By chance, from 0 to {@code bound}, exclusive. */
  int below(int bound);

  /** So many times in a hundred. */
  default boolean percent(int times) {
    return below(100) < times;
  }

  default <T> T pick(List<T> from) {
    return from.get(below(from.size()));
  }
}
