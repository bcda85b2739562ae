package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.CallRecorder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.ops.transfer.key.Words;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds the lasting changes of one group to the next batch. */
@NullMarked
final class GroupRecorder implements CallRecorder {
  /** A key up to this size is always sent whole. */
  private static final int SMALL_BYTES = 1 << 10;

  /** A FLUSHDB of up to so many keys in a group is sent as deletions. */
  private static final int FLUSHED_KEYS_MAX = 10_000;

  /** A large key of the current call. */
  private static final class Candidate {
    final int index;
    final long deadline;
    boolean isChanged;

    Candidate(int index, long deadline) {
      this.index = index;
      this.deadline = deadline;
    }
  }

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
  private final Map<ByteBuffer, Candidate> candidates = new LinkedHashMap<>();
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
    if (CallRules.of(x.spec()) != null && target().loss() == null) {
      uncounted(() -> findCandidates(x));
    }
  }

  private void findCandidates(Execution x) {
    for (keys.reset(x.spec(), x.args); keys.next(); ) {
      int offset = x.args.offset(keys.index());
      int length = x.args.length(keys.index());
      long entry = keyspace.find(x.args.array(), offset, length, x.now);
      if (isLarge(entry) && Database.of(x.args.array(), offset, length) < Database.COUNT) {
        candidates.putIfAbsent(
            ByteBuffer.wrap(x.args.array(), offset, length),
            new Candidate(keys.index(), keyspace.expiry().expireAt(entry)));
      }
    }
  }

  private boolean isLarge(long entry) {
    return entry != Keyspace.ABSENT
        && keyspace.memory().roughBytes(entry) > SMALL_BYTES
        && features.hasTypeOf(keyspace, entry);
  }

  @Override
  public void mayChangeKeys() {
    mayChangeKeys = true;
  }

  @Override
  public void changed(byte[] name, int offset, int length) {
    Candidate candidate =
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
    for (Candidate candidate : candidates.values()) {
      if (candidate.isChanged) {
        uncounted(() -> record(x, replyAt, candidate));
      }
    }
    candidates.clear();
  }

  private void record(Execution x, int replyAt, Candidate candidate) {
    byte[] name = x.args.bytes(candidate.index);
    long entry = keyspace.find(name, 0, name.length, x.now);
    RespWriter commands = null;
    if (entry != Keyspace.ABSENT
        && !x.hasErrorAt(replyAt)
        && target().takesCommands(ByteBuffer.wrap(name))) {
      commands =
          commands(
              new RecordedCall(x, replyAt, candidate.index, entry, features), candidate.deadline);
    }
    if (commands == null) {
      target().addWhole(name, 0, name.length);
    } else if (!isRepeat) {
      target().addCommands(name, group, commands, keyspace.memory().roughBytes(entry));
    }
  }

  /** The commands for a call, or null if its key must be sent whole. */
  private @Nullable RespWriter commands(RecordedCall call, long deadlineBefore) {
    Execution x = call.execution();
    if (!Objects.requireNonNull(CallRules.of(x.spec())).apply(call)) {
      return null;
    }
    long deadline = keyspace.expiry().expireAt(call.entry());
    if (deadline != deadlineBefore) {
      call.send(
          deadline == Keyspace.NO_EXPIRY
              ? Words.of("PERSIST", call.key())
              : Words.of("PEXPIREAT", call.key(), BatchWriter.unix(deadline, x.unixAhead())));
    }
    return call.commands();
  }

  @Override
  public void fieldsExpired(byte[] name, List<byte[]> fields) {
    uncounted(
        () -> {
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
          target().addCommands(name, group, command, keyspace.memory().roughBytes(entry));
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
