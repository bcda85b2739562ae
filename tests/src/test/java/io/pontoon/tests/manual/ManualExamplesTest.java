package io.pontoon.tests.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The README, and the pages that have only commands for redis-cli. {@link ManualProceduresTest}
 * runs all other pages.
 */
@Tag("integration")
@ResourceLock(Terminal.PORTS)
class ManualExamplesTest {
  static boolean runs(String page) {
    return page.equals("README.md") || Example.of(page).stream().allMatch(Example::isForRedisCli);
  }

  @Test
  void examplesGiveThePromisedRepliesOnANewCluster() {
    Matcher start =
        Pattern.compile("Start `(ops/pontoon dev[^`]*)`").matcher(Example.text("README.md"));
    assertTrue(start.find(), "the README no longer says how to start its demonstration");
    try (Terminal terminal = new Terminal()) {
      terminal.type(start.group(1));
      // Run the README's demonstration first, so that it cannot rely on data from another example.
      Example.of("README.md").reversed().forEach(terminal::type);
      int typed = 0;
      for (String page : Example.pages()) {
        List<Example> examples = Example.of(page);
        if (!page.equals("README.md") && runs(page) && !examples.isEmpty()) {
          terminal.type("redis-cli FLUSHALL  # OK");
          examples.forEach(terminal::type);
          typed += examples.size();
        }
      }
      assertTrue(typed >= 15, "only " + typed + " examples were found");
    }
  }

  @Test
  void everyExemptionHasItsExample() {
    String all = Example.pages().stream().map(Example::text).collect(Collectors.joining());
    Example.NOT_RUN.keySet().forEach(start -> assertTrue(all.contains("```\n" + start), start));
  }
}
