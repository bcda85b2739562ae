package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the round trips of every path in {@code paths.txt} and of its fallback, and the disk syncs
 * of all three nodes. One node leads both groups.
 */
@Tag("integration")
final class PathTripsTest extends DistantScenario {
  private static final Path PATHS = Path.of("..", "router/src/test/resources/paths.txt");

  /**
   * The columns are the path, its trips, its syncs, the command, and what prepares it. A and B are
   * hash tags of different groups. A transaction's commit costs syncs, but no client waits for it.
   */
  private static final String TABLE =
      """
      HANDLER                        | 0 | 0 | PING                           |
      INVALID_SLOT                   | 0 | 0 | CLUSTER COUNTKEYSINSLOT 99999  |
      ONE_GROUP                      | 1 | 0 | GET A                          |
      ONE_GROUP                      | 2 | 3 | SET A 1                        |
      EVERY_GROUP                    | 1 | 0 | DBSIZE                         |
      SCAN                           | 2 | 0 | SCAN 0 COUNT 1                 | MSET A 1 B 1
      RANDOM_KEY                     | 2 | 0 | RANDOMKEY                      | MSET A 1 B 1
      BLOCKING                       | 2 | 3 | BLPOP A 0                      | RPUSH A x
      SNAPSHOT_READ->OWN_TRANSACTION | 1 | 0 | MGET A B                       |
      TRANSACTION                    | 2 | 6 | MSET A 1 B 1                   |
      TRANSACTION                    | 5 | 9 | COPY A B                       | SET A 1
      OWN_TRANSACTION                | 4 | 6 | FLUSHALL                       |
      ONE_GROUP->PLANNED(LINKS)      | 2 | 3 | TS.ADD A 1 1                   |
      ONE_GROUP->PLANNED(LINKS)      | 5 | 9 | TS.ADD A 99 1                  | RULE; TS.ADD A 1 1
      TRANSACTION->PLANNED(LINKS)    | 2 | 6 | TS.MADD A 1 1 B 1 1            | SERIES
      TRANSACTION->PLANNED(LINKS)    | 13 | 21 | RENAME A Bx                  | RULE
      PLANNED(LINKS)                 | 4 | 6 | TS.CREATERULE A B AGGREGATION sum 10 | SERIES
      SCRIPT->PLANNED(SCRIPT)        | 2 | 3 | EVAL INCREMENTS 1 A A          | EVAL INCREMENTS 1 A A
      SCRIPT->PLANNED(SCRIPT)        | 5 | 9 | EVAL INCREMENTS 1 A B          | EVAL INCREMENTS 1 A A
      """;

  private static Stream<List<String>> rows() {
    return TABLE.lines().map(line -> Stream.of(line.split("\\|", -1)).map(String::strip).toList());
  }

  @Test
  void everyPathHasARow() throws IOException {
    Set<String> paths = new TreeSet<>();
    for (String line : Files.readAllLines(PATHS)) {
      if (line.matches("[A-Z_()> -]+") && !line.startsWith(" ")) {
        paths.addAll(List.of(line.split(" ", -1)));
      }
    }
    assertEquals(paths, rows().map(List::getFirst).collect(Collectors.toCollection(TreeSet::new)));
  }

  @Test
  void eachPathNeedsTheTripsAndSyncsOfItsRow() {
    start(Layout.ONE_LEADER);
    List<String> differences = new ArrayList<>();
    for (List<String> row : rows().toList()) {
      // The cluster's own upkeep adds syncs to as many as five executions in a row.
      Cost least =
          Stream.generate(() -> cost(row))
              .limit(6)
              .min(Comparator.comparingLong(Cost::syncs))
              .orElseThrow();
      String cost = least.trips + " | " + least.syncs;
      if (!cost.equals(row.get(1) + " | " + row.get(2))) {
        differences.add(row.get(3) + ": " + cost);
      }
    }
    assertEquals(List.of(), differences);
  }

  private String expand(String commands) {
    return commands
        .replaceAll("\\bRULE\\b", "SERIES; TS.CREATERULE A B AGGREGATION sum 10")
        .replace("SERIES", "TS.CREATE A; TS.CREATE B")
        .replace("INCREMENTS", "return(redis.call('INCR',ARGV[1]))")
        .replaceAll(" A(?=[ ;]|$)", " {" + first + "}")
        .replaceAll(" B(?=[x ;]|$)", " {" + last + "}");
  }

  private record Cost(long trips, long syncs) {}

  private Cost cost(List<String> row) {
    finish(send("FLUSHALL"));
    if (!row.get(4).isEmpty()) {
      finish(send(expand(row.get(4))));
    }
    pass(5 * TRIP);
    String command = expand(row.get(3));
    long syncs = syncs();
    long began = world.time();
    Supplier<String> reply = send(command).getLast();
    while (reply.get() == null && world.time() - began < 20 * TRIP) {
      pass(MILLI);
    }
    long trips = Math.round((double) (world.time() - began) / TRIP);
    assertEquals(command.startsWith("CLUSTER"), reply.get().startsWith("-"), reply.get());
    pass(5 * TRIP);
    return new Cost(trips, syncs() - syncs);
  }

  private long syncs() {
    return world.nodes().stream().mapToLong(node -> node.timing().syncs()).sum();
  }
}
