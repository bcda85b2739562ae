package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.sim.Scenario;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A simulated cluster with the index {@code idx} over the hashes {@code d:N}. */
abstract class SearchScenario extends Scenario {
  static final String CREATE =
      "FT.CREATE idx PREFIX 1 d: SCHEMA n NUMERIC SORTABLE tag TAG body TEXT";
  static final String COUNT = "FT.SEARCH idx * LIMIT 0 0";

  /** Writes the documents {@code from} to {@code to}, exclusive. */
  final void write(int from, int to) {
    for (int first = from; first < to; first += 200) {
      call(
          IntStream.range(first, Math.min(to, first + 200))
              .mapToObj(SearchScenario::document)
              .collect(Collectors.joining("; ")));
    }
  }

  private static String document(int n) {
    return "HSET d:%d n %d tag t%d body raft,%sw%d"
        .formatted(n, n, n % 3, "river,".repeat(n % 5), n % 7);
  }

  final void checkCount(int documents) {
    check(COUNT, "[:" + documents + "]");
  }

  /** The first document, from this number on, that this group has. */
  final String documentOf(int group, int from) {
    return IntStream.iterate(from, n -> n + 1)
        .mapToObj(n -> "d:" + n)
        .filter(key -> groupOf(key) == group)
        .findFirst()
        .orElseThrow();
  }

  final void moveToOther(String key) {
    world.nemesis().request(new MapChange.Depart(slotOf(key), groupOf(key), 3 - groupOf(key)));
  }

  final String reply(Supplier<String> pending) {
    await("a reply", () -> pending.get() != null);
    return pending.get();
  }

  final void checkStart(String line, String start) {
    String reply = call(line);
    assertEquals(start, reply.substring(0, Math.min(reply.length(), start.length())), reply);
  }

  /** The memory of the search indexes at each replica of a group. */
  final List<Long> indexBytes(int group) {
    return world.watch().replicasOf(group).stream().map(each -> each.search().bytes()).toList();
  }
}
