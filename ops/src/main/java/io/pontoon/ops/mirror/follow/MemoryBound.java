package io.pontoon.ops.mirror.follow;

import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Manifest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The memory that a mirror's keys may take, and the errors when they need more. */
@NullMarked
record MemoryBound(long bytes) {
  /** What a key takes in memory beyond its size in a snapshot, at least: its header and index. */
  private static final int KEY_OVERHEAD = 12;

  /** Fails unless these snapshots can be loaded beside {@code used} bytes. */
  void checkBase(long used, List<Manifest.Part> left) throws IOException {
    long needed =
        used + left.stream().mapToLong(part -> part.size() + KEY_OVERHEAD * part.keys()).sum();
    if (needed > bytes) {
      throw exceeded("the base needs at least", needed);
    }
  }

  void checkData(long used) throws IOException {
    if (used > bytes) {
      throw exceeded("the data has grown to", used);
    }
  }

  private IOException exceeded(String what, long needed) {
    return ArchiveException.refused(
        String.format(
            Locale.ROOT,
            "%s %,d bytes of memory, and the mirror may use %,d; give it more memory, at least 1.3"
                + " times the data, and raise memory.max if it is set",
            what,
            needed,
            bytes));
  }
}
