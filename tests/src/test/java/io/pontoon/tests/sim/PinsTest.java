package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.PlacementConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routers and the controller together bring the keys of a job queue into one of six groups. */
@Tag("integration")
@NullMarked
final class PinsTest extends Scenario {
  private final Set<String> done = new HashSet<>();
  private final List<Loop> loops = new ArrayList<>();
  private final List<Loop> producers = new ArrayList<>();
  private int pushed;

  /** A client that sends its next commands shortly after the previous reply. */
  private final class Loop {
    final SimClient client = client();
    final SimRouter at = router(1 + loops.size() % 2);
    final Supplier<String> commands;
    final Consumer<String> check;
    Supplier<String> reply;

    Loop(Supplier<String> commands, Consumer<String> check) {
      this.commands = commands;
      this.check = check;
      this.reply = ask(client, at, commands.get(), null, false);
    }

    void step() {
      if (reply.get() != null) {
        check.accept(reply.get());
        reply = ask(client, at, commands.get(), null, false);
      }
    }
  }

  private void startWithPins(PlacementConfig.PinMode mode) {
    start(1, 6, config -> config.with(PlacementConfig.PINS, mode));
    await("a pause", () -> !world.watch().map().ring().rebalancing());
    pass(SECOND);
    check("REBALANCE START", "+OK");
  }

  private void loop(Supplier<String> commands, Consumer<String> check) {
    loops.add(new Loop(commands, check));
  }

  private void run(long seconds) {
    for (long end = world.time() + seconds * SECOND; world.time() < end; pass(25 * MILLI)) {
      loops.forEach(Loop::step);
    }
  }

  /**
   * Runs a queue as Sidekiq does: a MULTI adds the queue to a set and pushes, and workers pop from
   * all queues.
   */
  private void queue(String set, List<String> lists) {
    for (String list : lists) {
      loop(
          () ->
              "MULTI; SADD " + set + " " + list + "; LPUSH " + list + " job" + ++pushed + "; EXEC",
          reply -> assertTrue(reply.matches("\\[:[01], :\\d+]"), reply));
      producers.add(loops.getLast());
      for (int i = 0; i < 2; i++) {
        loop(
            () -> "BRPOP " + String.join(" ", lists) + " 0",
            reply -> assertTrue(reply.contains("$job") && done.add(reply), reply));
      }
    }
  }

  private long groupsOf(List<String> keys) {
    return keys.stream().map(this::groupOf).distinct().count();
  }

  private long entries() {
    long entries = 0;
    for (GroupTruth group : world.watch().groups()) {
      entries += group.lastCommitted();
    }
    return entries;
  }

  private double entriesPerJob(long seconds) {
    long entries = entries();
    int jobs = done.size();
    run(seconds);
    assertTrue(done.size() - jobs > 50, "jobs: " + (done.size() - jobs));
    return (entries() - entries) / (double) (done.size() - jobs);
  }

  @Test
  void aQueueEndsInOneGroupWithoutErrors() {
    startWithPins(PlacementConfig.PinMode.AUTO);
    List<String> keys = List.of(key(1), key(2), key(3), key(4));
    queue(keys.getFirst(), keys.subList(1, 4));
    check("REBALANCE PAUSE", "+OK");
    double before = entriesPerJob(2);
    assertEquals(keys.size(), world.watch().map().ring().pins().entries().size());
    check("REBALANCE START", "+OK");
    run(1);
    assertEquals(1, groupsOf(keys));
    double after = entriesPerJob(2);
    assertTrue(after < 2 && before > 2 * after, "entries per job: " + before + ", then " + after);
    assertTrue(call("ROUTE " + keys.getFirst()).contains("$placement, $pin "));
    assertTrue(call("LOCALITY PINS").contains("$state, $placed"));

    loops.removeAll(producers);
    run(2);
    assertEquals(pushed, done.size());
  }

  @Test
  void idleClientsAndUndeclaredKeysArePinnedButRandomKeysAreNot() {
    startWithPins(PlacementConfig.PinMode.AUTO);
    List<String> lists = List.of(key(1), key(2), key(3));
    for (int i = 0; i < 24; i++) {
      ask("BRPOP " + String.join(" ", lists) + " 0", "[$" + lists.getLast() + ", $x]");
    }
    List<String> counters = List.of(key(1), key(2));
    String script = "redis.call('incr',ARGV[1]);return(redis.call('incr',KEYS[1]))";
    for (int i = 0; i < 2; i++) {
      loop(
          () -> "EVAL " + script + " 1 " + String.join(" ", counters),
          reply -> assertTrue(reply.startsWith(":"), reply));
    }
    loop(
        () -> "MGET r" + chance.below(1_000_000) + " r" + chance.below(1_000_000),
        reply -> assertTrue(reply.startsWith("["), reply));
    run(11);
    assertEquals(List.of(1L, 1L), List.of(groupsOf(lists), groupsOf(counters)));
    assertNotEquals(groupOf(lists.getFirst()), groupOf(counters.getFirst()));
    assertEquals(5, world.watch().map().ring().pins().entries().size());
    check("RPUSH " + lists.getLast() + " x".repeat(24), ":24");
    judge();
  }

  @Test
  void keysOfAShortPipelineArePinnedButNotThoseOfALongOne() {
    startWithPins(PlacementConfig.PinMode.AUTO);
    List<String> keys = List.of(key(1), key(2));
    String enqueue = "SADD " + keys.getFirst() + " q; LPUSH " + keys.getLast() + " job";
    loop(() -> enqueue, reply -> assertTrue(reply.startsWith(":"), reply));
    String batch = ("INCR " + key(3) + "; INCR " + key(4) + "; ").repeat(5);
    loop(() -> batch, reply -> assertTrue(reply.startsWith(":"), reply));
    run(10);
    assertEquals(1, groupsOf(keys));
    assertEquals(2, world.watch().map().ring().pins().entries().size());
  }

  @Test
  void inManualModeOnlyTheOperatorPins() {
    startWithPins(PlacementConfig.PinMode.MANUAL);
    List<String> keys = List.of(key(1), key(2));
    loop(() -> "MGET " + String.join(" ", keys), reply -> assertTrue(reply.startsWith("["), reply));
    run(10);
    check("LOCALITY PINS", "[]");
    check("LOCALITY PIN " + String.join(" ", keys), "+OK");
    run(1);
    assertEquals(1, groupsOf(keys));
    check("LOCALITY UNPIN 16384", "-ERR no such pin '16384'; LOCALITY PINS lists them");
    check("LOCALITY UNPIN " + world.watch().map().ring().pins().byAnchor().firstKey(), "+OK");
    run(1);
    assertEquals(List.of(1, 2), keys.stream().map(this::groupOf).toList());
  }
}
