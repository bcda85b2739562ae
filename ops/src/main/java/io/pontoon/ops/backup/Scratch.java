package io.pontoon.ops.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** A temporary directory that is deleted when it is closed, or the process is told to stop. */
@NullMarked
public final class Scratch implements AutoCloseable {
  private final Path directory;
  private final Thread onInterrupt = new Thread(this::discard);

  public Scratch(Path parent) throws IOException {
    directory = Files.createTempDirectory(parent, "pontoon-restore-");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
  }

  public Path resolve(String name) {
    return directory.resolve(name);
  }

  /** Deletes one file of the directory early, to free its space. */
  public void delete(String name) throws IOException {
    BackupDirectory.delete(resolve(name));
  }

  private void discard() {
    try {
      BackupDirectory.delete(directory);
    } catch (IOException stays) {
      // A leftover temporary file must not hide the command's own result.
    }
  }

  @Override
  public void close() {
    discard();
    Runtime.getRuntime().removeShutdownHook(onInterrupt);
  }
}
