package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The estimate of {@code MEMORY USAGE} decreases when a large value shrinks. */
class MemoryUsageTest {
  private static final int ELEMENTS = 8_000;

  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  private void run(String line, int number) {
    store.run(line.replace("#", Integer.toString(number)).split(" ", -1));
  }

  private double assertNearTheTruth() {
    double exact =
        Double.parseDouble(store.run("memory", "usage", "k", "samples", "0").substring(1));
    double estimate = Double.parseDouble(store.run("memory", "usage", "k").substring(1));
    assertEquals(exact, estimate, 0.2 * exact);
    return estimate;
  }

  @ParameterizedTest
  @CsvSource({
    "vadd k values 4 1 2 3 # element#, vrem k element#",
    "rpush k element#, lpop k",
    "rpush k element#, rpop k",
    "zadd k # element#, zrem k element#",
    "xadd k #-1 field element#, xtrim k minid #",
    "arset k # element#, ardel k #"
  })
  void beforeAndAfterRemovals(String addition, String removal) {
    for (int i = 0; i < ELEMENTS; i++) {
      run(addition, i);
    }
    assertNearTheTruth();
    for (int i = 0; i < ELEMENTS / 10 * 9; i++) {
      run(removal, i);
    }
    double used = (double) store.keyspace.memory().usedBytes();
    assertEquals(used, assertNearTheTruth(), 0.5 * used);
  }
}
