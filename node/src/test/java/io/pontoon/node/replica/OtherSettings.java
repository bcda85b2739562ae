package io.pontoon.node.replica;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.ValueKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A node's configuration in which no setting has its default. */
final class OtherSettings {
  private static final List<String> TEXTS =
      List.of(
          "other",
          "2",
          "10.0.0.2:7001",
          "2@10.0.0.2:7001",
          "other:",
          "user:other commands=1",
          "user other on",
          "on",
          "off");

  private OtherSettings() {}

  /**
   * Builds the configuration. A numeric setting gets its minimum, or its maximum if the minimum is
   * the default.
   */
  static NodeConfig ofEverySetting() {
    NodeConfig config = NodeConfig.defaults();
    for (Setting<?> setting : NodeConfig.SCHEMA.settings()) {
      config = changed(config, setting);
    }
    return config;
  }

  private static <T> NodeConfig changed(NodeConfig config, Setting<T> setting) {
    ValueKind.Syntax syntax = setting.kind().syntax();
    List<String> texts = new ArrayList<>();
    if (syntax.min() != syntax.max()) {
      texts.addAll(List.of(Long.toString(syntax.min()), Long.toString(syntax.max())));
    }
    texts.add("allkeys-lfu"); // The LFU policies differ most from the default.
    texts.addAll(List.of(setting.kind().allowed().split("[ ,;]+", -1)));
    texts.addAll(TEXTS);
    for (String text : texts) {
      T value = parse(setting, text);
      if (value != null && !Objects.equals(value, config.get(setting))) {
        return config.with(setting, value);
      }
    }
    throw new AssertionError("add another value of " + setting.name() + " to OtherSettings");
  }

  private static <T> T parse(Setting<T> setting, String text) {
    try {
      return setting.parse(text, "the test");
    } catch (StartupException notOfThisKind) {
      return null;
    }
  }
}
