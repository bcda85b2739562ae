package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.BackupFile;
import io.pontoon.ops.transfer.Comparison;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.LiveImport;
import io.pontoon.ops.transfer.TransferReport;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What a redis-server holds comes into a cluster: by a file, and while clients write to it. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class ImportTest {
  /** Of each type one value that is longer than a piece, and a short one. */
  private static final String FILL =
      """
      local long = string.rep('x', 60)
      for i = 1, 4000 do
        redis.call('HSET', 'import:hash', i, long)
        redis.call('RPUSH', 'import:list', i .. long)
        redis.call('SADD', 'import:set', long .. i)
        redis.call('ZADD', 'import:zset', i / 8, long .. i)
      end
      redis.call('HSET', 'import:small', 'field', 'value')
      redis.call('SET', 'import:string', string.rep('y', 100000), 'PXAT', 4102444800000)
      redis.call('PEXPIREAT', 'import:hash', 4102444800000)
      for i = 1, 200 do
        redis.call('XADD', 'import:stream', i .. '-1', 'field', i)
      end
      redis.call('XGROUP', 'CREATE', 'import:stream', 'group', '100-1')
      redis.call('XREADGROUP', 'GROUP', 'group', 'one', 'COUNT', 5, 'STREAMS', 'import:stream', '>')
      redis.call('SELECT', 3)
      redis.call('SET', 'import:string', 'of database 3')
      """;

  private static Endpoint at(Target server) {
    return new Endpoint(new HostPort("127.0.0.1", server.port()), Access.OPEN);
  }

  private static String shown(TransferReport report) {
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString();
  }

  @Test
  void aDumpFileIsTaken(Target target) {
    Destination cluster = new Destination(at(target), 2);
    try (RedisServer redis = new RedisServer();
        RespConnection source = redis.connect()) {
      source.call("EVAL", FILL, "0");
      source.call("SAVE");
      Path dir = Path.of(source.call("CONFIG", "GET", "dir").parts().get(1).text());
      Path file = dir.resolve("dump.rdb");
      TransferReport report = new TransferReport();
      new FileImport(file, report).run(cluster, false);
      new Comparison(report).withFile(file, cluster);
      assertEquals(
          "taken: 8 keys: 2 hash, 1 list, 1 set, 1 stream, 2 string, 1 zset\n"
              + "compared: 8 keys, all alike\n",
          shown(report));
      TransferReport again = new TransferReport();
      new FileImport(file, again).run(cluster, false);
      assertFalse(again.isWhole(), "keys that are there are left alone");
    }
  }

  /** The file is a backup, since Redis knows such fields only from 7.4 on. */
  @Test
  void fieldsThatExpireAreTaken(TestCluster target, @TempDir Path directory) throws IOException {
    Destination cluster = new Destination(at(target), 2);
    Path file = directory.resolve("dump.rdb");
    try (RespConnection ours = target.connect()) {
      ours.call("HSET", "hash", "a", "1", "b", "2", "c", "3");
      ours.call("HEXPIREAT", "hash", "4102444800", "FIELDS", "2", "a", "c");
      new BackupFile(at(target), file).save();
      ours.call("DEL", "hash");

      TransferReport report = new TransferReport();
      new FileImport(file, report).run(cluster, false);
      new Comparison(report).withFile(file, cluster);
      assertTrue(report.isWhole(), () -> shown(report));
      assertEquals(List.of("1", "2", "3"), ours.call("HMGET", "hash", "a", "b", "c").texts());
      assertEquals(
          List.of("4102444800", "-1", "4102444800"),
          ours.call("HEXPIRETIME", "hash", "FIELDS", "3", "a", "b", "c").texts());
    }
  }

  @Test
  void aServerIsFollowedWhileItIsWrittenTo(Target target) throws InterruptedException {
    Destination cluster = new Destination(at(target), 2);
    try (RedisServer redis = new RedisServer("--repl-diskless-sync-delay", "0");
        RespConnection source = redis.connect()) {
      source.call("EVAL", FILL, "0");
      TransferReport report = new TransferReport();
      LiveImport following = new LiveImport(at(redis), report);
      Thread thread = Thread.ofPlatform().start(() -> following.run(cluster, true));
      for (int i = 0; i < 200; i++) {
        source.call("INCR", "import:count");
        source.call("LMOVE", "import:list", "import:other", "LEFT", "RIGHT");
        source.call("SPOP", "import:set");
        source.call("RENAME", "import:small", "import:small2");
        source.call("RENAME", "import:small2", "import:small");
      }
      Await.until(
          () -> shown(report), Await.PATIENCE, () -> !thread.isAlive() || !isBehind(following));
      source.call("SWAPDB", "3", "4");
      source.call("SADD", "import:a", "1", "2");
      source.call("SADD", "import:b", "2", "3");
      source.call("SUNIONSTORE", "import:union", "import:a", "import:b");
      Await.until(
          () -> shown(report), Await.PATIENCE, () -> !thread.isAlive() || !isBehind(following));
      assertTrue(thread.isAlive(), "it goes on until it is told to end");
      new Comparison(report).withServer(at(redis), cluster);
      following.end();
      thread.join();
      assertEquals(
          "", shown(report).replaceAll("(?m)^(taken|then carried out|compared): .*\n", ""));
    }
  }

  private static boolean isBehind(LiveImport following) {
    try {
      return following.behind() != 0;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
