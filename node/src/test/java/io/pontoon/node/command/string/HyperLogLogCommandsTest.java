package io.pontoon.node.command.string;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * That values and estimates are Redis's, {@code ConformanceTest} shows; here is what else holds.
 */
class HyperLogLogCommandsTest {
  private static final String CORRUPT = "-INVALIDOBJ Corrupted HLL object detected";

  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aValueOfRedisIsReadWithTheNumberThatItKnows() {
    store.run("set", "k", "HYLL\1\0\0\0\7\1\0\0\0\0\0\0\177\u00ff");
    assertEquals(":263", store.run("pfcount", "k"));
    assertEquals(":0", store.run("pfcount", "k", "none"));
    store.run("pfadd", "k", "a");
    assertEquals(":1", store.run("pfcount", "k"));
  }

  @Test
  void oneThatGrowsBecomesDenseAndStaysNear() {
    for (int i = 0; i < 100_000; i += 10) {
      String[] command = new String[12];
      command[0] = "pfadd";
      command[1] = "k";
      for (int j = 0; j < 10; j++) {
        command[2 + j] = "element" + (i + j);
      }
      store.run(command);
    }
    assertEquals(":12304", store.run("strlen", "k"));
    int estimate = Integer.parseInt(store.run("pfcount", "k").substring(1));
    assertTrue(Math.abs(estimate - 100_000) < 2_500, "0.81% is the standard error: " + estimate);
    store.run("pfmerge", "sparse", "k");
    assertEquals(store.run("get", "k"), store.run("get", "sparse"));
  }

  @Test
  void aCorruptOneIsToldAndStaysAsItIs() {
    String tooFew = "HYLL\1\0\0\0\0\0\0\0\0\0\0\u0080\100\5";
    store.run("set", "k", tooFew);
    assertEquals(CORRUPT, store.run("pfcount", "k"));
    assertEquals(CORRUPT, store.run("pfadd", "k", "a", "b", "c"));
    assertEquals(CORRUPT, store.run("pfmerge", "to", "k"));
    assertEquals(":0", store.run("exists", "to"));
    store.run("set", "long", tooFew + "\0".repeat(100_000));
    assertEquals(CORRUPT, store.run("pfadd", "long", "a"));
    assertEquals(":100018", store.run("strlen", "long"));
    assertEquals("$18", store.run("get", "k").substring(0, 3));
  }
}
