package io.pontoon.tests.arch;

import io.pontoon.common.config.Alias;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.Setting;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the manual's tables of settings and aliases from the schemas. */
final class SettingReference {
  private SettingReference() {}

  /**
   * Generates the page. Rows that are equal for nodes and routers are printed once, in a section of
   * their own.
   */
  static String markdown(Schema node, Schema router, Schema archive, Schema mirror) {
    List<String> ofNode = rows(node);
    List<String> ofRouter = rows(router);
    Predicate<String> isShared = row -> ofNode.contains(row) && ofRouter.contains(row);
    return String.join(
        "\n",
        section("Settings of nodes and routers", node, isShared),
        section("Settings of a node", node, isShared.negate()),
        section("Settings of a router", router, isShared.negate()),
        section("Settings of an archive", archive, row -> true),
        section("Settings of a mirror", mirror, row -> true));
  }

  private static String section(String title, Schema schema, Predicate<String> shown) {
    String settings = settings(schema).filter(shown).collect(Collectors.joining());
    String aliases = aliases(schema).filter(shown).collect(Collectors.joining());
    return "## "
        + title
        + "\n\n| setting | default | allowed | meaning |\n| --- | --- | --- | --- |\n"
        + settings
        + (aliases.isEmpty()
            ? ""
            : "\n| alias | variable | sets |\n| --- | --- | --- |\n" + aliases);
  }

  private static List<String> rows(Schema schema) {
    return Stream.concat(settings(schema), aliases(schema)).toList();
  }

  private static Stream<String> settings(Schema schema) {
    return schema.settings().stream().map(SettingReference::settingRow);
  }

  private static Stream<String> aliases(Schema schema) {
    return schema.aliases().stream().map(SettingReference::aliasRow);
  }

  private static String settingRow(Setting<?> setting) {
    String unit = setting.kind().unit();
    String allowed =
        setting.kind().allowed() + (unit.isEmpty() ? "" : "; a bare number is " + unit);
    return row(code(setting.name()), code(setting.defaultText()), allowed, setting.meaning());
  }

  private static String aliasRow(Alias alias) {
    String target = alias.conversion() == null ? code(alias.target()) : alias.target();
    return row(code(alias.name()), code(alias.variable()), target);
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }
}
