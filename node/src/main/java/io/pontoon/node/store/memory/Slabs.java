package io.pontoon.node.store.memory;

import static io.pontoon.node.store.memory.NativeMemory.PAGE;
import static io.pontoon.node.store.memory.SlabMemory.SLAB;
import static io.pontoon.node.store.memory.SlabMemory.SLABS_OF_CHUNK;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The small cells of a {@link CellArena}, in slabs of one size class each. An empty slab serves any
 * size again. A slab that is being evacuated gets no new cells, so it empties as its cells move.
 *
 * <p>A slab's state is kept on the heap, because headers at equal distances would compete for the
 * same few cache lines.
 */
@NullMarked
final class Slabs {
  private static final int UNIT_SHIFT = 3;
  private static final int CHUNK_UNITS_SHIFT = SlabMemory.CHUNK_SHIFT - UNIT_SHIFT;
  private static final long CHUNK_UNITS_MASK = (1L << CHUNK_UNITS_SHIFT) - 1;
  private static final int SLAB_UNITS_SHIFT = SlabMemory.SLAB_SHIFT - UNIT_SHIFT;
  private static final int SLAB_UNITS_MASK = (1 << SLAB_UNITS_SHIFT) - 1;
  private static final int NONE = -1;

  /**
   * The number of levels by which slabs are ranked for evacuation, according to how full they are.
   */
  private static final int RANKS = 32;

  final SlabMemory memory = new SlabMemory();

  // For each slab: its size class (NONE while idle), its cells in use, its cells ever used, its
  // first free cell plus one, and its neighbours among the slabs of its class that have room.
  private byte[] sizeClass = {};
  private char[] used = {};
  private char[] touched = {};
  private char[] firstFree = {};
  private int[] next = {};
  private int[] previous = {};
  private boolean[] isEvacuated = {};

  // For each size class: the first slab with room, and the number of slabs.
  private final int[] notFull = new int[SizeClasses.COUNT];
  private final int[] slabsOfClass = new int[SizeClasses.COUNT];

  private int evacuatedSlabs;
  private long usedBytes;

  /**
   * The bytes lost to rounding: the rest of each slab's last page, and one page for the last slab
   * of each class.
   */
  private long roundingBytes;

  Slabs() {
    Arrays.fill(notFull, NONE);
  }

  long address(long ref) {
    return memory.chunks[(int) (ref >>> CHUNK_UNITS_SHIFT)]
        + ((ref & CHUNK_UNITS_MASK) << UNIT_SHIFT);
  }

  int capacity(long ref) {
    return SizeClasses.bytes(sizeClass[slabOf(ref)]);
  }

  private static int slabOf(long ref) {
    return (int) (ref >>> SLAB_UNITS_SHIFT);
  }

  long usedBytes() {
    return usedBytes;
  }

  /** The resident bytes that a compaction can return to the system. */
  long reclaimableBytes() {
    return Math.max(0, memory.residentBytes() - usedBytes - roundingBytes);
  }

  boolean holds(long ref) {
    int slab = slabOf(ref);
    if (slab < SLABS_OF_CHUNK || slab >= memory.end() || sizeClass[slab] == NONE) {
      return false;
    }
    int units = SizeClasses.bytes(sizeClass[slab]) >>> UNIT_SHIFT;
    int within = (int) ref & SLAB_UNITS_MASK;
    return within % units == 0 && within / units < touched[slab];
  }

  long allocate(int wanted) {
    int slab = notFull[wanted];
    if (slab == NONE) {
      slab = open(wanted);
    }
    int bytes = SizeClasses.bytes(wanted);
    int cell;
    if (firstFree[slab] != 0) {
      cell = firstFree[slab] - 1;
      firstFree[slab] = (char) NativeMemory.getShort(memory.address(slab) + (long) cell * bytes);
    } else {
      cell = touched[slab]++;
      memory.touch(slab, (cell + 1) * bytes);
    }
    usedBytes += bytes;
    if (++used[slab] == SLAB / bytes) {
      unlink(slab);
    }
    return ((long) slab << SLAB_UNITS_SHIFT) + (((long) cell * bytes) >>> UNIT_SHIFT);
  }

  void free(long ref) {
    int slab = slabOf(ref);
    int bytes = SizeClasses.bytes(sizeClass[slab]);
    int cell = (((int) ref & SLAB_UNITS_MASK) << UNIT_SHIFT) / bytes;
    if (used[slab] == SLAB / bytes && !isEvacuated[slab]) {
      link(slab);
    }
    NativeMemory.putShort(address(ref), firstFree[slab]);
    firstFree[slab] = (char) (cell + 1);
    usedBytes -= bytes;
    if (--used[slab] == 0) {
      if (!isEvacuated[slab]) {
        unlink(slab);
      }
      close(slab);
    }
  }

  void clear() {
    for (int slab = SLABS_OF_CHUNK; slab < memory.end(); slab++) {
      if (sizeClass[slab] != NONE) {
        close(slab);
      }
    }
    Arrays.fill(notFull, NONE);
    usedBytes = 0;
  }

  boolean isEvacuated(long ref) {
    return isEvacuated[slabOf(ref)];
  }

  int evacuatedSlabs() {
    return evacuatedSlabs;
  }

  /**
   * Begins to evacuate the emptiest slabs of a size class. The free cells of the class add up to
   * some number of slabs, rounded up, and that many slabs are chosen. Their cells then fill the
   * holes in the remaining slabs, plus at most one new slab. Returns the number of slabs that were
   * examined.
   */
  int evacuateSparse(int ofClass) {
    int first = notFull[ofClass];
    if (first == NONE || (next[first] == NONE && used[first] == touched[first])) {
      return 0;
    }
    int perSlab = SLAB / SizeClasses.bytes(ofClass);
    int[] ofRank = new int[RANKS];
    int count = 0;
    long holes = 0;
    for (int slab = first; slab != NONE; slab = next[slab]) {
      ofRank[used[slab] * RANKS / perSlab]++;
      holes += perSlab - used[slab];
      count++;
    }
    long wanted = Math.ceilDiv(holes, perSlab);
    for (int rank = 0; rank < RANKS; rank++) {
      ofRank[rank] = (int) Math.min(ofRank[rank], wanted);
      wanted -= ofRank[rank];
    }
    for (int slab = first; slab != NONE; slab = next[slab]) {
      if (ofRank[used[slab] * RANKS / perSlab]-- > 0) {
        evacuate(slab);
      }
    }
    return count;
  }

  void evacuateAll() {
    for (int slab = SLABS_OF_CHUNK; slab < memory.end(); slab++) {
      if (sizeClass[slab] != NONE && !isEvacuated[slab]) {
        evacuate(slab);
      }
    }
  }

  private void evacuate(int slab) {
    if (hasRoom(slab)) {
      unlink(slab);
    }
    isEvacuated[slab] = true;
    evacuatedSlabs++;
  }

  /**
   * Ends the evacuation of a slab, if it is being evacuated. Then returns the slab's pages beyond
   * its last cell to the system. The result is true if any such page was resident, so that a system
   * call was needed.
   */
  boolean settle(int slab) {
    if (isEvacuated[slab]) {
      isEvacuated[slab] = false;
      evacuatedSlabs--;
      if (hasRoom(slab)) {
        link(slab);
      }
    }
    return memory.trim(
        slab, sizeClass[slab] == NONE ? 0 : touched[slab] * SizeClasses.bytes(sizeClass[slab]));
  }

  private boolean hasRoom(int slab) {
    return used[slab] < SLAB / SizeClasses.bytes(sizeClass[slab]);
  }

  private int open(int wanted) {
    int slab = memory.take();
    if (memory.end() > sizeClass.length) {
      grow();
    }
    sizeClass[slab] = (byte) wanted;
    used[slab] = 0;
    touched[slab] = 0;
    firstFree[slab] = 0;
    roundingBytes += roundingOf(wanted) + (slabsOfClass[wanted]++ == 0 ? PAGE : 0);
    link(slab);
    return slab;
  }

  private void close(int slab) {
    int its = sizeClass[slab];
    roundingBytes -= roundingOf(its) + (--slabsOfClass[its] == 0 ? PAGE : 0);
    evacuatedSlabs -= isEvacuated[slab] ? 1 : 0;
    isEvacuated[slab] = false;
    sizeClass[slab] = NONE;
    memory.give(slab);
  }

  private static int roundingOf(int ofClass) {
    return SLAB % SizeClasses.bytes(ofClass) % PAGE;
  }

  private void link(int slab) {
    int head = notFull[sizeClass[slab]];
    next[slab] = head;
    previous[slab] = NONE;
    if (head != NONE) {
      previous[head] = slab;
    }
    notFull[sizeClass[slab]] = slab;
  }

  /**
   * Unlinks a slab but keeps its {@link #next}, so that an iteration over the list can continue
   * from it.
   */
  private void unlink(int slab) {
    if (previous[slab] == NONE) {
      notFull[sizeClass[slab]] = next[slab];
    } else {
      next[previous[slab]] = next[slab];
    }
    if (next[slab] != NONE) {
      previous[next[slab]] = previous[slab];
    }
  }

  private void grow() {
    int before = sizeClass.length;
    int length = Math.max(memory.end(), before + before / 2);
    sizeClass = Arrays.copyOf(sizeClass, length);
    Arrays.fill(sizeClass, before, length, (byte) NONE);
    used = Arrays.copyOf(used, length);
    touched = Arrays.copyOf(touched, length);
    firstFree = Arrays.copyOf(firstFree, length);
    next = Arrays.copyOf(next, length);
    previous = Arrays.copyOf(previous, length);
    isEvacuated = Arrays.copyOf(isEvacuated, length);
  }
}
