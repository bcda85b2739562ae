package io.pontoon.node.replica.search;

import io.pontoon.common.command.SearchKey;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.common.search.catalog.StepReply.Status;
import io.pontoon.common.search.query.Query;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One query at one replica. It waits for the transactions that were prepared when it arrived, then
 * for its index to read what has changed until then. It is evaluated in slices, and its result is
 * returned in pieces. Each step may be repeated.
 */
@NullMarked
final class RunningQuery {
  private static final int PIECE_BYTES = 512 << 10;

  /** What a query takes beside its task and its result. */
  private static final int HEAP_BYTES = 4 << 10;

  /** An evaluation may hold up others for so many steps, about a tenth of a second of work. */
  private static final int UNSPLIT_STEPS = 512;

  private static final byte[] SEARCH_KEY = SearchKey.name();
  private static final byte[] NONE = {};

  private final GroupState group;
  private final LiveIndex index;

  /** Those of its first step. */
  private final Args args;

  private final long arrivedMillis;

  /** Their clients may have been told that they are committed. */
  private final List<Transactions.Id> prepared = new ArrayList<>(0);

  /** The changed keys up to this position must be read first; -1 until that is known. */
  private long position = -1;

  private boolean awaitedBackfill;
  private byte[] refused = NONE;
  private @Nullable QueryTask task;
  private @Nullable QueryDocuments documents;
  private byte @Nullable [] result;
  private int steps;
  private long stamp;
  private long usedAt;
  private boolean isDelivered;

  RunningQuery(GroupState group, LiveIndex index, Args args, StepContext context) {
    this.group = group;
    this.args = args;
    this.index = index;
    this.arrivedMillis = context.millis();
    for (Transactions.Part part : group.transactions().parts()) {
      if (part.isGranted() && part.keys().changesAny(this::dependsOn)) {
        prepared.add(part.id());
      }
    }
  }

  private boolean dependsOn(byte[] name) {
    return index.covers(name, 0, name.length)
        || Arrays.equals(name, 0, name.length, SEARCH_KEY, Database.PREFIX, SEARCH_KEY.length);
  }

  /** Whether the group's open transaction is the one that runs the query. */
  static boolean ownsOpen(GroupState group, QueryStep step) {
    Transactions.Id open = group.open();
    return open != null && open.number() == step.transaction();
  }

  LiveIndex index() {
    return index;
  }

  Args args() {
    return args;
  }

  long usedAt() {
    return usedAt;
  }

  boolean hasResult() {
    return result != null;
  }

  /** Whether the router has been sent all that it needs. */
  boolean isDelivered() {
    return isDelivered;
  }

  long heapBytes() {
    return HEAP_BYTES
        + args.array().length
        + (task == null ? 0 : task.heapBytes() + parsedBytes())
        + (result == null ? 0 : result.length);
  }

  private long parsedBytes() {
    return args.count() > QueryStep.WORDS ? Query.heapBytes(args.length(QueryStep.WORDS)) : 0;
  }

  /** Gives up the evaluation, so that the index can change; the next step begins it again. */
  void endTask() {
    if (task != null) {
      task = null;
      documents = null;
      index.addQueries(-1);
    }
  }

  /** Throws a {@link SearchException} for the client. */
  StepReply step(QueryStep step, StepContext context) {
    usedAt = context.nanos();
    if (result == null && task == null) {
      BitSet slots = servedSlots(step);
      if (slots.isEmpty()) {
        isDelivered = true;
        return new StepReply(Status.RESULT, false, refused, 0, -1, NONE);
      }
      Status obstacle = prepare(step, slots, context);
      if (obstacle != null) {
        return StepReply.of(obstacle);
      }
      begin(step, slots, context);
    }
    Status unfinished =
        task == null || documents == null ? null : evaluate(task, documents, step, context);
    return unfinished != null || result == null
        ? StepReply.of(unfinished == null ? Status.LOST : unfinished)
        : piece(result, step.offset());
  }

  private BitSet servedSlots(QueryStep step) {
    BitSet slots =
        BitSet.valueOf(
            ByteBuffer.wrap(
                args.array(), args.offset(QueryStep.SLOTS), args.length(QueryStep.SLOTS)));
    if (slots.length() > Slots.COUNT) {
      throw new IllegalArgumentException("a slot that does not exist");
    }
    BitSet others = new BitSet(0);
    if (group.slots().mustCheck(step.epoch())) {
      slots.stream()
          .filter(slot -> group.slots().redirects(slot, step.epoch()))
          .forEach(others::set);
      slots.andNot(others);
    }
    refused = others.toByteArray();
    return slots;
  }

  /** Brings the index up to date; returns what the query still waits for, or null. */
  private @Nullable Status prepare(QueryStep step, BitSet slots, StepContext context) {
    prepared.removeIf(id -> group.transactions().part(id) == null);
    if (!prepared.isEmpty()) {
      return Status.WAITING;
    }
    if (!step.confirmed() && slots.get(group.keyspace().rules().slot(SEARCH_KEY))) {
      if (group.isHeld(SEARCH_KEY)) {
        return Status.WAITING;
      }
      if (catalogRevision() != step.revision()) {
        return Status.STALE;
      }
    }
    Status behind = catchUp(step, slots, context);
    if (behind != null) {
      return behind;
    }
    long logTime = group.useLogTime();
    // As for other reads, a document is gone only when the log's time has passed its expiry.
    return context.strong()
            && !step.fenced()
            && logTime < arrivedMillis
            && index.markDue(arrivedMillis)
        ? Status.FENCE
        : null;
  }

  private long catalogRevision() {
    Keyspace keyspace = group.keyspace();
    long entry = keyspace.find(SEARCH_KEY, 0, SEARCH_KEY.length, Long.MIN_VALUE);
    byte[] head = new byte[entry == Keyspace.ABSENT ? 0 : Long.BYTES];
    if (entry != Keyspace.ABSENT) {
      keyspace.readValue(entry, 0, head, 0, head.length);
    }
    return SearchKey.revision(head);
  }

  private @Nullable Status catchUp(QueryStep step, BitSet slots, StepContext context) {
    boolean isOwner = ownsOpen(group, step);
    if (isOwner) {
      index.releaseHeld();
    }
    if (position < 0 || isOwner) {
      position = index.position();
      awaitedBackfill |= !index.hasScanned(slots);
    }
    do {
      index.catchUp(context.slice(), context.overMemory(), isOwner);
      index.requireIntact();
      if (!index.hasScanned(slots) && step.kind() != QueryKind.INFO) {
        if (index.isPaused(context.overMemory())) {
          throw new SearchException(
              "OOM the index cannot be built within the memory limit; raise maxmemory, or drop the"
                  + " index");
        }
        if (!step.partial()) {
          awaitedBackfill = true;
          return Status.BACKFILLING;
        }
      }
      if (awaitedBackfill && index.hasScanned(slots)) {
        awaitedBackfill = false;
        position = index.position();
      }
      if (!index.admits(position)) {
        return awaitUpdate();
      }
      if (!isOwner && index.awaitsTransaction()) {
        return Status.WAITING;
      }
    } while (awaitsExpired());
    return null;
  }

  private Status awaitUpdate() {
    if (!index.isInUse()) {
      return Status.WORKING;
    }
    index.await();
    return Status.WAITING;
  }

  /** Marks the documents that have expired; returns whether there are any. */
  private boolean awaitsExpired() {
    boolean any = index.markDue(group.useLogTime());
    position = any ? index.position() : position;
    return any;
  }

  private void begin(QueryStep step, BitSet slots, StepContext context) {
    stamp = group.useLogTime();
    documents = new QueryDocuments(group, index, step);
    int bytesMax = (int) Math.min(Integer.MAX_VALUE / 4, context.usage().heapMax() / 2);
    task =
        QueryTasks.open(
            step.kind(),
            context.group(),
            index,
            args,
            new Scope(List.of(new Scope.Part(0, documents, slots, stamp)), bytesMax));
    index.addQueries(1);
  }

  /** Returns null when the result is complete. */
  private @Nullable Status evaluate(
      QueryTask running, QueryDocuments read, QueryStep step, StepContext context) {
    if (steps > UNSPLIT_STEPS && !step.split() && index.isAwaited()) {
      endTask();
      return Status.SPLIT;
    }
    group.useLogTime();
    while (context.slice().take(Slice.STEP)) {
      steps++;
      boolean isDone = running.step(QueryTasks.budget());
      Status obstacle = read.obstacle();
      if (obstacle != null) {
        endTask();
        position = -1;
        return obstacle;
      }
      if (isDone) {
        result = running.result();
        endTask();
        return null;
      }
    }
    return Status.WORKING;
  }

  private StepReply piece(byte[] whole, int offset) {
    if (offset < 0 || offset > whole.length) {
      return StepReply.of(Status.LOST);
    }
    int end = (int) Math.min(whole.length, (long) offset + PIECE_BYTES);
    isDelivered = end == whole.length;
    return new StepReply(
        Status.RESULT, false, refused, stamp, whole.length, Arrays.copyOfRange(whole, offset, end));
  }
}
