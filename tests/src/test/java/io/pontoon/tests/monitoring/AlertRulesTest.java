package io.pontoon.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules by themselves, on series that are made up; takes a second. */
@Tag("integration")
class AlertRulesTest {
  @ParameterizedTest
  @ValueSource(strings = {"alerts-test.yaml", "alerts-days-test.yaml"})
  void promtoolAcceptsThemAndTheyFireAsTheyShould(String name, @TempDir Path dir)
      throws IOException {
    String promtool = Places.tool("promtool");
    Path rules = Files.writeString(dir.resolve("alerts.yaml"), AlertRules.yaml(1));
    Path cases = dir.resolve(name);
    try (InputStream resource = AlertRulesTest.class.getResourceAsStream("/" + name)) {
      Files.copy(resource, cases);
    }
    for (List<String> words :
        List.of(List.of("check", rules.toString()), List.of("test", cases.toString()))) {
      Processes.Ended ended =
          Processes.run(
              Await.PATIENCE,
              Map.of(),
              new byte[0],
              List.of(promtool, words.getFirst(), "rules", words.getLast()));
      assertEquals(0, ended.exit(), ended.text());
    }
  }
}
