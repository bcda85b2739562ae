package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.backup.BackupSummary;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Backups of a cluster that goes on meanwhile. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@Tag("long")
class BackupTest {
  private static final int ACCOUNTS = 20;

  @TempDir private Path directory;
  private volatile boolean enough;

  private static Endpoint at(Target server) {
    return new Endpoint(new HostPort("127.0.0.1", server.port()), Access.OPEN);
  }

  /** Moves money between accounts in all groups, and counts up two keys, the second one later. */
  private void work(Target target, int client) {
    SplittableRandom random = new SplittableRandom(client);
    try (RespConnection connection = target.connect()) {
      for (int i = 1; !enough; i++) {
        String amount = Integer.toString(random.nextInt(100));
        connection.call("MULTI");
        connection.call("DECRBY", "account" + random.nextInt(ACCOUNTS), amount);
        connection.call("INCRBY", "account" + random.nextInt(ACCOUNTS), amount);
        connection.call("EXEC");
        connection.call("SET", "first" + client, Integer.toString(i));
        connection.call("SET", "second" + client, Integer.toString(i));
      }
    }
  }

  private static long number(RespConnection connection, String key) {
    Reply reply = connection.call("GET", key);
    return reply.text() == null ? 0 : reply.number();
  }

  private static void judge(RespConnection restored, int clients) {
    long sum = 0;
    for (int i = 0; i < ACCOUNTS; i++) {
      sum += number(restored, "account" + i);
    }
    assertEquals(0, sum, "money is missing");
    for (int client = 0; client < clients; client++) {
      long first = number(restored, "first" + client);
      long second = number(restored, "second" + client);
      assertTrue(first == second || first == second + 1, first + " before " + second);
    }
  }

  private List<Thread> begin(Target target, int clients) {
    List<Thread> working = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      int client = i;
      working.add(Thread.ofPlatform().start(() -> work(target, client)));
    }
    return working;
  }

  /** A redis-server reads the file as its own. */
  @Test
  void aBackupIsOfOneMoment(TestCluster target) throws Exception {
    List<Thread> working = begin(target, 3);
    Path file = directory.resolve("dump.rdb");
    BackupFile.Saved saved;
    try {
      saved = new BackupFile(at(target), file).save();
    } finally {
      enough = true;
      for (Thread each : working) {
        each.join();
      }
    }
    assertEquals(saved.keys(), BackupSummary.read(file).keys());
    assertEquals(List.of(file), files(), "nothing else is left");
    assertThrows(IllegalStateException.class, () -> new BackupFile(at(target), file).save());
    try (RedisServer redis = new RedisServer("--dir", directory.toString());
        RespConnection restored = redis.connect()) {
      judge(restored, 3);
      assertEquals(saved.keys(), restored.call("DBSIZE").number());
    }
  }

  @Test
  void everyBackupSucceedsWhileSlotsAndReplicasMove() throws Exception {
    try (TestCluster cluster = TestCluster.start(3, 6);
        RespConnection client = cluster.connect()) {
      List<Thread> working = begin(cluster, 3);
      try {
        assertEquals("OK", client.call("SHARDS", "ADD", "3").text());
        for (int i = 0; i < 6; i++) {
          if (i == 3) {
            cluster.add();
          }
          Path file = Files.createDirectory(directory.resolve("backup" + i)).resolve("dump.rdb");
          new BackupFile(at(cluster), file).save();
          try (RedisServer redis = new RedisServer("--dir", file.getParent().toString());
              RespConnection restored = redis.connect()) {
            judge(restored, 3);
          }
        }
      } finally {
        enough = true;
        for (Thread each : working) {
          each.join();
        }
      }
    }
  }

  @Test
  void standardOutputCarriesTheDumpAndNothingElse(TestCluster target) throws Exception {
    try (RespConnection connection = target.connect()) {
      connection.call("SETRANGE", "largest", Integer.toString((64 << 20) - 1), "x");
      Path file = directory.resolve("piped.rdb");
      ProcessBuilder backup =
          new ProcessBuilder(
              Places.launcher().toString(), "backup", "-", "--from=127.0.0.1:" + target.port());
      backup.environment().put("PONTOON_NO_BUILD", "1");
      Process process = backup.directory(directory.toFile()).redirectOutput(file.toFile()).start();
      String said = process.errorReader().readAllAsString();
      connection.call("DEL", "largest");
      assertEquals(0, process.waitFor(), said);
      assertTrue(BackupSummary.read(file).keys() > 0);
      assertEquals(List.of(file), files());
    }
  }

  private List<Path> files() throws IOException {
    try (var all = Files.list(directory)) {
      return all.toList();
    }
  }

  /** By the command line, and into a cluster of another size. */
  @Test
  void anyEmptyClusterTakesIt(TestCluster target) throws Exception {
    List<Thread> working = begin(target, 3);
    String file = directory.resolve("backup.rdb").toString();
    try (Launcher launcher = new Launcher("backup")) {
      Processes.Ended ended = launcher.run("backup", file, "--from", "127.0.0.1:" + target.port());
      enough = true;
      for (Thread each : working) {
        each.join();
      }
      assertEquals(0, ended.exit(), ended.text());
      String port = Integer.toString(Places.freePort());
      String cluster = launcher.dir().resolve("c").toString();
      String[] start = {
        "cluster", "start", "--dir", cluster, "--nodes", "1", "--shards", "4", "--port", port
      };
      assertEquals(0, launcher.run(start).exit());
      String to = "127.0.0.1:" + port;
      ended = launcher.run("restore", file, "--to", to);
      assertEquals(0, ended.exit(), ended.text());
      try (RespConnection restored = RespConnection.open(Integer.parseInt(port))) {
        judge(restored, 3);
      }
      ended = launcher.run("restore", file, "--to", to);
      assertEquals(1, ended.exit(), "it is not empty any more");
      byte[] bytes = Files.readAllBytes(Path.of(file));
      bytes[bytes.length / 2] ^= 1;
      Files.write(Path.of(file), bytes);
      try (RespConnection restored = RespConnection.open(Integer.parseInt(port))) {
        restored.call("FLUSHALL");
        ended = launcher.run("restore", file, "--to", to);
        assertEquals(10, ended.exit(), ended.text());
        assertEquals(0, restored.call("DBSIZE").number());
      }
      assertFalse(ended.text().contains("taken"), ended.text());
      launcher.run("cluster", "stop", "--dir", cluster);
    }
  }
}
