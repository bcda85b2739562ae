package io.pontoon.tests.chart;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
   * The schema of the cluster options. It checks only their names. Routers check the values when
   * they start, so an invalid value stops a rollout at the first router.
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
    kinds.forEach(
        (name, kind) -> {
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
        + "\n }\n}\n";
  }
}
