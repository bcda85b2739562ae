package io.pontoon.tests.variant;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.tests.sim.UnnamedKeyScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a command that does not declare its extra keys still respects locks and reservations.
 * All real commands declare them, so the test compiles a build without SORT's declaration.
 */
@Tag("integration")
final class SafePathTest {
  @Test
  void aCommandThatDeclaresNothingRespectsLocksAndReservations()
      throws ReflectiveOperationException {
    Variant undeclared =
        Variant.of(
            "SORT declares nothing",
            "common/src/main/java/io/pontoon/common/command/KeyReach.java",
            "spec.across() == Across.PATTERNS",
            "false",
            1,
            "");

    assertNull(Hunt.hunt(UnnamedKeyScenario.class.getName(), undeclared).seen());
  }
}
