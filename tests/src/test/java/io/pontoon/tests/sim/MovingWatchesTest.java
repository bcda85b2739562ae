package io.pontoon.tests.sim;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot move fails no watch, and hides no change of a watched key. */
@Tag("integration")
final class MovingWatchesTest extends Scenario {
  private static final String NIL = "[]";

  private SimClient watcher;
  private String moving;
  private String staying;
  private String beyond;

  @BeforeEach
  void start() {
    start(1);
    watcher = client();
    moving = key(1);
    staying = key(1);
    beyond = key(2);
  }

  private String keyed(String line) {
    return line.replace("moving", moving).replace("staying", staying).replace("beyond", beyond);
  }

  private String run(String line) {
    List<Supplier<String>> replies = send(watcher, router(1), keyed(line));
    await("a reply to " + line, () -> replies.getLast().get() != null);
    return replies.getLast().get();
  }

  private void moveTo(int group) {
    world.nemesis().request(new MapChange.Depart(slotOf(moving), 3 - group, group));
    await("the move", () -> groupOf(moving) == group);
  }

  @ParameterizedTest
  @CsvSource({
    "moving, SET moving 1",
    "moving, SET staying 1",
    "moving staying, SET staying 1",
    "moving beyond, SET beyond 1",
    "moving staying beyond, MSET staying 1 beyond 1",
    "moving, 'EVAL return(redis.call(\"set\",KEYS[1],1)) 1 moving'"
  })
  void anUnchangedKeyKeepsItsWatch(String watched, String write) {
    check(keyed("SET moving old"), "+OK");
    run("WATCH " + watched);
    moveTo(2);
    assertEquals("[+OK]", run("MULTI; " + write + "; EXEC"));

    run("WATCH " + watched);
    moveTo(1);
    moveTo(2);
    assertEquals("[+OK]", run("MULTI; " + write + "; EXEC"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void megabytesOfWatchedKeysMoveWithTheirSlot(boolean isChanged) {
    world.close();
    start(
        1,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 4L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 8L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 128L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 64L << 20));
    watcher = client();
    String prefix = "{" + moving + "}" + "k".repeat(1_000);
    for (int i = 0; i < 1_500; i += 10) {
      run(
          IntStream.range(i, i + 10)
              .mapToObj(key -> prefix + key)
              .collect(joining(" ", "WATCH ", "")));
    }
    moveTo(2);
    check((isChanged ? "INCR " + prefix : "INCR other") + 1_499, ":1");
    assertEquals(isChanged ? NIL : "[+OK]", run("MULTI; SET staying 1; EXEC"));
  }

  @Test
  void aWatchIsExtendedAfterTheMove() {
    run("WATCH moving");
    moveTo(2);
    run("WATCH staying; WATCH beyond");
    assertEquals("[+OK]", run("MULTI; SET staying 1; EXEC"));
  }

  /** The router sends both keys to one group, which no longer has one of them. */
  @ParameterizedTest
  @CsvSource({"'', [+OK]", "SET moving other, []", "SET staying other, []"})
  void aWatchThatAMoveSplitsInFlightHolds(String change, String expected) {
    run("GET staying");
    world.nodes().forEach(node -> delay(router(1), node, 2 * SECOND));
    List<Supplier<String>> watch = send(watcher, router(1), keyed("WATCH moving staying"));
    moveTo(2);
    assertNull(watch.getFirst().get());
    await("the watch", () -> watch.getFirst().get() != null);
    if (!change.isEmpty()) {
      check(keyed(change), "+OK");
    }
    assertEquals(expected, run("MULTI; SET beyond 1; EXEC"));
  }

  /** Such blocks once assigned all their keys again, also those that they had only read. */
  @ParameterizedTest
  @ValueSource(strings = {"EXISTS staying; DBSIZE", "XREADGROUP GROUP g c STREAMS staying >"})
  void aBlockThatCopiesValuesFailsNoWatchOfAnUnchangedKey(String commands) {
    call(keyed("XADD staying 1 a b; XGROUP CREATE staying g 0; SET moving 1"));
    run("WATCH staying");
    call(keyed("MULTI; RENAME moving beyond; " + commands + "; EXEC"));
    assertEquals("[$1]", run("MULTI; GET beyond; EXEC"));
  }

  /** The change comes before, between or after two moves, which reunite the watched keys. */
  @ParameterizedTest
  @CsvSource({
    "moving, 0, SET staying 1",
    "moving, 1, SET staying 1",
    "moving, 2, SET staying 1",
    "staying, 0, SET staying 1",
    "staying, 1, SET staying 1",
    "staying, 2, SET staying 1",
    "moving, 1, 'EVAL return(redis.call(\"set\",KEYS[1],1)) 1 staying'",
    "staying, 1, 'EVAL return(redis.call(\"set\",KEYS[1],1)) 1 staying'"
  })
  void aChangeFailsTheWatch(String changed, int moves, String write) {
    run("WATCH moving staying");
    for (int done = 0; done <= 2; done++) {
      if (done == moves) {
        check(keyed("SET " + changed + " other"), "+OK");
      }
      if (done < 2) {
        moveTo(2 - done);
      }
    }
    assertEquals(NIL, run("MULTI; " + write + "; EXEC"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SET moving v PX 1500", "HSET moving a 1 b 2; HPEXPIRE moving 1500 FIELDS 1 a"})
  void anExpiryWhileTheSlotIsFrozenFailsTheWatch(String write) {
    call(keyed(write));
    run("WATCH moving");
    world.nemesis().request(new MapChange.Depart(slotOf(moving), 1, 2));
    while (world.watch().replicasOf(1).stream().allMatch(this::holdsSlot)) {
      pass(MILLI / 20);
    }
    for (SimNode from : world.nodes()) {
      for (SimNode to : world.nodes()) {
        if (!from.equals(to)) {
          delay(from, to, 3 * SECOND);
        }
      }
    }
    await("the move", () -> groupOf(moving) == 2);
    pass(2 * SECOND);
    assertEquals(NIL, run("MULTI; SET beyond 1; EXEC"));
  }

  private boolean holdsSlot(Replica replica) {
    return ((KeyspaceStateMachine) replica.machine()).slots().table().holds(slotOf(moving));
  }
}
