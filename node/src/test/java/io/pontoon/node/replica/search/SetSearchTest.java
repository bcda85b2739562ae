package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.Execution.Slicing;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests VSIM with filters on a large vector set. The searches are split into slices of work. Their
 * results are compared with an uninterrupted TRUTH search, which uses neither the graph nor the
 * attribute columns.
 */
@Tag("integration")
final class SetSearchTest {
  private static final String QUERY = "VSIM k VALUES 4 3 -1 4 1 ";
  private static final List<String> SCALARS =
      List.of("0", "1", "2", "2.5", "-0.0", "-7.25", "null", "\"\"", "\"2\"", "\"x\"", "\"xy\"");
  private static final List<String> ARRAYS =
      List.of("[]", "[0,2]", "[1,2.5]", "[\"x\",\"2\"]", "[\"xy\"]", "[1,\"x\"]");

  private final Store store = new Store(new Limits(1 << 20, 1 << 20, 4 << 20, 150_000));
  private final SearchUsage usage = new SearchUsage(1 << 30);
  private final LaneIndexes lane = new LaneIndexes(usage, null);
  private final SetGraphs graphs = new SetGraphs(1, store.keyspace, lane, () -> false);
  private final SplittableRandom random = new SplittableRandom(1);
  private int slices;

  @AfterEach
  void close() {
    graphs.close();
    lane.review();
    assertEquals(SearchUsage.Figures.NONE, usage.total());
    store.close();
  }

  private String run(String line) {
    return store.run(line.split(" ", -1));
  }

  private void add(int number, String attributes) {
    String vector =
        random.ints(4, -9999, 9999).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    run("VADD k VALUES 4 " + vector + " e" + number + " NOQUANT M 6 EF 12 SETATTR " + attributes);
  }

  private void fill(int size, IntFunction<String> attributes) {
    IntStream.range(0, size).forEach(i -> add(i, attributes.apply(i)));
    graphs.tick(true);
  }

  private void buildGraph() {
    while (lane.review()) {
      lane.work(new Slice(() -> 0, Slice.NANOS));
    }
  }

  private String sliced(String line, IntConsumer between) {
    String reply = store.runSlice(Slicing.FIRST, line.split(" ", -1));
    for (slices = 1; reply == null; slices++) {
      assertTrue(slices < 1000);
      between.accept(slices);
      reply = store.runSlice(Slicing.LATER, line.split(" ", -1));
    }
    return reply;
  }

  private long bytesRead(String line) {
    long before = store.keyspace.traffic().touched();
    run(line);
    return store.keyspace.traffic().touched() - before;
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String expression(int depth) {
    if (depth == 0) {
      return any(
          random.nextBoolean() ? List.of(".a", ".b") : random.nextInt(4) > 0 ? SCALARS : ARRAYS);
    }
    String operator = any(List.of("==", "==", "!=", "in", "in", "<", "+", "/", "&&", "||"));
    return "%s(%s)%s(%s)"
        .formatted(
            random.nextInt(6) == 0 ? "!" : "",
            expression(random.nextInt(depth)),
            operator,
            expression(random.nextInt(depth)));
  }

  private String value() {
    return random.nextInt(9) == 0
        ? any(List.of("true", "{\"a\":1}", "[[1]]", "[null]"))
        : any(random.nextInt(3) > 0 ? SCALARS : ARRAYS);
  }

  @Test
  void columnsGiveTheResultsOfTheAttributes() {
    fill(
        1100, i -> (i % 9 == 0 ? "{\"b\":%s}" : "{\"a\":%s,\"b\":%s}").formatted(value(), value()));
    buildGraph();
    for (int round = 0; round < 400; round++) {
      run("VSETATTR k e" + random.nextInt(1100) + " {\"b\":" + value() + ",\"a\":" + value() + "}");
      String search = QUERY + "COUNT 2000 FILTER " + expression(1 + round % 3);
      assertEquals(run(search + " TRUTH"), run(search), search);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {".n==777", ".n<0", ".sku==\"s777\"", ".no==1", "\"t7\"in.tags", ".n%1000==7"})
  void aSelectiveFilterFindsEveryMatchAndReadsFewAttributes(String filter) {
    fill(3000, i -> "{\"n\":%d,\"sku\":\"s%d\",\"tags\":[\"t%d\"]}".formatted(i, i, i % 500));
    buildGraph();
    String search = QUERY + "FILTER " + filter;
    assertEquals(run(search + " TRUTH"), run(search));
    IntStream.range(3000, 3200).forEach(i -> add(i, "{}"));
    IntStream.range(3000, 3200).forEach(i -> run("VREM k e" + i));
    run("EXPIRE k 100");
    buildGraph();
    assertTrue(bytesRead(search) < bytesRead(search + " TRUTH") / 20);
  }

  @Test
  void filterEfBoundsTheEffort() {
    fill(3000, i -> "{\"title\":\"t" + i + "\"}");
    buildGraph();
    String search = QUERY + "FILTER \"t777\"in.title";
    assertEquals("*1 $4 e777", run(search));
    assertEquals(run(search), run(search + " FILTER-EF 100000"));
    assertTrue(bytesRead(search + " FILTER-EF 10") < bytesRead(search) / 5);
    assertTrue(run(QUERY + "FILTER \"t\"in.title FILTER-EF 10").startsWith("*10 "));
  }

  @Test
  void noColumnKeepsAValueThatWasRolledBack() {
    fill(1100, i -> "{\"n\":" + i + "}");
    buildGraph();
    String search = QUERY + "FILTER .n==777";
    run(search);
    store.keyspace.journals().begin();
    run("VSETATTR k e777 {\"n\":0}");
    assertEquals("*0", run(search));
    store.keyspace.journals().undo();
    assertTrue(bytesRead(search) < 2000);
    assertEquals("*1 $4 e777", run(search));
  }

  @Test
  void columnsSurviveNoUnreportedChange() {
    fill(1030, i -> "{\"n\":" + i + "}");
    buildGraph();
    String search = QUERY + "FILTER .n==-1";
    assertEquals("*0", run(search));
    IntStream.range(1000, 1030).forEach(i -> run("VREM k e" + i));
    run("VSETATTR k e5 {\"n\":-1}");
    IntStream.range(1000, 1030).forEach(i -> add(i, "{}"));
    assertEquals("*1 $2 e5", run(search));
  }

  @Test
  void slicesHaveNoLimitOfElements() {
    fill(1100, i -> "{\"text\":\"" + "x".repeat(30_000) + "\",\"n\":" + i + "}");
    buildGraph();
    String search = QUERY + "FILTER .n==777";
    assertTrue(run(search + " TRUTH").contains("look at more"));
    assertEquals("*1 $4 e777", sliced(search, _ -> {}));
    assertTrue(slices > 3);
  }

  /**
   * The set changes between two slices of a search. The nearest elements are removed, moved away,
   * or changed so that the filter rejects them.
   */
  @ParameterizedTest
  @ValueSource(strings = {"TRUTH", "EF 1000000"})
  void aSlicedSearchShowsTheSetOfItsLastSlice(String effort) {
    fill(3000, i -> "{\"n\":" + i + ",\"text\":\"" + "x".repeat(2000) + "\"}");
    buildGraph();
    String search = QUERY + "COUNT 5 FILTER .n>=0&&\"x\"in.text ";
    String slow = search.replace("COUNT 5", "COUNT 1000") + effort;
    for (String line : List.of(search + effort, slow)) {
      String reply =
          sliced(
              line,
              slice -> {
                String[] nearest = run(QUERY + "COUNT 30 TRUTH").split(" ", -1);
                for (int i = 2; slice < 4 && i < nearest.length; i += 2) {
                  switch (i % 3) {
                    case 0 -> run("VREM k " + nearest[i]);
                    case 1 -> run("VSETATTR k " + nearest[i] + " {\"n\":-1}");
                    default -> run("VADD k VALUES 4 -3 1 -4 1 " + nearest[i] + " NOQUANT M 6");
                  }
                }
                buildGraph();
              });
      assertEquals(run(line + " TRUTH"), reply);
    }
    assertTrue(slices > 2);
  }

  @Test
  void aSetWithoutAGraphIsScannedInSlicesAndAbandonedSearchesExpire() {
    fill(20_000, _ -> "{}");
    String reply = sliced(QUERY + "COUNT 3", _ -> {});
    assertEquals(run(QUERY + "COUNT 3 TRUTH"), reply);
    assertTrue(slices > 2);

    assertNull(store.runSlice(Slicing.FIRST, "VLINKS", "k", "e1"));
    lane.review();
    assertTrue(usage.total().heapBytes() > 0);
    lane.tick(10_000_000_000L);
    lane.review();
    assertEquals(0, usage.total().heapBytes());
    assertNotNull(sliced("VLINKS k e1", _ -> {}));
  }
}
