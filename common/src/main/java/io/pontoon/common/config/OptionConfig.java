package io.pontoon.common.config;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.command.option.ConfigSyntax;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * The values that the options of CONFIG get at startup: one setting {@code options.NAME} for each
 * option that {@code CONFIG SET} can change. Nodes and routers share them.
 */
@NullMarked
public final class OptionConfig {
  public static final String SECTION = "options";

  /**
   * Option names that are also settings of nodes or routers, where they concern one process and not
   * the cluster.
   */
  private static final Set<String> ALSO_SETTINGS =
      Set.of(
          "appendfsync",
          "client-query-buffer-limit",
          "default-expiry",
          "loglevel",
          "maxclients",
          "maxmemory",
          "maxmemory-clients",
          "maxmemory-policy",
          "maxmemory-samples",
          "protected-mode",
          "proto-max-bulk-len",
          "timeout");

  /** An option's current name and its normalized value. */
  record Value(String option, String text) {}

  /**
   * The setting of one option, and all names by which it may be given, beginning with its canonical
   * name.
   */
  public record Row(Setting<?> setting, List<String> names) {}

  public static final List<Row> ALL = rows();

  private OptionConfig() {}

  private static List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (ConfigOption option : ConfigOption.all().values().stream().distinct().toList()) {
      if (option.scope().isSettable()) {
        rows.add(row(option.names(), text -> normalize(option, text)));
      }
    }
    for (SearchSetting option : SearchSetting.values()) {
      if (!option.isFixed()) {
        rows.add(row(List.of(option.configName()), option::normalizeForConfig));
      }
    }
    return List.copyOf(rows);
  }

  private static Row row(List<String> optionNames, UnaryOperator<String> normalize) {
    List<String> names = new ArrayList<>();
    optionNames.forEach(name -> names.add(SECTION + "." + name));
    optionNames.stream().filter(name -> !ALSO_SETTINGS.contains(name)).forEach(names::add);
    ValueKind<Value> kind =
        new ValueKind<>(
            "",
            "one value as for CONFIG SET",
            text -> read(optionNames.getFirst(), text, normalize),
            false);
    return new Row(Setting.of(names.getFirst(), kind, "", "a start value"), List.copyOf(names));
  }

  private static Value read(String option, String text, UnaryOperator<String> normalize) {
    try {
      return new Value(option, normalize.apply(text));
    } catch (IllegalArgumentException | SearchException wrong) {
      String why = wrong instanceof SearchException search ? search.reply() : wrong.getMessage();
      throw new ValueKind.Refused("'" + text + "' is not allowed: " + why);
    }
  }

  private static String normalize(ConfigOption option, String text) {
    boolean isSize =
        option.syntax() == ConfigSyntax.MEMORY || option.syntax() == ConfigSyntax.SHARE;
    if (isSize && !text.matches("(?s)[0-9].*")) {
      // A size with no leading digit would otherwise be parsed as 0, which means no limit.
      throw new IllegalArgumentException("a size begins with a number, as in 100mb");
    }
    // Tools that write YAML turn yes and no into true and false.
    String word =
        option.syntax() != ConfigSyntax.FLAG && option.syntax() != ConfigSyntax.WORD
            ? text
            : switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "on" -> "yes";
              case "false", "off" -> "no";
              default -> text;
            };
    return option.normalize(word, option.defaultValue());
  }
}
