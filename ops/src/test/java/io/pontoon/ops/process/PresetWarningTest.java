package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PresetWarningTest {
  @ParameterizedTest
  @CsvSource({"balanced, true", "high-performance, true", "high-value, false", "none, false"})
  void onlyPresetsThatCanLoseWritesWarn(String preset, boolean warns) throws StartupException {
    NodeConfig config = NodeConfig.read(null, Map.of(), Map.of("preset", preset));
    assertEquals(warns, PresetWarning.of(config).isPresent());
  }
}
