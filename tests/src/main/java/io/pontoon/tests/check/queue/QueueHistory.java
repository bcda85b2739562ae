package io.pontoon.tests.check.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What the producers and workers of queues saw; {@link Deliveries} checks it. Every element is
 * unique, and the destination of a move is never the source of another. Times are nanoseconds. A
 * router is named by a string that changes when it restarts. Not thread-safe.
 */
@NullMarked
public final class QueueHistory {
  /** The outcome of a command, as its client saw it. */
  enum Outcome {
    /** No reply yet. A push also stays in this state if its outcome is unknown. */
    OPEN,
    DONE,
    NIL,
    /** A push was refused, or a blocking command got an error or lost its connection. */
    FAILED
  }

  /** The push of one element. */
  public static final class Push {
    final String key;
    final String element;
    final String router;
    final long sent;
    long acknowledged;
    Outcome outcome = Outcome.OPEN;

    private Push(String key, String element, String router, long sent) {
      this.key = key;
      this.element = element;
      this.router = router;
      this.sent = sent;
    }

    public void acknowledged(long now) {
      acknowledged = now;
      outcome = Outcome.DONE;
    }

    /** Records an error that guarantees that the push was not executed. */
    public void refused() {
      outcome = Outcome.FAILED;
    }
  }

  /**
   * What a blocking command asks for.
   *
   * @param keys the keys from which it takes
   * @param destinations by key, where a taken element goes; empty for a pop. The pending entries of
   *     a consumer group count as a destination
   * @param count the maximum number of elements that it takes
   * @param timeout 0 for none
   */
  public record Wanted(
      List<String> keys, Map<String, String> destinations, int count, long timeout) {}

  /** An element in a reply, and the key that it was taken from. */
  public record Taken(String key, String element) {}

  /** One blocking command. */
  public static final class Take {
    final Wanted wanted;
    final String router;
    final long sent;
    final List<Taken> taken = new ArrayList<>();
    Outcome outcome = Outcome.OPEN;
    long ended = Long.MAX_VALUE;
    boolean interrupted;

    private Take(Wanted wanted, String router, long sent) {
      this.wanted = wanted;
      this.router = router;
      this.sent = sent;
    }

    /**
     * Records that the router wrote these elements to the client's connection. The elements count
     * as delivered even if the client closed the connection without reading them. So this method
     * may be called after {@link #failed}.
     */
    public void delivered(List<Taken> elements, long now) {
      taken.addAll(elements);
      end(Outcome.DONE, now);
    }

    public void nil(long now) {
      end(Outcome.NIL, now);
    }

    /** Records that the client got an error, or its connection ended. */
    public void failed(long now) {
      end(Outcome.FAILED, now);
    }

    /**
     * Records that {@code CLIENT UNBLOCK} may reach this command, so that nil is valid at any time.
     */
    public void interrupted() {
      interrupted = true;
    }

    private void end(Outcome how, long now) {
      outcome = how;
      ended = now;
    }

    boolean isPop() {
      return wanted.destinations().isEmpty();
    }

    @Override
    public String toString() {
      String verb = isPop() ? "a pop" : "a move";
      return verb + " from " + wanted.keys() + " sent to " + router + " at " + sent / 1e9 + " s";
    }
  }

  final Map<String, Push> pushes = new LinkedHashMap<>();
  final List<Take> takes = new ArrayList<>();
  final Map<String, Long> deaths = new HashMap<>();

  /** Records a push just before it is sent. */
  public Push push(String key, String element, String router, long now) {
    Push push = new Push(key, element, router, now);
    pushes.put(element, push);
    return push;
  }

  /** Records a blocking command just before it is sent. */
  public Take take(Wanted wanted, String router, long now) {
    Take take = new Take(wanted, router, now);
    takes.add(take);
    return take;
  }

  public void routerDied(String router, long when) {
    deaths.put(router, when);
  }

  /** The number of pushes and blocking commands. */
  public int size() {
    return pushes.size() + takes.size();
  }
}
