package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SuggestionCommandsTest {
  private final Store store = new Store(Limits.STANDARD);

  @AfterEach
  void close() {
    store.close();
  }

  private String run(String line) {
    return store.run(line.split(" ", -1));
  }

  /** Runs FT.SUGGET, and returns the strings of its reply without their RESP lengths. */
  private String get(String arguments) {
    return run("FT.SUGGET k " + arguments).replaceAll("^\\*\\d+ ?|\\$\\d+ ", "");
  }

  @Test
  void ranksByScoreAndLengthAndPutsTheTypedWordFirst() {
    assertEquals(":1", run("FT.SUGADD k rafting 8"));
    assertEquals(":2", run("FT.SUGADD k Raftsman 8"));
    assertEquals(":3", run("FT.SUGADD k raft 0.5"));
    assertEquals(":4", run("FT.SUGADD k rafter 8"));
    assertEquals(":5", run("FT.SUGADD k river 99"));
    assertEquals("raft rafter rafting Raftsman", get("RAFT"));
    assertEquals("raft 2147483648 rafter 4.618802070617676", get("raft MAX 2 WITHSCORES"));
    assertEquals("raft", get("raft TRIM"));
    assertEquals(":5", run("FT.SUGADD k Raftsman 8 INCR"));
    assertEquals("raft Raftsman", get("raft MAX 2"));
  }

  @Test
  void equalScoresKeepTheOrderOfAddition() {
    List.of("pier", "pear", "peer").forEach(word -> run("FT.SUGADD k " + word + " 1"));
    assertEquals("pier pear peer", get("p"));
  }

  @Test
  void aFuzzyPrefixHasOneEditAndALowerScore() {
    for (String word : List.of("canoe", "banoes", "cnoeing", "caanoe", "cannot", "kayak")) {
      run("FT.SUGADD k " + word + " 1");
    }
    assertEquals("canoe", get("cano"));
    assertEquals("canoe banoes caanoe cannot cnoeing", get("cano FUZZY MAX 9"));
  }

  @Test
  void aPayloadStaysUntilItIsReplacedOrItsEntryIsDeleted() {
    run("FT.SUGADD k oar 1 PAYLOAD wood");
    run("FT.SUGADD k oars 1");
    run("FT.SUGADD k oar 2");
    assertEquals("oar wood oars $-1", get("o WITHPAYLOADS"));
    run("FT.SUGADD k oar 2 PAYLOAD carbon");
    assertEquals("oar carbon", get("o WITHPAYLOADS MAX 1"));
    assertEquals(":0", run("FT.SUGDEL k OAR"));
    assertEquals(":1", run("FT.SUGDEL k oar"));
    assertEquals(":1", run("FT.SUGLEN k"));
    assertEquals(":1", run("FT.SUGDEL k oars"));
    assertEquals(":0", run("EXISTS k"));
  }

  @Test
  void ignoresAndRefusesWhatRedisDoes() {
    assertEquals(":0", run("FT.SUGADD k zero 0"));
    assertEquals(":0", run("FT.SUGADD k " + "x".repeat(256) + " 1"));
    assertEquals(":0", run("EXISTS k"));
    assertEquals("-ERR invalid score", run("FT.SUGADD k a high"));
    assertEquals("-Unknown argument `NX`", run("FT.SUGADD k a 1 NX"));
    assertEquals("-Unrecognized argument: ALL", run("FT.SUGGET k a ALL"));
    assertEquals("-MAX: Value is outside acceptable bounds", run("FT.SUGGET k a MAX 0"));
    run("ZADD k 0 a");
    assertTrue(run("FT.SUGLEN k").startsWith("-WRONGTYPE"));
  }
}
