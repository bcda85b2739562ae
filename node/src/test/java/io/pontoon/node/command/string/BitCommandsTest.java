package io.pontoon.node.command.string;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.command.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Strings longer than the pieces in which bits are read and written. */
class BitCommandsTest {
  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void bitsAreFoundAndCountedFarBehind() {
    store.run("setbit", "k", "5000000", "1");
    store.run("setbit", "k", "5000001", "1");
    assertEquals(":625001", store.run("strlen", "k"));
    assertEquals(":2", store.run("bitcount", "k"));
    assertEquals(":1", store.run("bitcount", "k", "5000001", "-1", "bit"));
    assertEquals(":5000000", store.run("bitpos", "k", "1"));
    assertEquals(":5000001", store.run("bitpos", "k", "1", "5000001", "-1", "bit"));
    assertEquals(":-1", store.run("bitpos", "k", "1", "5000002", "-1", "bit"));
  }

  @Test
  void aResultMayReplaceAnyOfItsSources() {
    store.run("setbit", "long", "800000", "1");
    store.run("set", "short", "a");
    store.run("bitop", "not", "ones", "long");
    assertEquals(":800007", store.run("bitcount", "ones"));
    assertEquals(":100001", store.run("bitop", "or", "short", "short", "long"));
    assertEquals(":4", store.run("bitcount", "short"));
    assertEquals(":100001", store.run("bitop", "xor", "ones", "long", "ones"));
    assertEquals(":-1", store.run("bitpos", "ones", "0", "0", "-1"));
    assertEquals(":800008", store.run("bitpos", "ones", "0"));
  }

  @Test
  void aStringGrowsNoLongerThanItMay() {
    String last = "" + ((8L << 20) - 1);
    assertEquals(":0", store.run("setbit", "k", last, "1"));
    assertEquals(
        "-ERR bit offset is not an integer or out of range",
        store.run("setbit", "k", "" + (8L << 20), "1"));
    assertEquals(
        "-ERR string exceeds maximum allowed size (proto-max-bulk-len)",
        store.run("bitfield", "k", "set", "u9", last, "1"));
  }
}
