package io.pontoon.router.command.blocking;

import io.pontoon.router.request.RouterLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Paces the start of blocking commands over several groups. Each command sends two requests to each
 * of its groups, so thousands of simultaneous commands would queue at the groups beyond their
 * deadline. Even a paced burst can slow the nodes down, so its commands get several times the
 * normal deadline to start. One for each loop.
 */
@NullMarked
final class StartQueue {
  private static final int STARTING_MAX = 512;

  /**
   * After this time a starting command no longer counts against the limit on simultaneous starts,
   * so that an unresponsive group does not delay other commands.
   */
  private static final long PLACE_NANOS = 1_000_000_000;

  private static final int BURST_DEADLINES = 4;
  private static final long POLL_NANOS = 10_000_000;

  /** A command that is waiting to start. */
  interface Starter {
    void start();

    /** Called when the command has been queued for too long. */
    void refuse();
  }

  private final RouterLoop loop;

  /**
   * The commands that are starting, and those that wait to start. Each maps to the time at which it
   * was added, oldest first.
   */
  private final LinkedHashMap<Starter, Long> starting = new LinkedHashMap<>();

  private final LinkedHashMap<Starter, Long> queued = new LinkedHashMap<>();
  private long burstAt;
  private boolean hadBurst;
  private boolean polling;

  StartQueue(RouterLoop loop) {
    this.loop = loop;
  }

  /** Starts the command now, or when there is room. */
  void add(Starter command) {
    if (queued.isEmpty() && starting.size() < STARTING_MAX) {
      start(command);
    } else {
      queued.put(command, loop.now());
      hadBurst = true;
      burstAt = loop.now();
      pollLater();
    }
  }

  /**
   * The nanoseconds for which a command that arrived at {@code since} may still retry; 0 if there
   * has been no recent burst of starts.
   */
  long patienceLeft(long since) {
    long now = loop.now();
    return hadBurst && now - burstAt < patience() ? Math.max(0, since + patience() - now) : 0;
  }

  private long patience() {
    return BURST_DEADLINES * loop.clusterClient().deadline();
  }

  /** Called when the command has blocked at all its groups, or has ended. */
  void remove(Starter command) {
    starting.remove(command);
    queued.remove(command);
  }

  private void start(Starter command) {
    starting.put(command, loop.now());
    command.start();
  }

  private void pollLater() {
    if (!polling && !queued.isEmpty()) {
      polling = true;
      loop.later(POLL_NANOS, this::poll);
    }
  }

  private void poll() {
    polling = false;
    long now = loop.now();
    while (!starting.isEmpty() && now - starting.firstEntry().getValue() >= PLACE_NANOS) {
      starting.pollFirstEntry();
    }
    while (!queued.isEmpty()) {
      Map.Entry<Starter, Long> first = queued.firstEntry();
      boolean late = now - first.getValue() >= patience();
      if (!late && starting.size() >= STARTING_MAX) {
        break;
      }
      queued.pollFirstEntry();
      if (late) {
        first.getKey().refuse();
      } else {
        start(first.getKey());
      }
    }
    pollLater();
  }
}
