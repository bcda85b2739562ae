package io.pontoon.tests.arch;

import io.pontoon.common.config.Alias;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.Setting;

/** Generates the manual's tables of settings and aliases from a schema. */
final class SettingReference {
  private SettingReference() {}

  static String markdown(String title, Schema schema) {
    StringBuilder text = new StringBuilder("## " + title + "\n\n");
    text.append("| setting | default | allowed | meaning |\n| --- | --- | --- | --- |\n");
    for (Setting<?> setting : schema.settings()) {
      String unit = setting.kind().unit();
      String allowed =
          setting.kind().allowed() + (unit.isEmpty() ? "" : "; a bare number is " + unit);
      text.append(
          row(code(setting.name()), code(setting.defaultText()), allowed, setting.meaning()));
    }
    text.append("\n| alias | variable | sets |\n| --- | --- | --- |\n");
    for (Alias alias : schema.aliases()) {
      String target = alias.conversion() == null ? code(alias.target()) : alias.target();
      text.append(row(code(alias.name()), code(alias.variable()), target));
    }
    return text.toString();
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }
}
