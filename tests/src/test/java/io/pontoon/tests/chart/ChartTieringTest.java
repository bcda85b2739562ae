package io.pontoon.tests.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart passes {@code tiering.data-max} on, and warns of resources that are too small. */
@Tag("integration")
class ChartTieringTest {
  private static final Helm CHART =
      new Helm(Path.of("..", "charts", "pontoon").toAbsolutePath().normalize());
  private static final String DATA_MAX = "config.tiering\\.data-max";

  private static String notes(Map<String, ?> values) {
    InstallCommand install =
        CHART.install().withName("db").clientOnly().dryRun().withKubeVersion("v1.35.0");
    values.forEach(install::set);
    String output = install.call().getOutput();
    return output.substring(output.lastIndexOf("NOTES:"));
  }

  @Test
  void theSettingReachesThePods() {
    String rendered = CHART.template().withKubeVersion("v1.35.0").set(DATA_MAX, "7Gi").call();
    assertTrue(rendered.matches("(?s).*PONTOON_TIERING_DATA_MAX\\s+value: 7Gi.*"), rendered);
  }

  @ParameterizedTest
  @ValueSource(strings = {"much", "7parsec", "-1"})
  void aSizeThatWouldStopTheStartIsRefused(String size) {
    Exception refusal =
        assertThrows(IllegalStateException.class, () -> notes(Map.of(DATA_MAX, size)));
    assertTrue(refusal.getMessage().contains("tiering.data-max"), refusal::getMessage);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1Gi, 1Gi, false, false",
    "7Gi, 42Gi, 4Gi, false, false",
    "1.3 GB, 8Gi, 1Gi, false, false",
    "7gb, 42G, 4Gi, true, false",
    "8000000000, 8Gi, 512Mi, true, true",
    "1tb, 1Pi, 64Gi, false, true"
  })
  void smallResourcesGetAWarning(
      String data, String volume, String memory, boolean lacksDisk, boolean lacksMemory) {
    String notes =
        notes(
            Map.of(
                DATA_MAX,
                data,
                "nodes.persistence.size",
                volume,
                "nodes.resources.limits.memory",
                memory));
    assertEquals(lacksDisk, notes.contains("six times tiering.data-max"), notes);
    assertEquals(lacksMemory, notes.contains("memory limit is small"), notes);
  }

  @Test
  void theNotesAllowForTheHalvedMemoryAndForAMirror() {
    assertTrue(notes(Map.of(DATA_MAX, "0mb")).contains("280 MB of data"));
    String notes =
        notes(
            Map.of(
                DATA_MAX,
                "1Gi",
                "mirror.enabled",
                true,
                "mirror.passwordSecret",
                "mirror",
                "archive.url",
                "s3://bucket/db"));
    assertTrue(notes.contains("140 MB of hot data") && notes.contains("mirror.resources"), notes);
  }
}
