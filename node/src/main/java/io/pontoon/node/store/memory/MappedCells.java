package io.pontoon.node.store.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Long cells for which memory has no room, each in a writable mapped file of its own. Unlike {@link
 * OverflowCells}, such a cell outlasts its command for as long as it is being written, because a
 * cold value would be copied whole for every {@code SETBIT} or {@code APPEND}.
 */
@NullMarked
public final class MappedCells {
  /** The bit that tells these references from those of {@link OverflowCells}. */
  static final long MARK = OverflowCells.MARK >>> 1;

  /** The bound on the cells between commands, since a process has a limited number of mappings. */
  private static final int COUNT_MAX = 64;

  private static final int IDLE_TICKS_MIN = 20;

  /** A longer cell waits longer, so that copying it again takes a small part of the time. */
  private static final int BYTES_OF_IDLE_TICK = 1 << 20;

  /** One cell. Its file is deleted when the cell is freed and no longer lent. */
  public static final class Mapped extends NativeBytes.Block {
    public final ColdFiles.File file;
    public final long ref;
    private final long capacity;
    private boolean isIndexed;
    private boolean ownsFile = true;
    private long lastWritten;
    private long idleTicks;

    private Mapped(ColdFiles.File file, long ref, long capacity) {
      super(file.address() + ColdFiles.MARGIN);
      this.file = file;
      this.ref = ref;
      this.capacity = capacity;
    }

    public long fileBytes() {
      return capacity + 2 * ColdFiles.MARGIN;
    }

    /** Leaves the file to the caller, who then frees the cell. */
    public void handOver() {
      ownsFile = false;
    }

    @Override
    protected void free() {
      if (ownsFile) {
        file.delete();
      }
    }
  }

  private final LongFunction<ColdFiles.@Nullable File> files;
  private final List<@Nullable Mapped> cells = new ArrayList<>(0);
  private @Nullable Mapped unsealed;
  private long writes;
  private long bytes;
  private long indexedBytes;

  /** {@code files} creates a writable file of the given size, or returns null. */
  public MappedCells(LongFunction<ColdFiles.@Nullable File> files) {
    this.files = files;
  }

  /** Returns a cell of zero bytes, or 0 if the disk has no space. */
  long allocate(long capacity) {
    seal();
    ColdFiles.File file = files.apply(capacity + 2 * ColdFiles.MARGIN);
    if (file == null) {
      return 0;
    }
    int number = cells.indexOf(null);
    if (number < 0) {
      number = cells.size();
      cells.add(null);
    }
    Mapped cell = new Mapped(file, CellArena.LARGE | OverflowCells.MARK | MARK | number, capacity);
    cells.set(number, cell);
    unsealed = cell;
    bytes += capacity;
    return cell.ref;
  }

  /** Has the newest file synced, whose cell has been filled by now. */
  private void seal() {
    if (unsealed != null) {
      unsealed.file.seal();
      unsealed = null;
    }
  }

  Mapped get(long ref) {
    return Objects.requireNonNull(cells.get((int) ref), "no such cell");
  }

  long capacity(long ref) {
    return get(ref).capacity;
  }

  void free(long ref) {
    Mapped cell = get(ref);
    assert !cell.isIndexed;
    cells.set((int) ref, null);
    bytes -= cell.capacity;
    unsealed = unsealed == cell ? null : unsealed;
    cell.release();
  }

  /** A cell enters the index ({@code sign} 1) or leaves it (-1). A change in place does both. */
  public void count(long ref, int sign) {
    Mapped cell = get(ref);
    cell.isIndexed = sign > 0;
    cell.idleTicks = 0;
    cell.lastWritten = ++writes;
    indexedBytes += sign * cell.capacity;
  }

  public int files() {
    return (int) cells.stream().filter(Objects::nonNull).count();
  }

  /** The capacity of all cells. */
  public long bytes() {
    return bytes;
  }

  /** The part of {@link #bytes} that only a snapshot needs. */
  public long heldBytes() {
    return bytes - indexedBytes;
  }

  public void tick() {
    for (Mapped cell : cells) {
      if (cell != null) {
        cell.idleTicks++;
      }
    }
  }

  /** The cells that should go cold now: the idle ones, and the idlest beyond the bound. */
  public List<Mapped> due() {
    if (bytes == 0) {
      return new ArrayList<>();
    }
    seal();
    List<Mapped> candidates = new ArrayList<>();
    for (Mapped cell : cells) {
      if (cell != null && cell.isIndexed && !cell.isShared()) {
        candidates.add(cell);
      }
    }
    candidates.sort(Comparator.comparingLong(cell -> cell.lastWritten));
    List<Mapped> due = new ArrayList<>();
    for (Mapped cell : candidates) {
      if (candidates.size() - due.size() > COUNT_MAX
          || cell.idleTicks > IDLE_TICKS_MIN + cell.capacity / BYTES_OF_IDLE_TICK) {
        due.add(cell);
      }
    }
    return due;
  }

  /** Frees all cells. */
  void clear() {
    cells.stream().filter(Objects::nonNull).forEach(NativeBytes.Block::release);
    cells.clear();
    unsealed = null;
    bytes = 0;
    indexedBytes = 0;
  }
}
