package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeBytes;
import org.jspecify.annotations.NullMarked;

/**
 * The hashes of the blocks of one long cold value. With them, reading a part of the value loads and
 * verifies only that part.
 */
@NullMarked
final class BlockHashes {
  /** The blocks that are loaded together, while the next ones are prefetched. */
  static final int BLOCKS_OF_STEP = 64;

  private static final int BYTES_OF_STEP_OF_WORK = 8;

  private final ColdFile file;
  private final long address;
  private final int length;
  private final int blockBytes;
  private final long[] hashes;
  private final Effort effort;

  /** {@code source} is the address of a trusted copy of the value that is at {@code address}. */
  BlockHashes(ColdFile file, long address, long source, int length, int blockBytes, Effort effort) {
    this.file = file;
    this.address = address;
    this.length = length;
    this.blockBytes = blockBytes;
    this.effort = effort;
    hashes = new long[Math.ceilDiv(length, blockBytes)];
    for (int block = 0; block < hashes.length; block++) {
      hashes[block] = hash(source, block);
    }
  }

  private long hash(long value, int block) {
    int count = (int) (start(block + 1) - start(block));
    effort.report(count / BYTES_OF_STEP_OF_WORK);
    return KeyHash.of(value + start(block), count, block);
  }

  private long start(int block) {
    return Math.min(length, (long) block * blockBytes);
  }

  /** Waits until a range of the value is in memory, and throws if that differs from the value. */
  void load(int from, int count) {
    int end = Math.ceilDiv(from + count, blockBytes);
    for (int first = from / blockBytes; first < end; first += BLOCKS_OF_STEP) {
      int next = Math.min(end, first + BLOCKS_OF_STEP);
      long ahead = start(Math.min(end, next + BLOCKS_OF_STEP)) - start(next);
      if (ahead > 0) {
        file.port.prefetch(address + start(next), ahead);
      }
      file.port.load(address + start(first), (int) (start(next) - start(first)));
      for (int block = first; block < next; block++) {
        if (hash(address, block) != hashes[block]) {
          throw file.port.damaged(address + start(block));
        }
      }
    }
  }

  /**
   * A range of the value that keeps its file until it is released, and is verified as it is read.
   */
  NativeBytes lend(int from, int count) {
    file.lend();
    NativeBytes.Block block =
        new NativeBytes.Block(address) {
          @Override
          protected void load(long at, int bytes) {
            BlockHashes.this.load((int) (at - address), bytes);
          }

          @Override
          protected void free() {
            file.takeBack();
          }
        };
    return new NativeBytes(block, address + from, count);
  }
}
