package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.ProcessRun;
import io.pontoon.tests.sim.SimNode;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node stops before it uses a cold value that it cannot read, and a restart repairs it. */
@Tag("long")
@NullMarked
final class ColdFaultsTest extends TierScenario {
  private ProcessRun strike(SimNode node, boolean flipsBits) {
    pass(SECOND);
    assertTrue(node.tiering().damage(flipsBits, chance));
    return node.processRun();
  }

  private void checkRepair(SimNode node, ProcessRun damaged) {
    await("the stop", damaged::isOver);
    await("the restart", () -> node.core() != null);
    ProcessRun repaired = node.processRun();
    pass(3 * SECOND);
    assertTrue(node.core().quarantined().isEmpty());
    read(0, KEYS);
    audit();
    assertSame(repaired, node.processRun());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noClientGetsADamagedValue(boolean flipsBits) {
    startTiered(1);
    fill();
    SimNode node = leader(1);
    ProcessRun damaged = strike(node, flipsBits);

    List<String> replies = callEach(0, KEYS, i -> "GET k" + i);
    for (int i = 0; i < KEYS; i++) {
      assertTrue(replies.get(i).equals("$" + value(i)), "a wrong value: " + replies.get(i));
    }
    checkRepair(node, damaged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFollowerStopsIfItsBacklogFailsBeforeARead(boolean flipsBits) {
    startTiered(1);
    fill();
    SimNode leader = leader(1);
    for (SimNode node : world.nodes().stream().filter(each -> each != leader).toList()) {
      ProcessRun damaged = strike(node, flipsBits);
      // Each write loads a value without changing it, and a steady stream of reads applies it.
      var reader = client();
      awaitAll(send(reader, router(2), "CONSISTENCY ANY"));
      var writer = client();
      for (int i = 0; i < KEYS && !damaged.isOver(); i++) {
        send(writer, router(2), "SETRANGE k" + i + " 0 " + value(i).charAt(0));
        for (int read = 0; read < 10; read++) {
          send(reader, router(2), "EXISTS missing");
          pass(MILLI / 4);
        }
      }
      checkRepair(node, damaged);
    }
  }

  @Test
  void aPowerCutWhileAnEntryWritesColdValuesLosesNothing() {
    startTiered(1);
    write(0, KEYS / 4);
    world.watch().compareEveryEntry();
    SimNode leader = leader(1);
    SimNode node = world.nodes().stream().filter(each -> each != leader).findFirst().orElseThrow();
    check("RPUSH {a}list " + (value(0) + " ").repeat(200).strip(), ":200");
    for (int round = 1; round <= 12; round++) {
      pass(SECOND);
      ProcessRun cut = node.processRun();
      node.disk().cutPowerAfter(3 * round);
      while (!cut.isOver()) {
        check("COPY {a}list {a}copy REPLACE", ":1");
      }
      await("the restart", () -> node.core() != null);
    }
    read(0, KEYS / 4);
    audit();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noSnapshotGetsADamagedValue(boolean flipsBits) {
    startTiered(1);
    fill();
    SimNode leader = leader(1);
    SimNode node = world.nodes().stream().filter(each -> each != leader).findFirst().orElseThrow();
    ProcessRun damaged = strike(node, flipsBits);

    check("SET another value", "+OK");
    pass(SECOND / 10);
    node.core().lanes().wantSnapshot(1);
    checkRepair(node, damaged);
  }
}
