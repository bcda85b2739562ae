package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.CallRecorder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.ops.transfer.key.Words;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Adds the lasting changes of one group to the next batch. */
@NullMarked
final class GroupRecorder implements CallRecorder {
  /** A key up to this size is always sent whole. */
  private static final int SMALL_BYTES = 1 << 10;

  /** A dump takes up to so many times the bytes in which a series stores its samples. */
  private static final int SERIES_DUMP_FACTOR = 8;

  /** A FLUSHDB of up to so many keys in a group is sent as deletions. */
  private static final int FLUSHED_KEYS_MAX = 10_000;

  private final int group;
  private final Keyspace keyspace;
  private final FollowerFeatures features;
  private final Changes batch;

  /** The changes under the journal of one entry. */
  private final Changes undoable;

  /** The changes of the open transaction, which may outlast batches and resets. */
  private final Changes open;

  /** The prepared parts whose changes the followers already have. */
  private final Set<Transactions.Id> sent = new HashSet<>();

  private final KeyCursor keys = new KeyCursor();

  /** The current call, once for each of its large keys. */
  private final Map<ByteBuffer, RecordedCall> candidates = new LinkedHashMap<>();

  private boolean mayChangeKeys;

  /** Whether the current calls are those of a part in {@link #sent}. */
  private boolean isRepeat;

  GroupRecorder(
      int group,
      Keyspace keyspace,
      FollowerFeatures features,
      Changes batch,
      Changes.Budget budget) {
    this.group = group;
    this.keyspace = keyspace;
    this.features = features;
    this.batch = batch;
    this.undoable = new Changes(budget);
    this.open = new Changes(budget);
  }

  private Changes target() {
    if (keyspace.journals().spansEntries()) {
      return open;
    }
    return keyspace.journals().isUndoable() && batch.loss() == null ? undoable : batch;
  }

  /** Runs work on the store that is not counted, so that the replay defers what the cluster did. */
  private void uncounted(Runnable work) {
    long touched = keyspace.traffic().touched();
    long spent = keyspace.effort().spent();
    work.run();
    keyspace.traffic().forgetSince(touched);
    keyspace.effort().forgetSince(spent);
  }

  @Override
  public void beforeCall(Execution x) {
    if (x.spec().effects().mirror().forwards() && target().loss() == null) {
      uncounted(() -> findCandidates(x));
    }
  }

  private void findCandidates(Execution x) {
    for (keys.reset(x.spec(), x.args); keys.next(); ) {
      int offset = x.args.offset(keys.index());
      int length = x.args.length(keys.index());
      ByteBuffer name = ByteBuffer.wrap(x.args.array(), offset, length);
      RecordedCall known = candidates.get(name);
      if (known != null) {
        known.keyIndexes().add(keys.index());
      } else if (Database.of(x.args.array(), offset, length) < Database.COUNT
          && target().takesCommands(name)) {
        long entry = keyspace.find(x.args.array(), offset, length, x.now);
        if (isLarge(entry)) {
          candidates.put(name, RecordedCall.begin(x, keys.index(), entry, features));
        }
      }
    }
  }

  private boolean isLarge(long entry) {
    return entry != Keyspace.ABSENT
        && wholeBytes(entry) > SMALL_BYTES
        && features.forwardsCallsOn(keyspace, entry);
  }

  /**
   * Estimates the cost of sending a value whole. Every series counts as large, because collectors
   * add one sample to each of many short series, and a dump would repeat all earlier samples.
   */
  private long wholeBytes(long entry) {
    long bytes = keyspace.memory().roughBytes(entry);
    return keyspace.type(entry) == ValueType.TIME_SERIES
        ? SMALL_BYTES + SERIES_DUMP_FACTOR * bytes
        : bytes;
  }

  @Override
  public void mayChangeKeys() {
    mayChangeKeys = true;
  }

  @Override
  public void changed(byte[] name, int offset, int length) {
    RecordedCall candidate =
        candidates.isEmpty() ? null : candidates.get(ByteBuffer.wrap(name, offset, length));
    if (candidate != null) {
      candidate.isChanged = true;
    } else if (Database.of(name, offset, length) < Database.COUNT
        || CatalogKey.is(name, offset, length)) {
      target().addWhole(name, offset, length);
    }
  }

  @Override
  public void afterCall(Execution x, int replyAt) {
    if (mayChangeKeys && !x.hasErrorAt(replyAt)) {
      for (keys.reset(x.spec(), x.args); keys.next(); ) {
        changed(x.args.array(), x.args.offset(keys.index()), x.args.length(keys.index()));
      }
    }
    mayChangeKeys = false;
    if (candidates.isEmpty()) {
      return;
    }
    for (RecordedCall candidate : candidates.values()) {
      if (candidate.isChanged) {
        uncounted(() -> record(x, replyAt, candidate));
      }
    }
    candidates.clear();
  }

  private void record(Execution x, int replyAt, RecordedCall call) {
    byte[] name = x.args.bytes(call.keyIndex());
    long entry = keyspace.find(name, 0, name.length, x.now);
    RespWriter commands =
        entry == Keyspace.ABSENT || x.hasErrorAt(replyAt) ? null : call.end(replyAt, entry);
    if (commands == null) {
      target().addWhole(name, 0, name.length);
    } else if (!isRepeat) {
      target().addCommands(name, group, commands, wholeBytes(entry));
    }
  }

  @Override
  public void fieldsExpired(byte[] name, List<byte[]> fields) {
    uncounted(() -> {
      long entry = keyspace.find(name, 0, name.length, Long.MIN_VALUE);
      // A repeated part may set these fields next, and the followers already have those values.
      if (isRepeat || !isLarge(entry)) {
        target().addWhole(name, 0, name.length);
        return;
      }
      List<byte[]> words = Words.of("HDEL", BatchWriter.withoutDatabase(name));
      words.addAll(fields);
      RespWriter command = new RespWriter(128);
      BatchWriter.encode(words, command);
      target().addCommands(name, group, command, wholeBytes(entry));
    });
  }

  @Override
  public void beforeFlushOrSwap(Execution x) {
    if (isRepeat || target().loss() != null) {
      return;
    }
    long flushed = keyspace.databases().size(x.database());
    if (!x.spec().name().equals("flushdb") || flushed > FLUSHED_KEYS_MAX) {
      target().lose("the cluster has executed " + x.spec().title());
    } else if (flushed > 0) {
      target().noteFlush();
      uncounted(() -> addDatabase(x.database()));
    }
  }

  private void addDatabase(int database) {
    keyspace
        .walk()
        .scan(
            0,
            Integer.MAX_VALUE,
            entry -> {
              if (keyspace.databases().of(entry) == database) {
                byte[] name = ReplayedGroup.nameOf(keyspace, entry);
                target().addWhole(name, 0, name.length);
              }
            });
  }

  @Override
  public void journalEnded(boolean spansEntries, boolean isKept) {
    Changes ended = spansEntries ? open : undoable;
    if (isKept) {
      ended.moveTo(batch);
    } else {
      ended.clear();
    }
  }

  @Override
  public void beforeCommit(Transactions.Id id) {
    isRepeat = sent.remove(id);
  }

  @Override
  public void afterCommit() {
    isRepeat = false;
  }

  /**
   * Adds the changes of a part that has just been rehearsed to the batch, unless an earlier one had
   * them.
   */
  void rehearsed(Transactions.Id id, boolean isOpen) {
    if (!sent.add(id)) {
      undoable.clear();
      return;
    }
    if (isOpen) {
      open.moveTo(batch);
    }
    undoable.moveTo(batch);
  }

  /** Resets the followers if they have a part that is neither executed nor among these. */
  void checkSent(Set<Transactions.Id> committed) {
    if (sent.retainAll(committed)) {
      batch.lose("a transaction that was sent is not committed at a later cut");
    }
  }

  /** Returns the heap that an open transaction has taken from the budget. */
  void close() {
    open.clear();
  }
}
