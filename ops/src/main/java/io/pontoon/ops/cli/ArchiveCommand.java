package io.pontoon.ops.cli;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Listing;
import io.pontoon.ops.archive.Pruning;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Retention;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.archive.restore.Verification;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.ArchiverThreads;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.archive.run.RouterPort;
import io.pontoon.ops.archive.run.Schedule;
import io.pontoon.ops.backup.Scratch;
import io.pontoon.ops.backup.ScratchTier;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.disk.ScratchDisk;
import io.pontoon.ops.objectstore.ArchiveOptions;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.ops.process.Components;
import io.pontoon.ops.process.MemoryFit;
import io.pontoon.ops.process.Shutdown;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon archive}: continuous backup to an object store. */
@NullMarked
@Command(
    name = "archive",
    description =
        "Back up a cluster continuously to S3 or a directory, for point-in-time restores.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ArchiveCommand.Run.class,
      ArchiveCommand.Show.class,
      ArchiveCommand.Verify.class,
      ArchiveCommand.Prune.class,
      ArchiveCommand.Delete.class,
      ArchiveCommand.Stop.class
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields.
final class ArchiveCommand implements Runnable {
  static final String URL =
      "The archive: s3://bucket/prefix or file:///path (default: archive.url).";
  private static final String SERVER = AccessOptions.SERVER + " Default: ${DEFAULT-VALUE}.";
  private static final String DRY_RUN = "Only show what would be deleted.";
  private static final String CODES = "%nExit codes:%n";

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /**
   * Converts a failure to an exception with an exit code. The code is 1 if an intact archive lacks
   * what was requested, or if the store stays unavailable. The code is 10 if the archive cannot be
   * read.
   */
  static StartupException failure(String verb, IOException failed) {
    String message = verb + ": " + ErrorText.of(failed);
    return (failed instanceof ArchiveException && !ArchiveException.isDamage(failed))
            || (failed instanceof StoreException store
                && store.kind() == StoreException.Kind.OUTAGE)
        ? new StartupException(message, failed)
        : StartupException.storage(message, failed);
  }

  private static StartupException failure(ServerException failed) {
    String remedy = "";
    if (failed.error().startsWith("NOPERM")) {
      remedy = "; the archiver's user needs +archive +backup";
    } else if (failed.error().startsWith("ERR unknown command")) {
      remedy =
          "; archiving needs Pontoon with cluster version "
              + ClusterVersion.ARCHIVE
              + ", so upgrade the cluster or correct --server";
    }
    return new StartupException("archive: " + failed.withRemedy() + remedy, failed);
  }

  /** Starts an archiver that lasts until the process stops, unless it is stopped or fails. */
  static ArchiverThreads start(
      Endpoint router,
      ObjectStore store,
      Sealer sealer,
      ArchiveConfig config,
      Consumer<String> events,
      Shutdown shutdown,
      Runnable onStop,
      Consumer<StartupException> onFailure)
      throws StartupException {
    config.retentionWarning().ifPresent(events);
    Archiver.Ports ports =
        new Archiver.Ports(
            () -> new RouterPort(router),
            store,
            sealer,
            Clock.system(),
            Schedule.of(config),
            events);
    try {
      ArchiverThreads archiver =
          ArchiverThreads.start(
              ports,
              ending -> {
                if (ending.reason() == Archiver.Reason.STOPPED) {
                  events.accept("archiving was stopped");
                  onStop.run();
                } else {
                  onFailure.accept(
                      ending.cause() instanceof ServerException failed
                          ? failure(failed)
                          : new StartupException(
                              "archive: " + ending.cause().getMessage(), ending.cause()));
                }
              });
      shutdown.closing(
          new Components.Running() {
            @Override
            public int port() {
              return 0;
            }

            @Override
            public void close() {
              archiver.close();
            }
          });
      return archiver;
    } catch (IOException failed) {
      throw failure("archive", failed);
    } catch (ServerException failed) {
      throw failure(failed);
    }
  }

  @Command(
      name = "run",
      description = {
        "Copy the cluster's logs to the archive until stopped.",
        "It also takes bases and prunes. Starting it ends any other archiver of the cluster."
      },
      mixinStandardHelpOptions = true,
      sortOptions = false,
      abbreviateSynopsis = true,
      exitCodeListHeading = CODES,
      exitCodeList = {
        "0:stopped by a signal or by 'pontoon archive stop'",
        "1:another archiver has taken over, or the cluster could not be used at the start",
        "10:the store or the key could not be used at the start",
        "78:a setting is wrong"
      })
  static final class Run implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "URL", arity = "0..1", description = URL)
    private @Nullable String url;

    @Option(
        names = "--server",
        paramLabel = "SERVER",
        defaultValue = ServerUrl.DEFAULT,
        description = SERVER)
    private String server;

    @Mixin private AccessOptions access;
    @Mixin private ArchiveOptions archive;

    @Override
    public Integer call() throws StartupException {
      PrintWriter out = spec.commandLine().getOut();
      Endpoint router = access.endpoint("--server", server);
      try (ObjectStore store = archive.open(url)) {
        Shutdown shutdown = Shutdown.install(out);
        Consumer<String> events =
            line -> out.printf("%s %s%n", Times.shown(Clock.system().wallMillis()), line).flush();
        start(
            router,
            store,
            archive.writer(),
            archive.config(),
            events,
            shutdown,
            shutdown::end,
            shutdown::fail);
        shutdown.serveUntilAsked();
      }
      return 0;
    }
  }

  /** A verb that needs the store, and no cluster. */
  abstract static class OfStore implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Parameters(paramLabel = "URL", arity = "0..1", description = URL)
    private @Nullable String url;

    @Option(names = "--timeline", paramLabel = "ID", description = "Only this timeline.")
    @Nullable String timeline;

    @Mixin ArchiveOptions archive;

    private volatile String progress = "listing the archive";

    abstract void run(List<Timeline> timelines, PrintWriter out)
        throws IOException, StartupException;

    void progress(String text) {
      progress = text;
    }

    @Override
    public Integer call() throws StartupException {
      PrintWriter out = spec.commandLine().getOut();
      CountDownLatch done = new CountDownLatch(1);
      try (ObjectStore store = archive.open(url)) {
        Sealer sealer = archive.reader();
        store.retryOutages(this::progress);
        Thread.ofVirtual()
            .start(() -> Progress.showUntil(done, () -> progress, spec.commandLine().getErr()));
        run(Timeline.named(store, sealer, timeline), out);
        return 0;
      } catch (IOException failed) {
        throw failure("archive " + spec.name(), failed);
      } finally {
        done.countDown();
        out.flush();
      }
    }
  }

  @Command(
      name = "list",
      description = "Show the timelines, restorable ranges, pauses, gaps and flushes.",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      abbreviateSynopsis = true)
  static final class Show extends OfStore {
    @Override
    void run(List<Timeline> timelines, PrintWriter out) throws IOException {
      List<IOException> problems = new ArrayList<>();
      for (Timeline timeline : timelines) {
        problems.addAll(Listing.print(Catalog.read(timeline), out::println));
      }
      if (!problems.isEmpty()) {
        throw problems.getFirst();
      }
    }
  }

  @Command(
      name = "verify",
      description = "Read every object, and check its decryption, its hash and the chain.",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      abbreviateSynopsis = true,
      exitCodeListHeading = CODES,
      exitCodeList = {
        "0:the archive is intact",
        "1:there is no such archive or timeline, or the store stayed unavailable for minutes",
        "10:it is damaged or cannot be read"
      })
  static final class Verify extends OfStore {
    @Option(
        names = "--replay",
        description = "Also replay each base up to the next, and compare the states.")
    private boolean replays;

    @Option(
        names = "--temp-dir",
        paramLabel = "DIR",
        description =
            "Where --replay keeps its downloads, and values that do not fit into memory"
                + TempDirectory.DEFAULT)
    private @Nullable Path tempDirectory;

    @Override
    void run(List<Timeline> timelines, PrintWriter out) throws IOException, StartupException {
      List<String> problems = new ArrayList<>();
      for (Timeline timeline : timelines) {
        Verification check = verify(timeline, out);
        problems.addAll(check.problems());
        check
            .problems()
            .forEach(problem -> out.println("timeline " + timeline.id() + ": " + problem));
        if (check.problems().isEmpty()) {
          out.printf(
              Locale.ROOT,
              "timeline %s is intact: %,d objects%s%n",
              timeline.id(),
              check.objects(),
              replays
                  ? "; replayed to the end, with "
                      + check.compared()
                      + " states equal to a later base's"
                  : "");
        }
      }
      if (!problems.isEmpty()) {
        String more =
            problems.size() == 1 ? "" : " (the first of " + problems.size() + " problems)";
        throw StartupException.storage("archive verify: " + problems.getFirst() + more, null);
      }
    }

    private Verification verify(Timeline timeline, PrintWriter out) throws IOException {
      Catalog catalog = Catalog.read(timeline);
      catalog.uncheckedEnd().ifPresent(warning -> out.println("note: " + warning));
      Verification check = new Verification(catalog, this::progress);
      check.checkObjects();
      if (replays && check.problems().isEmpty()) {
        Path temporary = TempDirectory.choose(tempDirectory);
        try (Scratch scratch = new Scratch(temporary);
            Disk disk = ScratchDisk.lock(scratch.resolve("logs"))) {
          ScratchTier.run(
              temporary,
              MemoryFit.ofTool(),
              tier -> {
                check.checkReplay(disk, tier);
                return check;
              });
        }
      }
      return check;
    }
  }

  @Command(
      name = "prune",
      description = "Delete what is not needed to restore the period of archive.retention.",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      abbreviateSynopsis = true)
  static final class Prune extends OfStore {
    @Option(names = "--dry-run", description = DRY_RUN)
    private boolean isDryRun;

    @Override
    void run(List<Timeline> timelines, PrintWriter out) throws IOException, StartupException {
      Catalog catalog = Catalog.read(Timeline.only(timelines));
      catalog.checkHasBase();
      if (catalog.branch() != null) {
        throw catalog.branch().failure(catalog.timeline());
      }
      archive.config().retentionWarning().ifPresent(spec.commandLine().getErr()::println);
      Retention retention =
          new Retention(archive.config().retentionMillis(), Clock.system().wallMillis(), 0);
      Pruning.Result result = Pruning.run(catalog.timeline(), retention, !isDryRun, this::progress);
      printDeleted(out, isDryRun, result.objects(), catalog.timeline());
      BaseName oldest = result.kept() != null ? result.kept() : catalog.bases().getFirst().name();
      out.printf(
          "the first point %s %s%n", isDryRun ? "would be" : "is", Times.shown(oldest.time()));
    }
  }

  private static void printDeleted(PrintWriter out, boolean isDryRun, int objects, Timeline of) {
    out.printf(
        Locale.ROOT,
        "%s %,d objects of timeline %s%n",
        isDryRun ? "would delete" : "deleted",
        objects,
        of.id());
  }

  @Command(
      name = "delete",
      description = "Delete the timeline that --timeline names, with all its points.",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      abbreviateSynopsis = true)
  static final class Delete extends OfStore {
    @Option(names = "--dry-run", description = DRY_RUN)
    private boolean isDryRun;

    @Option(
        names = "--force",
        description = "Delete it even if no other timeline has a later point.")
    private boolean isForced;

    @Override
    public Integer call() throws StartupException {
      if (timeline == null) {
        throw new ParameterException(
            spec.commandLine(),
            "Missing required option: '--timeline=ID'; 'pontoon archive list' shows the IDs");
      }
      return super.call();
    }

    @Override
    void run(List<Timeline> timelines, PrintWriter out) throws IOException {
      Timeline doomed = Timeline.only(timelines);
      if (!isForced && !isSuperseded(doomed)) {
        throw ArchiveException.refused(
            "no other timeline has a later point than %s, so it may be in use; stop its archiver, and add --force"
                .formatted(doomed.id()));
      }
      printDeleted(
          out, isDryRun, Pruning.deleteTimeline(doomed, !isDryRun, this::progress), doomed);
    }

    /**
     * Whether another timeline has a later restorable point than {@code doomed}. The timeline
     * {@code doomed} is read last. So if an archiver is still writing to it, it has the latest
     * point and the result is false.
     */
    private static boolean isSuperseded(Timeline doomed) throws IOException {
      long latest = 0;
      for (Timeline other : Timeline.all(doomed.store(), doomed.sealer())) {
        latest = other.equals(doomed) ? latest : Math.max(latest, lastPoint(other));
      }
      return latest > lastPoint(doomed);
    }

    private static long lastPoint(Timeline of) throws IOException {
      return Catalog.readNewest(of).ranges().stream()
          .filter(range -> !range.bases().isEmpty())
          .mapToLong(Range::end)
          .reduce(0, (_, later) -> later);
    }
  }

  @Command(
      name = "stop",
      description = "End the cluster's archiver, and let the nodes truncate their logs again.",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      abbreviateSynopsis = true)
  static final class Stop implements Callable<Integer> {
    private static final int WAIT_MILLIS = 3_000;
    private static final int POLL_MILLIS = 100;

    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "URL", arity = "0..1", hidden = true)
    @Nullable String unusedUrl;

    @Option(
        names = "--server",
        paramLabel = "SERVER",
        defaultValue = ServerUrl.DEFAULT,
        description = SERVER)
    private String server;

    @Mixin private AccessOptions access;

    /** Unused, but accepted so that all {@code archive} verbs take the same flags. */
    @Mixin ArchiveOptions unusedSettings;

    @Override
    public Integer call() throws StartupException {
      ClusterPort cluster = new RouterPort(access.endpoint("--server", server));
      try {
        String lag = awaitLastWrites(cluster);
        cluster.ask("ARCHIVE", "STOP");
        spec.commandLine()
            .getOut()
            .println(
                lag.isEmpty()
                    ? "archiving is stopped"
                    : "archiving is stopped; the last restorable point is " + lag + " s old");
        spec.commandLine().getOut().flush();
        return 0;
      } catch (ServerException failed) {
        throw failure(failed);
      } finally {
        cluster.close();
      }
    }

    /**
     * Waits for a running archiver to store the writes so far. Returns the archiver's lag in
     * seconds, or an empty text if archiving is off.
     */
    private static String awaitLastWrites(ClusterPort cluster) {
      long began = Clock.system().monotonicNanos();
      while (true) {
        long waited = (Clock.system().monotonicNanos() - began) / 1_000_000;
        String lag = Archiver.info(cluster, "archive_lag_seconds");
        if (lag.isEmpty()
            || waited >= WAIT_MILLIS
            || Double.parseDouble(lag) * 1000 + POLL_MILLIS < waited) {
          return lag;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
      }
    }
  }
}
