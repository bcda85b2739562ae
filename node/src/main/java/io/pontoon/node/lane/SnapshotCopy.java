package io.pontoon.node.lane;

import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.machine.SnapshotEntries;
import io.pontoon.node.replica.machine.SnapshotFromLog;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the blocks of a {@link SnapshotFromLog} from the node's files. Owned by the disk thread.
 */
@NullMarked
final class SnapshotCopy {
  /** Thrown if the earlier snapshot or an entry cannot be read. The disk may still be writable. */
  static final class UnreadableException extends IOException {
    UnreadableException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final LaneContext parts;
  private final SnapshotId base;
  private final long lastIndex;
  private final Supplier<StateMachine> emptyState;
  private @Nullable SnapshotReader reader;
  private boolean hasBase;
  private long copiedIndex;

  /** The entries up to {@code lastIndex} must be committed, and durable when they are read. */
  SnapshotCopy(
      LaneContext parts, SnapshotId base, long lastIndex, Supplier<StateMachine> emptyState) {
    this.parts = parts;
    this.base = base;
    this.lastIndex = lastIndex;
    this.emptyState = emptyState;
    this.copiedIndex = base.index();
  }

  boolean isComplete() {
    return hasBase && copiedIndex == lastIndex;
  }

  /** Returns the next blocks, about {@code bytes} in total. */
  List<byte[]> next(int bytes) throws UnreadableException {
    try {
      if (hasBase) {
        return entries(bytes);
      }
      return base.index() == 0 ? emptyBase() : base(bytes);
    } catch (IOException failed) {
      throw new UnreadableException(failed);
    }
  }

  private List<byte[]> emptyBase() {
    List<byte[]> blocks = new ArrayList<>();
    StateMachine empty = emptyState.get();
    StateMachine.SnapshotSource source = empty.snapshot();
    for (byte[] block = source.next(); block != null; block = source.next()) {
      blocks.add(block);
    }
    empty.close();
    hasBase = true;
    return blocks;
  }

  private List<byte[]> base(int bytes) throws IOException {
    SnapshotReader from = reader == null ? parts.snapshots().open(base) : reader;
    reader = from;
    List<byte[]> blocks = new ArrayList<>();
    for (long left = bytes; left > 0; left -= blocks.getLast().length) {
      byte[] block = from.nextBlock();
      if (block == null) {
        hasBase = true;
        close();
        break;
      }
      blocks.add(block);
    }
    return blocks;
  }

  private List<byte[]> entries(int bytes) throws IOException {
    List<byte[]> blocks = new ArrayList<>();
    for (long left = bytes; left > 0 && copiedIndex < lastIndex; ) {
      List<Entry> read =
          LogFetches.read(parts.wal(), base.group(), copiedIndex + 1, lastIndex, left);
      if (read.isEmpty()) {
        throw new IOException("the log no longer has entry " + (copiedIndex + 1));
      }
      for (Entry entry : read) {
        if (entry.kind() == Entry.Kind.COMMANDS) {
          blocks.addAll(SnapshotEntries.blocks(entry.index(), entry.payload()));
        }
        left -= entry.cost();
        copiedIndex = entry.index();
      }
    }
    return blocks;
  }

  void close() throws IOException {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
