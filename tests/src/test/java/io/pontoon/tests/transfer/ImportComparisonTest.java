package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.Comparison;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.LiveImport;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data comparison that decides an import's exit code must find every single change, in the
 * source or in the target.
 */
@Tag("integration")
@Tag("long")
class ImportComparisonTest {
  private static final String SAFE = "safe to switch";
  private static final String[] NO_DELAY = {"--repl-diskless-sync-delay", "0"};

  private static final String DATA =
      """
      FLUSHALL; SET string abcd PXAT 4102444800000; SET plain x; PFADD hll a b; RPUSH list a b ab;
      SADD set a b; SADD ints 1 2; ZADD zset 1 a 2 b; HSET hash a 1 b 2 c 3;
      HPEXPIREAT hash 4102444800000 FIELDS 1 a; HPEXPIREAT hash 4102448400000 FIELDS 1 b;
      XADD stream 1-1 a 1 b 2; XADD stream 2-1 c 3; XADD stream 3-1 d 4; XADD other 1-1 a 1 b 2;
      XGROUP CREATE stream g 0; XREADGROUP GROUP g one COUNT 2 STREAMS stream >;
      XGROUP CREATECONSUMER stream g two; XGROUP SETID stream g 2-1 ENTRIESREAD 2;
      XCLAIM stream g one 0 1-1 2-1 TIME 1700000000000 JUSTID; SELECT 3; SET third x\
      """;

  private static final String MUTATIONS =
      """
      SETRANGE string 3 e
      SET string abdc KEEPTTL
      PEXPIREAT string 4102444802000
      PERSIST string
      PEXPIREAT plain 4102444800000
      DEL plain
      DEL plain; SADD plain x
      SET extra x
      MOVE plain 1
      SELECT 3; SET third y
      SELECT 3; MOVE third 4
      PFADD hll c
      LSET list 0 b; LSET list 1 a
      LSET list 0 ab; LSET list 2 a
      RPOP list
      SREM set b; SADD set c
      SREM ints 2; SADD ints 02
      ZADD zset 1.0000000000000002 a
      ZADD zset 2 a 1 b
      ZREM zset a; ZADD zset 1 c
      HSET hash c 4
      HDEL hash c; HSET hash 3 c
      HPEXPIREAT hash 4102448400000 FIELDS 1 a; HPEXPIREAT hash 4102444800000 FIELDS 1 b
      HPEXPIREAT hash 4102448398000 FIELDS 1 b
      HPERSIST hash FIELDS 1 a
      HPEXPIREAT hash 4102444800000 FIELDS 1 c
      DEL other; XADD other 1-1 b 2 a 1
      DEL other; XADD other 1-2 a 1 b 2
      XDEL stream 3-1
      XSETID stream 9-1
      XSETID stream 3-1 ENTRIESADDED 9
      XSETID stream 3-1 ENTRIESADDED 3 MAXDELETEDID 0-5
      XGROUP CREATE stream h 0
      XGROUP SETID stream g 3-1 ENTRIESREAD 2
      XGROUP SETID stream g 2-1 ENTRIESREAD 1
      XGROUP CREATECONSUMER stream g three
      XGROUP DELCONSUMER stream g two
      XACK stream g 1-1
      XCLAIM stream g two 0 1-1 TIME 1700000000000 JUSTID
      XCLAIM stream g one 0 1-1 TIME 1700000000000 RETRYCOUNT 6 JUSTID
      XCLAIM stream g one 0 1-1 TIME 1700000060000 JUSTID
      """;

  private static DevServer pontoon;

  @BeforeAll
  static void startPontoon() {
    pontoon = new DevServer(2);
  }

  @AfterAll
  static void stopPontoon() {
    pontoon.close();
  }

  @BeforeEach
  void empty() {
    call(pontoon, "FLUSHALL");
  }

  private static void run(Target server, String commands) {
    try (RespConnection client = server.connect()) {
      for (String command : commands.split(";", -1)) {
        client.ask(command.strip().split(" ", -1));
      }
    }
  }

  private static SentinelLookup lookUp(Target source) {
    return SentinelLookup.resolve(RunningImport.at(source.port()), null, null);
  }

  private static Destination destination() {
    return new Destination(RunningImport.at(pontoon.port()), 1);
  }

  /** {@code meanwhile} runs when the comparison begins. */
  private static TransferReport compare(Target source, Runnable meanwhile) {
    TransferReport report = new TransferReport();
    new Comparison(report, ImportOptions.of(), new Messages(atComparison(meanwhile), report))
        .withServer(lookUp(source), destination());
    return report;
  }

  private static Consumer<String> atComparison(Runnable action) {
    return line -> {
      if (line.startsWith("comparing all keys")) {
        action.run();
      }
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-8.8", "valkey-9.1"})
  void everyMutationIsADifference(String release) {
    try (RedisServer redis = RedisServer.ofRelease(release)) {
      List<Target> sides = List.of(redis, pontoon);
      sides.forEach(side -> run(side, DATA));
      TransferReport unchanged = compare(redis, () -> {});
      assertTrue(unchanged.isWhole(), () -> RunningImport.shown(unchanged));
      List<String> missed = new ArrayList<>();
      for (Target side : sides) {
        for (String mutation : MUTATIONS.lines().toList()) {
          run(side, mutation);
          if (!RunningImport.shown(compare(redis, () -> {})).contains("DIFFERENT")) {
            missed.add((side == redis ? "source: " : "Pontoon: ") + mutation);
          }
          run(side, DATA);
        }
      }
      assertEquals(List.of(), missed);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"+@all", "-@all +psync +replconf +ping +info +acl +@write +@scripting"})
  void whatRedisDoesNotReplicateOfAStreamIsCopiedAtTheSwitch(String rights) {
    try (RedisServer redis = new RedisServer(NO_DELAY)) {
      run(redis, "XADD s 1-1 a 1; XGROUP CREATE s g 0; ACL SETUSER default " + rights);
      try (RunningImport running = new RunningImport(redis.port(), pontoon, Flag.VERIFY)) {
        running.await(SAFE);
        run(redis, "XREADGROUP GROUP g one STREAMS s >");
        for (int i = 0; i < 5; i++) {
          run(redis, "XREADGROUP GROUP g one STREAMS s 0");
        }
        assertTrue(running.stop(), running::output);
      }
      Reply pending = call(pontoon, "XPENDING", "s", "g", "-", "+", "1").parts().getFirst();
      assertEquals(6, pending.parts().getLast().number());
      run(redis, "ACL SETUSER default +@all");
      assertTrue(compare(redis, () -> {}).isWhole());
    }
  }

  @Test
  void aWriteDuringTheFinalComparisonIsAFailure() {
    try (RedisServer redis = new RedisServer(NO_DELAY)) {
      TransferReport report = new TransferReport();
      LiveImport[] running = new LiveImport[1];
      Consumer<String> stop =
          line -> {
            if (line.contains(SAFE)) {
              running[0].stop();
            }
          };
      running[0] =
          new LiveImport(
              lookUp(redis),
              ImportOptions.of(Flag.VERIFY),
              report,
              stop.andThen(atComparison(() -> run(redis, "SET late 1"))));
      running[0].run(destination());
      assertTrue(RunningImport.shown(report).contains("still being written to"));
    }
  }

  @Test
  void aSentinelsFailoverIsFollowedOrReported() {
    try (RedisServer first = new RedisServer(NO_DELAY);
        RedisServer second = new RedisServer(NO_DELAY)) {
      run(first, "SET before 1");
      run(second, "REPLICAOF 127.0.0.1 " + first.port());
      RedisCluster.await(second, "master_link_status:up", "INFO", "replication");
      try (RedisServer sentinel = RedisServer.sentinel("main", first)) {
        try (RunningImport running =
            new RunningImport(lookUp(sentinel), pontoon.port(), Flag.VERIFY)) {
          running.await(SAFE);
          failOver(sentinel, second);
          for (int i = 0; i < 100; i++) {
            run(second, "SET after" + i + " 1");
          }
          running.assertSwitches(List.of(second.port()), pontoon);
        }
        RedisCluster.await(first, "master_link_status:up", "INFO", "replication");
        TransferReport report = compare(sentinel, () -> failOver(sentinel, first));
        assertTrue(RunningImport.shown(report).contains("failed over"));
      }
    }
  }

  private static void failOver(Target sentinel, Target to) {
    Await.until(
        "the failover begins",
        Await.PATIENCE,
        () -> !call(sentinel, "SENTINEL", "FAILOVER", "main").isError());
    RedisCluster.await(sentinel, "" + to.port(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main");
  }

  @Test
  void aClusterThatChangesDuringTheComparisonProvesNothing() {
    try (RedisCluster cluster = new RedisCluster(RedisServer::new)) {
      RedisServer seed = cluster.node(0);
      assertTrue(compare(seed, () -> {}).isWhole());
      RedisServer other = cluster.owner(1) == seed ? cluster.node(2) : seed;
      assertFalse(compare(seed, () -> cluster.migrate(1, other)).isWhole());
      assertFalse(compare(seed, cluster::failOver).isWhole());
    }
  }

  @Test
  void theDatabasesOfAValkeyClusterAreFoundWithoutInfo() {
    String[] settings = "--cluster-enabled yes --cluster-databases 16".split(" ");
    try (RedisServer valkey = RedisServer.ofRelease("valkey-9.1", settings)) {
      run(valkey, "CLUSTER ADDSLOTSRANGE 0 16383");
      RedisCluster.await(valkey, "cluster_state:ok", "CLUSTER", "INFO");
      run(valkey, "SET a 0; SELECT 1; SET b 1; ACL SETUSER default -info");
      try (RunningImport running =
          new RunningImport(valkey.port(), pontoon, Flag.SCAN, Flag.UNTIL_CAUGHT_UP)) {
        assertTrue(running.succeeds(), running::output);
      }
      try (RespConnection client = pontoon.connect()) {
        client.ask("SELECT", "1");
        assertEquals("1", client.call("GET", "b").text());
      }
    }
  }
}
