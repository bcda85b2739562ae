package io.pontoon.tests.release;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.Setting;
import io.pontoon.common.metrics.MetricName;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;

/** The names that clients, operators and stored logs depend on, one per line. */
final class Surface {
  private Surface() {}

  static SortedSet<String> names() throws ReflectiveOperationException {
    SortedSet<String> names = new TreeSet<>();
    for (CommandSpec row : CommandTable.standard().rows()) {
      names.add((row.isInternal() ? "internal " : "command ") + row.name() + " id=" + row.id());
    }
    ConfigOption.all().keySet().forEach(option -> names.add("config " + option));
    addSettings("node", NodeConfig.SCHEMA, names);
    addSettings("router", RouterConfig.SCHEMA, names);
    for (MetricName metric : MetricName.values()) {
      names.add("metric " + metric.text());
      for (String label : metric.label().split(",", -1)) {
        if (!label.isEmpty()) {
          names.add("metric " + metric.text() + " label=" + label);
        }
      }
    }
    addVerb("cli pontoon", commandLine(), names);
    return names;
  }

  private static void addSettings(String process, Schema schema, SortedSet<String> names) {
    for (Setting<?> setting : schema.settings()) {
      schema.names(setting).forEach(alias -> names.add("setting " + process + " " + alias));
    }
  }

  private static void addVerb(String path, CommandLine verb, SortedSet<String> names) {
    names.add(path);
    for (CommandLine.Model.OptionSpec option : verb.getCommandSpec().options()) {
      List.of(option.names()).forEach(flag -> names.add(path + " " + flag));
    }
    verb.getSubcommands().forEach((name, sub) -> addVerb(path + " " + name, sub, names));
  }

  /** The command-line tree, obtained by reflection because it is private in released jars. */
  private static CommandLine commandLine() throws ReflectiveOperationException {
    Class<?> tree;
    try {
      tree = Class.forName("io.pontoon.ops.cli.CommandTree");
    } catch (ClassNotFoundException released) {
      tree = Class.forName("io.pontoon.ops.CommandTree");
    }
    Constructor<?> constructor = tree.getDeclaredConstructor();
    Method addCommands = tree.getDeclaredMethod("addCommands", CommandLine.class, String.class);
    constructor.setAccessible(true);
    addCommands.setAccessible(true);
    CommandLine line = new CommandLine(constructor.newInstance());
    addCommands.invoke(null, line, "");
    return line;
  }
}
