package io.pontoon.common.http;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.NullMarked;

/** The limits that all connections of an endpoint share. Used on the event loop. */
@NullMarked
final class HttpConnections {
  private static final long BODIES_BYTES_MAX = 32 << 20;

  /** Least recently answered first. */
  private final SequencedSet<HttpConnection> counted = new LinkedHashSet<>();

  private long bodyBytes;

  void touch(HttpConnection connection) {
    counted.addLast(connection);
  }

  void remove(HttpConnection connection) {
    counted.remove(connection);
  }

  /**
   * At the limit an old connection is closed, preferably one without a complete request. Rejecting
   * the new one instead would let stalled clients lock out the probes.
   */
  void makeRoom() {
    if (counted.size() >= HttpEndpoint.CONNECTIONS_MAX) {
      counted.stream()
          .filter(connection -> !connection.isServing())
          .findFirst()
          .orElseGet(counted::getFirst)
          .close();
    }
  }

  /** Reserves memory for a part of a body; false when there is none left. */
  boolean reserve(int bytes) {
    if (bodyBytes + bytes > BODIES_BYTES_MAX) {
      return false;
    }
    bodyBytes += bytes;
    return true;
  }

  void release(int bytes) {
    bodyBytes -= bytes;
  }
}
