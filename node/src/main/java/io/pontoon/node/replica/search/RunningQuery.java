package io.pontoon.node.replica.search;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryGroups;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.common.search.catalog.StepReply.Status;
import io.pontoon.common.search.query.Query;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One query on one lane. When all its groups are ready, it is evaluated in slices, and its result
 * is returned in pieces. Each step may be repeated.
 */
@NullMarked
final class RunningQuery {
  private static final int PIECE_BYTES = 512 << 10;

  /** The heap overhead of a query, without its task and its result. */
  private static final int HEAP_BYTES = 4 << 10;

  /**
   * The number of task steps for which a query's evaluation may keep other queries and updates
   * waiting. This is about a tenth of a second of work.
   */
  private static final int UNSPLIT_STEPS = 512;

  /**
   * The number of time slices that the backfill gets in each step of a query that lists keys for
   * deletion. One slice would be too slow, because a backfill that is paused for lack of memory
   * advances only in these steps.
   */
  private static final int DELETION_SLICES = 4;

  private static final byte[] NONE = {};

  private final IndexEntry entry;
  private final SearchUsage usage;

  /** The arguments of the query's first step. */
  private final Args args;

  private final int askedGroups;

  /**
   * The groups that answer the query. The router queries again any group that is missing from this
   * list.
   */
  private final List<QueriedGroup> groups = new ArrayList<>();

  private final BitSet refused = new BitSet(0);
  private @Nullable Evaluation evaluation;
  private byte @Nullable [] result;
  private int steps;
  private long stamp;
  private long usedAt;
  private boolean isDelivered;

  /** The groups' rounds of copies when the query last waited; -1 until it has waited. */
  private long copyRounds = -1;

  /** {@code isComplete} is true if the index had all documents when the task began. */
  private record Evaluation(
      LiveIndex index, QueryTask task, List<QueryDocuments> documents, boolean isComplete) {}

  RunningQuery(IndexEntry entry, StepRequest first, StepContext context, SearchUsage usage) {
    this.entry = entry;
    this.args = first.args();
    this.usage = usage;
    List<QueryGroups.Member> members = Objects.requireNonNull(first.groups()).members();
    askedGroups = members.size();
    for (StepContext.Proved proved : context.groups()) {
      Feed feed = proved.indexes().catalog().use(entry, first.step().revision(), context.nanos());
      groups.add(new QueriedGroup(proved, members.get(proved.place()), feed));
    }
  }

  long usedAt() {
    return usedAt;
  }

  /** Whether the router has been sent all that it needs. */
  boolean isDelivered() {
    return isDelivered;
  }

  /** Whether a group's copy of the catalog is older than this revision. */
  boolean isOutdated(long revision) {
    for (QueriedGroup group : groups) {
      if (group.proved.indexes().catalog().catalog().revision() < revision) {
        return true;
      }
    }
    return false;
  }

  /** The number of changed keys that wait for this query's evaluation to end. */
  int heldUpKeys() {
    return evaluation == null
        ? 0
        : evaluation.index.feeds().stream().mapToInt(feed -> feed.dirty().size()).sum();
  }

  long heapBytes() {
    return HEAP_BYTES
        + args.array().length
        + (evaluation == null ? 0 : evaluation.task.heapBytes() + parsedBytes())
        + (result == null ? 0 : result.length);
  }

  private long parsedBytes() {
    return args.count() > QueryStep.WORDS ? Query.heapBytes(args.length(QueryStep.WORDS)) : 0;
  }

  /** Abandons the evaluation, so that the index can change; the next step begins it again. */
  void endTask() {
    if (evaluation != null) {
      evaluation.index.addQueries(-1);
      evaluation = null;
    }
  }

  /** Executes one step. Throws a {@link SearchException} with the client's error. */
  StepReply step(QueryStep step, StepContext context) {
    usedAt = context.nanos();
    Status obstacle = result == null ? review(step, context) : null;
    if (obstacle == null && result == null && evaluation == null) {
      List<QueriedGroup> serving = findSlots(step);
      if (serving.isEmpty()) {
        isDelivered = true;
        return new StepReply(
            Status.RESULT, false, refused.toByteArray(), 0, -1, NONE, applied(), false);
      }
      obstacle = prepare(serving, step, context);
      if (obstacle == null && step.kind() == QueryKind.KEYS && lacksBatch(serving)) {
        obstacle = findMoreKeys(context.slice());
      }
      if (obstacle == null) {
        begin(serving, step);
      }
    }
    if (obstacle == null && evaluation != null) {
      groups.forEach(group -> group.proved.reads().begin());
      try {
        obstacle = evaluate(evaluation, step, context.slice());
      } finally {
        groups.forEach(group -> group.proved.reads().end());
      }
    }
    if (obstacle == Status.WAITING) {
      return StepReply.waiting(hasCopyProgressed());
    }
    return obstacle != null
        ? StepReply.of(obstacle)
        : piece(Objects.requireNonNull(result), step.offset());
  }

  /** Compares rounds instead of times, since the log time of a replica that is cut off stops. */
  private boolean hasCopyProgressed() {
    long before = copyRounds;
    copyRounds = 0;
    groups.forEach(
        group -> copyRounds += group.proved.indexes().state().transactions().copyRounds());
    return before >= 0 && copyRounds > before;
  }

  /**
   * Takes into account what has changed in the replicas since the query's last step. Returns why
   * the query cannot continue, or null if it can.
   */
  private @Nullable Status review(QueryStep step, StepContext context) {
    for (QueriedGroup group : groups) {
      GroupIndexes indexes = group.proved.indexes();
      if (indexes.isClosed()) {
        return Status.LOST;
      }
      indexes.review();
      if (indexes.catalog().hasReplaced(entry, step)) {
        return Status.STALE;
      }
      if (group.feed().isRetired()) {
        endTask();
      }
    }
    for (QueriedGroup group : groups) {
      Feed feed = group.proved.indexes().catalog().use(entry, step.revision(), context.nanos());
      feed.index().requireIntact();
      if (evaluation == null) {
        group.use(feed, args);
      }
    }
    return null;
  }

  /** Returns the groups that serve any of their slots. */
  private List<QueriedGroup> findSlots(QueryStep step) {
    LiveIndex index = groups.isEmpty() ? null : groups.getFirst().feed().index();
    groups.removeIf(group -> group.needsSlots(step) || !group.feed().index().equals(index));
    refused.clear();
    List<QueriedGroup> serving = new ArrayList<>(groups.size());
    for (QueriedGroup group : groups) {
      group.findSlots(step, refused);
      if (group.hasSlots()) {
        serving.add(group);
      }
    }
    return serving;
  }

  /** Brings the index up to date; returns what the query still waits for, or null. */
  private @Nullable Status prepare(
      List<QueriedGroup> serving, QueryStep step, StepContext context) {
    LiveIndex index = serving.getFirst().feed().index();
    Status obstacle;
    do {
      obstacle = catchUp(serving, index, step, context.slice());
      index.requireIntact();
      if (obstacle == Status.WORKING && index.isInUse()) {
        index.await();
        return Status.WAITING;
      } else if (obstacle != null) {
        return obstacle;
      }
      obstacle = Expirations.obstacle(index.index(), serving, context.strong() && !step.fenced());
    } while (obstacle == Status.WORKING);
    return obstacle;
  }

  private static @Nullable Status catchUp(
      List<QueriedGroup> serving, LiveIndex index, QueryStep step, Slice slice) {
    Status worst = null;
    // Every group decides now which changed keys the query waits for, so that later writes cannot
    // prolong the wait.
    for (QueriedGroup group : serving) {
      Status obstacle = group.prepare(step, slice);
      if (obstacle == Status.STALE) {
        return obstacle;
      }
      worst = worst == null || obstacle == Status.BACKFILLING ? obstacle : worst;
    }
    if (worst != null || !index.admits(slice)) {
      return worst == null ? Status.WORKING : worst;
    }
    for (QueriedGroup group : serving) {
      if (group.feed().isRetired() || group.awaitsTransaction(step)) {
        return Status.WAITING;
      }
    }
    return null;
  }

  private void begin(List<QueriedGroup> serving, QueryStep step) {
    List<QueryDocuments> documents = new ArrayList<>(serving.size());
    List<Scope.Part> parts = new ArrayList<>(serving.size());
    int unindexed = 0;
    boolean isComplete = true;
    stamp = 0;
    for (QueriedGroup group : serving) {
      documents.add(new QueryDocuments(group.feed(), step, group.proved.millis()));
      parts.add(group.scope(documents.getLast()));
      stamp += parts.getLast().now();
      unindexed += group.unindexedSlots();
      isComplete &= group.isComplete();
    }
    Feed first = serving.getFirst().feed();
    Scope scope = new Scope(parts, (int) Math.min(Integer.MAX_VALUE / 4, usage.heapMax() / 2));
    QueryTask task =
        QueryTasks.open(step.kind(), first.owner().id(), unindexed, first.index(), args, scope);
    evaluation = new Evaluation(first.index(), task, documents, isComplete);
    first.index().addQueries(1);
  }

  /** Returns null when the result is complete. */
  private @Nullable Status evaluate(Evaluation running, QueryStep step, Slice slice) {
    if (steps > UNSPLIT_STEPS && !step.split() && running.index.isAwaited()) {
      return Status.SPLIT;
    }
    groups.forEach(group -> group.proved.indexes().state().useLogTime());
    // Give the first step a full slice, or a short query could need a second round trip.
    Slice own = steps == 0 && slice.take(Slice.STEP) ? slice.renewed(1) : slice;
    while (own.take(Slice.STEP)) {
      steps++;
      boolean isDone = running.task.step(QueryTasks.budget());
      for (QueryDocuments read : running.documents) {
        if (read.obstacle() != null) {
          endTask();
          groups.forEach(QueriedGroup::awaitAllChanges);
          return read.obstacle();
        }
      }
      if (isDone) {
        return finish(running, step, slice);
      }
    }
    return Status.WORKING;
  }

  private @Nullable Status finish(Evaluation done, QueryStep step, Slice slice) {
    byte[] found = done.task.result();
    endTask();
    if (step.kind() == QueryKind.KEYS && !done.isComplete && !QueryTasks.isFullBatch(found, args)) {
      return findMoreKeys(slice);
    }
    result = found;
    return null;
  }

  private boolean lacksBatch(List<QueriedGroup> serving) {
    return !serving.stream().allMatch(QueriedGroup::isComplete)
        && serving.stream().mapToInt(group -> group.feed().size()).sum()
            < QueryTasks.batchSize(args);
  }

  /**
   * Continues the backfill to find more keys, because the router would mistake an incomplete batch
   * of keys for the last batch.
   */
  private Status findMoreKeys(Slice slice) {
    Slice further = slice.renewed(DELETION_SLICES);
    groups.forEach(group -> group.proved.indexes().backfill().hurry(further, group.feed()));
    steps = 0;
    return Status.BACKFILLING;
  }

  private byte[] applied() {
    long[] indexes = new long[askedGroups];
    groups.forEach(
        group -> indexes[group.proved.place()] = 1 + group.proved.appliedIndex().getAsLong());
    ByteWriter out = new ByteWriter(5 * askedGroups);
    for (long index : indexes) {
      out.putVarint(index);
    }
    return out.toBytes();
  }

  private StepReply piece(byte[] whole, int offset) {
    if (offset < 0 || offset > whole.length) {
      return StepReply.of(Status.LOST);
    }
    int end = (int) Math.min(whole.length, (long) offset + PIECE_BYTES);
    isDelivered = end == whole.length;
    return new StepReply(
        Status.RESULT,
        false,
        refused.toByteArray(),
        stamp,
        whole.length,
        Arrays.copyOfRange(whole, offset, end),
        applied(),
        false);
  }
}
