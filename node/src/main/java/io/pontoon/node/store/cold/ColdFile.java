package io.pontoon.node.store.cold;

import io.pontoon.node.store.memory.ColdFiles;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** One file of {@link ColdValues}, and how much of it is in use. */
@NullMarked
final class ColdFile {
  final ColdFiles.File port;
  final int number;

  /** How many files its owner had created before it. Unlike its number, this is never reused. */
  final long serial;

  final long size;
  long writtenBytes = ColdFiles.MARGIN;

  /** The numbers of its extents; see {@link ColdPlaces}. */
  final int[] extents;

  /** Of the long values that were written to it, by their places. */
  final Map<Long, BlockHashes> longValues = new TreeMap<>();

  /** The bytes of the values whose stubs are in the index. */
  long liveBytes;

  /** The stubs that have left the index and that a snapshot has yet to write, plus its journals. */
  int heldStubs;

  boolean isSealed;

  /** Whether the sweep rewrites its values, so that it can be deleted. */
  boolean isCollected;

  /** Its owner, and each reply that reads from it. */
  private int users = 1;

  ColdFile(ColdFiles.File port, int number, long serial, long size) {
    this.port = port;
    this.number = number;
    this.serial = serial;
    this.size = size;
    this.extents = new int[ColdPlaces.extentsOf(size)];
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

  /** The part of the written bytes that is garbage. */
  double garbagePart() {
    return (double) garbageBytes() / Math.max(1, garbageBytes() + liveBytes);
  }

  void seal() {
    isSealed = true;
    port.seal();
  }

  /** Keeps the file until a call of {@link #takeBack}. */
  void lend() {
    users++;
  }

  void takeBack() {
    if (--users == 0) {
      port.delete();
    }
  }

  /** Deletes the file as soon as it is no longer lent. */
  void delete() {
    isSealed = true;
    takeBack();
  }
}
