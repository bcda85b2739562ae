package io.pontoon.tests.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.SteadyLoad;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/**
 * The image, as an engine for containers runs it. What processes show as well, without containers,
 * is left to {@code -Plong}.
 */
@Tag("integration")
class ImageTest {
  private static final String FILLING = "x".repeat(100_000);

  private static Containers cluster;

  @BeforeAll
  static void start() {
    Containers.requireImage();
    cluster = Containers.start();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** As on a platform that chooses the user's id, and lets nobody write the root. */
  @Test
  void aloneItIsReadyToTry() {
    try (GenericContainer<?> alone =
        alone().withCreateContainerCmdModifier(create -> create.withUser("1000680000:0"))) {
      alone.start();
      try (RespConnection connection =
          RespConnection.open(alone.getMappedPort(Containers.CLIENTS))) {
        assertEquals("OK", connection.call("SET", "a", "1").text());
        assertEquals("1", connection.call("GET", "a").text());
      }
    }
  }

  private static GenericContainer<?> alone() {
    return Containers.container()
        .waitingFor(Wait.forLogMessage("ready: .*\\n", 1).withStartupTimeout(Await.PATIENCE));
  }

  /** Replicas hold the same data: were one killed for it, all would be. */
  @Test
  @Tag("long")
  void whenMemoryEndsWritesAreRefusedAndNobodyIsKilled() {
    cluster.awaitWritable();
    try (RespConnection connection = RespConnection.open(cluster.port("router1"))) {
      assertTrue(fill(connection).startsWith("OOM"), cluster::logs);
      for (int i = 0; i < 2_000; i++) {
        connection.call("DEL", "fill:1");
        connection.call("SET", "fill:1", FILLING);
      }
      assertEquals(FILLING, connection.call("GET", "fill:0").text());
      cluster.names().forEach(name -> assertTrue(cluster.isReady(name), name));
      assertEquals("OK", connection.call("FLUSHALL").text());
      awaitWrites(connection);
    }
  }

  @Test
  @Tag("long")
  void onAFullVolumeReadsGoOnAndWritesWhenThereIsRoomAgain() throws Exception {
    try (GenericContainer<?> alone = alone().withTmpFs(Map.of("/data", "size=64m,mode=1777"))) {
      alone.start();
      try (RespConnection connection =
          RespConnection.open(alone.getMappedPort(Containers.CLIENTS))) {
        connection.call("SET", "kept", "yes");
        alone.execInContainer("cp", "/dev/zero", "/data/ballast");
        String refusal = fill(connection);
        assertEquals("yes", connection.call("GET", "kept").text(), refusal);
        alone.execInContainer("rm", "/data/ballast");
        awaitWrites(connection);
      }
    }
  }

  @Test
  void tooLittleDiskOrMemoryIsRefusedWithTheRemedy() {
    Processes.Ended disk = nodeWith("--tmpfs=/data:size=2m,mode=1777");
    assertEquals(10, disk.exit(), disk.text());
    assertTrue(disk.text().contains("twice the size of the data"), disk.text());
    Processes.Ended memory = nodeWith("--memory=256m");
    assertEquals(78, memory.exit(), memory.text());
    assertTrue(memory.text().contains("512 MB or more"), memory.text());
  }

  private static Processes.Ended nodeWith(String option) {
    return Processes.run(
        Await.PATIENCE,
        Map.of(),
        new byte[0],
        List.of("docker", "run", "--rm", option, Containers.IMAGE, "node"));
  }

  /** Writes until that is refused; returns the error. */
  private static String fill(RespConnection connection) {
    for (int i = 0; ; i++) {
      String reply = connection.call("SET", "fill:" + i, FILLING).text();
      if (!reply.equals("OK")) {
        return reply;
      }
    }
  }

  private static void awaitWrites(RespConnection connection) {
    Await.until(
        "writes are taken again",
        Await.PATIENCE,
        () ->
            IntStream.range(0, 64)
                .noneMatch(i -> connection.call("SET", "again:" + i, "x").isError()));
  }

  /** A process killed, one that hangs, and one cut off: the two others carry on. */
  @Test
  @Tag("long")
  void oneNodeIsMissed() {
    cluster.say("router1", "SET", "kept", "yes");
    cluster.kill("node1");
    write("after a kill");
    cluster.startAgain("node1");
    Await.until("node 1 is ready again", Await.PATIENCE, () -> cluster.isReady("node1"));
    cluster.pause("node2");
    write("while one hangs");
    cluster.resume("node2");
    Await.until("node 2 is ready again", Await.PATIENCE, () -> cluster.isReady("node2"));
    cluster.cutOff("node3");
    write("while one is cut off");
    cluster.connectAgain("node3");
    assertEquals("yes", cluster.say("router2", "GET", "kept"));
  }

  private static void write(String what) {
    for (int i = 0; i < 20; i++) {
      assertEquals("OK", cluster.say("router1", "SET", what + i, "x"), what);
    }
  }

  /** The names are all that stays. */
  @Test
  void allReturnWithNewAddresses() {
    cluster.say("router1", "SET", "before", "yes");
    List<String> names = cluster.names();
    Map<String, String> old =
        names.stream().collect(Collectors.toMap(name -> name, cluster::address));
    names.parallelStream().forEach(cluster::kill);
    Await.until(
        "the engine has released all addresses",
        Await.PATIENCE,
        () -> names.stream().allMatch(name -> cluster.address(name).isEmpty()));
    // Docker assigns the lowest free address, so in this order each container gets another's.
    names.sort(Comparator.comparing(old::get));
    Collections.rotate(names, -1);
    names.forEach(cluster::startAgain);
    names.forEach(name -> assertNotEquals(old.get(name), cluster.address(name), name));
    cluster.awaitWritable();
    assertEquals("yes", cluster.say("router2", "GET", "before"));
  }

  /** Each node and router in turn, as at an update, with an application at work. */
  @Test
  @Tag("long")
  void allAreReplacedUnderLoad() {
    cluster.awaitWritable();
    try (SteadyLoad load = SteadyLoad.start("127.0.0.1", cluster.port("router1"), "roll")) {
      for (String node : List.of("node1", "node2", "node3")) {
        load.awaitProgress(50);
        assertEquals(0, cluster.stop(node, 120), "exit code of " + node);
        cluster.startAgain(node);
        Await.until(node + " is ready again", Await.PATIENCE, () -> cluster.isReady(node));
      }
      load.awaitProgress(50);
      assertEquals(List.of(), load.failures());
      assertEquals(0, load.lost("127.0.0.1", cluster.port("router2")));
      assertTrue(load.count() > 200);
    }
  }
}
