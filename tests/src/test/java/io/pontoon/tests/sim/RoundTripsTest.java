package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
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
    IntFunction<String> mixed = i -> i % 2 == 0 ? "GET " + first : "SET " + last + " 1";

    // The numbers are the trips in each layout.
    row("GET", () -> alone("GET " + first), 1, 1, 1);
    row("MGET", () -> alone("MGET " + both), 1, 1, 1);
    row("SET", () -> alone("SET " + first + " 1"), 2, 2, 2);
    row("two SETs in a pipeline", () -> alone(sets), 2, 2, 3);
    row("MULTI", () -> alone(multi), 2, 2, 2);
    row("a script after a pause", () -> alone("EVAL " + SCRIPT + " 2 " + both), 3, 5, 5);
    row("WATCH, GET, MULTI", () -> alone("WATCH " + first, "GET " + first, multi), 5, 5, 5);
    row("waking BRPOP", () -> waking(last), 2, 2, 2);
    row("waking BRPOP of two lists", () -> waking(first, last), 2, 4, 4);
    row("a GET each millisecond", () -> arriving(i -> "GET " + either.apply(i)), 1, 1, 1);
    row(
        "a SET each millisecond",
        () -> arriving(i -> "SET " + either.apply(i) + " 1"),
        2,
        3.4,
        4.5);
    row("GETs among SETs", () -> arriving(mixed), 2, 3, 4.5);
    assertEquals(List.of(), differences);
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

  /** Sends a command each millisecond on one connection, and returns their mean duration. */
  private double arriving(IntFunction<String> command) {
    int count = 400;
    List<Supplier<String>> replies = new ArrayList<>();
    long waited = 0;
    for (int answered = 0; answered < count; waited += (replies.size() - answered) * MILLI) {
      if (replies.size() < count) {
        replies.addAll(send(command.apply(replies.size())));
      }
      pass(MILLI);
      while (answered < replies.size() && replies.get(answered).get() != null) {
        assertFalse(replies.get(answered++).get().startsWith("-"));
      }
    }
    return (double) waited / count / TRIP;
  }

  private double tripsSince(long began) {
    return (double) (world.time() - began) / TRIP;
  }
}
