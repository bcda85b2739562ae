package io.pontoon.node.replica.search;

import io.pontoon.common.command.SearchKey;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.QueryGroups;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.StepReply.Status;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.HiddenSlots;
import io.pontoon.node.transaction.Transactions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part in a query. It waits for the transactions that were prepared when the query
 * arrived, and then for its feed to index all changes up to that point.
 */
@NullMarked
final class QueriedGroup {
  private static final byte[] SEARCH_KEY = SearchKey.name();

  final StepContext.Proved proved;
  private final GroupIndexes indexes;
  private final GroupState group;
  private final QueryGroups.Member asked;

  /**
   * The transactions that were prepared when the query arrived. Their clients may already have been
   * told that they committed.
   */
  private final List<Transactions.Id> prepared = new ArrayList<>(0);

  /**
   * The feed of the index definition that the query names. The next field is the feed that answers,
   * which may be the one from before FT.ALTER.
   */
  private Feed named;

  private Feed feed;

  /** The slots that this replica answers for; null for all of the feed's documents. */
  private @Nullable BitSet slots;

  /**
   * The position in the feed's queue of changed keys up to which the query needs them indexed; -1
   * until that is known.
   */
  private long position = -1;

  private long slotChanges;

  QueriedGroup(StepContext.Proved proved, QueryGroups.Member asked, Feed named) {
    this.proved = proved;
    this.indexes = proved.indexes();
    this.group = indexes.state();
    this.asked = asked;
    this.named = named;
    this.feed = named;
    for (Transactions.Part part : group.transactions().parts()) {
      if (part.isGranted() && part.keys().changesAny(this::dependsOn)) {
        prepared.add(part.id());
      }
    }
  }

  private boolean dependsOn(byte[] name) {
    return feed.index().covers(name)
        || Arrays.equals(name, 0, name.length, SEARCH_KEY, Database.PREFIX, SEARCH_KEY.length);
  }

  Feed feed() {
    return feed;
  }

  /** Chooses whether this feed or its predecessor answers the query. */
  void use(Feed current, Args args) {
    Feed answering = Alterations.answering(current, args);
    position = answering.equals(feed) ? position : -1;
    named = current;
    feed = answering;
  }

  /** Makes the query wait for all keys that have changed so far. */
  void awaitAllChanges() {
    position = -1;
  }

  /**
   * Whether the router must list the slots to search, because the group may no longer own exactly
   * the slots that the router's map gives it.
   */
  boolean needsSlots(QueryStep step) {
    return asked.isWhole() && group.slots().mustCheck(step.epoch());
  }

  /** Finds the slots that the group serves, and adds the others to {@code refused}. */
  void findSlots(QueryStep step, BitSet refused) {
    if (asked.isWhole()) {
      // If the group's slots have changed, wait for the changed keys again. A slot that has moved
      // away is no longer hidden from queries, so its documents must be removed first.
      position = slotChanges == indexes.slotChanges() ? position : -1;
      slotChanges = indexes.slotChanges();
      slots = unhiddenSlots();
      return;
    }
    BitSet served = BitSet.valueOf(asked.slots());
    if (served.length() > Slots.COUNT) {
      throw new IllegalArgumentException("a slot that does not exist");
    }
    if (group.slots().mustCheck(step.epoch())) {
      BitSet redirected = group.slots().redirected(served, step.epoch());
      served.andNot(redirected);
      refused.or(redirected);
    }
    slots = served;
  }

  private @Nullable BitSet unhiddenSlots() {
    HiddenSlots hidden = group.keyspace().hidden();
    if (hidden.isEmpty()) {
      return null;
    }
    BitSet visible = new BitSet();
    visible.set(0, Slots.COUNT);
    for (int slot = hidden.next(0); slot >= 0; slot = hidden.next(slot + 1)) {
      visible.clear(slot);
    }
    return visible;
  }

  boolean hasSlots() {
    return slots == null || !slots.isEmpty();
  }

  /** Brings the feed up to date; returns what the query still waits for, or null. */
  @Nullable Status prepare(QueryStep step, Slice slice) {
    prepared.removeIf(id -> group.transactions().part(id) == null);
    if (!prepared.isEmpty()) {
      return Status.WAITING;
    }
    if (!step.confirmed() && hasCatalog()) {
      if (group.isHeld(SEARCH_KEY)) {
        return Status.WAITING;
      }
      if (catalogRevision() != step.revision()) {
        return Status.STALE;
      }
    }
    if (awaitsBackfill(step, slice)) {
      return Status.BACKFILLING;
    }
    boolean isOwner = group.isOpenBy(step.transaction());
    if (isOwner) {
      feed.dirty().release(false);
    }
    if (position < 0 || isOwner) {
      position = feed.dirty().marked();
    }
    if (!feed.readUpTo(position, slice, isOwner)) {
      return indexes.backlogBytes() > GroupIndexes.FAR_BEHIND_BYTES
          ? Status.BACKFILLING
          : Status.WORKING;
    }
    return null;
  }

  /** Whether another client's open transaction keeps the feed from showing committed values. */
  boolean awaitsTransaction(QueryStep step) {
    return group.isOpenBy(step.transaction()) ? feed.dirty().hasHeld() : feed.awaitsTransaction();
  }

  private boolean hasCatalog() {
    return asked.isWhole()
        ? asked.hasCatalog()
        : slots != null && slots.get(group.keyspace().rules().slot(SEARCH_KEY));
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

  /** Whether the index has all documents of this group's slots. */
  boolean isComplete() {
    return !feed.isScanning() && !indexes.backfill().isIndexingAny(slots);
  }

  /**
   * Whether the query must wait for the backfill. A query that lists keys for deletion does not
   * wait. Its keys are deleted as the backfill finds them, so the entire index never has to fit in
   * memory.
   */
  private boolean awaitsBackfill(QueryStep step, Slice slice) {
    if (isComplete() || step.kind() == QueryKind.INFO || step.kind() == QueryKind.KEYS) {
      return false;
    }
    if (feed.isPaused()) {
      throw new SearchException(
          "OOM the index cannot be built within the memory limit; raise maxmemory, or drop the"
              + " index");
    }
    if (step.partial() && feed.isFirstBuild() && feed.predecessor == null) {
      return false;
    }
    if (feed.isScanning()) {
      indexes.backfill().hurry(slice, null);
    } else {
      indexes.backfill().hurryArrivals(slice);
    }
    return !isComplete();
  }

  /** The approximate number of this group's slots that the query's index has not read yet. */
  int unindexedSlots() {
    int left = asked.slotCount() * indexes.backfill().unscannedSlots(named) / Slots.COUNT;
    return Math.max(left, isComplete() && feed.equals(named) ? 0 : 1);
  }

  /**
   * The time against which documents are checked for expiry. It is log time or, if {@code
   * ofArrival} is set, the later of log time and the query's arrival.
   */
  long expiryTime(boolean ofArrival) {
    long logTime = group.stamp().getAsLong();
    return group
        .keyspace()
        .expiry()
        .expiryTime(ofArrival ? Math.max(logTime, proved.millis()) : logTime);
  }

  Scope.Part scope(QueryDocuments documents) {
    boolean hasAll = slots == null || slots.cardinality() == Slots.COUNT;
    return new Scope.Part(feed.source(), documents, hasAll ? null : slots, group.useLogTime());
  }
}
