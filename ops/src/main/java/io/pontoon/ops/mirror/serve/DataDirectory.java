package io.pontoon.ops.mirror.serve;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.ops.backup.BackupDirectory;
import io.pontoon.ops.disk.ScratchDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mirror's locked directory. No backlog or dump outlives the process, because a new mirror
 * begins a new history. Files with other names are never touched. Thread-safe.
 */
@NullMarked
final class DataDirectory implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);
  private static final String TEMP = "mirror-temp";
  private static final Pattern OWN = Pattern.compile("mirror-(backlog|dump)-[0-9]+");

  private final Path path;
  private final Disk disk;
  private final AtomicLong numbers = new AtomicLong();

  /** Takes over {@code disk}, which is the locked {@code path}, and deletes leftover files. */
  DataDirectory(Path path, Disk disk) throws IOException {
    this.path = path;
    this.disk = disk;
    clean();
    disk.directory(TEMP);
  }

  static DataDirectory lock(Path path) throws StartupException {
    try {
      return new DataDirectory(path, ScratchDisk.lock(path));
    } catch (Disk.DirectoryLockedException locked) {
      throw StartupException.storage(
          "data-dir: " + path + " is locked by another process; give each its own", locked);
    } catch (IOException failed) {
      throw StartupException.storage(
          "data-dir: cannot use " + path + ": " + ErrorText.of(failed), failed);
    }
  }

  private void clean() throws IOException {
    for (String name : disk.list()) {
      if (OWN.matcher(name).matches()) {
        disk.delete(name);
      }
    }
    BackupDirectory.delete(temp());
  }

  /** The directory for the state's downloads. */
  Path temp() {
    return path.resolve(TEMP);
  }

  OutputFile newBacklogFile() throws IOException {
    return create("mirror-backlog-");
  }

  OutputFile newDumpFile() throws IOException {
    return create("mirror-dump-");
  }

  private OutputFile create(String prefix) throws IOException {
    String name = prefix + numbers.incrementAndGet();
    return new OutputFile(path.resolve(name), disk.open(name));
  }

  void delete(Path file) {
    try {
      disk.delete(path.relativize(file).toString());
    } catch (IOException stays) {
      log.warn("cannot delete {}: {}", file, ErrorText.of(stays));
    }
  }

  long freeBytes() {
    return disk.freeBytes();
  }

  @Override
  public void close() {
    try (disk) {
      clean();
    } catch (IOException stays) {
      log.warn("cannot clean {}: {}; the next start does", path, ErrorText.of(stays));
    }
  }
}
