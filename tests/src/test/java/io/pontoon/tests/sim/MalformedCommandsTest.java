package io.pontoon.tests.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command with invalid arguments changes nothing, wherever its keys are. */
@Tag("integration")
final class MalformedCommandsTest extends Scenario {
  @ParameterizedTest
  @ValueSource(strings = {"mset", "msetnx"})
  void aMissingLastValueFailsWithinATransactionOverGroups(String name) {
    start(1);
    String one = key(1);
    String other = key(2);
    String counter = key(2);
    check(
        "WATCH %s; MULTI; INCR %s; %s %s 1 %s 2 %s; EXEC"
            .formatted(key(1), counter, name, one, other, key(1)),
        "[:1, -ERR wrong number of arguments for '" + name + "' command]");
    check("EXISTS " + one + " " + other, ":0");
  }
}
