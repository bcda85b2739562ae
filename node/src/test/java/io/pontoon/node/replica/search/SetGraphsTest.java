package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.Damage;
import io.pontoon.node.store.SnapshotCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The search graph of a vector set is updated for every change of the stored value. */
@Tag("integration")
final class SetGraphsTest {
  private static final int SIZE = 1100;

  private Store store = new Store();
  private final SearchUsage usage = new SearchUsage(1 << 30);
  private final LaneIndexes lane = new LaneIndexes(usage, null);
  private SetGraphs graphs = newGraphs();
  private String quantization = "Q8";

  @AfterEach
  void close() {
    graphs.close();
    assertEquals(SearchUsage.Figures.NONE, usage.total());
    store.close();
  }

  private SetGraphs newGraphs() {
    return new SetGraphs(1, store.keyspace, lane, () -> false);
  }

  private String run(String line) {
    return store.run(line.split(" ", -1));
  }

  private static String vector(int seed) {
    return new SplittableRandom(seed)
        .ints(24, -99, 99)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(" ", "VALUES 24 ", ""));
  }

  private void add(int number) {
    run(
        "VADD k "
            + vector(number)
            + " e"
            + number
            + " EF 20 SETATTR {\"n\":"
            + number
            + "} "
            + quantization);
  }

  private void fill() {
    IntStream.range(0, SIZE).forEach(this::add);
  }

  private void settle() {
    graphs.tick(true);
    while (lane.review()) {
      lane.work(new Slice(() -> 0, Slice.NANOS));
    }
  }

  /**
   * Asserts that a search finds an element, and that it reads few stored vectors if it uses the
   * graph.
   */
  private void assertFinds(String key, int number, boolean usesGraph) {
    long before = store.keyspace.traffic().touched();
    String reply = run("VSIM " + key + " " + vector(number) + " COUNT 1 EF 40");
    assertTrue(reply.endsWith(" e" + number), reply);
    assertEquals(usesGraph, store.keyspace.traffic().touched() - before < SIZE * 20);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q8", "NOQUANT", "BIN"})
  void searchesSeeEveryWriteAtOnce(String chosen) {
    quantization = chosen;
    fill();
    assertFinds("k", 5, false);
    settle();
    for (int i = 0; i < 20; i++) {
      add(SIZE + i);
      run("VREM k e" + i);
      assertFinds("k", SIZE + i, true);
      assertFinds("k", 500 + i, true);
      assertFalse(run("VSIM k " + vector(i) + " COUNT 1 EF 40").endsWith(" e" + i));
    }
    assertEquals("*1 $4 e777", run("VSIM k " + vector(1) + " EF 10 FILTER .n==777"));
  }

  @Test
  void workInTheGraphCountsTowardsTheLimitOfElements() {
    store.close();
    store = new Store(new Limits(1 << 20, 1 << 20, 1 << 20, SIZE / 4));
    graphs = newGraphs();
    IntStream.range(0, SIZE).forEach(i -> run("VADD k " + vector(i) + " e" + i + " M 4 EF 4"));
    String search = "VSIM k ELE e1 COUNT 1 EF ";
    assertTrue(run(search + 10).contains("look at more"));
    settle();
    assertTrue(run(search + 10).startsWith("*1 "));
    assertTrue(run(search + 100_000).contains("look at more"));
  }

  @Test
  void aRollbackIsNoticed() {
    fill();
    settle();
    store.keyspace.journals().begin();
    run("VREM k e7");
    add(SIZE);
    assertFinds("k", SIZE, true);
    store.keyspace.journals().undo();
    assertFinds("k", 7, true);
    assertFinds("k", SIZE - 1, true);
  }

  @Test
  void aGraphComesAndGoesWithItsValue() {
    fill();
    settle();
    long one = graphs.bytes();
    assertTrue(one > SIZE * 100 && usage.total().indexBytes() == one);
    run("RENAME k other");
    settle();
    assertEquals(one, graphs.bytes());
    assertFinds("other", 3, true);
    List<byte[]> blocks = new ArrayList<>();
    try (SnapshotCursor snapshot = store.keyspace.views().snapshot()) {
      while (!snapshot.complete()) {
        ByteWriter block = new ByteWriter(256);
        snapshot.next(block, 1 << 20);
        blocks.add(block.toBytes());
      }
    }
    run("FLUSHALL");
    settle();
    assertEquals(0, graphs.bytes());
    blocks.stream().filter(block -> block.length > 0).forEach(store.keyspace.loader()::load);
    store.keyspace.loader().loadEnded();
    settle();
    assertFinds("other", 3, true);
  }

  @Test
  void aReplicaRestoresUntilTheGraphsOfItsOldSetsAreBuilt() {
    fill();
    assertTrue(graphs.isRestoring());
    graphs.tick(false);
    while (lane.review()) {
      lane.work(new Slice(() -> 0, Slice.NANOS));
    }
    assertEquals(0, graphs.bytes());
    assertTrue(graphs.isRestoring());
    settle();
    assertFalse(graphs.isRestoring());
    assertEquals(":1", run("COPY k new"));
    graphs.tick(true);
    assertFalse(graphs.isRestoring());
  }

  @Test
  void farAboveTheMemoryLimitNoGraphIsBuilt() {
    lane.memory(true, 1);
    fill();
    settle();
    assertEquals(0, graphs.bytes());
    assertFinds("k", 3, false);
    lane.memory(false, 0);
    settle();
    assertFinds("k", 3, true);
  }

  @Test
  void theGraphOfADamagedSetIsGivenUp() {
    fill();
    List<Damage.Page> pages = Damage.pages(store.keyspace, "k");
    pages.get(200).remove(store.keyspace);
    byte[] foreign = new byte[100];
    Arrays.fill(foreign, (byte) -1);
    pages.get(202).replace(store.keyspace, foreign);

    settle();

    assertTrue(run("VSIM k " + vector(1)).contains("is damaged"));
    assertEquals(":1", run("DEL k"));
  }
}
