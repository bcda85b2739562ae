package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.Crc64;
import io.pontoon.node.store.index.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The limits and dumps of arrays and vector sets. Their replies are compared with Redis's
 * elsewhere.
 */
final class ArraysAndVectorSetsTest {
  private final Store store = new Store(new Limits(1 << 20, 1 << 20, 4 << 20, 100_000));

  @AfterEach
  void leavesNothing() {
    run("DEL k copy");
    store.keyspace.memory().freePages(Integer.MAX_VALUE, _ -> true);
    assertEquals(Digest.EMPTY, store.keyspace.digest());
    store.close();
  }

  private String run(String line) {
    return store.run(line.split(" ", -1));
  }

  private void assertRefused(String reason, String line) {
    Digest before = store.keyspace.digest();
    String reply = run(line);
    assertTrue(reply.startsWith("-ERR") && reply.contains(reason), reply);
    assertEquals(before, store.keyspace.digest());
  }

  @Test
  void aLargeSparseArrayFollowsAMap() {
    TreeMap<Long, String> model = new TreeMap<>();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 8000; i++) {
      long index = random.nextLong(9000) << (random.nextInt(3) * 20);
      if (i % 50 == 0) {
        Map<Long, String> range = model.subMap(index, index + index / 50 + 1);
        assertEquals(":" + range.size(), run("ARDELRANGE k " + index + " " + (index + index / 50)));
        range.clear();
      } else {
        String value = i + "v".repeat(random.nextInt(i % 40 == 1 ? 3000 : 40));
        assertEquals(
            model.put(index, value) == null ? ":1" : ":0", run("ARSET k " + index + " " + value));
      }
    }
    StringBuilder all = new StringBuilder("*" + model.size());
    model
        .reversed()
        .forEach(
            (index, value) -> all.append(" *2 :" + index + " $" + value.length() + " " + value));
    assertEquals(all.toString(), run("ARSCAN k 18446744073709551614 0"));
  }

  @Test
  void appendsFindTheEndAtIndexesOfEveryLength() {
    String value = "v".repeat(600);
    run("ARSET k 18000000000000000000" + (" " + value).repeat(200));
    run("ARSET k 0 " + value);
    run("ARDELRANGE k 1 18446744073709551614");
    StringBuilder indexes = new StringBuilder(" :0");
    for (long index = 1; index > 0; index += 1 + index / 40) {
      run("ARSET k " + index + " " + value);
      indexes.append(" :").append(index);
    }
    assertEquals(run("ARCOUNT k").replace(':', '*') + indexes, run("ARGREP k - + MATCH v"));
  }

  @Test
  void aResizedRingKeepsItsNewestElementsAndItsExpiry() {
    for (int i = 0; i < 1300; i++) {
      run("ARRING k 1000 " + i);
    }
    run("PEXPIRE k 500");
    assertEquals(":0", run("ARRING k 600 new"));
    assertEquals("*3 $3 new $3 701 $4 1299", run("ARMGET k 0 1 599"));
    assertEquals(":500", run("PTTL k"));
  }

  @Test
  void expensivePatternsAreRefused() {
    run("ARSET k 0 " + "a".repeat(100_000));
    assertRefused("look at more", "ARGREP k - + MATCH " + "a".repeat(50_000) + "b");
    assertRefused("look at more", "ARGREP k - + GLOB *" + "a".repeat(50_000) + "b");
    assertRefused("too complex", "ARGREP k - + RE ((a{255}){255}){255}");
    assertRefused("too complex", "ARGREP k - + RE " + "(".repeat(2000));
    assertEquals("*0", run("ARGREP k - + RE (a*)*b"));
    assertRefused("reply exceeds", "ARGETRANGE k 1 999999");
  }

  @Test
  void expensiveVectorsAndFiltersAreRefused() {
    assertRefused("REDUCE", "VADD k REDUCE 60000 FP32 " + "abc?".repeat(60_000) + " e");
    run(
        "VADD k VALUES 1 1 e SETATTR {\"a\":["
            + "2,".repeat(50_000)
            + "2],\"b\":"
            + "[".repeat(50_000));
    assertRefused("look at more", "VSIM k ELE e FILTER " + "1in.a||".repeat(500) + "0");
    assertEquals("*0", run("VSIM k ELE e FILTER .b"));
    assertEquals(
        "*1 $1 e", run("VSIM k ELE e FILTER " + "(".repeat(20_000) + "1" + ")".repeat(20_000)));
    assertRefused("reply exceeds", "VRANDMEMBER k -9000000000000");
  }

  @Test
  void searchesWithoutAGraphShareTheLimitOfTheirTransaction() {
    for (int i = 0; i < 1100; i++) {
      run("VADD k VALUES 2 1 " + i + " e" + i);
    }
    String[] lines = new String[100];
    Arrays.fill(lines, "VSIM k ELE e0 COUNT 1");
    lines[99] += " TRUTH";
    String replies = TransactionCommandsTest.exec(store, 0, lines);
    assertTrue(replies.startsWith("*100" + " *1 $2 e0".repeat(90) + " -ERR"), replies);
    // The last command, a TRUTH search, succeeds although the work limit is used up. Its reply is
    // replicated, so the reply must not depend on the work that this replica has spent on earlier
    // searches.
    assertTrue(replies.endsWith("elements; not executed *1 $2 e0"), replies);
    assertEquals("*1 $2 e0", run(lines[0]));
  }

  @Test
  void linkingADumpCountsTowardsTheLimitOfElements() {
    for (int i = 0; i < 400; i++) {
      run("VADD k VALUES 2 1 " + i + " e" + i);
    }
    String replies = TransactionCommandsTest.exec(store, 0, "DUMP k", "DUMP k");
    assertTrue(replies.startsWith("*2 $") && replies.endsWith("elements; not executed"));
  }

  @Test
  void olderLogEntriesDoNotRestoreTheseTypes() {
    for (byte[] dump : dumps()) {
      store.atClusterVersion(8);
      assertTrue(restore(dump).endsWith("which Pontoon cannot store"));
    }
  }

  @Test
  void damagedDumpsAreRefusedOrUsable() {
    damage(300);
  }

  @Tag("long")
  @Test
  void manyDamagedDumpsAreRefusedOrUsable() {
    damage(30_000);
  }

  private void damage(int count) {
    SplittableRandom random = new SplittableRandom(Long.getLong("test.seed", 1));
    List<byte[]> dumps = dumps();
    for (int i = 0; i < count; i++) {
      byte[] dump = dumps.get(i % dumps.size()).clone();
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        dump[random.nextInt(1, random.nextBoolean() ? 40 : dump.length - 10)] =
            (byte) (random.nextInt(256) >> random.nextInt(8));
      }
      int end = dump.length - Long.BYTES;
      ByteBuffer.wrap(dump)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putLong(end, Crc64.update(0, dump, 0, end));
      if (restore(dump).equals("+OK")) {
        String read =
            i % dumps.size() == 0
                ? "ARGREP copy - + GLOB * WITHVALUES"
                : "VSIM copy ELE e1 WITHSCORES WITHATTRIBS";
        String content = run(read);
        assertEquals("+OK", restore(dump("copy")));
        assertEquals(content, run(read));
        run("DEL copy");
        store.keyspace.memory().freePages(Integer.MAX_VALUE, _ -> true);
      }
      assertEquals(Digest.EMPTY, store.keyspace.digest());
    }
  }

  private List<byte[]> dumps() {
    List<byte[]> dumps = new ArrayList<>();
    for (String add :
        List.of(
            "ARINSERT k # #.5 " + "v".repeat(250),
            "VADD k VALUES 2 # 3 e# SETATTR #",
            "VADD k REDUCE 2 VALUES 3 # 1 2 e# NOQUANT",
            "VADD k VALUES 2 # -1 e# BIN")) {
      for (int i = 0; i < 5; i++) {
        run(add.replace("#", "" + i));
      }
      dumps.add(dump("k"));
      run("FLUSHALL");
    }
    return dumps;
  }

  private byte[] dump(String key) {
    return Replies.text(store.runRaw("DUMP".getBytes(ISO_8859_1), key.getBytes(ISO_8859_1)))
        .getBytes(ISO_8859_1);
  }

  private String restore(byte[] dump) {
    return store.run("RESTORE", "copy", "0", new String(dump, ISO_8859_1), "REPLACE");
  }
}
