package io.pontoon.ops.cli;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.backup.BackupSummary;
import io.pontoon.ops.backup.OptionRestore;
import io.pontoon.ops.backup.S3Dump;
import io.pontoon.ops.backup.Scratch;
import io.pontoon.ops.backup.ScratchTier;
import io.pontoon.ops.backup.TargetFit;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.objectstore.ArchiveOptions;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.ObjectStores;
import io.pontoon.ops.process.MemoryFit;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.key.TransferReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon restore}: what a backup holds comes into an empty cluster. */
@Command(
    name = "restore",
    description = {
      "Restore a dump, or a point of an archive, into an empty cluster of any size.",
      "The backup is verified first: nothing is written if it is damaged.",
      "Its CONFIG options are set too, except those that the cluster has set itself."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all keys that have not expired were restored",
      "1:the archive has no such point, its store stayed unavailable for minutes, or the cluster is"
          + " not empty or rejected some keys",
      "2:asked wrongly",
      "10:the backup is damaged or cannot be read"
    })
final class RestoreCommand implements Callable<Integer> {
  private static final long RETRY_NANOS = 1_000_000_000;
  private static final String AGAIN = "run FLUSHALL there and restore again";
  private static final String NO_OPTIONS =
      "note: this backup is from release 0.6.0 or earlier, and has no CONFIG options; set them"
          + " again";
  private static final String NO_VERSION =
      ". If its cluster ran 0.5.0 or earlier, or announced 7.4.0, run CONFIG SET redis-version"
          + " 7.4.0";

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "BACKUP",
      arity = "0..1",
      description =
          "A dump (FILE or s3://bucket/name), or an archive (file:///path or s3://bucket/prefix;"
              + " default: archive.url).")
  private String source;

  @Option(
      names = {"--server", "--to"},
      paramLabel = "SERVER",
      defaultValue = ServerUrl.DEFAULT,
      description = AccessOptions.SERVER + " Default: ${DEFAULT-VALUE}.")
  private String to;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of parallel connections (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          "Where downloads, large streams and values that do not fit into memory are kept"
              + TempDirectory.DEFAULT)
  private Path tempDirectory;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Write the point of an archive to this new dump file, and use no cluster.")
  private Path dump;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "Wait this long for a cluster that is still starting, such as 30m.")
  private String wait;

  @Mixin private RestorePoint point;

  @Mixin private AccessOptions access;
  @Mixin private ArchiveOptions archive;

  private volatile Supplier<String> progress = () -> "verifying the backup";

  @Override
  public Integer call() throws StartupException {
    CountRange.check("--connections", connections, 1, 64);
    checkUsage();
    Endpoint router = dump == null ? access.endpoint("--server", to) : null;
    PrintWriter out = spec.commandLine().getOut();
    CountDownLatch done = new CountDownLatch(1);
    Thread.ofVirtual().start(() -> Progress.showUntil(done, () -> progress.get(), out));
    TransferReport report = new TransferReport();
    try {
      if (router == null) {
        writeDump(out);
        return 0;
      }
      awaitEmpty(router);
      if (isArchive()) {
        restoreArchive(router, report, out);
      } else {
        restoreDump(router, report, out);
      }
    } catch (IllegalStateException | ServerException refused) {
      if (report.keys() > 0) {
        print(report, out); // what is there already
      }
      throw new StartupException(
          "restore: "
              + reworded(String.valueOf(refused.getMessage()))
              + (report.keys() > 0 ? "; " + AGAIN : ""),
          refused);
    } catch (IOException damaged) {
      throw ArchiveCommand.failure("restore", damaged);
    } finally {
      done.countDown();
    }
    print(report, out);
    return report.isWhole() ? 0 : 1;
  }

  private static void print(TransferReport report, PrintWriter out) {
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    out.print(reworded(text.toString()));
    out.flush();
  }

  /** An import loads the keys, but its words would mislead the user of a restore. */
  static String reworded(String text) {
    return text.replace("nothing was imported", "nothing was restored")
        .replace("imported strings", "restored strings")
        .replaceAll("\\bthe import\\b", "the restore")
        .replaceAll("\\bthe file\\b", "the backup");
  }

  private void awaitEmpty(Endpoint router) throws StartupException {
    long patience = wait == null ? 0 : FlagValues.millis("--wait", wait) * 1_000_000L;
    long began = Clock.system().monotonicNanos();
    while (true) {
      try {
        checkEmpty(router);
        progress = () -> "verifying the backup";
        return;
      } catch (ServerException failed) {
        if (Clock.system().monotonicNanos() - began >= patience
            || !failed.error().matches("|(CLUSTERDOWN|LOADING|TRYAGAIN|BUSY) .*")) {
          throw failed;
        }
        progress = () -> "waiting for the cluster: " + failed.getMessage();
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private void checkUsage() throws StartupException {
    try {
      point.time();
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
    }
    if (source == null && !archive.config().has(ArchiveConfig.URL)) {
      throw new ParameterException(spec.commandLine(), "Missing required parameter: 'BACKUP'");
    }
    source = archive.url(source);
    if (dump != null && spec.commandLine().getParseResult().hasMatchedOption("--to")) {
      throw new ParameterException(spec.commandLine(), "give --to or --out, but not both");
    }
    if ((dump != null || point.isChosen())
        && !ObjectStores.isS3(source)
        && Files.isRegularFile(ObjectStores.path(source))) {
      throw new ParameterException(
          spec.commandLine(),
          source + " is a dump, which has one point only; these options need an archive");
    }
  }

  private static void checkEmpty(Endpoint router) throws StartupException {
    long there = router.keys();
    if (there > 0) {
      throw new StartupException(
          "restore: the cluster at "
              + router.place()
              + " holds "
              + there
              + " keys already; restore needs an empty cluster. To keep them, add a dump with"
              + " 'pontoon import --merge'; --out writes one from an archive. If they are from an"
              + " interrupted restore, "
              + AGAIN);
    }
  }

  /** A dump's usual suffix spares the listing, for which a reader of dumps may have no right. */
  private boolean isArchive() throws IOException, StartupException {
    if (point.isChosen() || !ObjectStores.isS3(source)) {
      return point.isChosen() || Files.isDirectory(ObjectStores.path(source));
    }
    try (ObjectStore store = archive.open(source)) {
      store.retryOutages(text -> progress = () -> text);
      return !source.endsWith(".rdb")
          && store.directories("").stream().anyMatch(name -> name.matches("v\\d+"));
    }
  }

  private void writeDump(PrintWriter out) throws IOException, StartupException {
    if (Files.exists(dump)) {
      throw new StartupException(
          "restore: " + dump + " already exists; name a new file with --out");
    }
    try (Scratch scratch = new Scratch(TempDirectory.choose(tempDirectory))) {
      long keys = replay(scratch, dump, out);
      out.println("wrote " + TransferReport.shown(keys) + " keys to " + dump + ", verified");
      out.flush();
    }
  }

  private long replay(Scratch scratch, Path file, PrintWriter out)
      throws IOException, StartupException {
    try (ObjectStore store = archive.open(source)) {
      store.retryOutages(text -> progress = () -> text);
      return ScratchTier.run(
          TempDirectory.choose(tempDirectory),
          MemoryFit.ofTool(),
          tier ->
              point.writeDump(
                  store,
                  archive.reader(),
                  scratch,
                  tier,
                  file,
                  text -> progress = () -> text,
                  out));
    }
  }

  private void restoreArchive(Endpoint router, TransferReport report, PrintWriter out)
      throws IOException, StartupException {
    try (Scratch scratch = new Scratch(TempDirectory.choose(tempDirectory))) {
      Path file = scratch.resolve("dump.rdb");
      out.println("the point has " + TransferReport.shown(replay(scratch, file, out)) + " keys");
      checkEmpty(router); // The replay may have taken minutes.
      load(file, BackupSummary.read(file), router, report, out);
    }
  }

  private void restoreDump(Endpoint router, TransferReport report, PrintWriter out)
      throws IOException, StartupException {
    try (S3Dump remote =
        ObjectStores.isS3(source) ? new S3Dump(source, archive.config(), System.getenv()) : null) {
      Path file = remote == null ? ObjectStores.path(source) : download(remote);
      if (!Files.exists(file)) {
        throw new IOException(source + ": no such file or archive; check the path");
      }
      BackupSummary summary = BackupSummary.read(file);
      out.println("the file is intact: " + summary);
      load(file, summary, router, report, out);
    }
  }

  private void load(
      Path file, BackupSummary summary, Endpoint router, TransferReport report, PrintWriter out)
      throws IOException {
    out.flush();
    progress = () -> "checking that the cluster can take the keys";
    TargetFit.require(file, router);
    OptionRestore config = new OptionRestore(summary.options(), router, out::println);
    if (summary.predatesOptions()) {
      out.println(NO_OPTIONS + (summary.lacksVersion() ? NO_VERSION : ""));
    }
    config.beforeKeys();
    FileImport reading = new FileImport(file, report);
    progress = () -> reworded(reading.progress());
    ImportOptions options =
        ImportOptions.of().withTempDirectory(TempDirectory.choose(tempDirectory));
    reading.run(new Destination(router, connections), options, line -> {});
    config.afterKeys(report.isWhole());
  }

  private Path download(S3Dump remote) throws IOException {
    progress = remote::progress;
    Path file = remote.download(TempDirectory.choose(tempDirectory));
    progress = () -> "verifying the backup";
    return file;
  }
}
