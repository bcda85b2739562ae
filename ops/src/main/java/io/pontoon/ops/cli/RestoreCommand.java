package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.backup.BackupSummary;
import io.pontoon.ops.backup.S3Dump;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.objectstore.ArchiveOptions;
import io.pontoon.ops.objectstore.ObjectStores;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.key.TransferReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon restore}: what a backup holds comes into an empty cluster. */
@Command(
    name = "restore",
    description = {
      "Restore a backup into an empty cluster with any number of nodes and groups.",
      "The file is verified first: nothing is written if it is damaged."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all keys that have not expired were restored",
      "1:the cluster is not empty, or rejected some keys; the output says which",
      "2:asked wrongly",
      "10:the file is damaged or cannot be read"
    })
final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "The backup: a file, or s3://bucket/name.")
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
          "Where downloads and a large stream's entries are buffered" + TempDirectory.DEFAULT)
  private Path tempDirectory;

  @Mixin private AccessOptions access;
  @Mixin private ArchiveOptions archive;

  private volatile Supplier<String> progress = () -> "verifying the file";

  @Override
  public Integer call() throws StartupException {
    CountRange.check("--connections", connections, 1, 64);
    Endpoint router = access.endpoint("--server", to);
    PrintWriter out = spec.commandLine().getOut();
    CountDownLatch done = new CountDownLatch(1);
    Thread.ofVirtual().start(() -> Progress.showUntil(done, () -> progress.get(), out));
    TransferReport report = new TransferReport();
    try (S3Dump remote =
        ObjectStores.isS3(source) ? new S3Dump(source, archive.config(), System.getenv()) : null) {
      long there = router.keys();
      if (there > 0) {
        throw new StartupException(
            "restore: the cluster at "
                + router.place()
                + " holds "
                + there
                + " keys already; restore needs an empty cluster ('pontoon import' adds keys)");
      }
      Path file = remote == null ? ObjectStores.path(source) : download(remote);
      out.println("the file is intact: " + BackupSummary.read(file));
      out.flush();
      FileImport reading = new FileImport(file, report);
      progress = reading::progress;
      ImportOptions options =
          ImportOptions.of().withTempDirectory(TempDirectory.choose(tempDirectory));
      reading.run(new Destination(router, connections), options, line -> {});
    } catch (IllegalStateException | ServerException refused) {
      if (report.keys() > 0) {
        report.print(out); // what is there already
      }
      throw new StartupException("restore: " + refused.getMessage(), refused);
    } catch (IOException damaged) {
      throw StartupException.storage("restore: " + ErrorText.of(damaged), damaged);
    } finally {
      done.countDown();
    }
    report.print(out);
    return report.isWhole() ? 0 : 1;
  }

  private Path download(S3Dump remote) throws IOException {
    progress = remote::progress;
    Path file = remote.download(TempDirectory.choose(tempDirectory));
    progress = () -> "verifying the file";
    return file;
  }
}
