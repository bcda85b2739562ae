package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The slow log attributes execution time to the right command, on every execution path. All
 * commands are logged, and the slow one does thousands of times the work of the others, so no
 * duration is assumed.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class SlowLogTest {
  private static final String SORT = "SORT {a}big ALPHA LIMIT 0 1";
  private static final String CALL = "redis.call('sort',KEYS[1],'alpha','limit',0,1)";
  private static final int ROUNDS = 3;

  private RespConnection client;

  @BeforeEach
  void fill(Target target) {
    client = target.connect();
    for (String key : List.of("{a}big", "{b}big")) {
      List<String> words = new ArrayList<>(List.of("SADD", key));
      for (int i = 0; i < 15_000; i++) {
        words.add(key + i * 7919 % 15_000);
      }
      client.call(words.toArray(String[]::new));
    }
    run("CONFIG SET slowlog-log-slower-than 0");
  }

  @AfterEach
  void restoreDefaults() {
    run("CONFIG SET slowlog-log-slower-than 10000; FLUSHALL");
    client.close();
  }

  /** Sends the commands as one pipeline, and returns the last reply. */
  private Reply run(String pipeline) {
    List<String[]> commands = new ArrayList<>();
    for (String line : pipeline.split("; ", -1)) {
      commands.add(line.split(" ", -1));
    }
    commands.forEach(client::send);
    List<Reply> replies = commands.stream().map(_ -> client.read()).toList();
    replies.forEach(reply -> assertFalse(reply.isError(), pipeline + ": " + reply));
    return replies.getLast();
  }

  private record Logged(String name, long micros) {}

  /**
   * Runs the pipeline several times, and returns the logged commands, slowest first. Each command
   * is ranked by the shortest of its times, so that class loading does not count.
   */
  private List<Logged> slowestFirst(String pipeline) {
    run("SLOWLOG RESET");
    for (int i = 0; i < ROUNDS; i++) {
      run(pipeline);
    }
    List<Logged> all =
        run("SLOWLOG GET -1").parts().stream()
            .map(each ->
                new Logged(each.parts().get(3).texts().getFirst(), each.parts().get(2).number()))
            .filter(each -> !each.name.equals("SLOWLOG"))
            .sorted(Comparator.comparingLong(Logged::micros))
            .toList();
    List<Logged> shortest = new ArrayList<>();
    for (Logged each : all) {
      if (shortest.stream().noneMatch(known -> known.name.equals(each.name))) {
        shortest.addFirst(each);
      }
    }
    return shortest;
  }

  private void assertBlames(String pipeline, String... culprits) {
    List<Logged> logged = slowestFirst(pipeline);
    List<String> names = logged.stream().map(Logged::name).toList();
    // A script and its slow call take about the same time, so either may come first.
    assertEquals(
        Set.of(culprits), Set.copyOf(names.subList(0, culprits.length)), pipeline + ": " + logged);
    assertTrue(names.contains("SET"), pipeline + ": " + logged);
    assertTrue(
        logged.get(names.indexOf("SET")).micros * 5 < logged.get(culprits.length - 1).micros,
        pipeline + ": " + logged);
  }

  @Test
  void theCulpritIsLoggedAsTheSlowest() {
    String sets = "SET {a}x 1; SET {b}x 1; SET {c}x 1";
    assertBlames(sets + "; " + SORT + "; " + sets, "SORT");
    assertBlames("SET {a}x 1; " + SORT + " STORE {a}sorted; SET {a}x 2", "SORT");
    assertBlames("MULTI; SET {a}x 1; " + SORT + "; EXEC", "SORT");
    assertBlames("MULTI; " + sets + "; " + SORT + "; EXEC", "SORT");
    assertBlames("MULTI; SET {a}x 1; DEBUG SLEEP 0.02; EXEC", "DEBUG");
    assertBlames(sets + "; EVAL " + CALL + " 1 {a}big", "EVAL", "SORT");
    assertBlames(
        "EVAL redis.call('set','{b}x',1)redis.call('set','{c}x',1)" + CALL + " 1 {a}big",
        "EVAL",
        "SORT");
    assertBlames("MULTI; SET {a}x 1; EVAL " + CALL + " 1 {a}big; EXEC", "EVAL", "SORT");
    assertBlames("MULTI; " + sets + "; EVAL return\t" + CALL + " 1 {a}big; EXEC", "EVAL", "SORT");
    assertBlames(sets + "; SUNION {a}big {b}big; " + sets, "SUNION");
    assertBlames(sets + "; SUNIONSTORE {c}all {a}big {b}big; " + sets, "SUNIONSTORE");
  }

  @Test
  void commandsWithinTransactionsAndScriptsAreCountedOnce() {
    run("CONFIG RESETSTAT; " + SORT + "; MULTI; SET {b}x 1; " + SORT + "; EXEC");
    run("EVAL " + CALL + " 1 {a}big; EVAL redis.call('set','{b}x',1)" + CALL + " 1 {a}big");
    String stats = run("INFO commandstats").text();
    assertEquals(4, figure(stats, "sort", "calls"), stats);
    assertEquals(2, figure(stats, "set", "calls"), stats);
    assertTrue(figure(stats, "set", "usec") < figure(stats, "sort", "usec"), stats);
    assertFalse(stats.contains("sort_ro"), stats);
  }

  @Test
  void errorsWithinTransactionsAndScriptsAreFailedCalls() {
    String push = "EVAL redis.pcall('lpush',KEYS[1],1) 1 {a}big";
    run("CONFIG RESETSTAT; MULTI; INCR {a}big; INCR {a}n; EXEC; " + push);
    run("MULTI; INCR {a}big; INCR {b}n; INCR {c}n; EXEC");
    run("MULTI; EVAL error('no') 1 {a}n; EVAL return 1 {a}n; SELECT 99999; EXEC");
    String stats = run("INFO commandstats").text();
    assertEquals(5, figure(stats, "incr", "calls"), stats);
    assertEquals(2, figure(stats, "incr", "failed_calls"), stats);
    for (String command : List.of("lpush", "eval", "select")) {
      assertEquals(1, figure(stats, command, "failed_calls"), stats);
    }
    assertEquals(0, figure(stats, "exec", "failed_calls"), stats);
  }

  @Test
  void aReadingTransactionKeepsItsTimesBesideACommandOfTheRouter() {
    run("CONFIG RESETSTAT; MULTI; SINTER {a}big; PING; EXEC");
    assertTrue(figure(run("INFO commandstats").text(), "sinter", "usec") > 0);
  }

  private static long figure(String stats, String command, String field) {
    Matcher found =
        Pattern.compile("cmdstat_" + command + ":(?:\\S*?,)??" + field + "=(\\d+)").matcher(stats);
    assertTrue(found.find(), stats);
    return Long.parseLong(found.group(1));
  }
}
