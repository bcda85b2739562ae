package io.pontoon.ops.mirror.follow;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.node.recover.RecoveryPlan;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.replica.OfflineReplica.Arrival;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.LogEntry;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.restore.BaseFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The replicas of all groups, and the entries that wait for a cut. */
@NullMarked
final class ReplayedCluster implements AutoCloseable {
  /** The approximate heap bytes of a waiting entry, beside its payload. */
  private static final int ENTRY_OVERHEAD = 64;

  /** In a cluster with more keys, a transaction that may flush them is not rehearsed. */
  private static final long REHEARSED_FLUSH_KEYS_MAX = 100_000;

  /** The steps of the sweep at one cut, which take about 50 ms, and when memory is full. */
  private static final int SWEEP_STEPS = 256;

  private static final int URGENT_SWEEP_STEPS = 16 * SWEEP_STEPS;

  /** Work on the keys of a cut. */
  interface Reading<T> {
    T run() throws IOException;
  }

  private final Base base;
  private final BaseFiles files;
  private final FollowerFeatures features;
  private final MemoryBound memory;
  private final Changes.Budget budget;
  private final Changes batch;
  private final Map<Integer, Long> baseIndexes;
  private final Map<Integer, ReplayedGroup> groups = new TreeMap<>();
  private final Map<Integer, ArrayDeque<LogEntry>> waiting = new TreeMap<>();
  private final List<Arrival> arrivals = new ArrayList<>();
  private final @Nullable ReplayedGroup[] owners = new ReplayedGroup[Slots.COUNT];
  private Set<Transactions.Id> committed = Set.of();
  private ClusterRules rules;
  private @Nullable Cut cut;
  private long waitingBytes;
  private long residentBytes;
  private boolean isFinished;

  ReplayedCluster(
      Base base, BaseFiles files, FollowerFeatures features, MemoryBound memory, long notesBytes) {
    this.base = base;
    this.files = files;
    this.features = features;
    this.memory = memory;
    this.budget = new Changes.Budget(notesBytes);
    this.batch = new Changes(budget);
    this.baseIndexes = base.cut().indexes();
    this.rules = files.map().rules();
    this.cut = base.cut();
    batch.lose("a base was loaded");
  }

  Base base() {
    return base;
  }

  /** The archived cluster's ID, as CLUSTER INFO shows it. */
  String id() {
    return Long.toHexString(files.map().clusterId());
  }

  /** The changes since the last batch. */
  Changes batch() {
    return batch;
  }

  Map<Integer, ReplayedGroup> groups() {
    return groups;
  }

  /** The cut that the replicas are at, or null between two cuts. */
  @Nullable Cut cut() {
    return cut;
  }

  long waitingBytes() {
    return waitingBytes;
  }

  long residentBytes() {
    return residentBytes;
  }

  long dataBytes() {
    return groups.values().stream().mapToLong(group -> group.replica().dataBytes()).sum();
  }

  long keys() {
    return groups.values().stream().mapToLong(group -> group.replica().keys()).sum();
  }

  private ReplayedGroup group(int id) {
    return groups.computeIfAbsent(id, this::create);
  }

  private ReplayedGroup create(int id) {
    OfflineReplica replica = files.emptyReplica(id);
    GroupRecorder recorder = new GroupRecorder(id, replica.keyspace(), features, batch, budget);
    replica.observe(recorder, arrivals::add);
    return new ReplayedGroup(replica, recorder);
  }

  /** Loads a snapshot that has been downloaded. */
  void load(Manifest.Part part) throws IOException {
    try {
      files.load(part, group(part.group()).replica());
    } catch (IllegalArgumentException | IllegalStateException unknown) {
      throw BaseFiles.unreplayable(part.group(), unknown);
    }
    tidy(false);
  }

  /** Queues an entry, unless the base contains it. */
  void add(LogEntry entry) {
    if (entry.index() > baseIndexes.getOrDefault(entry.group(), 0L)) {
      waiting.computeIfAbsent(entry.group(), _ -> new ArrayDeque<>()).add(entry);
      waitingBytes += ENTRY_OVERHEAD + entry.payload().length;
    }
  }

  /** Drops the entries of the groups that have come and gone without being in any cut. */
  void retainGroups(List<LogHeader.Position> archived) {
    Set<Integer> gone = new HashSet<>(waiting.keySet());
    archived.forEach(position -> gone.remove(position.group()));
    gone.removeAll(groups.keySet());
    for (int id : gone) {
      Objects.requireNonNull(waiting.remove(id))
          .forEach(entry -> waitingBytes -= ENTRY_OVERHEAD + entry.payload().length);
    }
  }

  /** Applies all waiting entries. A later consistent cut must be known to exist. */
  void applyWaiting() throws IOException {
    cut = null;
    for (int id : waiting.keySet()) {
      apply(id, Long.MAX_VALUE);
    }
  }

  /** Applies the entries up to a consistent cut, and drops the groups that it lacks. */
  void reach(Cut next) throws IOException {
    cut = null;
    Map<Integer, Long> indexes = next.indexes();
    List<Integer> removed =
        groups.keySet().stream().filter(id -> !indexes.containsKey(id)).toList();
    for (int id : removed) {
      apply(id, Long.MAX_VALUE);
    }
    for (LogMark mark : next.marks()) {
      apply(mark.group(), mark.index());
      if (group(mark.group()).replica().index() != mark.index()) {
        throw BaseFiles.lacksEntry(mark.group(), group(mark.group()).replica());
      }
    }
    checkArrivals();
    for (int id : removed) {
      Objects.requireNonNull(groups.remove(id)).close();
      waiting.remove(id);
      Arrays.fill(owners, null);
    }
    cut = next;
    tidy(false);
    memory.checkData(0, dataBytes());
  }

  private void apply(int id, long last) throws IOException {
    ReplayedGroup group = group(id);
    ArrayDeque<LogEntry> entries = waiting.get(id);
    while (entries != null && !entries.isEmpty() && entries.element().index() <= last) {
      LogEntry entry = entries.remove();
      waitingBytes -= ENTRY_OVERHEAD + entry.payload().length;
      if (entry.index() != group.replica().index() + 1) {
        throw BaseFiles.lacksEntry(id, group.replica());
      }
      long before = group.replica().residentBytes();
      try {
        group.replica().apply(entry.payload());
      } catch (IllegalArgumentException | IllegalStateException unknown) {
        throw BaseFiles.unreplayable(id, unknown);
      }
      residentBytes += group.replica().residentBytes() - before;
      if (residentBytes > memory.bytes()) {
        tidy(true);
        memory.checkData(residentBytes, dataBytes());
      }
    }
  }

  /**
   * Resets the followers if a slot has brought writes that were not recorded. That happens if its
   * former group was removed before the end of its log was archived.
   */
  private void checkArrivals() {
    for (Arrival arrival : arrivals) {
      ReplayedGroup source = groups.get(arrival.from());
      if (source == null || !source.hasFrozen(arrival.slot(), arrival.move())) {
        batch.lose("the last writes of the removed group " + arrival.from() + " were not archived");
      }
    }
    arrivals.clear();
  }

  void tidy(boolean isUrgent) {
    int steps = isUrgent ? URGENT_SWEEP_STEPS : SWEEP_STEPS;
    for (; steps > 0 && memory.needsSweep(); steps -= Math.max(1, groups.size())) {
      groups.values().forEach(group -> group.replica().sweep());
    }
    residentBytes = 0;
    for (ReplayedGroup group : groups.values()) {
      group.replica().tidy(isUrgent);
      residentBytes += group.replica().residentBytes();
    }
  }

  /**
   * Decides the slots' owners and the transactions' outcomes at the current cut, as a restore does.
   * Returns false if no group has some slot, in which case a restore refuses the cut too.
   */
  boolean plan() {
    Map<Integer, Transactions> transactions = new TreeMap<>();
    groups.forEach((id, group) -> transactions.put(id, group.replica().transactions()));
    Map<Transactions.Id, Boolean> outcomes = RecoveryPlan.outcomes(transactions);
    outcomes.values().removeIf(isCommitted -> !isCommitted);
    committed = outcomes.keySet();
    rules =
        RecoveryPlan.newestRules(
            files.map(), groups.values().stream().map(group -> group.replica().rules()));
    boolean hasAllSlots = true;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      ReplayedGroup known = owners[slot];
      if (known == null || !known.ownership().holds(slot)) { // No two groups hold a slot at a cut.
        owners[slot] = RecoveryPlan.owner(files.map(), groups, slot);
        hasAllSlots &= owners[slot] != null;
      }
    }
    return hasAllSlots;
  }

  /** Whether the planned cut can be read only after {@link #finish}. */
  boolean needsFinish() {
    boolean mayFlush =
        groups.values().stream()
            .flatMap(group -> group.replica().transactions().holdersOfAllKeys().stream())
            .anyMatch(committed::contains);
    return (mayFlush && keys() > REHEARSED_FLUSH_KEYS_MAX)
        || groups.values().stream().anyMatch(group -> group.replica().isFrozenFor(rules));
  }

  /** Ends all transactions and the change of rules as a restore does. No entry may follow. */
  void finish() {
    isFinished = true;
    for (ReplayedGroup group : groups.values()) {
      group.replica().commit(committed::contains);
      group.replica().commit(rules);
    }
  }

  boolean isFinished() {
    return isFinished;
  }

  /** Runs work during which the {@link #owner}s show the keys of the planned cut. */
  <T> T read(Reading<T> work) throws IOException {
    try {
      groups.values().forEach(group -> group.enterCut(committed));
      return work.run();
    } catch (UncheckedIOException failed) {
      throw Objects.requireNonNull(failed.getCause());
    } finally {
      groups.values().forEach(group -> group.replica().endRehearsal());
    }
  }

  ReplayedGroup owner(int slot) {
    return Objects.requireNonNull(owners[slot]);
  }

  ReplayedGroup owner(byte[] name) {
    return owner(rules.current().slot(name));
  }

  @Override
  public void close() {
    groups.values().forEach(ReplayedGroup::close);
    groups.clear();
  }
}
