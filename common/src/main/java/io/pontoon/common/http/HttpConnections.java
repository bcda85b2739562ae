package io.pontoon.common.http;

import io.pontoon.common.env.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.SequencedSet;
import org.jspecify.annotations.NullMarked;

/** The limits that all connections of an endpoint share. Used on the event loop. */
@NullMarked
final class HttpConnections {
  private static final long BODIES_BYTES_MAX = 32 << 20;
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  /** The connections that count against the connection limit, least recently answered first. */
  private final SequencedSet<HttpConnection> counted = new LinkedHashSet<>();

  private long bodyBytes;
  private long dateSecond = -1;
  private String date = "";

  /** The value of the {@code Date} header, which is formatted once a second. */
  String date() {
    long second = Clock.system().wallMillis() / 1_000;
    if (second != dateSecond) {
      dateSecond = second;
      date = DATE.format(Instant.ofEpochSecond(second));
    }
    return date;
  }

  void touch(HttpConnection connection) {
    counted.addLast(connection);
  }

  void remove(HttpConnection connection) {
    counted.remove(connection);
  }

  /**
   * At the connection limit, closes an old connection, preferably one without a complete request.
   * Rejecting the new connection instead would let stalled clients lock out health checks.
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

  /** Reserves memory for a part of a request body; returns false if not enough is left. */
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
