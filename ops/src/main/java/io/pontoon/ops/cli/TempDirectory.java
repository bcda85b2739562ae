package io.pontoon.ops.cli;

import io.pontoon.common.env.DirectorySpace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses where the tools keep their temporary files. */
@NullMarked
final class TempDirectory {
  /** The end of the description of {@code --temp-dir}. */
  static final String DEFAULT =
      " (default: the system's temporary directory or, if that is in memory or not writable, the"
          + " working directory).";

  /** The beginning of that description, for a tool that loads groups. */
  static final String FOR_VALUES = "Where values that do not fit into memory are kept";

  private TempDirectory() {}

  /**
   * Returns the directory that the user has named, or the default. A container's root file system
   * is often read-only, and then only its working directory is on a volume.
   */
  static Path choose(@Nullable Path named) {
    return named != null ? named : best(usual());
  }

  /** As {@link #choose}, but prefers the directory that contains {@code path}. */
  static Path beside(Path path, @Nullable Path named) {
    Stream<Path> parent = Stream.ofNullable(path.toAbsolutePath().normalize().getParent());
    return named != null ? named : best(Stream.concat(parent, usual().stream()).toList());
  }

  private static List<Path> usual() {
    return List.of(
        Path.of(System.getProperty("java.io.tmpdir")),
        Path.of("").toAbsolutePath(),
        Path.of("/var/tmp"));
  }

  /** The first writable directory on a disk; otherwise the first writable one, or the first. */
  static Path best(List<Path> candidates) {
    List<Path> writable =
        candidates.stream()
            .filter(directory -> Files.isDirectory(directory) && Files.isWritable(directory))
            .toList();
    return Stream.of(
            writable.stream().filter(directory -> !DirectorySpace.isInMemory(directory)),
            writable.stream(),
            candidates.stream())
        .flatMap(directories -> directories)
        .findFirst()
        .orElseThrow();
  }
}
