package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.tests.sim.SimNode;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Another program takes a leader's disk space after the leader has admitted a large write. */
@Tag("long")
@NullMarked
final class WaitingLaneTest extends TierScenario {
  private static final int ELECTION_MILLIS = 10_000;
  private static final int JOBS = 1_000;

  private Supplier<String> copy = () -> "not sent";
  private Supplier<String> write = () -> "not sent";
  private Supplier<String> info = () -> "not sent";

  /** The world does not return from {@code pass} during the wait, so the steps are its events. */
  @Test
  void itHandsOverWithoutAnElectionTimeoutAndSaysWhy() {
    startTiered(1, config -> config.with(NodeConfig.RAFT_ELECTION_TIMEOUT, ELECTION_MILLIS));
    pass(3 * ELECTION_MILLIS * MILLI);
    checkEach(0, JOBS, i -> "RPUSH {q}jobs " + value(i), i -> ":" + (i + 1));
    pass(SECOND);
    SimNode full = leader(1);
    Object process = full.processRun();

    world.allowPauses();
    full.disk().limit(full.disk().used());
    copy = ask(router(2), "COPY {q}jobs {q}copy", null);
    world.after(300 * MILLI, () -> write = ask(router(1), "RPUSH {q}copy job", null));
    world.after(SECOND, () -> checkHandover(full));
    world.after(20 * SECOND, () -> info = ask(router(2), "INFO default health", null));
    world.after(29 * SECOND, () -> checkReason(full));
    world.after(30 * SECOND, () -> full.disk().heal());
    pass(60 * SECOND);

    assertSame(process, full.processRun());
    assertEquals(":1", copy.get());
    assertFalse(Objects.requireNonNull(full.tiering().tier()).hasWaiters());
    assertFalse(call("INFO default health").contains("disk space"));
    check("LLEN {q}copy", ":" + (JOBS + 1));
    world.watch().checkEqual();
  }

  private void checkHandover(SimNode full) {
    assertTrue(Objects.requireNonNull(full.tiering().tier()).hasWaiters());
    assertTrue(full.core().lanes().fitness().own().has(Fitness.DISK_FULL));
    assertEquals(":" + (JOBS + 1), write.get());
  }

  private void checkReason(SimNode full) {
    assertEquals(":1", copy.get());
    String text = String.valueOf(info.get());
    assertTrue(text.contains("node" + full.id() + "=waits for disk space"), text);
    assertTrue(text.matches("(?s).*health_problem.*DiskFull.*so its replicas wait.*"), text);
    assertFalse(text.contains("restart or reconnect"), text);
  }
}
