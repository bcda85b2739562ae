package io.pontoon.node.command.zset;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.encoding.MemberScores;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command that stores a sorted set. Its members are collected on the heap and
 * written page by page, which is several times as fast as inserting each. Members beyond the heap
 * limit are inserted one by one. Before cluster version 6 all members are inserted one by one, to
 * produce the same pages as older replicas.
 */
@NullMarked
final class StoredSortedSet {
  private final Execution x;
  private final SortedSets sets;
  private final int key;

  /** Combines the scores of a repeated member; null if all members are distinct. */
  private final @Nullable DoubleBinaryOperator merge;

  /** The members collected on the heap; null once members are inserted one by one. */
  private @Nullable MemberScores collected;

  private long draft = ABSENT;

  /** Creates a result with distinct members. {@code key} is the destination's argument index. */
  StoredSortedSet(Execution x, int key) {
    this(x, key, null);
  }

  /** {@code merge} combines the scores of a repeated member, as in {@link MemberScores}. */
  StoredSortedSet(Execution x, int key, @Nullable DoubleBinaryOperator merge) {
    this.x = x;
    this.sets = x.keyspace.sortedSets();
    this.key = key;
    this.merge = merge;
    this.collected =
        x.acceptsNewOptions()
            ? new MemberScores(merge == null ? (earlier, later) -> later : merge)
            : null;
  }

  /** Returns whether there is room for more. If not, {@link #store} gives the error. */
  boolean add(double score, byte[] member, int length) {
    put(score, member, length);
    return x.settings().growth().measure(0) == null;
  }

  private void put(double score, byte[] member, int length) {
    if (collected != null) {
      collected.add(score, member, 0, length);
      if (collected.heapBytes() > x.limits.transientMax()) {
        writeCollected();
      }
      return;
    }
    x.work().addInsertion();
    beginDraft();
    if (merge == null) { // skip the lookup, which would count as work
      draft = sets.put(draft, score, member, 0, length, x.seed);
      return;
    }
    boolean isRepeated = sets.find(draft, member, 0, length);
    double merged = isRepeated ? merge.applyAsDouble(sets.score(), score) : score;
    draft = sets.putAfterFind(draft, merged, member, 0, length, x.seed);
  }

  private void beginDraft() {
    if (draft == ABSENT) {
      draft = sets.draft(x.args.array(), x.args.offset(key), x.args.length(key), x.seed);
    }
  }

  private void writeCollected() {
    if (collected != null && collected.heapBytes() > 0) {
      beginDraft();
      draft = sets.fill(draft, collected, x.seed);
    }
    collected = null;
  }

  /** Replaces the destination's value, or removes it if there is no member, and replies. */
  void store() {
    writeCollected();
    if (!x.settings().growth().mayAdd(x, 0)) {
      discard();
      return;
    }
    if (draft == ABSENT) {
      x.changes.remove(key);
      x.reply.integer(0);
      return;
    }
    Args args = x.args;
    long size = sets.size(draft);
    x.keyspace.give(draft, SORTED_SET, args.array(), args.offset(key), args.length(key));
    x.changes.changed(key);
    x.reply.integer(size);
  }

  /** Drops the collected result without changing the destination key. */
  void discard() {
    if (draft != ABSENT) {
      x.keyspace.discard(draft, SORTED_SET);
    }
  }
}
