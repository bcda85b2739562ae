package io.pontoon.ops.cli;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.recover.RecoveryPlan;
import io.pontoon.node.recover.SurvivingGroup;
import io.pontoon.node.recover.Survivors;
import io.pontoon.node.server.KeyspaceStateMachines;
import io.pontoon.ops.backup.DumpFile;
import io.pontoon.ops.backup.ScratchTier;
import io.pontoon.ops.process.Logging;
import io.pontoon.ops.process.MemoryFit;
import io.pontoon.ops.process.ProcessText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon recover}: a backup, made of what is left of a cluster that lost its majority. */
@Command(
    name = "recover",
    description = {
      "After losing a majority of disks: create a backup from the stopped surviving nodes.",
      "It first reports what may be lost, and does not change their directories."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the file was written and verified",
      "1:the loss was not accepted, or the file exists",
      "2:asked wrongly",
      "10:a directory is damaged, in use or from another cluster, or the file cannot be written"
    })
final class RecoverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The file to write; it must not exist.")
  private Path file;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "The data-dir of a survivor; once for each.")
  private List<Path> directories;

  @Option(
      names = PlainFlags.FILE,
      paramLabel = "FILE",
      description =
          "A survivor's configuration file, if it needs more than the defaults and PONTOON_…"
              + " variables.")
  private Path settings;

  @Option(
      names = "--accept-loss",
      paramLabel = "CLUSTER",
      description = "The cluster's name, to confirm possible data loss without a prompt.")
  private String accepted;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = TempDirectory.FOR_VALUES + " (default: beside FILE).")
  private Path tempDirectory;

  @Override
  public Integer call() throws StartupException {
    if (Files.exists(file)) {
      throw new StartupException("recover: " + file + " already exists");
    }
    Logging.toStandardError();
    KeyspaceStateMachines machines =
        new KeyspaceStateMachines(NodeConfig.read(settings, ProcessText.environment(), Map.of()));
    PrintWriter out = spec.commandLine().getOut();
    try {
      return ScratchTier.run(
          TempDirectory.beside(file, tempDirectory),
          MemoryFit.ofTool(),
          tier -> recover(machines.withTier(tier), out));
    } catch (IOException failed) {
      throw StartupException.storage("recover: " + ErrorText.of(failed), failed);
    } finally {
      out.flush();
    }
  }

  private int recover(KeyspaceStateMachines machines, PrintWriter out)
      throws IOException, StartupException {
    try (Survivors survivors = new Survivors(machines)) {
      for (Path directory : directories) {
        survivors.add(directory);
      }
      RecoveryPlan plan = survivors.plan();
      print(plan, out);
      if (!plan.isComplete()) {
        confirm(plan, out);
      }
      long time = plan.groups().stream().mapToLong(SurvivingGroup::time).max().orElse(0);
      DumpFile.Keys recovered = to -> survivors.export(plan, to);
      long keys =
          new DumpFile(file, plan.cluster(), time, plan.groups().size())
              .save(recovered.reportingTo(out));
      out.printf("recovered: %d keys in %s, verified%n", keys, file);
      out.printf(
          "next: start an empty cluster whose cluster.name is not '%s', so that lost nodes cannot"
              + " rejoin it; then: pontoon restore %s%n",
          plan.cluster(), file);
      return 0;
    }
  }

  private static void print(RecoveryPlan plan, PrintWriter out) {
    String row = "%-6s %-8s %-6s %s%n";
    out.printf(row, "GROUP", "FROM", "SLOTS", "ACKNOWLEDGED WRITES");
    for (SurvivingGroup group : plan.groups()) {
      out.printf(
          row,
          group.id(),
          "node" + group.node(),
          plan.slots(group.id()).cardinality(),
          loss(group));
    }
    plan.lostGroups().forEach(group -> out.printf(row, group, "none", 0, "all are lost"));
    if (!plan.lostSlots().isEmpty()) {
      out.printf(
          "The keys of %d of %d slots are lost.%n", plan.lostSlots().cardinality(), Slots.COUNT);
    }
    Collection<Boolean> committed = plan.transactions().values();
    out.printf(
        "Transactions in progress: %d, of which %d are committed.%n",
        committed.size(), Collections.frequency(committed, true));
  }

  private static String loss(SurvivingGroup group) {
    if (group.complete()) {
      return "all are present";
    }
    return group.time() == 0
        ? "none is present: any may be lost"
        : "those after " + Instant.ofEpochMilli(group.time()) + " may be lost";
  }

  private void confirm(RecoveryPlan plan, PrintWriter out) throws IOException, StartupException {
    out.println("Where writes are lost, a transaction over several groups may be incomplete.");
    String typed = accepted;
    if (typed == null) {
      out.printf("To accept that, type the cluster's name (%s): ", plan.cluster()).flush();
      typed =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    }
    if (typed == null || !typed.strip().equals(plan.cluster())) {
      throw new StartupException(
          "recover: the loss was not accepted (--accept-loss "
              + plan.cluster()
              + "); nothing is written");
    }
  }
}
