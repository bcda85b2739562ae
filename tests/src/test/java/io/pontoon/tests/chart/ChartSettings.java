package io.pontoon.tests.chart;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.OptionConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.common.config.ValueKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates the Helm chart's descriptions of the server's settings, with one line for each setting.
 */
final class ChartSettings {
  private final SortedMap<String, ValueKind<?>> kinds = new TreeMap<>();

  /** {@code own} are the settings that the chart sets itself. */
  ChartSettings(Set<String> own) {
    for (Setting<?> setting : all().filter(one -> !own.contains(one.name())).toList()) {
      kinds.putIfAbsent(setting.name(), setting.kind());
    }
  }

  static Stream<Setting<?>> all() {
    return Stream.concat(
        NodeConfig.SCHEMA.settings().stream(), RouterConfig.SCHEMA.settings().stream());
  }

  /** The text of {@code values.schema.json} with new {@code config} sections. */
  String schema(String before) {
    SortedMap<String, ValueKind<?>> ofArchive = new TreeMap<>();
    for (Setting<?> setting : ArchiveConfig.SCHEMA.settings()) {
      if (!List.of(ArchiveConfig.URL, ArchiveConfig.KEY_FILE).contains(setting)) {
        ofArchive.put(setting.name(), setting.kind());
        ofArchive.put(setting.name().substring("archive.".length()), setting.kind());
      }
    }
    String withConfig = withSection(withSection(before, "  ", kinds), "    ", ofArchive);
    return replace(withConfig, "  ", "options", options());
  }

  /**
   * The schema of the cluster options. It checks only their names, and {@link #optionRules} their
   * values.
   */
  private static String options() {
    return OptionConfig.ALL.stream()
        .map(row -> " \"" + row.setting().name().replace("options.", "") + "\"")
        .collect(
            Collectors.joining(
                ",\n",
                """
                "type": "object",
                "additionalProperties": {"type": ["string","number","boolean"]},
                "propertyNames": {"enum": [
                """,
                "\n]}"));
  }

  /**
   * In the schema text {@code before}, replaces the {@code config} section that is indented by
   * {@code indent}.
   */
  private static String withSection(
      String before, String indent, SortedMap<String, ValueKind<?>> kinds) {
    String section =
        kinds.entrySet().stream()
            .map(one -> " \"" + one.getKey() + "\": " + property(one.getValue()))
            .collect(
                Collectors.joining(
                    ",\n",
                    "\"type\": \"object\",\n\"additionalProperties\": false,\n\"properties\": {\n",
                    "\n}"));
    return replace(before, indent, "config", section);
  }

  private static String replace(String before, String indent, String name, String section) {
    String heading = "\n" + indent + "\"" + name + "\": {\n";
    int start = before.indexOf(heading) + heading.length();
    return before.substring(0, start)
        + section.indent(indent.length() + 1).stripTrailing()
        + before.substring(before.indexOf("\n" + indent + "}", start));
  }

  private static ObjectNode property(ValueKind<?> kind) {
    ObjectNode property = JsonNodeFactory.instance.objectNode();
    ArrayNode types = property.putArray("type").add("string");
    String pattern = kind.syntax().pattern();
    if (pattern.isEmpty()) {
      types.add("number").add("boolean").add("array");
      return property;
    }
    if (kind.syntax().suffixes().containsKey("")) {
      types.add("integer");
    } else if ("1".matches(pattern)) {
      types.add("number");
    }
    if ("false".matches(pattern) || "off".matches(pattern)) {
      types.add("boolean");
    }
    // $(NAME) is a variable of extraEnvFrom.
    return property.put("pattern", "(?i)^ *(" + pattern + ") *$|[$][(]");
  }

  /** The text of {@code files/settings.json}: what templates need beyond the schema. */
  String rules() {
    SortedMap<String, Map<String, Long>> suffixes = new TreeMap<>();
    List<String> lines = new ArrayList<>();
    kinds.forEach((name, kind) -> {
      ValueKind.Syntax syntax = kind.syntax();
      ObjectNode rule = JsonNodeFactory.instance.objectNode();
      if (!syntax.suffixes().isEmpty()) {
        rule.put("min", syntax.min()).put("max", syntax.max()).put("unit", kind.unit());
        if (syntax.suffixes().size() > 1) {
          suffixes.put(kind.unit(), new TreeMap<>(syntax.suffixes()));
        }
      } else if ("off".matches(syntax.pattern()) && !"false".matches(syntax.pattern())) {
        rule.put("onOff", true);
      }
      if (!rule.isEmpty()) {
        lines.add("  \"" + name + "\": " + rule);
      }
    });
    return "{\n \"suffixes\": "
        + JsonNodeFactory.instance.pojoNode(suffixes)
        + ",\n \"settings\": {\n"
        + String.join(",\n", lines)
        + "\n },\n \"options\": {\n"
        + optionRules()
        + "\n }\n}\n";
  }

  /** The values that each option takes, as far as a pattern and a range can tell. */
  private static String optionRules() {
    return ConfigOption.all().values().stream()
        .distinct()
        .filter(option -> option.scope().isSettable() && !rule(option).isEmpty())
        .map(option -> "  \"" + option.name() + "\": " + rule(option))
        .collect(Collectors.joining(",\n"));
  }

  private static ObjectNode rule(ConfigOption option) {
    String words = option.allowed().replace(" ", "|");
    String listed = option.allowed().replace(" ", ", ");
    // YAML reads yes and no as booleans, and routers convert them back.
    String booleans =
        ("yes".matches(words) ? "|true|on" : "") + ("no".matches(words) ? "|false|off" : "");
    return switch (option.syntax()) {
      case FLAG -> rule("yes|no|true|false|on|off", "yes or no");
      case WORD -> rule(words + booleans, "one of " + listed);
      case WORDS -> rule("((" + words + ") *)+", "some of " + listed);
      case INTEGER -> {
        String[] ends = option.allowed().split("[.][.]", -1);
        String range = ends[0] + (ends[1].isEmpty() ? "" : " to " + ends[1]);
        yield rule("0|-?[1-9][0-9]*", "a whole number from " + range)
            .put("min", Long.parseLong(ends[0]))
            .put("max", ends[1].isEmpty() ? Long.MAX_VALUE : Long.parseLong(ends[1]));
      }
      case MEMORY -> rule("[0-9]+[kmg]?b?", "a size such as 100mb");
      case SHARE -> rule("[0-9]+([kmg]?b?|%)", "a size such as 100mb, or a percentage");
      case DECIMAL, RATE -> rule("[0-9.]+(e[-+]?[0-9]+)?", "a number");
      case ZONE -> rule("[a-z0-9._-]{0,64}", "the name of a zone");
      case SAVE -> rule("([1-9][0-9]* [0-9]+ *)*", "pairs of seconds and changes");
      case EVENTS -> rule("(?-i:[Ag$lshzxetdanocKEmSTIV]*)", "letters of event classes");
      case TEXT, BUFFERS, PERCENTILES -> JsonNodeFactory.instance.objectNode();
    };
  }

  private static ObjectNode rule(String pattern, String expected) {
    return JsonNodeFactory.instance.objectNode().put("pattern", pattern).put("expected", expected);
  }
}
