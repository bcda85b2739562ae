package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.store.memory.MappedCells;
import io.pontoon.node.store.memory.NativeBytes;
import java.util.ArrayList;
import java.util.Comparator;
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

  /** The size of one write, between which a writer waits for the disk. */
  private static final int WRITE_BYTES_MAX = 256 << 10;

  /** The part of garbage from which a file is collected while the disk is short. */
  private static final double SHORT_DISK_GARBAGE = 0.25;

  /** While the disk is short, rewriting all values would take so many walks. */
  private static final int SHORT_DISK_WALKS = 8;

  private final ColdTier tier;
  private final Effort effort;
  private final int valueBytesMin;
  private final int longValueBytes;
  private final int blockBytes;
  private final int movableTypes;
  private final ColdPlaces places = new ColdPlaces();
  private final VerifiedPlaces verified = new VerifiedPlaces();
  private final MappedCells mapped = new MappedCells(this::createMapped);
  private final LongConsumer awaitRoom;

  /** Indexed by the files' numbers; a deleted file's number is used again. */
  private final List<@Nullable ColdFile> files = new ArrayList<>(0);

  private @Nullable ColdFile open;
  private @Nullable ReadAhead readAhead;
  private LongConsumer loadListener = _ -> {};
  private int cycle;
  private long createdFiles;
  private long entries;
  private long stubs;
  private long coldBytes;
  private long savedBytes;
  private long movableBytes;

  /**
   * {@code movableTypes} has a bit for the code of each type whose values may go cold. {@code
   * awaitRoom} is called with the size of each long cell, which goes to memory if it gets no file.
   */
  public ColdValues(ColdTier tier, Effort effort, int movableTypes, LongConsumer awaitRoom) {
    this.awaitRoom = awaitRoom;
    this.tier = tier;
    this.effort = effort;
    this.valueBytesMin = tier.valueBytesMin();
    this.longValueBytes = tier.longValueBytes();
    this.blockBytes = longValueBytes / BlockHashes.BLOCKS_OF_STEP;
    this.movableTypes = movableTypes;
  }

  /** Sets who is told of each stub whose value is about to be read from its file. */
  public void onLoad(LongConsumer listener) {
    loadListener = listener;
  }

  /** Whether a cell holds a value that may go cold. */
  public boolean isMovable(long cell) {
    return Cell.valueLength(cell) >= valueBytesMin
        && !Cell.isStub(cell)
        && (movableTypes & (1 << Cell.type(cell))) != 0;
  }

  /** Whether a value of this length is verified in blocks, and is changed in a mapped file. */
  public boolean isLong(int length) {
    return length >= longValueBytes;
  }

  /** Whether the copy of a cold value must be in a file, because it would go cold again at once. */
  public boolean staysInFile(int length) {
    return isLong(length) && !tier.keepsHot(length);
  }

  /**
   * Counts an entry that enters the index ({@code sign} 1) or leaves it (-1). Returns the change of
   * {@link #savedBytes}.
   */
  public long count(long entry, long cell, int sign) {
    entries += sign;
    if (!Cell.isStub(cell)) {
      if (CellArena.isMapped(entry)) {
        mapped.count(entry, sign);
      } else if (isMovable(cell)) {
        movableBytes += sign * movableBy(cell);
      }
      return 0;
    }
    long length = (long) sign * Cell.valueLength(cell);
    long saved = sign * savedBy(cell);
    stubs += sign;
    coldBytes += length;
    savedBytes += saved;
    fileOf(cell).liveBytes += length;
    return saved;
  }

  /** What a movable cell adds to {@link #movableBytes}. */
  public static long movableBy(long cell) {
    return Math.max(1, savedBy(cell));
  }

  /** How much smaller a stub is than the cell of its value. */
  public static long savedBy(long stub) {
    return CellArena.capacityFor(Cell.size(stub)) - CellArena.capacityFor(Stub.size(stub));
  }

  /** Keeps a stub's file for a snapshot ({@code sign} 1), or releases it (-1). */
  public void hold(long stub, int sign) {
    fileOf(stub).heldStubs += sign;
  }

  long createdFiles() {
    return createdFiles;
  }

  ColdFile fileOf(long stub) {
    return places.file(Stub.place(Stub.body(stub)));
  }

  /** The number of a stub's file, for checks. */
  public int fileNumber(long stub) {
    return fileOf(stub).number;
  }

  /**
   * The address of a stub's value, which is valid until the next safe point. It spends no
   * replicated work.
   *
   * @throws ColdReadError if the value cannot be read, or differs from what was written
   */
  public long load(long stub) {
    long place = Stub.place(Stub.body(stub));
    if (!verified.contains(place)) {
      verify(stub, place);
      verified.add(place);
    }
    return places.address(place);
  }

  /** As {@link #load(long)}, if only so many bytes from {@code from} on will be read. */
  public long load(long stub, int from, int count) {
    long place = Stub.place(Stub.body(stub));
    if (!isLong(Cell.valueLength(stub)) || verified.contains(place)) {
      return load(stub);
    }
    ColdFile file = places.file(place);
    long address = places.address(place);
    int blockEnd = Math.min(from - from % blockBytes + blockBytes, Cell.valueLength(stub));
    boolean isInBlock = from + count <= blockEnd;
    // A block is known by the place of its last byte, which is no value's place.
    long block = places.placeOf(file, address + blockEnd - 1);
    if (!isInBlock || !verified.contains(block)) {
      loading(file, address + from, count);
      blocksAt(place).load(from, count);
      if (isInBlock && count > 0) {
        verified.add(block);
      }
    }
    return address;
  }

  /** A range of a long cold value, without a copy. The caller must release it. */
  public NativeBytes lend(long stub, int from, int count) {
    return blocksAt(Stub.place(Stub.body(stub))).lend(from, count);
  }

  private BlockHashes blocksAt(long place) {
    return Objects.requireNonNull(places.file(place).longValues.get(place), "no block hashes");
  }

  private void verify(long stub, long place) {
    ColdFile file = places.file(place);
    long body = Stub.body(stub);
    long address = places.address(place);
    int length = Cell.valueLength(stub);
    loading(file, address, Math.min(length, longValueBytes));
    loadListener.accept(stub);
    if (isLong(length)) {
      blocksAt(place).load(0, length);
      return;
    }
    file.port.load(address, length);
    if (Digest.contentHash(stub, address) != Stub.hash(body)) {
      throw file.port.damaged(address);
    }
  }

  private void loading(ColdFile file, long address, int length) {
    if (readAhead == null) {
      readAhead = new ReadAhead();
    }
    effort.report(STEPS_OF_LOAD);
    readAhead.loading(file, address, length);
  }

  /** Makes the next {@link #load} of each value verify it again, since the cache may drop it. */
  public void nextCycle() {
    verified.nextCycle();
    cycle++;
  }

  /** A number that changes with each {@link #nextCycle}, and so with each batch of commands. */
  public int cycle() {
    return cycle;
  }

  /** The address of a stub's value, which may be read only after a load. */
  long address(long stub) {
    return places.address(Stub.place(Stub.body(stub)));
  }

  /** As {@link #load(long)}, for a value in a range of its file that has just been loaded. */
  long verifyLoaded(long stub) {
    if (isLong(Cell.valueLength(stub))) {
      return load(stub);
    }
    effort.report(Cell.valueLength(stub));
    long address = address(stub);
    if (Digest.contentHash(stub, address) != Stub.hash(Stub.body(stub))) {
      throw fileOf(stub).port.damaged(address);
    }
    return address;
  }

  /** Starts reading a stub's value, without waiting for it. Of a long one little may be needed. */
  public void prefetch(long stub) {
    long place = Stub.place(Stub.body(stub));
    int length = Cell.valueLength(stub);
    if (!isLong(length) || Cell.type(stub) != ValueType.STRING.code) {
      places.file(place).port.prefetch(places.address(place), Math.min(length, longValueBytes));
    }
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
      ColdFiles.File created = places.hasRoom(size) ? tier.files().create(size, false) : null;
      if (created == null) {
        return 0;
      }
      file = add(created, size);
      open = file;
    }
    long address = file.end();
    for (int done = 0; done < count; ) {
      int bytes = Math.min(count - done, WRITE_BYTES_MAX);
      if (done > 0) {
        awaitDisk();
      }
      if (!file.port.write(from + done, address + done, bytes)) {
        return 0;
      }
      effort.report(bytes / 2);
      file.writtenBytes += bytes;
      done += bytes;
    }
    return address;
  }

  /** The number of the file that the last {@link #append} has written to. */
  public int openFile() {
    return Objects.requireNonNull(open).number;
  }

  /**
   * Returns the place, for a stub, of a value that has been stored in a file.
   *
   * @param source the address of the value that was stored
   */
  public long place(int fileNumber, long address, long source, int length) {
    ColdFile file = Objects.requireNonNull(files.get(fileNumber));
    long place = places.placeOf(file, address);
    if (isLong(length)) {
      file.longValues.put(
          place, new BlockHashes(file, address, source, length, blockBytes, effort));
    }
    return place;
  }

  /** Creates a file for overflowing cells; returns null if the disk does not take it. */
  public ColdFiles.@Nullable File createOverflow(long bytes) {
    awaitDisk();
    return places.hasRoom(bytes) ? tier.files().create(bytes, true) : null;
  }

  private ColdFiles.@Nullable File createMapped(long bytes) {
    awaitRoom.accept(bytes);
    return createOverflow(bytes);
  }

  /** The long cells that are being written in files. They are not counted as stubs. */
  public MappedCells mapped() {
    return mapped;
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
    ColdFile file = new ColdFile(port, number, createdFiles++, size);
    files.set(number, file);
    places.add(file);
    return file;
  }

  /** Whether a stub's value should be rewritten, so that its file can be deleted. */
  public boolean isInSparseFile(long stub) {
    return fileOf(stub).isCollected;
  }

  /**
   * Chooses the files whose garbage is collected. They are freed only when a whole walk has
   * rewritten their values, so a short disk has room for only a few at a time. It also tolerates
   * less garbage, and has no room for copies of the values in held files.
   */
  public void chooseSparseFiles() {
    boolean isDiskShort = !files.isEmpty() && tier.isDiskShort();
    List<ColdFile> candidates = new ArrayList<>(0);
    for (ColdFile file : files) {
      if (file == null) {
        continue;
      }
      boolean hasValues = file.isSealed && file.liveBytes > 0;
      file.isCollected = hasValues && !isDiskShort && file.isSparse();
      if (hasValues
          && isDiskShort
          && file.heldStubs == 0
          && file.garbagePart() > SHORT_DISK_GARBAGE) {
        candidates.add(file);
      }
    }
    candidates.sort(Comparator.comparingDouble(ColdFile::garbagePart).reversed());
    long rewritten = 0;
    for (ColdFile file : candidates) {
      file.isCollected =
          rewritten == 0 || rewritten + file.liveBytes <= coldBytes / SHORT_DISK_WALKS;
      rewritten += file.liveBytes;
    }
  }

  /** The garbage in the chosen files that still have values to rewrite. */
  public long collectableBytes() {
    long bytes = 0;
    for (ColdFile file : files) {
      if (file != null && file.isCollected && file.liveBytes > 0) {
        bytes += file.garbageBytes();
      }
    }
    return bytes;
  }

  /** Deletes the files that have no stubs and are not held. Call it only at a safe point. */
  public void deleteUnusedFiles() {
    for (int number = 0; number < files.size(); number++) {
      ColdFile file = files.get(number);
      if (file == null) {
        continue;
      }
      if (file.liveBytes == 0 && file.heldStubs == 0) {
        file.delete();
        files.set(number, null);
        places.remove(file);
        verified.nextCycle(); // The file's places will be used again.
      } else if (!file.isSealed && file.isSparse() && file.garbageBytes() >= tier.fileBytesMin()) {
        file.seal();
      }
    }
  }

  /** Deletes all files. No stub may be used afterwards. */
  public void close() {
    files.stream().filter(Objects::nonNull).forEach(ColdFile::delete);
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

  /** How much less memory the cells would take if all that may go cold did. */
  public long movableBytes() {
    return movableBytes;
  }

  /** The live bytes that are recorded for a file, for the structural check; -1 if it is absent. */
  public long liveBytes(int number) {
    ColdFile file = number < files.size() ? files.get(number) : null;
    return file == null ? -1 : file.liveBytes;
  }
}
