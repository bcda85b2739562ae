package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.oracle.CommandCounts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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
