package io.pontoon.ops.cli;

import io.pontoon.common.config.OptionConfig;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.Setting;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.process.Serving;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code pontoon node} and {@code pontoon router}, with help and with words for what is wrong. Its
 * flags are the schema's rows.
 */
@Command
final class ServeCommand implements Callable<Integer> {
  private final Serving serving;

  @Spec private CommandSpec spec;

  @Option(
      names = PlainFlags.FILE,
      paramLabel = "FILE",
      description = "Settings in YAML; flags and PONTOON_… variables override it.")
  private Path file;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this and exit.")
  private boolean help;

  private ServeCommand(Serving serving) {
    this.serving = serving;
  }

  static CommandLine node() {
    CommandLine line = line(new ServeCommand(Serving.NODE));
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder(Serving.STATEFUL_SET)
                .type(boolean.class)
                .description(
                    "Run as a pod of a Kubernetes StatefulSet: node.id is its ordinal plus one, and"
                        + " on a scale-down it leaves the cluster first.")
                .build());
    return line;
  }

  static CommandLine router() {
    return line(new ServeCommand(Serving.ROUTER));
  }

  private static CommandLine line(ServeCommand command) {
    CommandLine line = new CommandLine(command);
    CommandSpec spec = line.getCommandSpec();
    spec.usageMessage()
        .description("Run one " + command.serving.title() + " in this process.")
        .footer("--options.NAME=VALUE gives any option of CONFIG SET a start value.")
        .sortOptions(false)
        .abbreviateSynopsis(true);
    addSettings(spec, command.serving.schema());
    for (Setting<?> alias : command.serving.schema().converted()) {
      spec.addOption(
          OptionSpec.builder(alias.flag())
              .type(String.class)
              .arity("0..1")
              .fallbackValue("true")
              .hidden(true)
              .build());
    }
    for (OptionConfig.Row option : command.serving.schema().options()) {
      spec.addOption(
          OptionSpec.builder(flags(option.names())).type(String.class).hidden(true).build());
    }
    return line;
  }

  /** Adds a flag for each setting, under all its names. */
  static void addSettings(CommandSpec spec, Schema schema) {
    for (Setting<?> setting : schema.settings()) {
      // A percent sign would be a format to picocli.
      String meaning =
          setting.meaning()
              + " ("
              + setting.kind().allowed()
              + "; default "
              + (setting.defaultText().isEmpty() ? "none" : setting.defaultText())
              + ")";
      spec.addOption(
          OptionSpec.builder(flags(schema.names(setting)))
              .paramLabel("X")
              .type(String.class)
              .description(meaning.replace("%", "%%"))
              .build());
    }
  }

  /** The settings that the command line has, by their names. */
  static Map<String, String> given(CommandSpec spec, List<Setting<?>> settings) {
    Map<String, String> flags = new LinkedHashMap<>();
    for (Setting<?> setting : settings) {
      String text = spec.commandLine().getParseResult().matchedOptionValue(setting.flag(), null);
      if (text != null) {
        flags.put(setting.name(), text);
      }
    }
    return flags;
  }

  private static String[] flags(List<String> names) {
    return names.stream().map(name -> "--" + name).toArray(String[]::new);
  }

  /** One line for a flag that is no setting. */
  String unknown(String flag) {
    return flag.startsWith("--")
        ? serving.schema().unknown(flag.replaceFirst("^--", "").replaceFirst("=.*", ""))
        : "unexpected '" + flag + "'";
  }

  @Override
  public Integer call() throws StartupException {
    Schema schema = serving.schema();
    List<Setting<?>> settings = new ArrayList<>(schema.converted());
    settings.addAll(schema.settings());
    schema.options().forEach(option -> settings.add(option.setting()));
    Map<String, String> flags = given(spec, settings);
    if (spec.findOption(Serving.STATEFUL_SET) != null
        && spec.commandLine().getParseResult().matchedOptionValue(Serving.STATEFUL_SET, false)) {
      flags.put(Serving.STATEFUL_SET, "");
    }
    serving.serve(file, flags, spec.commandLine().getOut());
    return 0;
  }
}
