package io.pontoon.node.store.cold;

import io.pontoon.node.store.memory.ColdFiles;
import org.jspecify.annotations.NullMarked;

/** One file of {@link ColdValues}, and how much of it is in use. */
@NullMarked
final class ColdFile {
  final ColdFiles.File port;
  final int number;
  final long size;
  long writtenBytes = ColdFiles.MARGIN;

  /** The bytes of the values whose stubs are in the index. */
  long liveBytes;

  /** The number of stubs that have left the index, and that a snapshot has yet to write. */
  int heldStubs;

  boolean isSealed;

  ColdFile(ColdFiles.File port, int number, long size) {
    this.port = port;
    this.number = number;
    this.size = size;
  }

  long end() {
    return port.address() + writtenBytes;
  }

  long garbageBytes() {
    return writtenBytes - ColdFiles.MARGIN - liveBytes;
  }

  boolean isSparse() {
    return garbageBytes() > liveBytes;
  }

  void seal() {
    isSealed = true;
    port.seal();
  }
}
