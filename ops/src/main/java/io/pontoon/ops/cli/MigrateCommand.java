package io.pontoon.ops.cli;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.node.legacy.DataMigration;
import io.pontoon.ops.backup.ScratchTier;
import io.pontoon.ops.local.ClientPortSpacing;
import io.pontoon.ops.local.LocalProcess;
import io.pontoon.ops.process.Logging;
import io.pontoon.ops.process.MemoryFit;
import io.pontoon.ops.process.ProcessText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pontoon migrate}: converts data directories of the first format. */
@Command(
    name = "migrate",
    description = {
      "Convert a stopped node's data from Pontoon's first format (strings only), in place.",
      "The old files stay until the new ones are verified. If it is interrupted, run it again."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the data is in the current format",
      "2:invalid arguments",
      "10:a directory is missing, damaged or in use, or the new files cannot be written"
    })
@NullMarked
final class MigrateCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = {"--data-dir", "--data"},
      paramLabel = "DIR",
      description = "The data directory of one node.")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The directory of a local cluster, made by 'cluster start' or 'dev'.")
  private @Nullable Path clusterDirectory;

  @Option(
      names = PlainFlags.FILE,
      paramLabel = "FILE",
      description = "The node's settings, if session.max or session.expiry were changed.")
  private @Nullable Path settings;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = TempDirectory.FOR_VALUES + " (default: beside the data directory).")
  private @Nullable Path tempDirectory;

  @Override
  public Integer call() throws StartupException {
    Logging.toStandardError();
    try {
      if (dataDirectory != null && clusterDirectory == null) {
        migrate(dataDirectory, settings);
      } else if (clusterDirectory != null && dataDirectory == null) {
        migrateCluster(clusterDirectory);
      } else {
        throw new CommandLine.ParameterException(
            commandLine(), "give either --data-dir DIR for one node or --dir DIR for a cluster");
      }
      return 0;
    } catch (Disk.DirectoryLockedException running) {
      throw StartupException.storage(
          "migrate: " + running.getMessage() + "; stop the node first", running);
    } catch (IOException failed) {
      throw StartupException.storage("migrate: " + ErrorText.of(failed), failed);
    }
  }

  private void migrateCluster(Path cluster) throws IOException, StartupException {
    List<Path> homes;
    try (Stream<Path> entries = Files.list(cluster)) {
      homes =
          entries
              .filter(home -> home.getFileName().toString().matches("node[0-9]+"))
              .sorted()
              .toList();
    }
    if (homes.isEmpty()) {
      throw new IOException(
          "there is no local cluster in " + cluster + "; for a single node use --data-dir");
    }
    Map<Path, @Nullable Path> settingsOf = new LinkedHashMap<>();
    for (Path home : homes) {
      Path config = home.resolve(LocalProcess.CONFIG);
      Path data = Files.exists(config) ? home.resolve("data") : home;
      if (DataMigration.isDataDirectory(data)) {
        Disk.readOnly(data).close(); // fails early if any of the nodes is running
        settingsOf.put(data, Files.exists(config) ? config : settings);
      }
    }
    for (Map.Entry<Path, @Nullable Path> node : settingsOf.entrySet()) {
      migrate(node.getKey(), node.getValue());
    }
    List<Path> configFiles =
        homes.stream()
            .map(home -> home.resolve(LocalProcess.CONFIG))
            .filter(Files::exists)
            .toList();
    ClientPortSpacing.apply(configFiles).forEach(commandLine().getOut()::println);
    commandLine().getOut().flush();
  }

  private void migrate(Path data, @Nullable Path file) throws IOException, StartupException {
    NodeConfig config = NodeConfig.read(file, ProcessText.environment(), Map.of());
    PrintWriter out = commandLine().getOut();
    String result =
        ScratchTier.run(
            TempDirectory.beside(data, tempDirectory),
            MemoryFit.ofTool(),
            tier -> new DataMigration(data, config).withTier(tier).run());
    out.println(data + ": " + result);
    out.flush();
  }

  private CommandLine commandLine() {
    return Objects.requireNonNull(spec).commandLine();
  }
}
