package io.pontoon.ops.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The free space that nodes need for their snapshots and deletions, and that others must leave. */
@NullMarked
@FunctionalInterface
public interface DiskReserve {
  DiskReserve NONE = _ -> 0;

  /** The reserve on the volume of this directory; 0 if no node uses that volume. */
  long bytesAt(Path directory);

  /** Whether so many more bytes in this directory would take a part of the reserve. */
  default boolean isTouchedBy(Path directory, long bytes) {
    long reserved = bytesAt(directory);
    return reserved > 0 && directory.toFile().getUsableSpace() - bytes < reserved;
  }

  /**
   * Called before each write.
   *
   * @throws IOException if the bytes do not fit beside the reserve
   */
  default void check(Path directory, long bytes) throws IOException {
    if (isTouchedBy(directory, bytes)) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "No space left in %s beside the %,d MiB that the node reserves on this volume; free"
                  + " space there, or use another volume",
              directory,
              bytesAt(directory) >> 20));
    }
  }
}
