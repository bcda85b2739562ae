package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.ops.backup.BackupDirectory;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.process.Logging;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
      "Save a point-in-time backup of a cluster in one dump file on this machine.",
      "The cluster stays available. 'pontoon restore', Redis and Valkey read the file."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the backup was saved and verified",
      "1:the backup failed; the reason is printed, and no file is left",
      "2:asked wrongly",
      "10:the file cannot be written: the disk is full, for example"
    })
final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FILE",
      description =
          "The file to write; it must not exist. With -, standard output; with --keep, a"
              + " directory.")
  private Path file;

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

  @Mixin private AccessOptions access;

  @Override
  public Integer call() throws StartupException {
    Logging.toStandardError();
    try {
      if (keep != null) {
        CountRange.check("--keep", keep, 1, 100_000);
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

  private void save(Path to, PrintWriter messages) throws IOException, StartupException {
    BackupFile backup = new BackupFile(access.endpoint("--server", from), to, target());
    Thread discard = new Thread(backup::discard);
    Runtime.getRuntime().addShutdownHook(discard); // for Ctrl-C
    CountDownLatch done = new CountDownLatch(1);
    Thread.ofVirtual().start(() -> Progress.showUntil(done, backup::progress, messages));
    try {
      messages.println("saved: " + backup.save());
      backup.warnings().forEach(warning -> messages.println("note: " + warning));
      messages.flush();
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
