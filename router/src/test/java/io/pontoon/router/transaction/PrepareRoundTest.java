package io.pontoon.router.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.router.transaction.PrepareRound.Phase;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The safety rules of the commit protocol, on all paths through the phases. */
class PrepareRoundTest {
  /**
   * Returns the phases that are reachable from {@code start} without entering an {@code avoided}
   * phase.
   */
  private static Set<Phase> after(Phase start, Phase... avoided) {
    Set<Phase> reached = EnumSet.noneOf(Phase.class);
    ArrayDeque<Phase> open = new ArrayDeque<>(List.of(start));
    while (!open.isEmpty()) {
      Phase from = open.remove();
      for (Phase next : Phase.values()) {
        if (from.mayBecome(next) && !List.of(avoided).contains(next) && reached.add(next)) {
          open.add(next);
        }
      }
    }
    return reached;
  }

  @Test
  void onlyAVetoAbortsOnceTheLastPartsAreSent() {
    assertTrue(after(Phase.PREPARING).contains(Phase.ABORTED));
    assertFalse(after(Phase.PREPARING, Phase.VETOED).contains(Phase.ABORTED));
  }

  @Test
  void nothingCommitsUnlessAllHaveGrantedTheirLastParts() {
    assertTrue(after(Phase.NEW).contains(Phase.COMMITTED));
    assertFalse(after(Phase.NEW, Phase.PREPARING).contains(Phase.COMMITTED));
    assertFalse(after(Phase.NEW, Phase.PREPARED).contains(Phase.COMMITTED));
  }

  @Test
  void anOutcomeNeverChanges() {
    assertEquals(Set.of(Phase.COMMITTED), after(Phase.PREPARED));
    assertEquals(Set.of(Phase.ABORTED), after(Phase.VETOED));
    assertEquals(Set.of(), after(Phase.IN_DOUBT));
  }
}
