package io.pontoon.node.store;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.memory.CellArena;

/**
 * What looks at a keyspace as it was at one moment while it is written: a snapshot, and the taking
 * of a digest, one of each at the most.
 */
public final class Views {
  private static final int EPOCHS = 255;
  private static final int UNFINISHED_MAX = 250;

  private CellArena arena;
  private KeyIndex index;
  private EntryWriter writer;
  private SnapshotCursor snapshot;

  /** A snapshot that still reads the content from before a flush; else null. */
  private SnapshotCursor flushed;

  private DigestWalk digestWalk;
  private int epoch;
  private int unfinished;

  /** The keyspace begins with these, empty. */
  void begin(CellArena newArena, KeyIndex newIndex, EntryWriter newWriter) {
    arena = newArena;
    index = newIndex;
    writer = newWriter;
  }

  /**
   * All content is about to go. Returns whether a snapshot takes the arena over, which must be left
   * to it then.
   */
  boolean clear() {
    if (digestWalk != null) {
      digestWalk.abandon();
      digestWalk = null;
    }
    if (snapshot == null) {
      return false;
    }
    snapshot.keepAll();
    flushed = snapshot;
    snapshot = null;
    return true;
  }

  /**
   * Begins to take the digest of the present content, while the writer goes on. At most one at a
   * time.
   *
   * @throws IllegalStateException when the one before has not come to its end
   */
  public DigestWalk digestWalk() {
    if (digestWalk != null) {
      throw new IllegalStateException("a digest is being taken");
    }
    digestWalk = new DigestWalk(this, arena, index);
    writer.walkedBy(digestWalk);
    return digestWalk;
  }

  void ended(DigestWalk walk) {
    if (digestWalk == walk) {
      digestWalk = null;
      writer.walkedBy(null);
    }
  }

  /**
   * Begins a snapshot of the present content, at once; the writer goes on while its blocks are
   * taken. At most one at a time.
   *
   * @throws IllegalStateException when the one before is not closed
   */
  public SnapshotCursor snapshot() {
    if (snapshot != null) {
      throw new IllegalStateException("a snapshot is under way");
    }
    if (unfinished == UNFINISHED_MAX) {
      // So many were broken off that their marks could be taken for this one's: wipe them. The only
      // pause over all keys.
      index.walk().scan(0, Integer.MAX_VALUE, entry -> Cell.epoch(arena.address(entry), 0));
      unfinished = 0;
    }
    epoch = epoch % EPOCHS + 1;
    snapshot = new SnapshotCursor(this, arena, index, writer.cold(), epoch);
    writer.during(snapshot, epoch);
    return snapshot;
  }

  void ended(SnapshotCursor cursor, boolean walkedAll) {
    unfinished = walkedAll ? 0 : unfinished + 1;
    flushed = flushed == cursor ? null : flushed;
    if (snapshot == cursor) {
      snapshot = null;
      writer.during(null, 0);
    }
  }

  /** The memory of the keyspace that only the snapshot under way needs. */
  public long heldBytes() {
    return snapshot == null ? 0 : snapshot.heldBytes();
  }

  /** The memory of flushed keys that a snapshot still needs, which no longer counts as used. */
  long flushedBytes() {
    return flushed == null ? 0 : flushed.ownedBytes();
  }

  /** Whether neither a snapshot nor a digest is under way. */
  boolean isIdle() {
    return snapshot == null && digestWalk == null;
  }

  /** The memory under them goes. */
  void close() {
    if (digestWalk != null) {
      digestWalk.abandon();
    }
    if (snapshot != null) {
      snapshot.close();
    }
  }
}
