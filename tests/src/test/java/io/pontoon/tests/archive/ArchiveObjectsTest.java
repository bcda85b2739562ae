package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Pruning;
import io.pontoon.ops.archive.Retention;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What an archive restores, and what it says when its objects are not as they were written. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
final class ArchiveObjectsTest {
  private static final long HOUR_MILLIS = 3_600_000;

  @TempDir private Path directory;
  private SteppedArchive archive;
  private RespConnection client;

  @BeforeEach
  void start(TestCluster cluster) throws Exception {
    client = cluster.connect();
    archive = new SteppedArchive(cluster.port(), directory);
    archive.start();
    archive.base();
  }

  @AfterEach
  void stop() {
    client.close();
    archive.close();
  }

  private long write(String value) {
    client.ask("MSET", "a", value, "b", value, "c", value);
    return archive.cut();
  }

  private static Map<String, String> all(String value) {
    return Map.of("a", value, "b", value, "c", value);
  }

  private static void assertFails(String words, Executable action) {
    String message = assertThrows(IOException.class, action).getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  void eachPointAndEachFlushIsRestoredAcrossRunsAndBases() throws IOException {
    long first = write("1");
    archive.start();
    archive.base();
    long second = write("2");
    client.ask("MSET", "a", "3", "b", "3", "c", "3");
    client.ask("SWAPDB", "0", "1");
    client.ask("FLUSHALL");
    write("4");

    assertEquals(all("1"), archive.stringsAt(first));
    assertEquals(all("2"), archive.stringsAt(second));
    assertEquals(all("4"), archive.stringsAt(Restore.LATEST));
    Catalog catalog = archive.catalog();
    List<Flush> flushes = new ArrayList<>();
    catalog.flushes(catalog.ranges().getLast(), flushes::add, _ -> {});
    assertEquals(List.of("SWAPDB", "FLUSHALL"), flushes.stream().map(Flush::command).toList());
    assertEquals(all("3"), before(flushes.get(0)));
    assertEquals(Map.of("1/a", "3", "1/b", "3", "1/c", "3"), before(flushes.get(1)));
    assertEquals(List.of(), SteppedArchive.problems(catalog));
    assertFails("before the first restorable point", () -> archive.stringsAt(1));
  }

  /** A cluster-aware client sends FLUSHALL to each master, which flushes only its own groups. */
  @Test
  void aFlushAtTheNodePortsCanBeUndone(TestCluster cluster) throws IOException {
    write("1");
    for (String node : List.of("node1", "node2", "node3")) {
      for (int port : cluster.clientPorts(node)) {
        try (RespConnection master = RespConnection.open(port)) {
          master.ask("FLUSHALL");
        }
      }
    }
    archive.cut();
    Catalog catalog = archive.catalog();
    List<Flush> flushes = new ArrayList<>();
    catalog.flushes(catalog.ranges().getLast(), flushes::add, _ -> {});

    assertTrue(flushes.size() > 1, flushes::toString);
    for (Flush flush : flushes) {
      assertEquals(all("1"), before(flush));
    }
  }

  private Map<String, String> before(Flush flush) throws IOException {
    return SteppedArchive.strings(
        SteppedArchive.restore(archive.catalog()).beforeFlush(flush.id()).orElseThrow());
  }

  @Test
  void aDamagedMissingOrForeignObjectIsNamed() throws IOException {
    long first = write("1");
    write("2");
    write("3");
    List<LogName> logs = archive.catalog().ranges().getLast().logs();
    LogName name = logs.get(logs.size() - 2);
    Path log = archive.file(name);
    byte[] bytes = Files.readAllBytes(log);
    bytes[bytes.length - 1] ^= 1;
    Files.write(log, bytes);
    assertUnusable(name + " is damaged");
    Files.copy(archive.file(logs.getFirst()), log, StandardCopyOption.REPLACE_EXISTING);
    assertUnusable(name.toString());
    Files.delete(log);
    assertUnusable("log/%012d-* is missing".formatted(name.sequence()));
    assertEquals(all("1"), archive.stringsAt(first), "an earlier point does not need it");

    archive.start();
    archive.base();
    assertEquals(all("3"), archive.stringsAt(Restore.LATEST), "a new base makes up for it");
    String piece = archive.catalog().bases().getLast().name().piece(1, 0);
    Files.delete(archive.file(piece));
    assertUnusable(piece + " is missing");
    Files.writeString(archive.file("log/notes"), "of someone else");
    assertTrue(
        SteppedArchive.problems(archive.catalog()).toString().contains("log/notes is foreign"));
  }

  private void assertUnusable(String words) throws IOException {
    assertFails(words, () -> archive.stringsAt(Restore.LATEST));
    String problems = SteppedArchive.problems(archive.catalog()).toString();
    assertTrue(problems.contains(words), problems);
  }

  @Test
  void aSecondArchiverEndsTheFirstUnlessItsKeyIsWrong() throws Exception {
    Archiver first = archive.begin(archive.sealer);
    Sealer wrong = SteppedArchive.sealer('b');
    assertFails("key", () -> archive.begin(wrong));
    first.drain();
    assertFails(
        "key",
        () ->
            SteppedArchive.restore(
                    Catalog.read(new Timeline(archive.store, wrong, first.timeline().id())))
                .at(Restore.LATEST, false));

    archive.start();
    first.tasks().getFirst().step();
    assertEquals(Archiver.Reason.REPLACED, first.ending().reason());
    first.close();
    assertEquals(all("1"), archive.stringsAt(write("1")));
  }

  @Test
  void pruningLeavesTheLastPointWhereverItIsKilled() throws IOException {
    write("1");
    archive.base();
    write("2");
    archive.base();
    write("3");
    Base middle = archive.catalog().bases().get(1);
    Path newest = archive.file(archive.catalog().bases().getLast().name().piece(1, 0));
    byte[] intact = Files.readAllBytes(newest);
    Files.write(newest, new byte[1]);
    pruneOneObjectAtATime();
    assertEquals(middle.name(), archive.catalog().bases().getFirst().name(), "the last good base");

    Files.write(newest, intact);
    Verification overtaken = new Verification(archive.catalog(), _ -> {});
    pruneOneObjectAtATime();
    overtaken.checkObjects();
    overtaken.checkReplay(new SimDisk());
    assertEquals(List.of(), overtaken.problems(), "pruning is not damage");
    assertEquals(1, archive.catalog().bases().size());
    assertEquals(List.of(), SteppedArchive.problems(archive.catalog()));
    assertEquals(all("3"), archive.stringsAt(Restore.LATEST));
  }

  @Test
  void pruningDeletesAnEarlierBaseWithTheSameTime() throws IOException {
    write("1");
    archive.base();
    List<Base> bases = archive.catalog().bases();
    BaseName first = bases.getFirst().name();
    BaseName same = new BaseName(first.sequence(), bases.getLast().name().time(), first.run());
    Files.move(archive.file(first), archive.file(same));
    Pruning.run(archive.catalog().timeline(), Retention.NONE, _ -> {});
    assertFalse(Files.exists(archive.file(same.manifest())), "a base has outlived its log");
    assertEquals(List.of(), SteppedArchive.problems(archive.catalog()));
  }

  @Test
  void pruningWaitsForTheLateManifestOfAReplacedArchiver() throws IOException {
    Path manifest = archive.file(archive.catalog().bases().getFirst().name().manifest());
    byte[] late = Files.readAllBytes(manifest);
    Files.delete(manifest);
    archive.start();
    archive.base();
    Pruning.run(archive.catalog().timeline(), new Retention(0, 0, 0), _ -> {});
    Files.write(manifest, late);
    assertEquals(List.of(), SteppedArchive.problems(archive.catalog()));

    Files.delete(manifest);
    pruneOneObjectAtATime();
    assertFalse(Files.exists(manifest.getParent()), "an unfinished base is deleted in the end");
  }

  @Test
  void aListingThatPruningOvertakesFindsTheNewBase() throws IOException {
    write("1");
    archive.store.beforeNextGet(() -> {
      archive.base();
      pruneOneObjectAtATime();
    });
    Catalog catalog = archive.catalog();
    assertEquals(List.of(), catalog.unusableBases());
    assertEquals(
        all("1"),
        SteppedArchive.strings(SteppedArchive.restore(catalog).at(Restore.LATEST, false)));
  }

  @Test
  void theArchiverListsNoLongLogAtOnce() throws IOException {
    write("1");
    archive.base();
    String last = archive.catalog().ranges().getLast().logs().getFirst().toString();
    for (int i = 0; i < 2 * ObjectStore.PAGE_ENTRIES_MAX; i++) {
      Files.createFile(archive.file(last.replaceFirst("-[0-9a-f]{16}-", "-%016x-".formatted(i))));
    }
    archive.store.forgetLongestListing();
    Archiver restarted = archive.begin(archive.sealer);
    restarted.close();
    assertTrue(Pruning.run(restarted.timeline(), Retention.NONE, _ -> {}) > 2_000);
    assertEquals(ObjectStore.PAGE_ENTRIES_MAX, archive.store.longestListing());
    assertEquals(List.of(), SteppedArchive.problems(archive.catalog()));
  }

  @Test
  void aFullStoreIsPrunedWhileABaseWaitsForRoom() throws IOException {
    Archiver.Worker bases = archive.start(HOUR_MILLIS).tasks().getLast();
    archive.base();
    bases.step();
    archive.store.setFull(true);
    Await.until(
        "a base waits",
        Await.PATIENCE,
        () -> {
          bases.step();
          return archive.store.refusals() > 0;
        });
    assertEquals(2, archive.catalog().bases().size());
    archive.skip(2 * HOUR_MILLIS);
    bases.step();
    assertEquals(1, archive.catalog().bases().size());
  }

  private void pruneOneObjectAtATime() throws IOException {
    for (boolean done = false; !done; ) {
      try {
        done =
            Pruning.run(
                    archive.catalog().timeline(),
                    Retention.NONE,
                    step -> {
                      if (step.startsWith("deleted")) {
                        throw new IllegalStateException("killed");
                      }
                    })
                == 0;
      } catch (IllegalStateException killed) {
        Verification check = new Verification(archive.catalog(), _ -> {});
        check.checkObjects();
        assertEquals(
            List.of(), check.problems().stream().filter(line -> !line.contains("/1-0")).toList());
      }
    }
  }

  @Test
  @Tag("long")
  void aValueMayBeLargerThanAnObject() throws IOException {
    String large = "0123456789".repeat(4_000_000);
    client.ask("SET", "large", large);
    long point = archive.cut();
    archive.base();
    write("1");
    assertTrue(large.equals(archive.stringsAt(point).get("large")), "from the log");
    assertTrue(large.equals(archive.stringsAt(Restore.LATEST).get("large")), "from the base");
    assertEquals(List.of(), SteppedArchive.problems(archive.catalog()));
  }
}
