package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess.End;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose machine has less memory left than its leader has assumed. */
@NullMarked
final class FullMachineTest extends TierScenario {
  private static final long MACHINE_BYTES = 1L << 30;
  private static final int ELECTION_MILLIS = 5_000;

  private long takenBytes = 1;
  private Supplier<String> padding = () -> "not sent";
  private Supplier<String> write = () -> "not sent";
  private Supplier<String> info = () -> "not sent";

  private void startWithoutTiering() {
    startTiered(
        1,
        config ->
            config
                .with(NodeConfig.MEMORY_MAX, 0L)
                .with(NodeConfig.TIERING_DATA_MAX, 0L)
                .with(NodeConfig.RAFT_ELECTION_TIMEOUT, ELECTION_MILLIS));
  }

  /** The world does not return from {@code pass} during the wait, so the steps are its events. */
  @Test
  void aLaneWaitsHandsOverAndSaysWhy() {
    startWithoutTiering();
    SimNode[] full = {null};
    for (SimNode node : world.nodes()) {
      node.machineBytes(MACHINE_BYTES, () -> node.equals(full[0]) ? takenBytes : 1);
      node.restartWith(config -> config);
    }
    pass(4 * ELECTION_MILLIS * MILLI);
    check("SET first 1", "+OK");
    full[0] = leader(1);
    Object process = full[0].processRun();

    world.allowPauses();
    takenBytes = MACHINE_BYTES - (30 << 20);
    padding = ask(router(2), "SETRANGE padded 20000000 x", null);
    world.after(SECOND, () -> write = ask(router(1), "APPEND padded y", null));
    world.after(2 * SECOND, () -> assertEquals(":20000002", write.get()));
    world.after(20 * SECOND, () -> info = ask(router(2), "INFO default health", null));
    world.after(30 * SECOND, () -> takenBytes = 1);
    pass(60 * SECOND);

    String text = String.valueOf(info.get());
    assertTrue(text.contains("node" + full[0].id() + "=waits for memory"), text);
    assertTrue(text.matches("(?s).*health_problem.*MemoryFull.*so its replicas wait.*"), text);
    assertSame(process, full[0].processRun());
    assertEquals(":20000001", padding.get());
    assertFalse(call("INFO default health").contains("for memory"));
    world.watch().checkEqual();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherProgramTakesTheMemory(boolean isTiered) {
    if (isTiered) {
      startTiered(1, config -> config.with(NodeConfig.RAFT_ELECTION_TIMEOUT, ELECTION_MILLIS));
    } else {
      startWithoutTiering();
    }
    SimNode[] full = {null};
    for (SimNode node : world.nodes()) {
      node.machineBytes(MACHINE_BYTES, () -> 1, () -> node.equals(full[0]) ? takenBytes : 0);
      node.restartWith(config -> config);
    }
    pass(4 * ELECTION_MILLIS * MILLI);
    full[0] = leader(1);
    Object process = full[0].processRun();

    takenBytes = MACHINE_BYTES - (30 << 20);
    pass(10 * SECOND);
    assertNotSame(full[0], leader(1));
    String health = call("INFO health");
    assertTrue(health.contains("container of node " + full[0].id() + " is full; stop"), health);

    world.allowPauses();
    takenBytes = MACHINE_BYTES - (5 << 20);
    pass(2 * SECOND);
    write = ask(router(2), "SETRANGE padded 900000 x", null);
    world.after(20 * SECOND, () -> info = ask(router(2), "INFO default health", null));
    world.after(30 * SECOND, () -> takenBytes = 0);
    pass(60 * SECOND);

    String text = String.valueOf(info.get());
    assertTrue(text.contains("node" + full[0].id() + "=waits for memory"), text);
    assertEquals(":900001", write.get());
    assertSame(process, full[0].processRun());
    assertFalse(call("INFO health").contains("MemoryFull"));
    world.watch().checkEqual();
  }

  /** Restarts all nodes on machines of which other programs take {@link #takenBytes}. */
  private void shareMachines(long bytes) {
    for (SimNode node : world.nodes()) {
      node.machineBytes(bytes, () -> 1, () -> takenBytes);
      node.restartWith(config -> config);
    }
    pass(4 * ELECTION_MILLIS * MILLI);
  }

  @Test
  void aLargeMachineNeedsNoLargeMarginForOtherPrograms() {
    startWithoutTiering();
    takenBytes = 32 * MACHINE_BYTES - (100 << 20);
    shareMachines(32 * MACHINE_BYTES);
    check("SET first 1", "+OK");
  }

  @Test
  void anExpiryOnAFullMachineDoesNotStopDeletions() {
    startWithoutTiering();
    shareMachines(MACHINE_BYTES);
    check("SET padded " + value(1), "+OK");
    takenBytes = MACHINE_BYTES - (15 << 20);
    pass(2 * SECOND);
    assertStarts("-OOM", call("SET another value"));
    check("EXPIRE padded 100", ":1");
    check("FLUSHALL", "+OK");
  }

  @Test
  void aCacheOnAFullMachineEvictsForNewKeys() {
    startWithoutTiering();
    shareMachines(MACHINE_BYTES);
    check("CONFIG SET maxmemory-policy allkeys-lru", "+OK");
    write(0, KEYS / 2);
    pass(SECOND);
    long before = usedBytes(leader(1));
    takenBytes = MACHINE_BYTES - (36 << 20);
    pass(2 * SECOND);
    assertTrue(usedBytes(leader(1)) > 0.9 * before, "the cache has shrunk");
    for (int from = KEYS / 2; from < KEYS; from += 10) {
      List<String> replies = callEach(from, from + 10, i -> "SET k" + i + " " + value(i));
      assertEquals(Collections.nCopies(10, "+OK"), replies);
      pass(50 * MILLI);
    }
    assertTrue(usedBytes(leader(1)) < 1.25 * before, usedBytes(leader(1)) + " after " + before);
  }

  /** As with a {@code memory.max} that is larger than the container. */
  @Test
  void writesAreRefusedBeforeAnyLaneMustWait() {
    startWithoutTiering();
    for (SimNode node : world.nodes()) {
      long others = MACHINE_BYTES - (56 << 20);
      node.machineBytes(MACHINE_BYTES, () -> others + (node.core() == null ? 0 : usedBytes(node)));
      node.restartWith(config -> config);
    }
    pass(4 * ELECTION_MILLIS * MILLI);
    String reply = "+OK";
    for (int from = 0; reply.equals("+OK"); from += 50) {
      assertTrue(from < 4 * KEYS, "no write is refused");
      reply = callEach(from, from + 50, i -> "SET k" + i + " " + value(i)).getLast();
      pass(10 * MILLI);
    }
    assertStarts("-OOM", reply);

    check("FLUSHALL", "+OK");
    await("room", () -> call("SET another value").equals("+OK"));
  }

  @Test
  void aSnapshotWaitsUntilItFits() {
    startWithoutTiering();
    pass(4 * ELECTION_MILLIS * MILLI);
    SimNode behind =
        world.nodes().stream().filter(node -> node != leader(1)).findFirst().orElseThrow();
    takenBytes = MACHINE_BYTES - (40 << 20);
    behind.machineBytes(MACHINE_BYTES, () -> takenBytes);
    behind.downFor(60 * SECOND);
    behind.die(End.KILLED);
    for (int round = 0; round < 3; round++) {
      write(0, KEYS);
    }
    awaitLong("the restart", () -> behind.core() != null);

    pass(20 * SECOND);
    assertTrue(usedBytes(behind) < DATA_BYTES / 2, usedBytes(behind) + " bytes");
    takenBytes = 1;
    awaitLong("the snapshot", () -> usedBytes(behind) >= DATA_BYTES);
    world.watch().checkEqual();
  }

  private static long usedBytes(SimNode node) {
    return node.core().lanes().all().getFirst().parts().memory().usedBytes();
  }
}
