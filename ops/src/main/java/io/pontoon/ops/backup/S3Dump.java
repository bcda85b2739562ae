package io.pontoon.ops.backup;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.S3Files;
import io.pontoon.ops.objectstore.S3Location;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A plain dump in S3, and its temporary copy on this machine. A dump is verified before it is
 * uploaded or restored, which needs all of it in a file.
 */
@NullMarked
public final class S3Dump implements AutoCloseable {
  private final S3Files files;
  private final String name;
  private final Thread onInterrupt = new Thread(this::discard);
  private volatile @Nullable Path staging;
  private volatile String progress = "waiting for the store";

  /** Creates the client without sending a request. */
  public S3Dump(String url, ArchiveConfig config, Map<String, String> environment)
      throws StartupException {
    S3Location location = S3Location.parse(url);
    int slash = location.path().lastIndexOf('/');
    String directory = location.path().substring(0, Math.max(0, slash));
    name = location.path().substring(slash + 1);
    files = new S3Files(new S3Location(location.bucket(), directory), config, environment);
    Runtime.getRuntime().addShutdownHook(onInterrupt);
  }

  public String url() {
    return files.store().url(name);
  }

  /** Whether the URL names an object. An archive's URL names only a prefix. */
  public boolean exists() throws StoreException {
    return !name.isEmpty() && files.exists(name);
  }

  /** The path of the temporary copy, in a new directory that only this user can read. */
  public Path stage(Path tempDirectory) throws IOException {
    Path directory = Files.createTempDirectory(tempDirectory, "pontoon-dump-");
    staging = directory;
    return directory.resolve("dump.rdb");
  }

  public void upload(Path staged) throws IOException {
    files.upload(staged, name, (bytes, total) -> note("uploaded", bytes, total));
  }

  /** Returns the temporary copy, which {@link #close} deletes. */
  public Path download(Path tempDirectory) throws IOException {
    Path staged = stage(tempDirectory);
    files.store().retryOutages(text -> progress = text);
    files.download(name, staged, (bytes, total) -> note("downloaded", bytes, total));
    return staged;
  }

  /** Deletes the older backups in the same S3 directory, as {@link BackupDirectory#prune} does. */
  public void prune(int keep) throws StoreException {
    ObjectStore store = files.store();
    List<String> names =
        store.listAll(BackupDirectory.PREFIX).stream().map(ObjectStore.Entry::name).toList();
    for (String old : BackupDirectory.obsolete(names, name, keep)) {
      store.delete(old);
    }
  }

  /** The progress of the copy, as text for users. Thread-safe. */
  public String progress() {
    return progress;
  }

  private void note(String verb, long bytes, long total) {
    progress =
        "%s %s of %s bytes"
            .formatted(verb, TransferReport.shown(bytes), TransferReport.shown(total));
  }

  private void discard() {
    Path directory = staging;
    try {
      if (directory != null) {
        BackupDirectory.delete(directory);
      }
    } catch (IOException stays) {
      // A leftover temporary file must not hide the command's own result.
    }
  }

  @Override
  public void close() {
    discard();
    files.close();
    Runtime.getRuntime().removeShutdownHook(onInterrupt);
  }
}
