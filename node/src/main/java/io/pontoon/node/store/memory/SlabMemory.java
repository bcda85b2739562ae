package io.pontoon.node.store.memory;

import static io.pontoon.node.store.memory.NativeMemory.PAGE;

import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Hands out slabs of 64 KiB from chunks of 4 MiB, and knows how many pages of each are resident. An
 * idle slab is warm while it has resident pages, and cold after they were returned to the system.
 */
@NullMarked
final class SlabMemory {
  static final int SLAB_SHIFT = 16;
  static final int SLAB = 1 << SLAB_SHIFT;
  static final int CHUNK_SHIFT = 22;
  static final int SLABS_OF_CHUNK = 1 << (CHUNK_SHIFT - SLAB_SHIFT);

  private static final long CHUNK = 1L << CHUNK_SHIFT;
  private static final int HUGE_PAGE = 2 << 20;
  private static final int SLABS_OF_HUGE_PAGE = HUGE_PAGE / SLAB;
  private static final int PAGES_OF_SLAB = SLAB / PAGE;

  /** The addresses of the chunks. Chunk 0 is unused, so that no reference is 0. */
  long[] chunks = new long[2];

  private int chunkCount = 1;

  // For each chunk: whether the kernel may give it huge pages, and how many of its slabs are cold.
  private boolean[] isHuge = new boolean[2];
  private byte[] coldSlabs = new byte[2];

  /** For each slab, the number of leading pages that may be resident. */
  private byte[] pages = {};

  private long residentPages;
  private final IntStack warm = new IntStack();
  private final IntStack cold = new IntStack();

  /**
   * The first slab that was never handed out. All slabs from this one to {@link #end} are unused.
   */
  private int fresh = SLABS_OF_CHUNK;

  /** Is told before a slab is taken that is not resident. */
  LongConsumer beforeGrowth = _ -> {};

  /** An exclusive upper bound on the slab numbers. */
  int end() {
    return chunkCount * SLABS_OF_CHUNK;
  }

  long address(int slab) {
    return chunks[slab / SLABS_OF_CHUNK] + ((long) (slab % SLABS_OF_CHUNK) << SLAB_SHIFT);
  }

  long residentBytes() {
    return residentPages * PAGE;
  }

  int warmSlabs() {
    return warm.size();
  }

  int take() {
    if (warm.size() > 0) {
      return warm.pop();
    }
    beforeGrowth.accept(SLAB);
    if (cold.size() > 0) {
      int slab = cold.pop();
      int chunk = slab / SLABS_OF_CHUNK;
      if (--coldSlabs[chunk] == 0 && mayBeHuge(chunk) && (chunk + 1) * SLABS_OF_CHUNK <= fresh) {
        useHugePages(chunk, true);
        countAsResident(chunk * SLABS_OF_CHUNK, SLABS_OF_CHUNK);
      }
      return slab;
    }
    if (fresh == end()) {
      addChunk();
    }
    if (isHuge[fresh / SLABS_OF_CHUNK] && fresh % SLABS_OF_HUGE_PAGE == 0) {
      countAsResident(fresh, SLABS_OF_HUGE_PAGE);
    }
    return fresh++;
  }

  /** Takes back a slab, which stays resident. */
  void give(int slab) {
    warm.push(slab);
  }

  /** Called before the first {@code bytes} of a slab are written. */
  void touch(int slab, int bytes) {
    int needed = Math.ceilDiv(bytes, PAGE);
    if (needed > pages[slab]) {
      residentPages += needed - pages[slab];
      pages[slab] = (byte) needed;
    }
  }

  /**
   * Returns the pages after the first {@code bytes} bytes of a slab to the system. The result is
   * false if none of them was resident.
   */
  boolean trim(int slab, int bytes) {
    int kept = Math.ceilDiv(bytes, PAGE);
    if (pages[slab] <= kept) {
      return false;
    }
    // Turn off huge pages for the chunk first. Otherwise the kernel would make the discarded pages
    // resident again.
    useHugePages(slab / SLABS_OF_CHUNK, false);
    NativeMemory.discard(address(slab) + (long) kept * PAGE, SLAB - (long) kept * PAGE);
    residentPages -= pages[slab] - kept;
    pages[slab] = (byte) kept;
    return true;
  }

  /** Returns the resident pages of one idle slab to the system. */
  void coolOne() {
    // A huge page also makes slabs resident that were never handed out. Mark those slabs as warm,
    // or their pages would never be returned to the system.
    while (fresh < end() && pages[fresh] > 0) {
      warm.push(fresh++);
    }
    int slab = warm.pop();
    trim(slab, 0);
    coldSlabs[slab / SLABS_OF_CHUNK]++;
    cold.push(slab);
  }

  void close() {
    for (int chunk = 1; chunk < chunkCount; chunk++) {
      NativeMemory.free(chunks[chunk]);
    }
    chunkCount = 1;
    residentPages = 0;
    // A later access then throws, instead of reading memory that may belong to another keyspace.
    chunks = new long[0];
  }

  /**
   * Whether a chunk may use huge pages. The first chunk may not, so that a keyspace with only a few
   * keys does not occupy an entire huge page.
   */
  private static boolean mayBeHuge(int chunk) {
    return chunk > 1;
  }

  private void useHugePages(int chunk, boolean huge) {
    if (isHuge[chunk] != huge) {
      isHuge[chunk] = huge;
      NativeMemory.useHugePages(chunks[chunk], CHUNK, huge);
    }
  }

  private void countAsResident(int first, int count) {
    for (int slab = first; slab < first + count; slab++) {
      touch(slab, PAGES_OF_SLAB * PAGE);
    }
  }

  private void addChunk() {
    if (chunkCount == chunks.length) {
      chunks = Arrays.copyOf(chunks, chunkCount * 2);
      isHuge = Arrays.copyOf(isHuge, chunks.length);
      coldSlabs = Arrays.copyOf(coldSlabs, chunks.length);
    }
    int chunk = chunkCount;
    chunks[chunk] = NativeMemory.allocateAligned(HUGE_PAGE, CHUNK);
    chunkCount++;
    isHuge[chunk] = mayBeHuge(chunk);
    NativeMemory.useHugePages(chunks[chunk], CHUNK, isHuge[chunk]);
    if (end() > pages.length) {
      pages = Arrays.copyOf(pages, chunks.length * SLABS_OF_CHUNK);
    }
  }
}
