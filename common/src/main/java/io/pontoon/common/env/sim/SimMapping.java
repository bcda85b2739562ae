package io.pontoon.common.env.sim;

import io.pontoon.common.env.FileMapping;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.NullMarked;

/**
 * A simulated file's copy in native memory. Closing overwrites it, so that a stale address reads
 * nothing plausible. What is written through its address does not reach the file.
 */
@NullMarked
final class SimMapping implements FileMapping {
  private static final byte CLOSED = (byte) 0xdb;

  private final DiskState disk;
  private final String path;

  /** The collector frees it, because a simulated process that is killed closes nothing. */
  private final MemorySegment memory;

  SimMapping(DiskState disk, String path, long size) {
    this.disk = disk;
    this.path = path;
    this.memory = Arena.ofAuto().allocate(size, Long.BYTES);
  }

  void written(long position, byte[] bytes, int from, int to) {
    int count = Math.clamp(memory.byteSize() - position, 0, to - from);
    if (count > 0) {
      MemorySegment.copy(bytes, from, memory, ValueLayout.JAVA_BYTE, position, count);
    }
  }

  void flip(long offset, int bit) {
    if (offset < memory.byteSize()) {
      byte before = memory.get(ValueLayout.JAVA_BYTE, offset);
      memory.set(ValueLayout.JAVA_BYTE, offset, (byte) (before ^ (1 << bit)));
    }
  }

  @Override
  public long address() {
    return memory.address();
  }

  @Override
  public void load(long offset, int length) throws IOException {
    disk.watcher.onLoad(path);
    if (disk.failReads) {
      throw new IOException("/sim/" + path + ": Input/output error at byte " + offset);
    }
  }

  @Override
  public void prefetch(long offset, long length) {}

  @Override
  public void close() {
    disk.watcher.onUnmap(path);
    memory.fill(CLOSED);
  }
}
