package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Commands that enter the log in pieces, here of 256 bytes: they are executed once and completely
 * or not at all, and no pieces are left behind.
 */
@Tag("integration")
final class LargeCommandsTest extends Scenario {
  private static final int ELEMENTS = 400;

  /** Many elements, 24 KB in total. */
  private static final String MANY =
      IntStream.range(0, ELEMENTS)
          .mapToObj(i -> i + "x".repeat(56))
          .collect(Collectors.joining(" "));

  private static final String VALUE = MANY.replace(' ', '_');

  private String one;
  private String two;

  private void begin(long seed) {
    routerSettings = config -> config.with(RouterConfig.PIECE_BYTES, 256L);
    // Snapshots are taken, and sent to a replica that comes back, between two pieces.
    start(
        seed,
        config ->
            config
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 16L << 10)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 4L << 10)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 64L << 10));
    one = key(1);
    two = key(2);
  }

  private String keyed(String line) {
    return line.replace("<1>", one)
        .replace("<2>", two)
        .replace("<many>", MANY)
        .replace("<value>", VALUE);
  }

  private void expect(String line, String reply) {
    assertEquals(reply, call(keyed(line)), "world " + world.plan().seed() + ": " + line);
  }

  private long uploaded(int group) {
    return world.watch().replicasOf(group).stream()
        .mapToLong(replica -> ((KeyspaceStateMachine) replica.machine()).uploadedBytes())
        .sum();
  }

  private void awaitUpload(int group) {
    long deadline = world.time() + 10 * SECOND;
    while (uploaded(group) == 0) {
      assertTrue(world.time() < deadline, "no upload in world " + world.plan().seed());
      pass(MILLI / 10);
    }
  }

  private void nothingIsLeft() {
    await("freed uploads", () -> uploaded(1) + uploaded(2) == 0);
    pass(SECOND);
    world.watch().checkEqual();
  }

  /** Only its messages make the block large, and it is within the size limit of a run. */
  @Test
  void aLaterCommandForAnotherGroupDoesNotPassALargeBlock() {
    begin(1);
    for (List<String> keys : List.of(List.of(one, two), List.of(two, one))) {
      call(keyed("DEL <1> <2>"));
      String block =
          "MULTI; " + "PUBLISH news x; ".repeat(400) + "SET " + keys.getFirst() + " a; EXEC";
      ask(router(1), block + "; SET " + keys.getLast() + " b", null);
      for (int reads = 0; !call("EXISTS " + keys.getLast()).equals(":1"); reads++) {
        assertTrue(reads < 10_000, "the later command is not executed");
      }
      check("EXISTS " + keys.getFirst(), ":1");
    }
  }

  @Test
  void eachKindOfCommandIsExecutedInItsClientsOrder() {
    begin(1);
    expect("SET <1> a; SET <1> <value> EX 100; APPEND <1> b", ":" + (VALUE.length() + 1));
    assertTrue(call("GET " + one).contains(VALUE + "b"));
    expect("SETNX <1> <value>", ":0");
    expect("SELECT 3; PSETEX <1> 9000 <value>; STRLEN <1>", ":" + VALUE.length());
    expect("SET <1> <value> NONSENSE", "-ERR syntax error");
    expect("MSET <1> <value> <2> <value>; STRLEN <2>", ":" + VALUE.length());
    expect("EXISTS <1> <2> <many> <many>", ":2");
    expect("DEL <1> <2> <many>", ":2");
    expect("MULTI; RPUSH <1> <many>; LLEN <1>; EXEC", "[:400, :400]");
    expect("WATCH <2>; MULTI; RPUSH <1> <many>; SADD <2> <many>; EXEC", "[:800, :400]");
    for (int twice = 0; twice < 2; twice++) {
      expect("CLIENT SESSION once FROM 1; RPUSH <1> <many>", ":1200");
    }
    expect("EVAL return(#ARGV[1]) 1 <1> <value>", ":" + VALUE.length());
    nothingIsLeft();
  }

  @Test
  void piecesOfARouterThatDiesAreFreed() {
    begin(1);
    ask(router(1), keyed("RPUSH <1> <many>"), null);
    awaitUpload(1);
    router(1).die(SimProcess.End.KILLED);
    pass(Uploads.IDLE_MILLIS * MILLI);
    nothingIsLeft();
    expect("EXISTS <1>", ":0");
  }

  @Test
  void aLeaderDiesAndASlotMovesMeanwhile() {
    underFaults(1);
  }

  /** What interrupts an upload. */
  private enum Fault {
    LEADER_DIES,
    SLOT_MOVES,
    SLOT_MOVES_AND_LEADER_DIES,
    ALL_NODES_DIE,
    ROUTER_DIES
  }

  /** Writes that append to, or set, one key or two. */
  private static final List<String> WRITES =
      List.of(
          "SET <1> <value>",
          "MSET <1> <value> <2> <value>",
          "MULTI; APPEND <1> <value>; APPEND <2> <value>; EXEC",
          "APPEND <1> <value>",
          "EVAL redis.call('append',KEYS[1],ARGV[1])return(redis.call('append',KEYS[2],ARGV[1]))"
              + " 2 <1> <2> <value>");

  @Test
  void eachFaultStrikesBetweenTwoPieces() {
    begin(1);
    Iterator<String> writes = WRITES.iterator();
    for (Fault fault : Fault.values()) {
      interrupt(writes.next(), fault);
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("worlds")
  void eachFaultStrikesEachWrite(long seed) {
    begin(seed);
    for (Fault fault : Fault.values()) {
      WRITES.forEach(write -> interrupt(write, fault));
    }
  }

  private void interrupt(String write, Fault fault) {
    String what = "world " + world.plan().seed() + ", " + fault + " during " + write;
    call(keyed("DEL <1> <2>"));
    int group = groupOf(one);
    SimNode leader = leader(group);
    Supplier<String> reply = ask(router(1), keyed(write), null);
    awaitUpload(group);
    pass(chance.between(0, 3 * MILLI));
    strike(fault, group, leader);
    // With these small pieces the script needs five seconds, and a moved slot makes it begin again.
    await("a reply in " + what, 20 * SECOND, () -> reply.get() != null);
    pass(3 * SECOND);

    String stored = call("GET " + one);
    boolean isDone = stored.contains(VALUE);
    String absent = call("GET absent");
    assertTrue(isDone ? stored.length() < VALUE.length() + 8 : stored.equals(absent), what);
    assertEquals(write.contains("<2>") ? stored : absent, call("GET " + two), what);
    if (fault != Fault.ROUTER_DIES && !reply.get().startsWith("-INDETERMINATE")) {
      assertEquals(!reply.get().startsWith("-"), isDone, what + ": " + reply.get());
    }
    if (fault == Fault.LEADER_DIES || fault == Fault.SLOT_MOVES) {
      assertTrue(isDone, what + ": " + reply.get());
    }
    if (uploaded(1) + uploaded(2) > 0) {
      pass(Uploads.IDLE_MILLIS * MILLI);
    }
    nothingIsLeft();
  }

  private void strike(Fault fault, int group, SimNode leader) {
    if (fault == Fault.SLOT_MOVES || fault == Fault.SLOT_MOVES_AND_LEADER_DIES) {
      world.nemesis().request(new MapChange.Depart(slotOf(one), group, 3 - group));
      pass(chance.between(0, 20 * MILLI));
    }
    List<? extends SimProcess> dead =
        switch (fault) {
          case SLOT_MOVES -> List.of();
          case LEADER_DIES, SLOT_MOVES_AND_LEADER_DIES -> List.of(leader);
          case ALL_NODES_DIE -> world.nodes();
          case ROUTER_DIES -> List.of(router(1));
        };
    dead.forEach(each -> each.die(SimProcess.End.POWER_CUT));
    pass(SECOND);
    dead.forEach(SimProcess::start);
  }

  static LongStream worlds() {
    return LongStream.range(TestSeed.FIRST_WORLD, TestSeed.FIRST_WORLD + 20);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("worlds")
  void underFaults(long seed) {
    begin(seed);
    String both = keyed("MULTI; RPUSH <1> <many>; RPUSH <2> <many>; EXEC");
    long began = world.time();
    check(both, "[:400, :400]");
    long takes = world.time() - began;
    int[] pushes = {1, 1};
    for (int round = 0; round < 4; round++) {
      // The single command may have to wait for the transaction's locks.
      Supplier<String> transaction = ask(router(1), both, null);
      Supplier<String> single = ask(router(2), keyed("RPUSH <1> <many>"), null);
      pass(chance.between(0, takes * 3 / 2));
      SimNode dead = round % 2 == 0 ? leader(1 + chance.below(2)) : null;
      if (dead == null) {
        world.nemesis().request(new MapChange.Depart(slotOf(one), groupOf(one), 3 - groupOf(one)));
      } else {
        dead.die(SimProcess.End.POWER_CUT);
      }
      await("both replies", () -> transaction.get() != null && single.get() != null);
      for (String reply : List.of(transaction.get(), single.get())) {
        assertTrue(reply.matches("[\\[:].*|-(EXECABORT|TRYAGAIN) .*"), seed + ": " + reply);
      }
      int committed = transaction.get().startsWith("[") ? 1 : 0;
      pushes[0] += committed + (single.get().startsWith(":") ? 1 : 0);
      pushes[1] += committed;
      if (dead != null) {
        dead.start();
      }
      pass(2 * SECOND);
      expect("LLEN <1>", ":" + ELEMENTS * pushes[0]);
      expect("LLEN <2>", ":" + ELEMENTS * pushes[1]);
    }
    assertTrue(pushes[0] >= 8, "world " + seed + " has executed only " + pushes[0]);
    nothingIsLeft();
  }
}
