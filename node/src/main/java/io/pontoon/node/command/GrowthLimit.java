package io.pontoon.node.command;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.node.store.Keyspace;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Measures what a write really adds, and stops it when that exceeds the room which its log entry
 * states. Only a write that can take its changes back is bounded: one command, which discards its
 * draft, or anything under an undo journal. The writes of an entry share its room. Owned by the
 * lane of its group.
 */
@NullMarked
public final class GrowthLimit {
  /** The bound that a write has exceeded. */
  public enum Excess {
    DISK(DiskEffect.DISK_FULL),
    MEMORY(CommandErrors.OUT_OF_MEMORY),
    /** No client sees this error: the script is undone, and its router plans it with a claim. */
    SHARE(CommandErrors.OUT_OF_MEMORY);

    private final String error;

    Excess(String error) {
      this.error = error;
    }

    public String error() {
      return error;
    }
  }

  /** What each write may add beyond its arguments after the entry's room is used up. */
  private static final long LEAST_BYTES = 64 << 10;

  private final Keyspace keyspace;
  private Supplier<GrowthRoom> measured = () -> GrowthRoom.UNBOUNDED;
  private GrowthRoom ofEntry = GrowthRoom.UNBOUNDED;

  /** What the earlier writes of the entry have added. */
  private long spent;

  /** The bounded write; null if there is none. */
  private @Nullable Execution write;

  private long diskLeft;
  private long memoryLeft;
  private long shareLeft;
  private long addedBefore;
  private long journalBefore;
  private long peak;
  private @Nullable Excess excess;

  GrowthLimit(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Sets where the trials that only this replica executes get their room from. */
  public void measureWith(Supplier<GrowthRoom> room) {
    measured = room;
  }

  /** Sets the room for the rest of the current entry. */
  public void allow(GrowthRoom room) {
    ofEntry = room;
    spent = 0;
  }

  public GrowthRoom room() {
    return ofEntry;
  }

  /** Begins a write for which its leader has claimed room; {@link #end} must follow. */
  public void begin(Execution x) {
    begin(x, x.spec().isWrite() ? ofEntry : GrowthRoom.UNBOUNDED, spent);
  }

  private void begin(Execution x, GrowthRoom room, long taken) {
    write = x;
    excess = null;
    peak = 0;
    diskLeft = left(room.disk(), taken);
    memoryLeft = left(room.memory(), taken);
    shareLeft = Long.MAX_VALUE;
    addedBefore = keyspace.traffic().added();
    journalBefore = keyspace.journals().recordedBytes();
  }

  /**
   * As {@link #begin}, for scripts, which get only a share. One that cannot be sent again in order
   * gets the whole room instead, since its leader has tried it and has claimed what it adds.
   */
  public void beginScript(Execution x) {
    begin(x);
    if (x.spec().isWrite() && !x.script.mayBeOvertaken()) {
      shareLeft = left(ofEntry.share(), spent);
    }
  }

  /** As {@link #begin}, for commands that are undone in any case and that may have no entry. */
  public void beginTrial(Execution x) {
    if (x.spec().isWrite()) {
      begin(x);
    } else {
      begin(x, measured.get(), 0);
    }
  }

  private static long left(long room, long taken) {
    return room == Long.MAX_VALUE
        ? room
        : Math.max(LEAST_BYTES, Math.max(room, DiskCheck.SMALL_BYTES) - taken);
  }

  /** Ends the write, and returns what it has added beyond its arguments. */
  public long end() {
    Execution ended = write;
    write = null;
    if (ended == null || !ended.spec().isWrite() || ofEntry.whole() == Long.MAX_VALUE) {
      return 0;
    }
    long beyond = added() - CommandCodec.sizeBound(ended.args);
    spent += Math.max(0, beyond);
    return beyond;
  }

  private long added() {
    return keyspace.traffic().added() - addedBefore;
  }

  /** The most that the last write had added, or was about to add, when it was measured. */
  public long peak() {
    return peak;
  }

  /** The bound that the current write has exceeded; null if there is none. */
  public @Nullable Excess excess() {
    return write == null ? null : excess;
  }

  /**
   * As {@link #excess}, after measuring the write again.
   *
   * @param moved the bytes that it may be about to remove, which only its memory has to hold
   */
  public @Nullable Excess measure(long moved) {
    return measure(0, moved);
  }

  private @Nullable Excess measure(long more, long moved) {
    long added = added() + more;
    peak = Math.max(peak, added);
    long resident = added + keyspace.journals().recordedBytes() - journalBefore;
    if (write == null
        || excess != null
        || (resident <= memoryLeft && added - moved <= Math.min(diskLeft, shareLeft))) {
      return excess();
    }
    long own = CommandCodec.sizeBound(write.args);
    if (resident - own > memoryLeft) {
      excess = Excess.MEMORY;
    } else if (added - own - moved > diskLeft) {
      excess = Excess.DISK;
    } else if (added - own - moved > shareLeft) {
      excess = Excess.SHARE;
    }
    return excess;
  }

  /** As {@link #measure}, but only the memory is a bound; for a write that fills its journal. */
  public boolean exceedsMemory() {
    long resident = added() + keyspace.journals().recordedBytes() - journalBefore;
    if (write != null && excess == null && resident > memoryLeft) {
      excess = resident - CommandCodec.sizeBound(write.args) > memoryLeft ? Excess.MEMORY : null;
    }
    return excess() == Excess.MEMORY;
  }

  /** Whether a long script should end its slice, so that its next call has room. */
  public boolean hasUsedHalfOfShare() {
    return write != null && added() > shareLeft / 2;
  }

  /**
   * Whether the current command may add so many more bytes. If not, the error replaces its reply,
   * and the caller takes back what it has begun.
   */
  public boolean mayAdd(Execution x, long more) {
    Excess found = measure(more, 0);
    if (found != null) {
      x.result.fail(found.error);
    }
    return found == null;
  }

  /** Whether the entry has room for so many bytes, before a write begins. */
  public boolean fits(long bytes) {
    return bytes <= left(ofEntry.whole(), spent);
  }

  /** Runs a command that {@linkplain DiskCheck#expands expands}, if it may fit. */
  public void run(Execution x, CommandFunction command) {
    boolean isAlone = write == null && !x.isNested();
    if (isAlone) {
      begin(x);
    }
    try {
      if (write == null
          || Math.min(diskLeft, memoryLeft) == Long.MAX_VALUE
          || mayAdd(x, DiskCheck.certainBytes(keyspace, x.spec(), x.args))) {
        command.run(x);
      }
    } finally {
      if (isAlone) {
        end();
      }
    }
  }
}
