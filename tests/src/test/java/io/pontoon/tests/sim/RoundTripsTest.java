package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Counts the round trips of common operations in simulated time, so that no change adds one
 * unnoticed. At least, a read needs one trip and a write two.
 */
@Tag("integration")
final class RoundTripsTest extends DistantScenario {
  /** The time of processors, disks and batching, as a part of a trip. */
  private static final double TOLERANCE = 0.3;

  private static final String SCRIPT =
      "redis.call('SET',KEYS[1],redis.call('GET',KEYS[1])or'1')return(redis.call('INCR',KEYS[2]))";

  private final List<String> differences = new ArrayList<>();
  private Layout layout;

  @ParameterizedTest
  @EnumSource
  void eachOperationNeedsTheTripsOfItsRow(Layout tested) {
    layout = tested;
    start(layout);
    String both = first + " " + last;
    String multi = "MULTI; INCR %s; INCR %s; EXEC".formatted(first, last);
    String sets = "SET %s 1; SET %s 1".formatted(first, last);
    IntFunction<String> either = i -> i % 3 == 0 ? first : last;
    IntFunction<String> mixed = this::tenthWrites;

    // The numbers are the trips in each layout. A command that joins a run in flight waits for
    // the next part, which adds a fifth of a trip.
    row("GET", () -> alone("GET " + first), 1, 1, 1);
    row("MGET", () -> alone("MGET " + both), 1, 1, 1);
    row("SET", () -> alone("SET " + first + " 1"), 2, 2, 2);
    row("two SETs in a pipeline", () -> alone(sets), 2, 2, 3);
    row("MULTI", () -> alone(multi), 2, 2, 2);
    String script = "EVAL " + SCRIPT + " 2 ";
    row(
        "a script on new keys",
        () -> alone(script + key(groupOf(first)) + " " + key(groupOf(last))),
        2,
        3,
        3);
    row("a script on keys that it has used", () -> repeated(script + both), 2, 2, 2);
    row("a job", this::job, 6, 6, 6);
    row("WATCH, GET, MULTI", () -> alone("WATCH " + first, "GET " + first, multi), 4, 4, 4);
    row("waking BRPOP", () -> waking(last), 2, 2, 2);
    row("waking BRPOP of two lists", () -> waking(first, last), 2, 2, 3);
    row("a GET each millisecond", () -> arriving(i -> "GET " + either.apply(i)), 1, 1, 1);
    row(
        "a SET each millisecond",
        () -> arriving(i -> "SET " + either.apply(i) + " 1"),
        2.2,
        2.2,
        3.2);
    row("GETs among SETs", () -> arriving(mixed), 2.2, 2.2, 3.2);
    row("50 callers: GET", () -> fifty(i -> "GET " + random(i)), 1, 1, 1);
    // With two leaders, only some of these reads need a second trip.
    row("the same beside writers", this::fiftyBesideWriter, 1, 1, 1.9);
    row("50 callers: SET", () -> fifty(i -> "SET " + random(i) + " 1"), 2.2, 2.2, 3.2);
    row("50 callers: 10 % SET", () -> fifty(this::tenthWrites), 2.2, 2.2, 3.2);
    row("50 callers: MULTI", () -> fifty(this::twoSets), 2.2, 2, 2);
    assertEquals(List.of(), differences);
  }

  /** Other clients keep changing the keys that are read. */
  private double fiftyBesideWriter() {
    SplittableRandom keys = new SplittableRandom(1);
    return fifty(call -> {
      if (call % 25 == 0) {
        ask(router(2), "SET " + random(keys.nextInt(100)) + " 1", null);
      }
      return "GET " + random(keys.nextInt(100));
    });
  }

  /** A key of either group. */
  private String random(int number) {
    return "{%s}%d".formatted(new SplittableRandom(number).nextBoolean() ? first : last, number);
  }

  private String tenthWrites(int call) {
    boolean writes = new SplittableRandom(~call).nextInt(10) == 0;
    return writes ? "SET " + random(call) + " 1" : "GET " + random(call);
  }

  private String twoSets(int call) {
    return "MULTI; SET %s 1; SET %s 1; EXEC".formatted(random(2 * call), random(2 * call + 1));
  }

  private void row(String name, DoubleSupplier operation, double... expected) {
    double _ = operation.getAsDouble(); // The first execution also opens sessions.
    pass(SECOND);
    double trips = operation.getAsDouble();
    if (Math.abs(trips - expected[List.of(Layout.values()).indexOf(layout)]) > TOLERANCE) {
      differences.add("%s: %.2f".formatted(name, trips));
    }
  }

  /** Sends each pipeline after the replies to the one before. */
  private double alone(String... pipelines) {
    long began = world.time();
    for (String pipeline : pipelines) {
      finish(send(pipeline));
    }
    return tripsSince(began);
  }

  /** Returns the trips of a command's fifth execution; each follows a pause. */
  private double repeated(String command) {
    double trips = 0;
    for (int i = 0; i < 5; i++) {
      pass(5 * TRIP);
      trips = alone(command);
    }
    return trips;
  }

  /** As in BullMQ, a script wakes a worker, whose scripts then start and finish the job. */
  private double job() {
    String script = "EVAL return(redis.call('ZADD',KEYS[1]..ARGV[1],1,1)) 1 {" + last + "} ";
    List<Supplier<String>> marker = send(client(), router(1), "BZPOPMIN {" + last + "}marker 0");
    pass(10 * TRIP);
    long began = world.time();
    send(client(), router(1), script + "marker");
    finish(marker);
    finish(send(script + "active"));
    finish(send(script + "completed"));
    return tripsSince(began);
  }

  /** Pushes to the last of the lists with these hash tags, on which another client is blocked. */
  private double waking(String... tags) {
    List<String> lists = List.of(tags).stream().map(tag -> "{" + tag + "}list").toList();
    List<Supplier<String>> pop =
        send(client(), router(1), "BRPOP " + String.join(" ", lists) + " 0");
    pass(10 * TRIP);
    long began = world.time();
    List<Supplier<String>> push = send("LPUSH " + lists.getLast() + " x");
    finish(pop);
    double trips = tripsSince(began);
    finish(push);
    return trips;
  }

  /** Sends a command each millisecond on one connection, and returns their median duration. */
  private double arriving(IntFunction<String> command) {
    double[] trips = new double[1_000];
    List<Supplier<String>> replies = new ArrayList<>();
    long began = world.time();
    for (int answered = 0; answered < trips.length; ) {
      if (replies.size() < trips.length) {
        replies.addAll(send(command.apply(replies.size())));
      }
      pass(MILLI);
      for (; answered < replies.size() && replies.get(answered).get() != null; answered++) {
        assertFalse(replies.get(answered).get().startsWith("-"));
        trips[answered] = tripsSince(began + answered * MILLI);
      }
    }
    Arrays.sort(trips);
    return trips[trips.length / 2];
  }

  /** Fifty callers share one connection, and each calls again at once. Returns a call's time. */
  private double fifty(IntFunction<String> call) {
    ArrayDeque<Supplier<String>> waiting = new ArrayDeque<>();
    int calls = 0;
    int counted = 0;
    for (int millis = 0; millis < 2_000; millis++) {
      int free = millis < 50 ? 1 : 0;
      for (; !waiting.isEmpty() && waiting.getFirst().get() != null; free++) {
        assertFalse(waiting.removeFirst().get().startsWith("-"));
        counted += millis < 400 ? 0 : 1;
      }
      for (; free > 0; free--) {
        waiting.add(send(call.apply(calls++)).getLast());
      }
      pass(MILLI);
    }
    finish(List.copyOf(waiting));
    return 50.0 * 1_600 * MILLI / counted / TRIP;
  }

  private double tripsSince(long began) {
    return (double) (world.time() - began) / TRIP;
  }
}
