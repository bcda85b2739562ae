package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.ColdReadError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold the cold values of one arena, and the counts of its entries. It has the same
 * owner and lifetime as that arena. Cells are given by their addresses.
 */
@NullMarked
public final class ColdValues {
  /** Larger files would need fewer mappings, but would be rewritten in larger units. */
  private static final long FILE_BYTES_MAX = 256 << 20;

  /** The progress that a load reports, about the time of one disk read. */
  private static final long STEPS_OF_LOAD = 20_000;

  /** The pause that is announced before waiting for the disk, about two seconds. */
  private static final long STEPS_OF_CATCH_UP = 40_000_000;

  private final ColdTier tier;
  private final Effort effort;
  private final int valueBytesMin;
  private final int movableTypes;

  /** Indexed by the files' numbers; a deleted file's number is used again. */
  private final List<@Nullable ColdFile> files = new ArrayList<>(0);

  private @Nullable ColdFile open;
  private @Nullable ReadAhead readAhead;
  private LongConsumer loadListener = _ -> {};
  private int cycle = 1;
  private long entries;
  private long stubs;
  private long coldBytes;
  private long savedBytes;
  private long movableBytes;

  /** {@code movableTypes} has a bit for the code of each type whose values may go cold. */
  public ColdValues(ColdTier tier, Effort effort, int movableTypes) {
    this.tier = tier;
    this.effort = effort;
    this.valueBytesMin = tier.valueBytesMin();
    this.movableTypes = movableTypes;
  }

  /** Sets who is told of each stub whose value is about to be read from its file. */
  public void onLoad(LongConsumer listener) {
    loadListener = listener;
  }

  /** Whether a cell holds a value that may go cold. */
  public boolean isMovable(long cell) {
    int length = Cell.valueLength(cell);
    return length >= valueBytesMin
        && length <= ColdTier.VALUE_BYTES_MAX
        && !Cell.isStub(cell)
        && (movableTypes & (1 << Cell.type(cell))) != 0;
  }

  /**
   * Counts a cell that enters the index ({@code sign} 1) or leaves it (-1). Returns the change of
   * {@link #savedBytes}.
   */
  public long count(long cell, int sign) {
    entries += sign;
    long length = (long) sign * Cell.valueLength(cell);
    if (!Cell.isStub(cell)) {
      movableBytes += isMovable(cell) ? length : 0;
      return 0;
    }
    long saved = sign * savedBy(cell);
    stubs += sign;
    coldBytes += length;
    savedBytes += saved;
    fileOf(cell).liveBytes += length;
    return saved;
  }

  /** How much smaller a stub is than the cell of its value. */
  public static long savedBy(long stub) {
    return CellArena.capacityFor(Cell.size(stub)) - CellArena.capacityFor(Stub.size(stub));
  }

  /** Keeps a stub's file for a snapshot ({@code sign} 1), or releases it (-1). */
  public void hold(long stub, int sign) {
    fileOf(stub).heldStubs += sign;
  }

  private ColdFile fileOf(long stub) {
    return Objects.requireNonNull(files.get(Stub.file(Stub.body(stub))), "a stub without its file");
  }

  /**
   * The address of a stub's value, which is valid until the next safe point. It spends no
   * replicated work.
   *
   * @throws ColdReadError if the value cannot be read, or differs from what was written
   */
  public long load(long stub) {
    long body = Stub.body(stub);
    if (Stub.verified(body) != cycle) {
      verify(stub, body);
    }
    return Stub.address(body);
  }

  private void verify(long stub, long body) {
    ColdFile file = fileOf(stub);
    long address = Stub.address(body);
    int length = Cell.valueLength(stub);
    if (readAhead == null) {
      readAhead = new ReadAhead();
    }
    effort.report(STEPS_OF_LOAD);
    readAhead.loading(file, address, length);
    loadListener.accept(stub);
    file.port.load(address, length);
    if (Digest.contentHash(stub, address) != Stub.hash(body)) {
      throw file.port.damaged(address);
    }
    Stub.verified(body, cycle);
  }

  /** Makes the next {@link #load} of each value verify it again, since the cache may drop it. */
  public void nextCycle() {
    cycle = cycle == -1 ? 1 : cycle + 1;
  }

  /** Starts reading a stub's value, without waiting for it. */
  public void prefetch(long stub) {
    fileOf(stub).port.prefetch(Stub.address(Stub.body(stub)), Cell.valueLength(stub));
  }

  /**
   * Appends bytes to the file {@link #openFile}. Returns their address there, or 0 if the disk does
   * not take them.
   */
  public long append(long from, int count) {
    awaitDisk();
    ColdFile file = open;
    if (file == null || file.isSealed || file.writtenBytes + count + ColdFiles.MARGIN > file.size) {
      if (file != null && !file.isSealed) {
        file.seal();
      }
      long usual = Math.clamp(coldBytes / 4, tier.fileBytesMin(), FILE_BYTES_MAX);
      long size = Math.max(usual, count + 2L * ColdFiles.MARGIN);
      ColdFiles.File created = tier.files().create(size, false);
      if (created == null) {
        return 0;
      }
      file = add(created, size);
      open = file;
    }
    long address = file.end();
    if (!file.port.write(from, address, count)) {
      return 0;
    }
    file.writtenBytes += count;
    return address;
  }

  /** The number of the file that the last {@link #append} has written to. */
  public int openFile() {
    return Objects.requireNonNull(open).number;
  }

  /** Creates a file for overflowing cells; returns null if the disk does not take it. */
  public ColdFiles.@Nullable File createOverflow(long bytes) {
    awaitDisk();
    return tier.files().create(bytes, true);
  }

  /** Takes over a file of overflowing cells, and returns its number. */
  public int adopt(ColdFiles.File port, long size) {
    ColdFile file = add(port, size);
    file.writtenBytes = size;
    file.seal();
    return file.number;
  }

  private void awaitDisk() {
    if (tier.files().isBehind()) {
      effort.announce(STEPS_OF_CATCH_UP);
      tier.files().catchUp();
    }
  }

  private ColdFile add(ColdFiles.File port, long size) {
    int number = files.indexOf(null);
    if (number < 0) {
      number = files.size();
      files.add(null);
    }
    ColdFile file = new ColdFile(port, number, size);
    files.set(number, file);
    return file;
  }

  /** Whether a stub's value should be rewritten, so that its file can be deleted. */
  public boolean isInSparseFile(long stub) {
    ColdFile file = fileOf(stub);
    return file.isSealed && file.isSparse();
  }

  /** The garbage in the files that still have values to rewrite. */
  public long collectableBytes() {
    long bytes = 0;
    for (ColdFile file : files) {
      if (file != null && file.isSealed && file.isSparse() && file.liveBytes > 0) {
        bytes += file.garbageBytes();
      }
    }
    return bytes;
  }

  /** Deletes the files without stubs. Call it only at a safe point, with no undo journal open. */
  public void deleteUnusedFiles() {
    for (int number = 0; number < files.size(); number++) {
      ColdFile file = files.get(number);
      if (file == null) {
        continue;
      }
      if (file.liveBytes == 0 && file.heldStubs == 0) {
        file.isSealed = true;
        file.port.delete();
        files.set(number, null);
      } else if (!file.isSealed && file.isSparse() && file.garbageBytes() >= tier.fileBytesMin()) {
        file.seal();
      }
    }
  }

  /** Deletes all files. No stub may be used afterwards. */
  public void close() {
    files.stream().filter(Objects::nonNull).forEach(file -> file.port.delete());
    files.clear();
  }

  /** The number of keys and pages, hot or cold. */
  public long entries() {
    return entries;
  }

  public long stubs() {
    return stubs;
  }

  /** The total length of the cold values. */
  public long coldBytes() {
    return coldBytes;
  }

  /** How much more memory the cells would take if no value were cold. */
  public long savedBytes() {
    return savedBytes;
  }

  /** The total length of the hot values that may go cold. */
  public long movableBytes() {
    return movableBytes;
  }

  /** The live bytes that are recorded for a file, for the structural check; -1 if it is absent. */
  public long liveBytes(int number) {
    ColdFile file = number < files.size() ? files.get(number) : null;
    return file == null ? -1 : file.liveBytes;
  }
}
