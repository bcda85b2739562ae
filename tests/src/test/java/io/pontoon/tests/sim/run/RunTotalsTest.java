package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.oracle.CommandCounts.Count;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict on a run of many worlds. */
final class RunTotalsTest {
  private final RunTotals totals = new RunTotals();
  private final StringWriter out = new StringWriter();

  private final CommandCounts commands = new CommandCounts();

  private void addWorld(RareEvent event) {
    totals.add(
        new Simulation.Outcome(
            1, null, null, List.of(), 0, 0, 0, 0, 0, Map.of(event, 2L), commands, List.of()));
  }

  @BeforeEach
  void succeedInRoutersAndCopyPagedValues() {
    CommandCounts.ROUTER_ROWS.forEach(commands::succeeded);
    List.of(ValueType.values()).forEach(commands::copied);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void anyRunFailsAboveTwoPercentOfUndecidedRounds(int undecided, boolean passes) {
    for (int i = 0; i < 100; i++) {
      commands.add(i < undecided ? Count.ROUNDS_SKIPPED_FOR_TOO_MANY_ORDERS : Count.ROUNDS_CHECKED);
    }
    addWorld(RareEvent.AUTOMATIC_SPLIT);
    assertEquals(passes, totals.report(new PrintWriter(out), false));
    assertTrue(out.toString().contains(undecided + ".00% for too many orders"), out::toString);
  }

  @ParameterizedTest
  @CsvSource({"15, true", "16, false"})
  void allReasonsTogetherMaySkipThreePercent(int each, boolean passes) {
    for (int i = 0; i < each; i++) {
      commands.add(Count.ROUNDS_SKIPPED_FOR_A_POSSIBLE_PUT_BACK);
      commands.add(Count.ROUNDS_SKIPPED_FOR_TWO_CLUSTER_VERSIONS);
    }
    for (int i = 2 * each; i < 1_000; i++) {
      commands.add(Count.ROUNDS_CHECKED);
    }
    addWorld(RareEvent.AUTOMATIC_SPLIT);
    assertEquals(passes, totals.report(new PrintWriter(out), false));
  }

  @Test
  void aLongRunFailsUntilEveryDataCommandHasSucceeded() {
    CommandSampler.dataRows(CommandTable.standard()).stream()
        .filter(row -> !row.name().equals("xack"))
        .forEach(commands::succeeded);
    List.of(RareEvent.values()).forEach(this::addWorld);
    assertFalse(totals.report(new PrintWriter(out), true));
    assertTrue(out.toString().contains("no world reached: xack;"), out::toString);

    commands.succeeded(CommandTable.standard().find("xack"));
    addWorld(RareEvent.AUTOMATIC_SPLIT);
    assertTrue(totals.report(new PrintWriter(out), true));
  }

  @Test
  void aLongRunFailsUntilEveryRareEventHasHappened() {
    CommandSampler.dataRows(CommandTable.standard()).forEach(commands::succeeded);
    for (RareEvent event : RareEvent.values()) {
      if (event != RareEvent.SPLIT_DURING_INDEX_BUILD) {
        addWorld(event);
      }
    }
    assertTrue(totals.report(new PrintWriter(out), false));
    assertFalse(totals.report(new PrintWriter(out), true));
    assertTrue(
        out.toString().contains("no world reached: split during index build;"), out::toString);

    addWorld(RareEvent.SPLIT_DURING_INDEX_BUILD);
    addWorld(RareEvent.SPLIT_DURING_INDEX_BUILD);
    assertTrue(totals.report(new PrintWriter(out), true));
    assertTrue(out.toString().contains(" 4 split during index build"), out::toString);
  }
}
