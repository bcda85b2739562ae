package io.pontoon.tests.monitoring;

import io.pontoon.ops.monitoring.AlertRules;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules by themselves, on series that are made up; takes a second. */
@Tag("integration")
class AlertRulesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "alerts-test.yaml",
        "alerts-days-test.yaml",
        "alerts-archive-test.yaml",
        "alerts-mirror-test.yaml"
      })
  @Tag("long")
  void promtoolAcceptsThemAndTheyFireAsTheyShould(String name, @TempDir Path dir)
      throws IOException {
    Path rules = Files.writeString(dir.resolve("alerts.yaml"), AlertRules.yaml(1));
    Path cases = dir.resolve(name);
    try (InputStream resource = AlertRulesTest.class.getResourceAsStream("/" + name)) {
      Files.copy(resource, cases);
    }
    Promtool.assertPasses("check", rules);
    Promtool.assertPasses("test", cases);
  }
}
