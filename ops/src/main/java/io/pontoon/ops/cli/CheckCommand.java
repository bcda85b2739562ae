package io.pontoon.ops.cli;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.node.check.CheckReport;
import io.pontoon.node.check.DataCheck;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.ops.backup.ScratchTier;
import io.pontoon.ops.process.Logging;
import io.pontoon.ops.process.MemoryFit;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pontoon check}: examines a stopped node's data directory and changes nothing in it. */
@Command(
    name = "check",
    description = "Check the data directory of a stopped node, without changing it.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:nothing is damaged",
      "1:damage was found; the report gives the remedy",
      "2:not checked: invalid arguments, not a data directory, a node is using it, or --temp-dir is"
          + " full"
    })
final class CheckCommand implements Callable<Integer> {
  private static final int DAMAGED = 1;

  @Spec private CommandSpec spec;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "The node's data-dir, for example cluster/node1/data.")
  private Path directory;

  @Option(names = "--json", description = "Print one JSON object instead of text.")
  private boolean json;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = TempDirectory.FOR_VALUES + " (default: beside the data directory).")
  private Path tempDirectory;

  @Override
  public Integer call() {
    Logging.toStandardError();
    KeyspaceStateMachines machines = new KeyspaceStateMachines(NodeConfig.defaults());
    CheckReport report;
    try {
      report =
          ScratchTier.run(
              TempDirectory.beside(directory, tempDirectory),
              MemoryFit.ofTool(),
              tier -> DataCheck.run(directory, machines.withTier(tier)));
    } catch (Disk.DirectoryLockedException running) {
      return refuse("a node is running on " + directory + "; stop it first");
    } catch (FileSystemException refused) {
      return refuse("cannot examine " + directory + ": " + ErrorText.of(refused));
    } catch (IOException refused) {
      return refuse(ErrorText.of(refused));
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(json ? CheckJson.of(report) : CheckText.of(report));
    out.flush();
    return report.clean() ? ExitCode.OK : DAMAGED;
  }

  private int refuse(String why) {
    spec.commandLine().getErr().println("pontoon: " + why);
    return ExitCode.USAGE;
  }
}
