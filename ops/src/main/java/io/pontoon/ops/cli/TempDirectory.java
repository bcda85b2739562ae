package io.pontoon.ops.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses where {@code import} and {@code restore} keep their temporary files. */
@NullMarked
final class TempDirectory {
  /** The end of the description of {@code --temp-dir}. */
  static final String DEFAULT =
      " (default: the system's temporary directory or, if that is not writable, the working"
          + " directory).";

  private TempDirectory() {}

  /**
   * Returns the directory that the user has named, or the default. A container's root file system
   * is often read-only, and then only its working directory is on a volume.
   */
  static Path choose(@Nullable Path named) {
    if (named != null) {
      return named;
    }
    Path system = Path.of(System.getProperty("java.io.tmpdir"));
    return Stream.of(system, Path.of("").toAbsolutePath())
        .filter(directory -> Files.isDirectory(directory) && Files.isWritable(directory))
        .findFirst()
        .orElse(system);
  }
}
