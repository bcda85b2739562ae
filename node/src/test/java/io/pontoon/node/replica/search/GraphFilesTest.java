package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.DiskFile;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.search.vector.Metric;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.search.vector.VectorOptions;
import io.pontoon.node.search.vector.VectorType;
import io.pontoon.node.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GraphFilesTest {
  private static final int GROUP = 3;
  private static final long KEY = 42;
  private static final int SIZE = 3000;
  private static final long SECOND = 1_000_000_000;

  private final SimDisk disk = new SimDisk();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final VectorIndex index =
      new VectorIndex(new VectorOptions(VectorType.FLOAT32, 2, Metric.L2, true, 4, 8, 10, 0.01));
  private SnapshotStore store;
  private SavedGraph graph;
  private int resumed;

  @BeforeEach
  void build() throws IOException {
    restart();
    while (index.hasWork()) {
      index.work(VectorIndex.SLICE);
    }
  }

  @AfterEach
  void close() {
    index.close();
  }

  /**
   * Simulates a restart: all vectors are in the index but not yet linked into its graph, as after a
   * backfill.
   */
  private void restart() throws IOException {
    store = SnapshotStore.open(disk, 7);
    index.close();
    Random random = new Random(1);
    for (int document = 0; document < SIZE; document++) {
      index.put(document, List.of(VectorType.FLOAT32.encode(random.doubles(2).toArray())));
    }
    Consumer<Consumer<Slice>> lane = step -> tasks.add(() -> step.accept(new Slice(() -> 0, 1)));
    GraphFiles files = new GraphFiles(store.graphs(), tasks::add, lane, bytes -> true);
    graph = new SavedGraph(files, KEY, index, () -> resumed++);
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void save() {
    graph.tick(0, GROUP);
    runTasks();
  }

  private void restartAndLoad() throws IOException {
    restart();
    resumed = 0;
    graph.load(List.of(GROUP - 1, GROUP));
    assertFalse(index.hasWork());
    runTasks();
    assertEquals(1, resumed);
  }

  @Test
  void aRestartLoadsTheGraph() throws IOException {
    save();
    restartAndLoad();
    assertEquals(0, index.pending());
  }

  @Test
  void aMissingOrDamagedFileOnlyCostsARebuild() throws IOException {
    save();
    try (DiskFile file = disk.open(disk.list().getFirst())) {
      file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}), file.size() - 100);
    }
    restartAndLoad();
    assertEquals(SIZE, index.pending());
    store.graphs().retain(GROUP, List.of());
    restartAndLoad();
    assertTrue(index.hasWork());
  }

  @Test
  void aFewChangesAreSavedOnceTheGraphIsQuiet() {
    save();
    for (int document = 0; document < SIZE / 50; document++) {
      index.put(document, List.of(VectorType.FLOAT32.encode(new double[] {document, 2})));
    }
    index.work(Long.MAX_VALUE);
    graph.tick(10 * SECOND, GROUP);
    assertTrue(tasks.isEmpty());
    graph.tick(13 * SECOND, GROUP);
    assertFalse(tasks.isEmpty());
    runTasks();
    graph.tick(20 * SECOND, GROUP);
    assertTrue(tasks.isEmpty());
  }

  @Test
  void anIndexThatIsDroppedDuringItsSaveLeavesNoFile() throws IOException {
    graph.tick(0, GROUP);
    tasks.remove().run();
    index.close();
    runTasks();
    assertEquals(List.of(), disk.list());
  }

  @Test
  void filesStayUntilTheirIndexOrTheirReplicaIsGone() throws IOException {
    save();
    store.deleteBefore(GROUP, 1000);
    store.graphs().retain(GROUP, List.of(KEY));
    store.deleteBefore(GROUP + 1, Long.MAX_VALUE);
    assertEquals(1, disk.list().size());
    store.deleteBefore(GROUP, Long.MAX_VALUE);
    assertEquals(List.of(), disk.list());
  }

  @Test
  void aGraphIsSavedAgainWhenTheGroupOfItsFileHasLeft() throws IOException {
    save();
    graph.tick(SECOND, GROUP + 1);
    runTasks();
    assertEquals(2, disk.list().size());
    assertFalse(graph.mayBeSavedWith(GROUP));
  }
}
