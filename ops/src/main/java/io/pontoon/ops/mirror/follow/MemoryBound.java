package io.pontoon.ops.mirror.follow;

import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.backup.ScratchTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The memory that a mirror's keys may take, and the errors when they need more.
 *
 * @param dataMax with a tier, the limit on all data, including cold values
 * @param tier null if all data stays in memory
 */
@NullMarked
public record MemoryBound(long bytes, long dataMax, @Nullable ScratchTier tier) {
  /** What a key takes in memory beyond its size in a snapshot, at least: its header and index. */
  private static final int KEY_OVERHEAD = 12;

  /** {@code dataMax} is 0 without tiering. Cold values go to unnamed files in the directory. */
  public static MemoryBound of(long bytes, long dataMax, Path directory) throws IOException {
    return new MemoryBound(bytes, dataMax, dataMax > 0 ? ScratchTier.open(directory, bytes) : null);
  }

  /** Fails unless these snapshots can be loaded beside the present data. */
  void checkBase(long residentBytes, long dataBytes, List<Manifest.Part> left) throws IOException {
    long more = left.stream().mapToLong(part -> part.size() + KEY_OVERHEAD * part.keys()).sum();
    check("the base needs at least", residentBytes + more, dataBytes + more);
  }

  void checkData(long residentBytes, long dataBytes) throws IOException {
    check("the data has grown to", residentBytes, dataBytes);
  }

  private void check(String what, long residentBytes, long dataBytes) throws IOException {
    if (tier == null && residentBytes > bytes) {
      throw exceeded(what, residentBytes);
    } else if (tier != null && tier.fixedBytes() > bytes) {
      throw exceeded("the data that cannot go cold takes", tier.fixedBytes());
    } else if (tier != null && dataBytes > dataMax) {
      throw ArchiveException.refused(
          String.format(
              Locale.ROOT,
              "%s %,d bytes, and tiering.data-max is %,d; raise it",
              what,
              dataBytes,
              dataMax));
    }
  }

  boolean needsSweep() {
    return tier != null && tier.needsSweep();
  }

  private IOException exceeded(String what, long needed) {
    return ArchiveException.refused(
        String.format(
            Locale.ROOT,
            "%s %,d bytes of memory, and the mirror may use %,d; give it more memory, at least 1.3"
                + " times the data, and raise memory.max if it is set%s",
            what,
            needed,
            bytes,
            tier == null ? ", or set tiering.data-max" : ""));
  }
}
