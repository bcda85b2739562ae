package io.pontoon.tests.arch;

import io.pontoon.common.config.Alias;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.Setting;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the manual's tables of settings and aliases from the schemas. */
final class SettingReference {
  /** The settings that a usual deployment decides. The defaults of the others suit most. */
  static final Set<String> BASIC =
      Set.of(
          """
          backup.dir metrics.bind metrics.port log-level requirepass aclfile
          tls.clients.cert-file tls.clients.key-file tls.clients.ca-file
          tls.peers.cert-file tls.peers.key-file tls.peers.ca-file cluster.secret-file
          node.id node.host node.bind node.port node.zone cluster.name cluster.nodes cluster.seeds
          cluster.replicas data-dir wal.fsync memory.max memory.policy tiering.data-max
          router.bind router.port router.zone router.consistency
          archive.url archive.endpoint archive.region archive.credentials-file archive.key-file
          archive.retention mirror.bind mirror.port password-file
          """
              .split("\\s+"));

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
    String basic = table("basic", schema, shown, BASIC::contains);
    String advanced = table("advanced", schema, shown, name -> !BASIC.contains(name));
    String aliases = aliases(schema).filter(shown).collect(Collectors.joining());
    return "## "
        + title
        + "\n"
        + basic
        + advanced
        + (aliases.isEmpty()
            ? ""
            : "\n| alias | variable | sets |\n| --- | --- | --- |\n" + aliases);
  }

  private static String table(
      String kind, Schema schema, Predicate<String> shown, Predicate<String> hasName) {
    String rows =
        schema.settings().stream()
            .filter(setting -> hasName.test(setting.name()))
            .map(SettingReference::settingRow)
            .filter(shown)
            .collect(Collectors.joining());
    String head = " setting | default | allowed | meaning |\n| --- | --- | --- | --- |\n";
    return rows.isEmpty() ? "" : "\n| " + kind + head + rows;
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
