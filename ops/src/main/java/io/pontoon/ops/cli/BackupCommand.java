package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.ops.backup.BackupDirectory;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.backup.S3Dump;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.objectstore.ArchiveOptions;
import io.pontoon.ops.objectstore.ObjectStores;
import io.pontoon.ops.objectstore.S3Location;
import io.pontoon.ops.process.Logging;
import io.pontoon.ops.process.MemoryFit;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon backup}: all keys of a cluster, as they are at one moment, in one file. */
@Command(
    name = "backup",
    description = {
      "Save a point-in-time backup of a cluster in one dump file, on this machine or in S3.",
      "The cluster stays available. 'pontoon restore', Redis and Valkey read the file."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the backup was saved and verified",
      "1:the backup failed; the reason is printed, and no file is left",
      "2:asked wrongly",
      "10:the file cannot be written: the disk is full or the store refuses it, for example"
    })
final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FILE",
      description =
          "The file or s3://bucket/name to write; it must not exist. With -, standard output;"
              + " with --keep, a directory or prefix.")
  private String destination;

  @Option(
      names = {"--server", "--from"},
      paramLabel = "SERVER",
      defaultValue = ServerUrl.DEFAULT,
      description = AccessOptions.SERVER + " Default: ${DEFAULT-VALUE}.")
  private String from;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "Name the backup by its time, and afterwards delete all but the newest N.")
  private Integer keep;

  @Option(
      names = "--for",
      paramLabel = "SERVER-VERSION",
      description =
          "Write the file for this server, such as redis-8.8 or valkey-9.1. Needed only for data"
              + " that servers encode differently; the output says when there is some.")
  private String server;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          TempDirectory.FOR_VALUES
              + " (default: beside FILE), and where a dump for S3 is written and verified first"
              + TempDirectory.DEFAULT)
  private Path tempDirectory;

  @Mixin private AccessOptions access;
  @Mixin private ArchiveOptions archive;

  @Override
  public Integer call() throws StartupException {
    Logging.toStandardError();
    if (keep != null) {
      CountRange.check("--keep", keep, 1, 100_000);
    }
    try {
      if (ObjectStores.isS3(destination)) {
        upload();
        return 0;
      }
      Path file = ObjectStores.path(destination);
      if (keep != null) {
        BackupDirectory backups = new BackupDirectory(file, keep);
        Path newest = backups.fileAt(Instant.ofEpochMilli(Clock.system().wallMillis()));
        save(newest, spec.commandLine().getOut());
        backups.prune(newest);
      } else if (file.toString().equals("-")) {
        stream();
      } else {
        save(file, spec.commandLine().getOut());
      }
      return 0;
    } catch (IllegalStateException | ServerException refused) {
      throw new StartupException("backup: " + refused.getMessage(), refused);
    } catch (IOException failed) {
      throw StartupException.storage("backup: " + ErrorText.of(failed), failed);
    }
  }

  private RdbTarget target() {
    try {
      return server == null ? RdbTarget.DEFAULT : RdbTarget.parse(server);
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), "--for: " + invalid.getMessage(), invalid);
    }
  }

  private void upload() throws IOException, StartupException {
    Instant now = Instant.ofEpochMilli(Clock.system().wallMillis());
    boolean isPrefix = destination.endsWith("/") || S3Location.parse(destination).path().isEmpty();
    if (isPrefix && keep == null) {
      throw new ParameterException(
          spec.commandLine(), "name the object, as in s3://bucket/dump.rdb, or pass --keep");
    }
    String url = keep == null ? destination : destination + "/" + BackupDirectory.nameAt(now);
    PrintWriter out = spec.commandLine().getOut();
    CountDownLatch done = new CountDownLatch(1);
    try (S3Dump dump = new S3Dump(url, archive.config(), System.getenv())) {
      if (dump.exists()) {
        throw new StartupException("backup: " + dump.url() + " is there already");
      }
      Path staged = dump.stage(TempDirectory.choose(tempDirectory));
      List<String> report = write(staged, out);
      Thread.ofVirtual().start(() -> Progress.showUntil(done, dump::progress, out));
      dump.upload(staged);
      done.countDown();
      report.forEach(out::println);
      out.println("uploaded to " + dump.url());
      out.flush();
      if (keep != null) {
        dump.prune(keep);
      }
    } finally {
      done.countDown();
    }
  }

  private void save(Path to, PrintWriter messages) throws IOException, StartupException {
    write(to, messages).forEach(messages::println);
    messages.flush();
  }

  /** Returns the lines that report the result. */
  private List<String> write(Path to, PrintWriter messages) throws IOException, StartupException {
    BackupFile backup =
        new BackupFile(access.endpoint("--server", from), to, target())
            .spillingTo(TempDirectory.beside(to, tempDirectory), MemoryFit.ofTool());
    Thread discard = new Thread(backup::discard);
    Runtime.getRuntime().addShutdownHook(discard); // for Ctrl-C
    CountDownLatch done = new CountDownLatch(1);
    Thread.ofVirtual().start(() -> Progress.showUntil(done, backup::progress, messages));
    try {
      List<String> report = new ArrayList<>(List.of("saved: " + backup.save()));
      backup.warnings().forEach(warning -> report.add("note: " + warning));
      return report;
    } finally {
      done.countDown();
      Runtime.getRuntime().removeShutdownHook(discard);
    }
  }

  /** By way of a file in the working directory: only what was read again is handed on. */
  private void stream() throws IOException, StartupException {
    Path staged = Path.of("pontoon-backup-" + UUID.randomUUID() + ".rdb");
    staged.toFile().deleteOnExit();
    try (OutputStream out = new FileOutputStream(FileDescriptor.out)) {
      save(staged, spec.commandLine().getErr());
      Files.copy(staged, out);
    }
  }
}
