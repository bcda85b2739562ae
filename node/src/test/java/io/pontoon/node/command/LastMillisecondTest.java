package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key lives through the millisecond of its deadline, even if a write keeps that deadline. */
final class LastMillisecondTest {
  private final Store store = new Store();

  @BeforeEach
  void reachTheDeadline() {
    store.run("set", "k", "9", "PX", "10");
    store.now += 10;
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"incr k", "incrbyfloat k 1", "increx k", "set k 10 KEEPTTL"})
  void aWriteThatKeepsTheDeadlineKeepsTheKey(String write) {
    store.run(write.split(" ", -1));
    assertEquals("$2 10", store.run("get", "k"));
    store.now++;
    assertEquals("$-1", store.run("get", "k"));
  }

  @Test
  void entriesOfVersion8RemoveIt() {
    store.atClusterVersion(8);
    assertEquals(":10", store.run("incr", "k"));
    assertEquals("$-1", store.run("get", "k"));
  }
}
