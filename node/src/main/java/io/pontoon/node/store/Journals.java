package io.pontoon.node.store;

import io.pontoon.node.store.index.DatabaseMap;
import io.pontoon.node.store.memory.ColdFiles;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Makes the changes of a keyspace undoable, within one log entry or over several. */
@NullMarked
public final class Journals {
  /** Learns whether the changes that were made under a journal are kept or undone. */
  public interface Listener {
    /** {@code spansEntries} is true for the journal of {@link #resume}. */
    void journalEnded(boolean spansEntries, boolean isKept);
  }

  /** A shorter journal is not worth returning the keyspace's idle memory to the system. */
  private static final long RELEASING_BYTES = 4 << 20;

  private final Keyspace keyspace;
  private @Nullable Listener listener;
  private final UndoJournal journal = new UndoJournal(false, this::overflow);

  /** The journal for changes that stay undoable over several log entries; see {@link #resume}. */
  private final UndoJournal openJournal = new UndoJournal(true, this::overflow);

  private boolean isUndoable;
  private boolean isUndoing;

  /** The journal that is in use while {@link #isUndoable}. */
  private UndoJournal current = journal;

  Journals(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  private ColdFiles.@Nullable File overflow(long bytes, long residentBytes) {
    Tiering tiering = keyspace.tiering();
    ColdFiles.File file = tiering == null ? null : tiering.journalFile(bytes, residentBytes);
    if (file == null && residentBytes >= RELEASING_BYTES) {
      // The limit on growth assumes that a removed value's memory pays for its copy.
      keyspace.arena().releaseIdle();
      keyspace.memory().beforeGrowth(bytes);
    }
    return file;
  }

  /**
   * Starts recording changes, until {@link #undo} or {@link #keep}. {@link Keyspace#clear} cannot
   * be undone.
   */
  public void begin() {
    isUndoable = true;
    current = journal;
    keyspace.writer().keepsIn(journal);
  }

  /** Whether changes are being recorded, so that they can be undone. */
  public boolean isUndoable() {
    return isUndoable;
  }

  /** Undoes everything since {@link #begin}. */
  public void undo() {
    keyspace.writer().keepsIn(null);
    undo(journal, true);
    end(false);
  }

  private void undo(UndoJournal changes, boolean isFinal) {
    isUndoing = true;
    changes.undo(keyspace, isFinal);
    isUndoing = false;
  }

  /** Whether the current change of the keyspace reverts an earlier one. */
  public boolean isUndoing() {
    return isUndoing;
  }

  /** Makes the changes since {@link #begin} permanent. */
  public void keep() {
    end(true);
  }

  private void end(boolean isKept) {
    journal.clear();
    isUndoable = false;
    keyspace.writer().keepsIn(null);
    if (listener != null) {
      listener.journalEnded(false, isKept);
    }
  }

  /**
   * Starts recording changes in the journal that spans several log entries. Recording stops at
   * {@link #suspend}, and a later call of this method continues the same journal. All recorded
   * changes stay undoable until {@link #endSuspended}.
   *
   * <p>Three things are forbidden before {@link #endSuspended}: another command changing the same
   * keys permanently, freeing a page, and beginning a snapshot.
   */
  public void resume() {
    isUndoable = true;
    current = openJournal;
    keyspace.writer().keepsIn(openJournal);
  }

  public void suspend() {
    isUndoable = false;
    keyspace.writer().keepsIn(null);
  }

  /** The size of what {@link #endSuspended} will free, which is the same on all replicas. */
  public long suspendedBytes() {
    return openJournal.bytes();
  }

  /** The part of {@link #suspendedBytes} that {@link #flush} has recorded. */
  public long flushedBytes() {
    return openJournal.flushedBytes();
  }

  /** Runs the removal of a database's keys. After {@link #resume}, that takes no heap for each. */
  public void flush(Runnable removal) {
    if (spansEntries()) {
      openJournal.flush(removal);
    } else {
      removal.run();
    }
  }

  /** The size of the journal in use, which is the same on all replicas. */
  public long recordedBytes() {
    return isUndoable ? current.bytes() : 0;
  }

  /** The memory that the journals take on this replica. */
  public long residentBytes() {
    return journal.residentBytes() + openJournal.residentBytes();
  }

  /** Keeps or undoes all changes that were made after a {@link #resume}. */
  public void endSuspended(boolean keep) {
    if (!keep) {
      undo(openJournal, true);
    }
    openJournal.clear();
    keyspace.writer().pages().ids().releaseRetained();
    if (listener != null) {
      listener.journalEnded(true, keep);
    }
  }

  /** Whether changes are being recorded in the journal of {@link #resume}. */
  public boolean spansEntries() {
    return isUndoable && current.spansEntries();
  }

  /**
   * Reverts the changes that were made after a {@link #resume}, without ending their journal. Call
   * it once after {@link #begin}; {@link #undo} then brings the changes back.
   */
  public void hideSuspended() {
    swapping(keyspace.databaseMap());
    undo(openJournal, false);
  }

  public void listen(Listener next) {
    listener = next;
  }

  /** Called before databases are swapped, so that the swap can be undone. */
  void swapping(DatabaseMap before) {
    if (isUndoable) {
      current.swapping(before);
    }
  }

  void close() {
    journal.close();
    openJournal.close();
  }
}
