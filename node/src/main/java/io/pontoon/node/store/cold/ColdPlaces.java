package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Stub;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Translates between positions in a keyspace's files and the short <em>places</em> that stubs hold.
 * A place is the number of a 1 MiB extent and an offset in it, so a keyspace can have a terabyte of
 * files, whether they are few or many. A value may continue beyond its extent.
 */
@NullMarked
final class ColdPlaces {
  private static final int EXTENT_SHIFT = 20;
  private static final long OFFSET_MASK = (1L << EXTENT_SHIFT) - 1;

  /** An eighth is left for the files of a running command, which get their extents afterwards. */
  private static final int USED_MAX = (1 << (Stub.PLACE_BITS - EXTENT_SHIFT)) / 8 * 7;

  private record Extent(ColdFile file, long address) {}

  private final List<@Nullable Extent> extents = new ArrayList<>(0);
  private final BitSet used = new BitSet(0);
  private int usedCount;

  static int extentsOf(long fileBytes) {
    return (int) (fileBytes >>> EXTENT_SHIFT) + 1;
  }

  boolean hasRoom(long fileBytes) {
    return usedCount + extentsOf(fileBytes) <= USED_MAX;
  }

  void add(ColdFile file) {
    int number = -1;
    for (int i = 0; i < file.extents.length; i++) {
      number = used.nextClearBit(number + 1);
      used.set(number);
      if (number == extents.size()) {
        extents.add(null);
      }
      extents.set(number, new Extent(file, file.port.address() + ((long) i << EXTENT_SHIFT)));
      file.extents[i] = number;
    }
    usedCount += file.extents.length;
  }

  void remove(ColdFile file) {
    for (int number : file.extents) {
      used.clear(number);
      extents.set(number, null);
    }
    usedCount -= file.extents.length;
  }

  long placeOf(ColdFile file, long address) {
    long offset = address - file.port.address();
    long number = file.extents[(int) (offset >>> EXTENT_SHIFT)];
    return (number << EXTENT_SHIFT) | (offset & OFFSET_MASK);
  }

  ColdFile file(long place) {
    return extent(place).file;
  }

  long address(long place) {
    return extent(place).address + (place & OFFSET_MASK);
  }

  private Extent extent(long place) {
    Extent extent = extents.get((int) (place >>> EXTENT_SHIFT));
    return Objects.requireNonNull(extent, "a stub without its file");
  }
}
