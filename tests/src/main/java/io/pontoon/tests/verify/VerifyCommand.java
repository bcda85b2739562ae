package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Randomness;
import io.pontoon.ops.cli.Verb;
import io.pontoon.tests.together.Spread;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code pontoon verify}. Exit code 0 when nothing was found, 1 when something was. */
@Command(
    name = "verify",
    aliases = {"validate", VerifyCommand.QUICK},
    description =
        "Start a cluster of real processes, inject faults under load, and check every reply.",
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class VerifyCommand implements Callable<Integer>, Verb {
  /** Under this name, the run is short unless {@code --time} is given. */
  static final String QUICK = "quick";

  private static final int QUICK_SECONDS = 15;
  private static final long SEED_MAX = 1_000_000_000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--time",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "Duration of the load and the faults (default: ${DEFAULT-VALUE}; as 'quick': "
              + QUICK_SECONDS
              + ").")
  private int seconds;

  @Option(
      names = "--nemesis",
      paramLabel = "KINDS",
      split = ",",
      description =
          "The faults: kill, pause, partition, clock, disk; member: nodes and groups are added and"
              + " removed, and slots move; clock-beyond: more clock drift than the lease allows;"
              + " none (default: kill,pause,partition,clock,disk).")
  private List<String> nemesis = List.of("kill", "pause", "partition", "clock", "disk");

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes (default: ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--routers",
      paramLabel = "N",
      defaultValue = "2",
      description = "Routers (default: ${DEFAULT-VALUE}).")
  private int routers;

  @Option(
      names = "--groups",
      paramLabel = "N",
      defaultValue = "4",
      description = "Shard groups (default: ${DEFAULT-VALUE}).")
  private int groups;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "16",
      description = "Clients; every other one pipelines (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Total commands per second; 0: unlimited (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--several-keys",
      paramLabel = "WHERE",
      defaultValue = "all-groups",
      description =
          "Additional clients use multi-key commands and transactions. The keys are in one-slot, or"
              + " in all-groups; scripts: they run scripts too; none: no such clients (default:"
              + " ${DEFAULT-VALUE}).")
  private String severalKeys;

  @Option(
      names = "--auto-shards",
      description =
          "Start with one group, as a new cluster does, and add data so that it splits. --groups"
              + " then only divides the keys in the report.")
  private boolean autoShards;

  @Option(
      names = "--archive",
      description =
          "Archive the cluster during the faults. At the end, restore the archive and compare it"
              + " with the cluster.")
  private boolean archive;

  @Option(
      names = "--mirror",
      description =
          "Like --archive, and let a redis-server follow a mirror of the archive. At the end,"
              + " compare that follower with the cluster. Needs Redis 7.0 or later on the PATH.")
  private boolean mirror;

  @Option(
      names = "--standby",
      description =
          "Like --archive, and feed a standby cluster from a mirror of the archive. At the end,"
              + " promote the standby and compare it with the cluster.")
  private boolean standby;

  @Option(
      names = "--cold-values",
      description =
          "Give the nodes tiering and little memory, add more data than fits, and read it back.")
  private boolean coldValues;

  @Option(
      names = "--delay",
      description =
          "Put the nodes and routers in three zones, and delay every frame to a node by 2 ms. The"
              + " clients that pipeline then send to all groups while their earlier commands are in"
              + " flight.")
  private boolean delay;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The random seed (default: a new one each time).")
  private Long seed;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "The history file with every call and reply (default: in DIR).")
  private Path history;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "An empty directory for the cluster, which is kept (default: a temporary one, kept when"
              + " something was found).")
  private Path dir;

  @Option(
      names = "--no-namespaces",
      description = "Partition with the nodes' own fault injection, even when running as root.")
  private boolean noNamespaces;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting of nodes and routers.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--check",
      paramLabel = "FILE",
      description = "Only check this history file again.")
  private Path check;

  @Override
  public Integer call() throws StartupException {
    PrintWriter out = spec.commandLine().getOut();
    Report report = check != null ? checked() : run(out);
    report.print(out);
    return report.isRight() ? 0 : 1;
  }

  private Report checked() throws StartupException {
    try {
      return new Report(Judge.judge(check), List.of(), List.of());
    } catch (IOException e) {
      throw new StartupException("cannot judge " + check + ": " + e.getMessage(), e);
    }
  }

  private Report run(PrintWriter out) throws StartupException {
    Plan plan =
        new Plan(
            atLeast("--time", seconds(), 1),
            kinds(),
            atLeast("--nodes", nodes, 1),
            atLeast("--routers", routers, 1),
            atLeast("--groups", groups, 1),
            atLeast("--clients", clients, 1),
            atLeast("--rate", rate, 0),
            seed == null ? Math.floorMod(Randomness.system().nextLong(), SEED_MAX) : seed,
            !noNamespaces,
            spread(),
            features(),
            settings);
    try {
      Path home = dir == null ? Files.createTempDirectory("pontoon-verify-") : empty();
      Path file = history == null ? home.resolve("history.jsonl") : history.toAbsolutePath();
      return new Proof(plan, home, file, dir != null, out).run();
    } catch (IOException e) {
      throw new StartupException("cannot make a directory: " + e.getMessage(), e);
    }
  }

  int seconds() {
    boolean isQuick = spec.root().commandLine().getParseResult().originalArgs().indexOf(QUICK) == 0;
    return isQuick && !spec.commandLine().getParseResult().hasMatchedOption("--time")
        ? QUICK_SECONDS
        : seconds;
  }

  private Path empty() throws IOException {
    Path home = dir.toAbsolutePath().normalize();
    Files.createDirectories(home);
    try (Stream<Path> there = Files.list(home)) {
      if (there.findAny().isPresent()) {
        throw wrong("--dir: " + dir + " is not empty");
      }
    }
    return home;
  }

  private Set<Fault.Kind> kinds() {
    Map<String, Fault.Kind> known =
        EnumSet.allOf(Fault.Kind.class).stream()
            .collect(Collectors.toMap(Fault.Kind::word, kind -> kind));
    Set<Fault.Kind> kinds = EnumSet.noneOf(Fault.Kind.class);
    for (String word : nemesis) {
      Fault.Kind kind = known.get(word);
      if (kind == null && !word.equals("none")) {
        throw wrong("--nemesis: there is no '" + word + "'");
      }
      if (kind != null) {
        kinds.add(kind);
      }
    }
    return kinds;
  }

  private Set<Plan.Feature> features() {
    Set<Plan.Feature> features = EnumSet.noneOf(Plan.Feature.class);
    if (autoShards) {
      features.add(Plan.Feature.AUTO_SHARDS);
    }
    if (archive || mirror || standby) {
      features.add(Plan.Feature.ARCHIVE);
    }
    if (mirror) {
      features.add(Plan.Feature.MIRROR);
    }
    if (standby) {
      features.add(Plan.Feature.STANDBY);
    }
    if (coldValues) {
      features.add(Plan.Feature.COLD_VALUES);
    }
    if (delay) {
      features.add(Plan.Feature.DELAY);
    }
    return features;
  }

  private Spread spread() {
    try {
      return Spread.parse(severalKeys);
    } catch (IllegalArgumentException unknown) {
      throw wrong("--several-keys: " + unknown.getMessage());
    }
  }

  private int atLeast(String flag, int value, int min) {
    if (value < min) {
      throw wrong(flag + ": " + value + " is less than " + min);
    }
    return value;
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
