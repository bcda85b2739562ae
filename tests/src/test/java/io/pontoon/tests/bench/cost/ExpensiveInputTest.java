package io.pontoon.tests.bench.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ExpensiveInputTest {
  @Test
  void casesWithCommandsOfAnyModuleAreNotSentToRedis() {
    for (ExpensiveInput input : ExpensiveInput.ALL) {
      boolean hasModuleCommand =
          Stream.concat(
                  Stream.of(input.setup(), input.measured()),
                  input.fixtures().stream().map(ExpensiveInput.FIXTURES::get))
              .flatMap(template -> Template.expand(template, 1_000).stream())
              .anyMatch(command -> command.getFirst().contains("."));
      assertEquals(hasModuleCommand, input.needsModule(), input::toString);
    }
  }
}
