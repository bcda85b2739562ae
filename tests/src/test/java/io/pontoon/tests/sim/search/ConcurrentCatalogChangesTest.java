package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.Scenario;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A block's trials can meet a search catalog that another router has changed meanwhile. */
@Tag("integration")
@NullMarked
final class ConcurrentCatalogChangesTest extends Scenario {
  private static final int ROUNDS = 60;

  /** The trial of the second change writes the first one's record over the other's longer one. */
  @Test
  void aBlockWithTwoChangesOverlapsALongerChange() {
    start(1, 2, config -> config);
    check("FT.DICTADD own first", ":1");
    String other = "x".repeat(50);
    for (int round = 0; round < ROUNDS; round++) {
      ask(router(2), "FT.DICTADD other " + other + round, ":1");
      pass(round * MILLI / 5);
      ask(
          router(1),
          "MULTI; FT.DICTADD own a%d; FT.DICTADD own b%1$d; EXEC".formatted(round),
          "[:1, :1]");
      judge();
    }
    check("FT.DICTDEL own first a0 b" + (ROUNDS - 1), ":3");
  }

  /** Changes that wait at one router share a plan, and so repeat each other's writes. */
  @Test
  void theChangesOfSeveralClientsOverlapALongerChange() {
    start(1, 2, config -> config);
    check("FT.DICTADD own first", ":1");
    String other = "x".repeat(50);
    for (int round = 0; round < ROUNDS; round++) {
      for (String word : List.of("a", "b", "c", "d")) {
        ask(router(1), "FT.DICTADD own " + word + round, ":1");
      }
      pass(round * MILLI / 5);
      ask(router(2), "FT.DICTADD other " + other + round, ":1");
      judge();
    }
    check("FT.DICTDEL own first a0 d" + (ROUNDS - 1), ":3");
  }
}
