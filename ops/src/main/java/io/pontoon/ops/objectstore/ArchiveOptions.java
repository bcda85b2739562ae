package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.common.config.StartupException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin with a flag for each {@code archive.} setting, and a file that has them. */
@NullMarked
public final class ArchiveOptions {
  /** The sort position that puts these options after a command's own options in its help. */
  private static final int HELP_ORDER = 1000;

  private final Map<String, String> flags = new LinkedHashMap<>();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      order = HELP_ORDER,
      description =
          "A YAML file with the archive. settings below. Variables such as"
              + " PONTOON_ARCHIVE_KEY_FILE override it, and flags override both.")
  private @Nullable Path file;

  /** Called by picocli, which has no annotation for options that come from a table. */
  @Spec
  void addFlags(CommandSpec mixin) {
    for (Setting<?> setting : ArchiveConfig.SCHEMA.settings()) {
      String standard =
          setting.defaultText().isEmpty() ? "" : " (default: " + setting.defaultText() + ")";
      mixin.addOption(
          OptionSpec.builder(setting.flag())
              .paramLabel("VALUE")
              .type(String.class)
              .order(HELP_ORDER + mixin.options().size() + 1)
              .description(setting.meaning() + standard)
              .parameterConsumer((rest, option, command) -> take(setting, rest, command))
              .build());
    }
  }

  @SuppressWarnings("JdkObsolete") // The type is picocli's.
  private void take(Setting<?> setting, Stack<String> rest, CommandSpec command) {
    boolean hasValue = !rest.isEmpty() && !rest.peek().startsWith("--");
    boolean isSwitch =
        setting.equals(ArchiveConfig.PATH_STYLE) || setting.equals(ArchiveConfig.INSTANCE_METADATA);
    if (isSwitch && (!hasValue || ObjectStores.isUrl(rest.peek()))) {
      flags.put(setting.name(), "on");
    } else if (hasValue) {
      flags.put(setting.name(), rest.pop());
    } else {
      throw new ParameterException(command.commandLine(), setting.flag() + " needs a value");
    }
  }

  public ArchiveConfig config() throws StartupException {
    return ArchiveConfig.read(file, System.getenv(), flags);
  }

  /** The command's argument, or without one the setting {@code archive.url}. */
  public String url(@Nullable String argument) throws StartupException {
    String url = argument == null ? config().get(ArchiveConfig.URL) : argument;
    if (url.isEmpty()) {
      throw StartupException.configuration(
          "no archive is named; pass s3://bucket/prefix or file:///path, or set archive.url");
    }
    return url;
  }

  /** Opens the store at {@link #url}. */
  public ObjectStore open(@Nullable String argument) throws StartupException {
    return ObjectStores.open(url(argument), config(), System.getenv());
  }

  /** See {@link Sealer#forWriting}. */
  public Sealer writer() throws StartupException {
    return Sealer.forWriting(config());
  }

  /** See {@link Sealer#forReading}. */
  public Sealer reader() throws StartupException {
    return Sealer.forReading(config());
  }
}
