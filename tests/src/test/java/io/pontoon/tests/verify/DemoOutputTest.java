package io.pontoon.tests.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DemoOutputTest {
  private final StringWriter printed = new StringWriter();
  private final DemoOutput output = new DemoOutput(new PrintWriter(printed));

  @Test
  void ratesShareALineUntilTheNextExplanation() {
    output.line("Killing node1");
    output.rate(498, 0);
    output.rate(0, 2);
    output.line("node2 has taken over");
    assertEquals(
        List.of("Killing node1", "      writes/s: 498   0 (2 errors)", "node2 has taken over"),
        printed.toString().lines().toList());
  }

  @Test
  void aMinuteTakesThreeLines() {
    for (int second = 0; second < 60; second++) {
      output.rate(500, 0);
    }
    assertEquals(3, printed.toString().lines().count());
  }
}
