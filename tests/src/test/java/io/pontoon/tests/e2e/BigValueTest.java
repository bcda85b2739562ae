package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Retry;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Values far larger than a frame or a log entry: kept and given back whole, or refused with a clear
 * error; no replica breaks of them.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class BigValueTest {
  private static final int MEGABYTE = 1 << 20;

  /** A value of so many megabytes, made block by block so that the test itself need not hold it. */
  private record Value(int megabytes) {
    byte[] block(int index) {
      byte[] block = new byte[MEGABYTE];
      new Random(megabytes * 1000L + index).nextBytes(block);
      return block;
    }

    long size() {
      return (long) megabytes * MEGABYTE;
    }
  }

  private static Reply set(RespConnection connection, String key, Value value) {
    String head =
        "*3\r\n$3\r\nSET\r\n$" + key.length() + "\r\n" + key + "\r\n$" + value.size() + "\r\n";
    connection.send(head.getBytes(StandardCharsets.ISO_8859_1));
    try {
      for (int i = 0; i < value.megabytes(); i++) {
        connection.send(value.block(i));
      }
      connection.send("\r\n".getBytes(StandardCharsets.ISO_8859_1));
    } catch (UncheckedIOException e) {
      // The other side listens no more: what it said before must still be there to read.
      return connection.read();
    }
    return connection.read();
  }

  /** A busy machine may not get so much to its disks within the deadline. */
  private static void keep(RespConnection connection, String key, Value value) {
    Reply stored =
        Retry.call(
            "SET of " + value.megabytes() + " MB",
            reply -> reply.text().matches("(INDETERMINATE|CLUSTERDOWN) .*"),
            () -> set(connection, key, value));
    assertEquals("OK", stored.text());
  }

  private static void assertHolds(RespConnection connection, String key, Value value) {
    connection.send("GET", key);
    assertIsNext(connection, value);
  }

  private static void assertIsNext(RespConnection connection, Value value) {
    assertEquals("$" + value.size(), connection.readHead());
    assertIsBody(connection, value);
  }

  private static void assertIsBody(RespConnection connection, Value value) {
    for (int i = 0; i < value.megabytes(); i++) {
      assertArrayEquals(
          value.block(i), connection.readBytes(MEGABYTE), "megabyte " + i + " came back changed");
    }
    assertArrayEquals(new byte[] {'\r', '\n'}, connection.readBytes(2));
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} MB")
  @ValueSource(ints = {1, 8})
  void comesBackWholeAlsoAfterEachNodeHasHadToCatchUp(int megabytes, Target target) {
    Value value = new Value(megabytes);
    try (RespConnection connection = target.connect()) {
      keep(connection, "big", value);
      assertHolds(connection, "big", value);
      assertEquals(Long.toString(value.size()), connection.call("STRLEN", "big").text());
      if (target instanceof TestCluster cluster) {
        for (String node : cluster.nodes()) {
          cluster.kill(node);
          assertHolds(connection, "big", value);
          cluster.restart(node);
          cluster.awaitWritable();
        }
      }
      assertEquals("1", connection.call("DEL", "big").text());
    }
  }

  /** Each value fits into a log entry, but not all of them into one answer. */
  @Test
  @Tag("long")
  void manyBigValuesAtOnceAreAnsweredInFullOrInWords(Target target) {
    Value value = new Value(8);
    String[] mget = new String[17];
    mget[0] = "MGET";
    try (RespConnection connection = target.connect()) {
      for (int i = 1; i < mget.length; i++) {
        mget[i] = "{big}" + i;
        keep(connection, mget[i], value);
      }
      connection.send(mget);
      String head = connection.readHead();
      assertTrue(head.equals("*16") || head.matches("-(ERR|OOM) .*"), head);
      for (int i = 1; i < mget.length && head.equals("*16"); i++) {
        assertIsNext(connection, value);
      }
      for (int i = 1; i < mget.length; i++) {
        connection.send("GET", mget[i]);
      }
      for (int i = 1; i < mget.length; i++) {
        String next = connection.readHead();
        assertTrue(next.matches("\\$.*|-(BUSY|CLUSTERDOWN) .*"), next);
        if (next.startsWith("$")) {
          assertIsBody(connection, value);
        }
      }
      mget[0] = "DEL";
      assertEquals("16", connection.call(mget).text());
    }
  }

  @Test
  void aValueOfSeveralLogEntriesComesBackWhole(Target target) {
    keepAndDelete(target, new Value(17));
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} MB")
  @ValueSource(ints = {100, 512})
  void theLargestValuesComeBackWhole(int megabytes, Target target) {
    keepAndDelete(target, new Value(megabytes));
  }

  private static void keepAndDelete(Target target, Value value) {
    try (RespConnection connection = target.connect()) {
      keep(connection, "huge", value);
      assertHolds(connection, "huge", value);
      assertEquals("1", connection.call("DEL", "huge").text());
    }
    if (target instanceof TestCluster cluster) {
      cluster.nodes().forEach(node -> assertTrue(cluster.alive(node), node + " has died"));
      assertTrue(cluster.alive(TestCluster.router()), "the router has died");
    }
  }
}
