package io.pontoon.router.client;

import io.pontoon.router.request.RouterLoop;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Ends the connections of one loop that their clients would keep: those silent for longer than
 * {@code timeout}, those older than {@code router.connection-age-max}, and all when the router is
 * about to stop. The latter two kinds end when nothing is under way, so that no command is lost or
 * carried out twice.
 *
 * <p>The best moment is right behind a reply, in the same packet: when the client wants to send its
 * next command, it can know already. One that sends nothing is closed after a while; a shorter
 * silence may be that of a client which is just about to send.
 */
final class ConnectionDrain {
  private static final long SILENCE_NANOS = 1_000_000_000;

  /** What clients are told that are to leave because of their age. */
  private static final long AGE_NOTICE_NANOS = 10_000_000_000L;

  /** Calls of the timer until each connection was looked at once. */
  private static final int ROUNDS = 10;

  private final RouterLoop loop;
  private boolean stopping;
  private long stopsAt;
  private int next;

  ConnectionDrain(RouterLoop loop) {
    this.loop = loop;
  }

  /** All connections are to end by then. */
  void stop(List<ClientConnection> connections, long now, long then) {
    stopping = true;
    stopsAt = then;
    connections.forEach(connection -> connection.endsFrom = 0);
    onTimer(connections, now);
  }

  /** Looks at some of the connections, at all when the router is about to stop. */
  void onTimer(List<ClientConnection> connections, long now) {
    if (!stopping && loop.clients().silenceMax() == 0 && loop.limits().ageNanos() == 0) {
      return;
    }
    int looks = stopping ? connections.size() : connections.size() / ROUNDS + 1;
    for (; looks > 0 && !connections.isEmpty(); looks--) {
      // Downwards: where one has left, the last of the list now stands.
      next = (next == 0 || next > connections.size() ? connections.size() : next) - 1;
      look(connections.get(next), now);
    }
  }

  private void look(ClientConnection connection, long now) {
    if (connection.isClosing() || connection.client().isSubscribed() && !stopping) {
      return;
    }
    long silent = now - connection.client().state().lastNanos;
    long silenceMax = TimeUnit.SECONDS.toNanos(loop.clients().silenceMax());
    if (silenceMax > 0 && silent >= silenceMax && !connection.isServed()) {
      connection.closeNow();
      return;
    }
    if (connection.endsFrom == 0 && (stopping || isOld(connection, now))) {
      connection.endsFrom = notice(connection, now, stopping ? stopsAt : now + AGE_NOTICE_NANOS);
    }
    if (connection.mayEnd(now) && silent >= SILENCE_NANOS && connection.isQuiet()) {
      connection.closeWhenWritten();
    }
  }

  /**
   * Ages differ by up to a quarter: clients that came together, as after a failure, leave one by
   * one.
   */
  private boolean isOld(ClientConnection connection, long now) {
    long max = loop.limits().ageNanos();
    long spread = (connection.client().state().id() * 0x9E3779B97F4A7C15L >>> 48) * (max / 4 >> 16);
    return max > 0 && now - connection.client().state().connectedNanos() >= max - spread;
  }

  /**
   * Tells the client, if it has asked for that, how long its connection stays. Such clients leave
   * by themselves after half of that time, and are left alone until then. Returns from when on the
   * connection may be closed.
   */
  private static long notice(ClientConnection connection, long now, long then) {
    long seconds = Math.round((then - now) / 1e9);
    if (!connection.client().state().moveNotices || seconds <= 0) {
      return now;
    }
    // Clients with several connections heed each number once.
    connection.announceMove(then >>> 20, seconds);
    return then - (then - now) / 4;
  }
}
