package io.pontoon.node.replica.search;

import io.pontoon.node.search.vector.GraphLoader;
import io.pontoon.node.search.vector.GraphSaver;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotWriter;
import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves and loads one vector field's graph, so that a restart can skip most insertions. The lane
 * and the disk thread alternate, with one piece in flight. A failure only causes a rebuild. The
 * file belongs to the lane's lowest group, and is deleted with that replica.
 */
@NullMarked
final class SavedGraph {
  private static final Logger LOG = LoggerFactory.getLogger(SavedGraph.class);

  /** Smaller graphs are not saved, because they are built in about a second. */
  private static final int VECTORS_MIN = 1000;

  /** A growing graph is saved when 1/n of its nodes are new. */
  private static final int GROWING_ONE_IN = 8;

  /**
   * A graph that has not changed for {@link #QUIET_NANOS} is saved when 1/n of its nodes are new.
   */
  private static final int QUIET_ONE_IN = 100;

  private static final long QUIET_NANOS = 2_000_000_000L;

  private final GraphFiles files;
  private final long key;
  private final VectorIndex index;
  private final Runnable resumeWork;

  /**
   * The group under which the graph's file was last read or written; 0 if that has not happened
   * yet.
   */
  private volatile int group;

  private boolean isTransferring;
  private long insertionsSaved;
  private long insertionsSeen;
  private long changedAt;

  /**
   * {@code resumeWork} is called when a save or load ends, because the graph's background work
   * pauses during both.
   */
  SavedGraph(GraphFiles files, long key, VectorIndex index, Runnable resumeWork) {
    this.files = files;
    this.key = key;
    this.index = index;
    this.resumeWork = resumeWork;
  }

  /** Call this once: after the backfill, and before any work on the graph. */
  void load(List<Integer> groups) {
    GraphLoader loader = index.pending() < VECTORS_MIN ? null : index.load();
    if (loader != null) {
      isTransferring = true;
      files.disk().execute(new Load(loader, groups)::read);
    }
  }

  boolean isTransferring() {
    return isTransferring;
  }

  boolean mayBeSavedWith(int other) {
    return group == 0 || group == other || isTransferring;
  }

  /**
   * Saves the graph if enough of it is new, or its file does not belong to the group {@code
   * lowest}.
   */
  void tick(long now, int lowest) {
    long insertions = index.insertions();
    if (insertions != insertionsSeen) {
      insertionsSeen = insertions;
      changedAt = now;
    }
    int linked = index.size() - index.pending();
    int due =
        now - changedAt >= QUIET_NANOS
            ? linked / QUIET_ONE_IN
            : Math.max(VECTORS_MIN, linked / GROWING_ONE_IN);
    if (isTransferring
        || linked < VECTORS_MIN
        || (insertions - insertionsSaved < due && (group == 0 || group == lowest))
        || !files.hasRoom().test(linked * (20 + 9L * index.options().m()))) {
      return;
    }
    GraphSaver saver = index.save();
    if (saver != null) {
      isTransferring = true;
      insertionsSaved = insertions;
      group = lowest;
      new Save(saver).next();
    }
  }

  private void ended() {
    isTransferring = false;
    resumeWork.run();
  }

  private void close(@Nullable Closeable file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException failed) {
      LOG.warn("group {}: cannot close a vector graph: {}", group, failed.getMessage());
    }
  }

  private final class Save {
    private final GraphSaver saver;

    /** Used by the disk thread. */
    private @Nullable SnapshotWriter writer;

    Save(GraphSaver saver) {
      this.saver = saver;
    }

    void next() {
      byte[] piece = saver.next();
      if (piece == null) {
        // The index was dropped or emptied before the last piece.
        files.disk().execute(() -> close(writer));
        ended();
      } else {
        boolean isLast = !saver.isOpen();
        files.disk().execute(() -> write(piece, isLast));
      }
    }

    private void write(byte[] piece, boolean isLast) {
      try {
        writer = writer == null ? files.store().write(group, key) : writer;
        writer.block(piece, 0, piece.length);
        if (isLast) {
          writer.commit();
        }
        files.lane().accept(slice -> next());
      } catch (IOException failed) {
        LOG.warn("group {}: cannot save a vector graph: {}", group, failed.getMessage());
        files.lane().accept(slice -> giveUp());
      }
    }

    private void giveUp() {
      saver.close();
      next();
    }
  }

  private final class Load {
    private final GraphLoader loader;
    private final Iterator<Integer> groups;

    /** Used by the disk thread. */
    private @Nullable SnapshotReader reader;

    /** A piece that was read but not yet loaded; used by the lane. */
    private byte @Nullable [] piece;

    Load(GraphLoader loader, List<Integer> groups) {
      this.groups = groups.iterator();
      this.loader = loader;
    }

    void read() {
      byte[] next = readPiece();
      files.lane().accept(slice -> arrived(next, slice));
    }

    private byte @Nullable [] readPiece() {
      try {
        while (reader == null && groups.hasNext()) {
          group = groups.next();
          reader = files.store().open(group, key);
        }
        return reader == null ? null : reader.nextBlock();
      } catch (IOException failed) {
        LOG.warn("group {}: a vector graph is rebuilt: {}", group, failed.getMessage());
        return null;
      }
    }

    private void arrived(byte @Nullable [] next, Slice slice) {
      piece = next;
      if (next == null) {
        loader.close();
      }
      advance(slice);
    }

    private void advance(Slice slice) {
      while (loader.isOpen() && (piece != null || !loader.needsPiece()) && slice.take(Slice.STEP)) {
        if (piece != null && loader.needsPiece()) {
          loader.accept(piece);
          piece = null;
        } else {
          loader.work(VectorIndex.SLICE / 4);
        }
      }
      if (!loader.isOpen()) {
        files.disk().execute(() -> close(reader));
        if (index.size() > index.pending()) {
          LOG.info(
              "group {}: loaded a vector graph; {} of {} vectors remain to be linked",
              group,
              index.pending(),
              index.size());
        }
        ended();
      } else if (piece == null && loader.needsPiece()) {
        files.disk().execute(this::read);
      } else {
        files.lane().accept(this::advance);
      }
    }
  }
}
