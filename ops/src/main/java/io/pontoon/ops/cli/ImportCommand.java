package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.process.ProcessText;
import io.pontoon.ops.process.Shutdown;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.source.SourceException;
import io.pontoon.ops.transfer.Comparison;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.LiveImport;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.TransferReport;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon import}: copies a Redis into a cluster. */
@Command(
    name = "import",
    description = {
      "Copy the keys of a Redis or Valkey into a cluster: from a dump file or an AOF, or from a"
          + " running server or Redis Cluster, whose writes are followed until Ctrl-C.",
      "Passwords: REDISCLI_AUTH for the source, PONTOON_PASSWORD for the cluster."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:a final comparison found all of the source's data in Pontoon, or with --skip-compare no"
          + " error occurred",
      "1:something is missing, differs or was refused; the last lines say what",
      "2:invalid arguments"
    })
final class ImportCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "A dump file, an AOF file, or an AOF directory.")
  private Path file;

  @Option(
      names = "--from",
      paramLabel = "SERVER",
      description =
          "A master, a replica, a mirror, or any node of a Redis Cluster, in the same forms as"
              + " --server.")
  private String from;

  @Option(
      names = "--from-master",
      paramLabel = "NAME",
      description =
          "If --from is a Sentinel with several masters, the one to import. A password of the"
              + " Sentinel's own goes into "
              + SentinelLookup.PASSWORD_VARIABLE
              + ".")
  private String fromMaster;

  @Mixin private SourceAccessOptions fromAccess;

  @Option(
      names = {"--server", "--to"},
      paramLabel = "SERVER",
      defaultValue = ServerUrl.DEFAULT,
      description = AccessOptions.SERVER + " Default: ${DEFAULT-VALUE}.")
  private String to;

  @Option(names = "--replace", description = "Overwrite keys that Pontoon already has.")
  private boolean replaces;

  @Option(
      names = "--flush",
      description = "Delete ALL of Pontoon's keys before the first is written.")
  private boolean flushes;

  @Option(
      names = "--read-only",
      description = "With a mirror and --flush: refuse other writers until 'pontoon promote'.")
  private boolean isReadOnly;

  @Option(
      names = "--accept-source",
      paramLabel = "TOKEN",
      description =
          "With a mirror: replace the keys of a cluster that is promoted, or follows another"
              + " source. The refusal prints the token, which works once.")
  private String acceptedSource = "";

  @Option(
      names = "--allow-empty",
      description = "With a mirror: load a dump that lacks nearly all of Pontoon's keys.")
  private boolean allowsEmpty;

  @Option(
      names = "--merge",
      description =
          "Accept that Pontoon has keys which the source does not, and never delete them.")
  private boolean merges;

  @Option(
      names = "--skip-unsupported",
      description =
          "Leave behind what Pontoon cannot hold: unknown module types and databases"
              + " above 15. Without it such a source is refused.")
  private boolean skips;

  @Option(
      names = "--scan",
      description =
          "With --from: copy with SCAN and DUMP, which cannot follow writes. Chosen automatically"
              + " if the source does not allow PSYNC.")
  private boolean scans;

  @Option(
      names = "--until-caught-up",
      description = "With --from: exit as soon as all writes so far are in Pontoon.")
  private boolean untilCaughtUp;

  @Option(
      names = "--compare",
      description =
          "Besides the final comparison: with --from, also compare before the switch; with a FILE,"
              + " fail if Pontoon has other keys.")
  private boolean compares;

  @Option(
      names = "--skip-compare",
      description =
          "Skip the final comparison. Exit code 0 then only means that no error occurred.")
  private boolean skipsCompare;

  @Option(
      names = "--compare-only",
      description =
          "Compare both sides and write nothing. With a mirror, --server names any of its"
              + " followers, and writes may go on.")
  private boolean onlyCompares;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "4",
      description = "Connections to Pontoon that load keys (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--retry-seconds",
      paramLabel = "N",
      defaultValue = "" + ImportOptions.RETRY_SECONDS,
      description = "How long to reconnect to a server that is gone (default: ${DEFAULT-VALUE}).")
  private int retrySeconds;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "Where the source's snapshot and writes are buffered" + TempDirectory.DEFAULT)
  private Path tempDirectory;

  @Mixin private AccessOptions access;

  private final TransferReport report = new TransferReport();

  @Override
  public Integer call() throws StartupException {
    if ((file == null) == (from == null)) {
      throw new StartupException("import: name either a FILE or a running server with --from");
    } else if (file != null && !Files.isReadable(file)) {
      throw new StartupException("import: cannot read " + file);
    } else if (flushes && (merges || onlyCompares)) {
      throw new ParameterException(
          spec.commandLine(), "--flush cannot be combined with --merge or --compare-only");
    } else if (isReadOnly && (!flushes || from == null)) {
      throw new ParameterException(spec.commandLine(), "--read-only needs --from and --flush");
    }
    CountRange.check("--connections", connections, 1, 64);
    CountRange.check("--retry-seconds", retrySeconds, 1, 86_400);
    Destination target = new Destination(access.endpoint("--server", to), connections);
    if (file != null) {
      return readFile(target);
    } else if (onlyCompares) {
      SentinelLookup source = source();
      Comparison comparison = new Comparison(report, options(), new Messages(this::show, report));
      return attempt(() -> comparison.withServer(source, target));
    }
    return follow(target);
  }

  private ImportOptions options() {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    Map.of(
            Flag.REPLACE,
            replaces,
            Flag.FLUSH,
            flushes,
            Flag.MERGE,
            merges,
            Flag.SKIP_UNSUPPORTED,
            skips,
            Flag.SCAN,
            scans,
            Flag.UNTIL_CAUGHT_UP,
            untilCaughtUp,
            Flag.COMPARE,
            compares,
            Flag.READ_ONLY,
            isReadOnly,
            Flag.ALLOW_EMPTY,
            allowsEmpty,
            Flag.VERIFY,
            !skipsCompare)
        .forEach((flag, isSet) -> {
          if (isSet) {
            flags.add(flag);
          }
        });
    return new ImportOptions(
        flags, TempDirectory.choose(tempDirectory), retrySeconds * 1000L, acceptedSource);
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private SentinelLookup source() throws StartupException {
    Endpoint named = fromAccess.endpoint(from);
    try {
      return SentinelLookup.resolve(
          named, fromMaster, ProcessText.environment().get(SentinelLookup.PASSWORD_VARIABLE));
    } catch (ServerException unreachable) {
      return SentinelLookup.none(named); // the import reports this with its remedy
    } catch (SourceException refused) {
      throw new StartupException("import: " + refused.getMessage(), refused);
    }
  }

  private void show(String line) {
    out().println(line);
    out().flush();
  }

  /** Does the work, prints the report and any failure, and returns the exit code. */
  private int attempt(Runnable work) {
    String failure = null;
    try {
      work.run();
    } catch (IllegalStateException | ServerException | RdbException e) {
      failure = e.getMessage();
    }
    report.print(out());
    if (failure != null) {
      spec.commandLine().getErr().println("pontoon: import: " + failure);
      spec.commandLine().getErr().flush();
    }
    return failure == null && report.isWhole() ? 0 : 1;
  }

  private int readFile(Destination target) {
    FileImport reading = new FileImport(file, report);
    if (onlyCompares) {
      return attempt(() -> reading.compare(target, options(), this::show));
    }
    Runtime.getRuntime().addShutdownHook(new Thread(reading::resumeExpiry));
    return attempt(() -> reading.run(target, options(), this::show));
  }

  private int follow(Destination target) throws StartupException {
    LiveImport following = new LiveImport(source(), options(), report, this::show);
    Shutdown shutdown = Shutdown.install(out());
    shutdown.exitCode(1);
    CompletableFuture<Integer> exitCode =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return attempt(() -> following.run(target));
              } catch (RuntimeException | Error fault) {
                LoggerFactory.getLogger(ImportCommand.class).error("the import has failed", fault);
                return 1;
              } finally {
                shutdown.end();
              }
            },
            work -> Thread.ofPlatform().name("import").daemon().start(work));
    shutdown.serveUntilAsked(() -> {
      following.stop();
      shutdown.exitCode(exitCode.join());
    });
    return exitCode.join();
  }
}
