package io.pontoon.tests.sim.tenant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.base.Reply;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tenant cannot exhaust memory, or the pools that it shares with others, however it tries. */
@Tag("integration")
class TenantLimitsTest extends TenantScenario {
  private static final String LARGE = "x".repeat(50_000);

  /** The bytes by which a write that begins below the quota may exceed it. */
  private static final long OVERSHOOT = 4 << 20;

  private static String repeat(int times, String separator, IntFunction<String> each) {
    return IntStream.range(0, times).mapToObj(each).collect(Collectors.joining(separator));
  }

  private static void assertStarts(String start, Object reply) {
    String text = reply.toString();
    assertTrue(text.startsWith(start), text.substring(0, Math.min(300, text.length())));
  }

  /**
   * Sends the commands as one pipeline, which must be refused before the nodes' memory grows by
   * {@code max} bytes.
   */
  private void assertBounded(Connection tenant, long max, String pipeline) {
    long before = usedBytes();
    List<Reply> replies = tenant.pipeline(pipeline);
    pass(SECOND);
    long growth = usedBytes() - before;
    String name = pipeline.substring(0, 20);
    assertTrue(growth < max, name + " has added " + growth + " bytes");
    assertTrue(
        replies.stream().anyMatch(reply -> reply.toString().startsWith("-OOM")),
        () -> name + ": " + replies.getLast());
  }

  private void empty(Connection tenant) {
    tenant.run("KEYS *").elements().forEach(key -> tenant.run("DEL " + key.text()));
    pass(SECOND / 2);
  }

  @Test
  void indexesCountAgainstTheQuotaAndCanBeDroppedAtIt() {
    startWithTenants(1, 2);
    Connection ann = connect("ann");
    String create = "FT.CREATE i%d SCHEMA v VECTOR FLAT 6 TYPE FLOAT32 DIM 1000 DISTANCE_METRIC L2";
    String documents = repeat(100, "; ", i -> "HSET d" + i + " v " + "v".repeat(3996) + (1000 + i));
    ann.run(documents);
    assertBounded(ann, QUOTA * 3 / 2, repeat(30, "; ", create::formatted));
    assertStarts("-OOM", ann.call("SET k v"));
    assertEquals("+OK", admin.call("SET k v"));
    List<Reply> indexes = ann.run("FT._LIST").elements();
    assertFalse(indexes.isEmpty());
    indexes.forEach(index -> ann.run("FT.DROPINDEX " + index.text() + " DD"));
    await("room", () -> ann.call("SET k v").equals("+OK"));

    // With the indexes created first, each document is indexed 20 times.
    ann.run(repeat(20, "; ", create::formatted));
    assertBounded(ann, 2 * QUOTA + 20 * (256 << 10), documents);
  }

  @Test
  void aKeyspaceAtItsQuotaLeavesTheClusterHealthy() {
    startWithTenants(1, 2);
    Connection ann = connect("ann");
    ann.run("SET large " + "v".repeat((int) QUOTA / 2));
    String copies = repeat(200, "; ", i -> "COPY large c" + i);
    assertTrue(ann.pipeline("MULTI; " + copies + "; EXEC").toString().contains("may copy"));
    assertTrue(ann.pipeline(copies).toString().contains("exceeds its memory quota"));
    String health = admin.call("INFO health");
    assertFalse(health.contains("MemoryFull") || health.contains("Failures"), health);
  }

  @Test
  void plainWritesCanUseTheWholeQuota() {
    startWithTenants(11, 2);
    Connection ann = connect("ann");
    int pushed = 0;
    while (ann.call("RPUSH l" + pushed % 7 + " " + "e".repeat(10_000)).startsWith(":")) {
      assertTrue(++pushed < 110);
    }
    assertTrue(pushed > 90, pushed + " elements of 10 kB");
    empty(ann);
    assertEquals(":5000001", ann.call("SETRANGE sparse 5000000 x"));
  }

  @Test
  void shortCommandsCannotStoreFarMoreThanTheQuota() {
    startWithTenants(2, 2);
    Connection ann = connect("ann");
    for (String command :
        List.of(
            "SETRANGE k 20000000 x",
            "SETBIT k 160000000 1",
            "BITFIELD k SET u8 #20000000 1",
            "BF.RESERVE k 0.000001 100000000",
            "CF.RESERVE k 100000000",
            "CF.INSERT k CAPACITY 100000000 ITEMS a",
            "CMS.INITBYDIM k 1000000 5",
            "CMS.INITBYPROB k 0.000001 0.1",
            "TOPK.RESERVE k 1 1000000 3 0.9",
            "BF.INSERT k CAPACITY 100000000 ITEMS a",
            "RAFT RAFT_REPLICATE SETRANGE k 20000000 x")) {
      assertStarts("-OOM", ann.call(command));
    }
    assertBounded(ann, 2 * QUOTA, repeat(40, "; ", i -> "SETRANGE k" + i + " 400000 x"));
    empty(ann);
    // Setting further bits of an existing bitmap must not charge its whole size again.
    ann.run(repeat(100, "; ", i -> "SETBIT k " + (3_200_000 + i) + " 1"));
    String copies = repeat(100, "; ", i -> "COPY k {k}" + i);
    assertBounded(ann, 2 * QUOTA, copies);
    empty(ann);
    ann.run("SETRANGE k 400000 x");
    assertBounded(ann, QUOTA + OVERSHOOT, "MULTI; " + copies + "; EXEC");
  }

  @Test
  void namesSessionsScriptsAndCursorsCountAgainstTheQuota() {
    startWithTenants(3, 2);
    Connection ann = connect("ann");
    ann.run("XADD s 1-1 f v; XGROUP CREATE s g 0");
    assertBounded(
        ann, 2 * QUOTA, repeat(60, "; ", i -> "XREADGROUP GROUP g " + i + LARGE + " STREAMS s 0"));
    empty(ann);
    assertBounded(
        ann, 3 * QUOTA, repeat(40, "; ", i -> "SCRIPT LOAD return~'" + i + LARGE + LARGE + "'"));
    assertStarts("-OOM", ann.call("SET k v"));
    assertEquals(":1", ann.call("EVALSHA " + ann.run("SCRIPT LOAD return~1").text() + " 0"));
    ann.run("SCRIPT FLUSH");
    await("room", () -> ann.call("HSET h t " + LARGE).equals(":1"));

    ann.run("FT.CREATE i SCHEMA n NUMERIC");
    pass(SECOND);
    assertBounded(ann, QUOTA, repeat(40, "; ", i -> "FT.AGGREGATE i * LOAD * WITHCURSOR COUNT 1"));
    assertStarts("-OOM", ann.call("SET k v"));
    ann.run("FT.DROPINDEX i");
    await("room", () -> ann.call("SET k v").equals("+OK"));

    // These writes store no data, but each client session keeps their large replies.
    ann.run("SET k " + LARGE);
    ann.pipeline(repeat(30, "; ", i -> "CLIENT SESSION s" + i + "; GETEX k PERSIST"));
    pass(SECOND / 2);
    List<Reply> replies = ann.pipeline("CLIENT SESSION last; DEL k");
    assertStarts("-OOM", replies.getFirst());
    assertStarts("-NOSESSION", replies.getLast());
  }

  @Test
  void aSessionRepeatsItsRepliesAtTheQuotaButExecutesNothingNew() {
    startWithTenants(10, 1);
    Connection ann = connect("ann");
    ann.pipeline("CLIENT SESSION s; SET refused; SETRANGE k 2000000 x");
    pass(SECOND / 2);
    List<Reply> replies =
        connect("ann")
            .pipeline(
                "CLIENT SESSION s FROM 1; SET new v; FT.CREATE i SCHEMA n TAG; SETRANGE k 2000000"
                    + " x");
    assertStarts("-OOM", replies.get(1));
    assertStarts("-OOM", replies.get(2));
    assertEquals(":2000001", replies.get(3).toString());
  }

  @Test
  void aKeyspaceHasItsOwnScriptsAtAllRouters() {
    startWithTenants(4, 2);
    Connection ann = connect("ann");
    Connection elsewhere = connect("ann", 2);
    String common = admin.run("SCRIPT LOAD return~1").text();
    String loaded = ann.run("SCRIPT LOAD return~2").text();
    String evaluated =
        ann.run("EVAL return~redis.sha1hex(ARGV[1]) 0 return~redis.sha1hex(ARGV[1])").text();
    String exists = "SCRIPT EXISTS " + common + " " + loaded + " " + evaluated;
    assertEquals("[:0, :1, :1]", elsewhere.call(exists));
    assertEquals("[:0, :0, :0]", connect("anna").call(exists));
    assertEquals(":1", elsewhere.call("EVALSHA " + common + " 0"));
    assertEquals(":2", elsewhere.call("EVALSHA " + loaded + " 0"));
    assertStarts("-NOSCRIPT", connect("anna").call("EVALSHA " + loaded + " 0"));
    ann.run("SCRIPT FLUSH");
    assertEquals("[:0, :0, :0]", elsewhere.call(exists));
    assertEquals("[:1, :0, :0]", admin.call(exists));
  }

  @Test
  void beforeClusterVersion9ScriptsAreSharedButCannotBeFlushed() {
    startWithTenants(5, 2, config -> config.with(NodeConfig.CLUSTER_VERSION, 8));
    Connection ann = connect("ann");
    String sha1 = ann.run("SCRIPT LOAD return~2").text();
    ann.run("SCRIPT FLUSH");
    assertEquals(":2", admin.call("EVALSHA " + sha1 + " 0"));
    assertBounded(ann, 2 * QUOTA, repeat(40, "; ", i -> "SETRANGE k" + i + " 400000 x"));
    admin.run("UPGRADE FINISH");
    pass(SECOND);
    assertEquals(":2", connect("ann", 2).call("EVALSHA " + sha1 + " 0"));
  }

  @Test
  void aTenantSeesAndStopsOnlyItsOwnScripts() {
    startWithTenants(6, 1);
    String library =
        "#!lua name=l\n"
            + "redis.register_function('f', function() while true do redis.call('GET', 'k') end"
            + " end)";
    assertEquals("$l", admin.call(List.of("FUNCTION", "LOAD", library)).toString());
    Connection running = connect("anna");
    running.send("FCALL f 0 SECRET");
    while (!admin.call("FUNCTION STATS").contains("SECRET")) {
      assertEquals(List.of(), running.unread());
    }
    Connection ann = connect("ann");
    assertFalse(ann.call("FUNCTION STATS").contains("SECRET"));
    assertStarts("-NOTBUSY", ann.call("FUNCTION KILL"));
    assertEquals("+OK", connect("anna").call("FUNCTION KILL"));
    await("its end", () -> !running.unread().isEmpty());
  }

  @Test
  void aTenantCannotFillTheTablesOfWatchesSubscriptionsAndBlockedCommands() {
    startWithTenants(7, 1);
    Connection ann = connect("ann");
    admin.run("WATCH k");
    String names = repeat(12, " ", i -> "own." + i + LARGE);
    ann.run("WATCH " + names);
    Connection second = connect("ann");
    List<Reply> replies = second.pipeline("WATCH " + names + "; MULTI; DEL k; EXEC");
    assertStarts("-OOM the watched keys", replies.getFirst());
    assertEquals("[]", replies.getLast().toString());
    assertEquals("[+PONG]", admin.call("MULTI; PING; EXEC"));
    ann.run("UNWATCH");
    await("room", () -> second.call("UNWATCH; WATCH " + names).equals("+OK"));

    ann.send("BLPOP " + names + " 0");
    pass(SECOND / 2);
    assertStarts("-OOM the blocked commands", second.call("BLPOP " + names + " 0.01"));
    ann.close();
    await("room", () -> second.call("BLPOP " + names + " 0.01").equals("[]"));

    Connection subscriber = connect("ann");
    subscriber.send("SUBSCRIBE " + names);
    pass(SECOND / 2);
    assertStarts("-OOM the subscriptions", connect("ann").call("SSUBSCRIBE " + names));
    assertStarts("-OOM the subscribed patterns", connect("anna").call("PSUBSCRIBE " + names));
    assertEquals(12, subscriber.unread().size());
  }

  @Test
  void aTenantCannotFillTheCatalogOfIndexes() {
    startWithTenants(8, 1);
    Connection anna = connect("anna");
    anna.run("FT.CREATE i SCHEMA n NUMERIC");
    List<Reply> replies = anna.pipeline(repeat(20, "; ", i -> "FT.ALIASADD " + i + LARGE + " i"));
    assertStarts("-ERR this keyspace would exceed its share", replies.getLast());
    anna.run("FT.ALIASDEL 0" + LARGE + "; FT.DROPINDEX i");
    replies =
        anna.pipeline(
            "MULTI; "
                + repeat(201, "; ", i -> "FT.CREATE i" + i + " PREFIX 1 p SCHEMA n NUMERIC")
                + "; EXEC");
    assertEquals("+OK", replies.getLast().elements().get(199).toString());
    assertStarts("-ERR this keyspace has its share", replies.getLast().elements().get(200));
    connect("ann").run("FT.CREATE i SCHEMA n NUMERIC");
  }

  @Test
  void aUserWhoMayNotReadTheKeysOfAnIndexNeitherSeesNorUsesIt() {
    startWithTenants(9, 2);
    connect("ann").run("FT.CREATE private SCHEMA n NUMERIC; FT.ALIASADD alias private");
    admin.run("FT.CREATE a PREFIX 1 a: SCHEMA n NUMERIC; FT.CREATE b PREFIX 2 a: b: SCHEMA n TAG");
    admin.call(List.of("ACL", "SETUSER", "a", "on", "nopass", "~a:*", "+@all"));
    pass(SECOND / 2);
    Connection user = connect("a");
    assertEquals("[+a]", user.call("FT._LIST"));
    assertEquals("[+keyspace:ann:private, +a, +b]", admin.call("FT._LIST"));
    for (String command :
        List.of(
            "FT.SEARCH %s *",
            "FT.AGGREGATE %s *",
            "FT.INFO %s",
            "FT.TAGVALS %s n",
            "FT.EXPLAIN %s *",
            "FT.EXPLAINCLI %s *",
            "FT.CURSOR READ %s 1",
            "FT.ALTER %s SCHEMA ADD m TAG",
            "FT.ALIASADD new %s",
            "FT.DROPINDEX %s",
            "FT.DROP %s")) {
      for (String name : List.of("b", "keyspace:ann:private", "keyspace:ann:absent")) {
        assertStarts("-NOPERM", user.call(command.formatted(name)));
      }
    }
    for (String name : List.of("private", "alias", "absent")) {
      assertStarts("-NOPERM", user.call("FT.CREATE keyspace:ann:" + name + " SCHEMA n TAG"));
      assertStarts("-NOPERM", user.call("FT.ALIASDEL keyspace:ann:" + name));
      assertStarts("-NOPERM", user.call("FT.ALIASUPDATE keyspace:ann:" + name + " a"));
    }
  }
}
