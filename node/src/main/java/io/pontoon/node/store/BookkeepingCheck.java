package io.pontoon.node.store;

import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.DatabaseSizes;
import io.pontoon.node.store.index.HiddenSlots;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Recounts all entries of a keyspace, and compares the result with its counters and indexes. */
@NullMarked
public final class BookkeepingCheck {
  private final Keyspace keyspace;
  private final KeyIndex index;
  private final DatabaseSizes databases;
  private final List<String> problems = new ArrayList<>();
  private final long[] keys = new long[Database.ALL];
  private final long[] expiring = new long[Database.ALL];
  private long detached;
  private long cellBytes;
  private long entries;
  private long misplaced;
  private long allEntries;
  private long stubs;
  private long savedBytes;
  private long movableBytes;

  /** The bytes of the cold values, by the number of their file. */
  private final Map<Integer, Long> coldBytes = new TreeMap<>();

  private BookkeepingCheck(Keyspace keyspace) {
    this.keyspace = keyspace;
    index = keyspace.index();
    databases = keyspace.writer().databases();
  }

  /** The slots that have entries, or whose byte count is not zero. */
  public static BitSet usedSlots(Keyspace keyspace) {
    BitSet slots = new BitSet();
    keyspace.writer().slotBytes().forEachAtLeast(1, slots::set);
    keyspace.index().walk().forEachUsedPart(part -> slots.set(part % Slots.COUNT));
    return slots;
  }

  /** Whether the index of an entry's type, if it has one, agrees with the entry. */
  public static boolean isIndexed(Keyspace keyspace, long entry) {
    return keyspace.writer().indexes().describes(keyspace.cell(entry));
  }

  /** Returns a description of each difference. */
  public static List<String> run(Keyspace keyspace, BitSet usedSlots) {
    BookkeepingCheck check = new BookkeepingCheck(keyspace);
    usedSlots.stream().forEach(check::countSlot);
    check.compareTotals();
    return check.problems;
  }

  private void countSlot(int slot) {
    long bytesBefore = cellBytes + savedBytes;
    long sessionsBefore = keys[Database.SESSIONS];
    for (int part : new int[] {slot, Pages.part(slot)}) {
      entries = 0;
      keyspace.walk().scanSlot(part, 0, Integer.MAX_VALUE, entry -> countEntry(part, entry));
      compare("entries of slot", slot, index.slotSize(part), entries);
    }
    long sessions = keys[Database.SESSIONS] - sessionsBefore;
    compare("sessions of slot", slot, databases.sessions(slot), sessions);
    long bytes = cellBytes + savedBytes - bytesBefore;
    compare("bytes of slot", slot, keyspace.writer().slotBytes().get(slot), bytes);
  }

  private void countEntry(int part, long entry) {
    long cell = keyspace.cell(entry);
    ValueType type = keyspace.type(entry);
    byte[] name = new byte[Cell.keyLength(cell)];
    NativeMemory.copyOut(Cell.keyAt(cell), name, 0, name.length);
    int slot = Keyspace.slotOf(keyspace.rules(), type, name, 0, name.length);
    entries++;
    cellBytes += keyspace.arena().capacity(entry);
    boolean isPlaced =
        part == (type.isKey() ? slot : Pages.part(slot))
            && index.find(part, index.hash(name, 0, name.length), name, 0, name.length) == entry
            && (Cell.isStub(cell) ? Stub.size(cell) : Cell.size(cell))
                <= keyspace.arena().capacity(entry);
    countCold(entry, cell);
    if (type.isKey()) {
      keys[databases.of(cell)]++;
    } else if (type == ValueType.LAZY_FREE) {
      detached++;
      isPlaced &= keyspace.writer().pages().isQueued(name);
    }
    if (Cell.expiring(cell)) {
      expiring[databases.of(cell)]++;
      isPlaced &= index.walk().isScheduled(part, index.hash(name, 0, name.length), cell);
    }
    misplaced += isPlaced ? 0 : 1;
  }

  private void countCold(long entry, long cell) {
    Tiering tiering = keyspace.tiering();
    allEntries++;
    if (Cell.isStub(cell)) {
      stubs++;
      int file = Objects.requireNonNull(tiering).values().fileNumber(cell);
      savedBytes += ColdValues.savedBy(cell);
      coldBytes.merge(file, (long) Cell.valueLength(cell), Long::sum);
    } else if (tiering != null && tiering.values().isMovable(cell) && !CellArena.isMapped(entry)) {
      movableBytes += ColdValues.movableBy(cell);
    }
  }

  private void compareCold() {
    Tiering tiering = keyspace.tiering();
    compare("stubs", tiering == null ? 0 : tiering.values().stubs(), stubs);
    if (tiering != null) {
      ColdValues values = tiering.values();
      compare("entries for tiering", values.entries(), allEntries);
      compare("bytes that stubs save", values.savedBytes(), savedBytes);
      compare("bytes that may go cold", values.movableBytes(), movableBytes);
      compare("cold bytes", values.coldBytes(), coldBytes.values().stream().reduce(0L, Long::sum));
      coldBytes.forEach(
          (file, bytes) -> compare("live bytes of cold file", file, values.liveBytes(file), bytes));
    }
  }

  private void compareTotals() {
    compareCold();
    HiddenSlots none = new HiddenSlots();
    long allKeys = keys[0];
    long allExpiring = expiring[0];
    for (int database = 1; database < Database.ALL; database++) {
      compare("keys of database", database, databases.size(database, none), keys[database]);
      compare("expiry of database", database, databases.expiring(database), expiring[database]);
      allKeys += keys[database];
      allExpiring += expiring[database];
    }
    compare("keys", index.size(), allKeys);
    compare("expiring keys", index.expiring(), allExpiring);
    compare("entries that an index finds", allKeys, allKeys - misplaced);
    compare("values to free", keyspace.writer().pages().queued(), detached);
    compare(
        "bytes of the arena",
        keyspace.memory().cellBytes() - savedBytes,
        cellBytes + index.walk().tableBytes() + keyspace.views().heldBytes());
  }

  private void compare(String what, int number, long stated, long counted) {
    if (stated != counted) {
      compare(what + " " + number, stated, counted);
    }
  }

  private void compare(String what, long stated, long counted) {
    if (stated != counted) {
      problems.add(what + ": " + stated + " are recorded, and " + counted + " were counted");
    }
  }
}
