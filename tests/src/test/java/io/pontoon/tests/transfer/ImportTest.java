package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RunningImport.at;
import static io.pontoon.tests.transfer.RunningImport.shown;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.TestSeed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Imports a redis-server's data into a cluster, both from a file and while clients write to the
 * server.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class ImportTest {
  @Test
  void aDumpFileIsTaken(Target target) {
    Destination cluster = new Destination(at(target.port()), 2);
    try (RedisServer redis = new RedisServer();
        RespConnection source = redis.connect()) {
      RunningImport.fill(redis);
      source.call("SELECT", "3");
      source.call("SET", "{0}string", "of database 3");
      source.call("SAVE");
      Path dir = Path.of(source.call("CONFIG", "GET", "dir").parts().get(1).text());
      Path file = dir.resolve("dump.rdb");
      TransferReport report = new TransferReport();
      new FileImport(file, report).run(cluster, ImportOptions.of(Flag.COMPARE), line -> {});
      assertEquals(
          "taken: 8 keys: 2 hash, 1 list, 1 set, 1 stream, 2 string, 1 zset\n"
              + "compared: 8 keys, all alike\n",
          shown(report));
      TransferReport again = new TransferReport();
      new FileImport(file, again).run(cluster, ImportOptions.of(), line -> {});
      assertFalse(again.isWhole(), "keys that are there are left alone");
    }
  }

  /** The file is a Pontoon backup, since Redis has expiring fields only from 7.4 on. */
  @Test
  void fieldsThatExpireAreTaken(TestCluster target, @TempDir Path directory) throws IOException {
    Destination cluster = new Destination(at(target.port()), 2);
    Path file = directory.resolve("dump.rdb");
    try (RespConnection ours = target.connect()) {
      ours.call("HSET", "hash", "a", "1", "b", "2", "c", "3");
      ours.call("HEXPIREAT", "hash", "4102444800", "FIELDS", "2", "a", "c");
      new BackupFile(at(target.port()), file).save();
      ours.call("DEL", "hash");

      TransferReport report = new TransferReport();
      new FileImport(file, report).run(cluster, ImportOptions.of(Flag.COMPARE), line -> {});
      assertTrue(report.isWhole(), () -> shown(report));
      assertEquals(List.of("1", "2", "3"), ours.call("HMGET", "hash", "a", "b", "c").texts());
      assertEquals(
          List.of("4102444800", "-1", "4102444800"),
          ours.call("HEXPIRETIME", "hash", "FIELDS", "3", "a", "b", "c").texts());
    }
  }

  /**
   * Breaks the connection to the source during a live import. {@link ImportSourcesTest} does the
   * same for every release and every kind of source.
   */
  @Test
  void aServerIsFollowedThroughBrokenLinks(Target target) {
    try (RedisServer redis = new RedisServer("--repl-diskless-sync-delay", "0");
        CuttingProxy proxy = new CuttingProxy(redis.port());
        RandomWriter writer = new RandomWriter(TestSeed.VALUE, List.of(redis.port()))) {
      writer.await(200);
      try (RunningImport running = new RunningImport(proxy.port(), target)) {
        running.await("safe to switch");
        proxy.downDuring(() -> writer.await(500));
        RedisCluster.call(redis, "SWAPDB", "15", "4");
        writer.stop();
        running.assertSwitches(List.of(redis.port()), target);
        assertFalse(running.output().contains("starting over"), running::output);
      }
    }
  }
}
