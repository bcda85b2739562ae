package io.pontoon.node.replica;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.raft.Ready.SoftState;
import io.pontoon.node.raft.config.ConfigChange;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.BatchReply;
import io.pontoon.node.replica.machine.ApplyBacklog;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.store.Keyspace;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * One replica of a group. Batches and messages are gathered; {@link #doWork} proposes, takes the
 * core's {@link Ready}, and handles it: send, persist, apply, reply. Lower layers never call back
 * into their callers, and nothing here knows a thread.
 *
 * <p>A follower leaves committed entries in a backlog until its owner has sent the acknowledgement
 * of the newer ones and calls {@link #catchUp}. It catches up by itself before a read, a snapshot,
 * a tick or a change of role.
 *
 * <p>Owned by one lane: all calls come on its thread.
 */
public final class Replica {
  /** The log's time counts as Unix time when they differ by no more than this, ms. */
  private static final long UNIX_DIFFERS = 1_000;

  private final int replica;
  private final GroupConfig founding;
  private final ReplicaConfig config;
  private final ReplicaHost host;
  private final RaftCore raft;
  private StateMachine machine;
  private final ReplicaSnapshots snapshots;
  private final LogTail tail;
  private final ReplicaHeap heap;
  private final ReplicaChecksums checksums;
  private final LocalReads reads;
  private final Proposals proposals;
  private final RunOrder runs;
  private final CutHold hold;
  private final ReplicaLeases leases;
  private final SlotMigrations slots;
  private final ReplicaRules rules;
  private final TransactionResolver transactions;
  private final ReplicaEffects effects;
  private final ReplicaUses uses;
  private final ReplicaSearch search;
  private final ApplyBacklog backlog = new ApplyBacklog();
  private GroupInfo info;
  private SoftState softState;
  private long now;
  private long wallMillis;

  /** Whether {@link #time} was called. Until then the two fields above hold no readings. */
  private boolean hasTime;

  private final LogTime time = new LogTime();
  private long appliedIndex;
  private long appliedTerm;
  private long leaderCommit;
  private long leaderCommitTerm;
  private boolean closed;
  private boolean hasRun = true;
  private boolean hasRaftInput;

  /**
   * {@code restored}: what was recovered from disk, with the state in its state machine; {@code
   * seeds} draws one seed for each entry that this replica proposes.
   */
  Replica(
      int replica,
      ReplicaConfig config,
      ReplicaHost host,
      RaftCore raft,
      ReplicaRecovery restored,
      LongSupplier seeds) {
    this.info = restored.info();
    this.replica = replica;
    this.founding = restored.founding();
    this.config = config;
    this.host = host;
    this.raft = raft;
    this.machine = restored.machine();
    this.proposals = new Proposals(this, config, host, raft, seeds);
    this.leases = new ReplicaLeases(this, raft, host.leases());
    this.runs = new RunOrder(this, config, host, raft, proposals);
    this.hold = new CutHold(this, raft);
    this.reads = new LocalReads(this, config, host, raft, proposals);
    this.slots = new SlotMigrations(this, host, proposals);
    slots.follow(machine);
    machine.beforeLongWork(bytes -> host.pause(group(), bytes), host::monotonicNanos);
    machine.timeWith(host.timer());
    proposals.growth().follow(machine);
    this.rules = new ReplicaRules(this, host, proposals);
    this.transactions = new TransactionResolver(this, host, proposals);
    this.appliedIndex = restored.appliedIndex();
    this.appliedTerm = restored.appliedTerm();
    this.snapshots = new ReplicaSnapshots(this, config, host, raft, restored);
    this.tail = new LogTail(this, config, host, raft);
    this.effects = new ReplicaEffects(this, host);
    this.uses = new ReplicaUses(this, host);
    uses.changed();
    this.search = new ReplicaSearch(this, host, reads);
    search.follow(machine);
    this.heap = new ReplicaHeap(this, host, raft, proposals, reads);
    this.checksums = new ReplicaChecksums(this, config, host, machine);
  }

  public int group() {
    return info.id();
  }

  /** This replica's own id. */
  public int replica() {
    return replica;
  }

  /** Whether it has been stopped and must not run any more. */
  public boolean isClosed() {
    return closed;
  }

  /** The version of the newest cluster map that this replica has seen. */
  int clusterVersion() {
    return slots.map() == null ? ClusterVersion.FIRST : slots.map().version();
  }

  public GroupInfo info() {
    return info;
  }

  /** The cluster map has changed, and with it perhaps the replicas' nodes. */
  public void info(GroupInfo changed) {
    info = changed;
  }

  /**
   * Takes the groups' part of the map's settings, which a leader proposes before any further
   * command. Returns whether there is work.
   */
  public boolean settings(ClusterSettings ofGroups) {
    proposals.settings(ofGroups);
    return proposals.hasSettings();
  }

  /** One line for people and metrics. */
  public io.pontoon.node.raft.Status raftStatus() {
    return raft.status();
  }

  /**
   * The group's founding configuration; {@link GroupConfig#NONE} when this replica joined later.
   * Any thread.
   */
  public GroupConfig founding() {
    return founding;
  }

  /** The newest configuration that this replica knows. */
  public GroupConfig config() {
    return raft.config();
  }

  /**
   * The configuration in force at an index from the last snapshot on: a snapshot at that index
   * contains it.
   */
  public GroupConfig configAt(long index) {
    return raft.configAt(index);
  }

  /**
   * Begins a membership change; empty when it has begun, else why it has not. It is complete when
   * {@link #raftStatus} says settled; a change of leaders meanwhile may undo it, so check {@link
   * #config} then. At a leader only.
   */
  public Optional<Ready.Reason> proposeConfig(ConfigChange.Enter change) {
    Ready.Reason refusal = raft.refusal(change);
    if (refusal == null) {
      raft.step(now, new Input.ProposeConfig(0, change));
    }
    return Optional.ofNullable(refusal);
  }

  /** Whether this replica leads, and the other one replies and lacks at most so many entries. */
  public boolean isCaughtUp(int replica, long entries) {
    return raft.isCaughtUp(replica, entries);
  }

  /** The last index of the log. */
  public long lastIndex() {
    return raft.lastIndex();
  }

  /** The index of the first entry in memory. */
  public long firstIndex() {
    return raft.firstIndex();
  }

  /** An entry of the log in memory; null where there is none. */
  public Entry entry(long index) {
    return raft.entry(index);
  }

  /** See {@link LogTail#ageBehind}. */
  public long ageBehind(long index) {
    return tail.ageBehind(index);
  }

  /** Whether it hibernates and need not be ticked. */
  public boolean isAsleep() {
    return raft.isAsleep();
  }

  /** Stops taking part in the group, until the node restarts. The data stays. */
  public void halt() {
    raft.step(now, new Input.Halt());
  }

  public boolean isHalted() {
    return raft.isHalted();
  }

  /** See {@link RaftCore#conflictIndex}. */
  public long conflictIndex() {
    return raft.conflictIndex();
  }

  public boolean leads() {
    return softState != null && softState.role() == Ready.Role.LEADER;
  }

  /** The node of the leader, as far as this replica knows; 0 when unknown. */
  public int leaderNode() {
    return softState == null || softState.leader() == 0 ? 0 : info.nodeOf(softState.leader());
  }

  public SoftState softState() {
    return softState;
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  /** The highest commit index that a leader has told this replica. */
  public long leaderCommit() {
    return leaderCommit;
  }

  public long appliedTerm() {
    return appliedTerm;
  }

  public StateMachine machine() {
    return machine;
  }

  /** The state's memory without what only a snapshot or a slot migration needs. */
  public long settledBytes() {
    return Math.max(0, machine.usedBytes() - machine.transientBytes(stampNow()));
  }

  /**
   * Sets the time of this duty cycle, before any other call in it; {@code wallMillis}: the
   * cluster's.
   */
  public void time(long nowNanos, long wallMillis) {
    this.now = nowNanos;
    this.wallMillis = wallMillis;
    hasTime = true;
    machine.begin(nowNanos);
  }

  /** Monotonic nanoseconds of this duty cycle. */
  long now() {
    return now;
  }

  /**
   * A router's commands; reads exactly the batch's bytes from {@code body}. Replies now or during a
   * later {@link #doWork}.
   */
  public void onClientBatch(ClientBatch batch, ByteBuf body, BatchReply.Sink sink) {
    hasRaftInput = true;
    if (batch.seq() != 0) {
      runs.add(batch, body, sink);
    } else if (batch.session() == ClientBatch.RESERVE) {
      runs.reserve(batch, body, sink);
    } else {
      catchUp(); // reads of level ALL rely on the commit index that this replica has acknowledged
      reads.add(batch, body, sink);
    }
  }

  /** Notes that the state machine executes reads, which may grow its buffers. */
  void runsReads() {
    hasRun = true;
  }

  /**
   * False if the work since the last call was only replication, without the state machine. Its
   * memory then need not be counted again, which would cost dozens of cache misses. A hibernating
   * replica has no regular ticks, so it always counts.
   */
  public boolean takeMayHaveGrown() {
    boolean may = hasRun || !hasRaftInput || raft.isAsleep();
    hasRaftInput = false;
    hasRun = false;
    return may;
  }

  /** The keys, if a strong read routed by this slots epoch could count them at once; else null. */
  public Keyspace countableKeys(long slotsEpoch) {
    renewLease();
    return raft.isLeased(now)
            && raft.commitIndex() == appliedIndex
            && machine instanceof KeyspaceStateMachine keys
            && keys.isCountable(slotsEpoch)
        ? keys.keyspace()
        : null;
  }

  /** Renews a leader's lease from the node heartbeats if it has expired. */
  void renewLease() {
    if (raft.leads() && !raft.isLeased(now)) {
      leases.refresh();
    }
  }

  /** The order of runs over several groups. */
  public RunOrder runs() {
    return runs;
  }

  /** This leader's part in a cut of the archive. */
  public CutHold hold() {
    return hold;
  }

  /** Where the reply to a batch goes, with this replica's position. */
  BatchOrigin origin(ClientBatch batch, BatchReply.Sink sink) {
    boolean strong =
        batch.seq() == 0
            && (batch.session() & ~ClientBatch.MARK_CHANGES) == ReadTerms.LEADER.word();
    return new BatchOrigin(
        sink, reads, batch.group(), batch.requestId(), batch.epoch(), strong, batch.changedSince());
  }

  /** In a fork, an earlier leader may have been copied later than the log that has won. */
  private void onLeaderCommit(long term, long index) {
    if (term >= leaderCommitTerm) {
      leaderCommit = term == leaderCommitTerm ? Math.max(leaderCommit, index) : index;
      leaderCommitTerm = term;
    }
  }

  /**
   * Entries that the disk, the buffers or a new replica's memory have no space for are dropped, as
   * if lost on the way: the leader sends them again.
   */
  public void onMessage(Message message) {
    hasRaftInput = true;
    if (message instanceof Message.Append append) {
      onLeaderCommit(append.term(), append.commit());
    } else if (message instanceof Message.Commit commit) {
      onLeaderCommit(commit.term(), commit.index());
    }
    if (message instanceof Message.Append append
        && !append.entries().isEmpty()
        && (!host.logSpace().accepts(this, append)
            || !host.admitsEntries(append.bytes())
            || (!config().isVoter(replica) && !host.fillsNewReplica(this)))) {
      return;
    }
    if (message instanceof Message.ReadIndex) {
      runs.afterReserved(() -> raft.step(now, new Input.Received(message)));
    } else {
      raft.step(now, new Input.Received(message));
    }
  }

  /** See {@link ReplicaEffects#receive}. */
  public void onEffects(EntryEffects ofEntry) {
    effects.receive(ofEntry);
  }

  /** See {@link ReplicaUses#receive}. */
  public void onUsedKeys(UsedKeys report) {
    uses.receive(report);
  }

  ReplicaUses uses() {
    return uses;
  }

  ReplicaEffects effects() {
    return effects;
  }

  /** A leader's snapshot has arrived, is durable, and is loaded into a state machine of its own. */
  public void onSnapshot(Message.InstallSnapshot message, StateMachine state) {
    snapshots.arrived(message.index(), state);
    raft.step(now, new Input.Received(message));
  }

  /** The regular tick, a rare one during hibernation. Returns whether there may be work. */
  public boolean onTick() {
    catchUp();
    hasRun = true;
    long stamp =
        stampNow(); // also at followers: so time continues correctly when this one becomes leader
    machine.evict(mayEvict() ? host.evictionOf(this) : Eviction.NONE);
    boolean due = !raft.isAsleep() || snapshots.areDue() || machine.isDue(stamp);
    due |=
        leads()
            && (checksums.isDue(stamp)
                || slots.isBusy()
                || rules.isBusy()
                || transactions.isBusy());
    due |= proposals.hasSettings() || runs.isBusy();
    due |=
        slots.slots() != null && slots.map() != null && reads.proveAhead(slots.map().slotsEpoch());
    if (due) {
      leases.refresh();
      boolean patient = host.awaitsPause(this) || host.defersElection(this);
      raft.step(now, patient ? new Input.PatientTick() : new Input.Tick());
      housekeeping();
      transactions.tick(slots.map());
      snapshots.tick();
    }
    snapshots.retention().tick();
    shareSeed();
    machine.tidy();
    return search.onTick(stamp) || due;
  }

  /**
   * The cluster's id seeds the order of keys. A founding replica starts before the id is drawn, and
   * adopts it later, but not while it may be copying keys by their positions.
   */
  public void shareSeed() {
    long id = slots.map() == null ? 0 : slots.map().clusterId();
    machine.shareSeed(id, !(leads() && (slots.isBusy() || rules.isBusy())));
  }

  /**
   * A restarted node's map may still have a policy that {@code CONFIG SET} has replaced. The
   * group's log has the new one, which a leader knows once it has applied an entry of its term.
   */
  private boolean mayEvict() {
    return leads() && appliedTerm == softState.term();
  }

  /** A leader adds the housekeeping that its state needs to its next entry. */
  public void housekeeping() {
    if (leads()
        && proposals.mayPropose()
        && proposals.length() < config.entryBytes()
        && !hasOldMap()) {
      proposals.builder().clusterVersion(clusterVersion());
      machine.housekeeping(stampNow(), proposals.builder());
      checksums.propose(stampNow(), proposals.builder());
    }
  }

  /**
   * Whether a new leader of the meta group has yet to apply its predecessor's entries. A map that
   * it built now could be rejected, with all changes in it. Its own first entry is empty.
   */
  private boolean hasOldMap() {
    return group() == GroupInfo.META
        && appliedTerm() != softState().term()
        && lastIndex() - appliedIndex() > 1;
  }

  /** The state of another replica's node: whether it is reachable, and its clock trusted. */
  public void onNode(int replica, boolean heard, boolean clockTrusted) {
    raft.step(now, new Input.ClockTrusted(replica, clockTrusted));
    raft.step(now, new Input.Heard(replica, heard));
    uses.onNode(replica, heard);
  }

  /** See {@link RaftCore#hasBatch}. */
  public boolean hasBatch() {
    return !closed && raft.hasBatch();
  }

  /** When to call {@link #onBatchDue}, if it has a batch; monotonic nanoseconds. */
  public long batchDue() {
    return raft.batchDue();
  }

  public void onBatchDue() {
    hasRaftInput = true;
    raft.step(now, new Input.BatchDue());
  }

  public void onPersisted(long number) {
    hasRaftInput = true;
    raft.step(now, new Input.Persisted(number));
  }

  /** {@code index}: of the snapshot that was sent. */
  public void onTransferEnded(int to, boolean arrived, long index) {
    raft.step(now, new Input.TransferEnded(to, arrived, index));
  }

  /** The ways to give this replica's leadership away. */
  public Leadership leadership() {
    return new Leadership(this, raft, host);
  }

  /** The snapshots of this replica's state. */
  public ReplicaSnapshots snapshots() {
    return snapshots;
  }

  /** The log in memory, and the entries that followers get from disk. */
  public LogTail tail() {
    return tail;
  }

  /** This replica's use of the node's buffers. */
  public ReplicaHeap heap() {
    return heap;
  }

  /** The migrations of this group's slots. */
  public SlotMigrations slots() {
    return slots;
  }

  /** The group's prefix rules, as far as its leader sees to them. */
  public ReplicaRules rules() {
    return rules;
  }

  /** Transactions over several groups whose routers do not end them. */
  public TransactionResolver transactions() {
    return transactions;
  }

  /** The search indexes over this replica's state, and their queries. */
  public ReplicaSearch search() {
    return search;
  }

  /** The checksums of this replica's state. */
  public ReplicaChecksums checksums() {
    return checksums;
  }

  /** Proposes the gathered commands and handles all that the core has ready. */
  public void doWork() {
    runs.advance();
    reads.step();
    slots.advance();
    rules.advance();
    if (proposals.isDue() && proposals.mayPropose()) {
      proposals.propose();
    }
    while (raft.hasReady()) {
      Ready ready = raft.takeReady();
      carryOut(ready);
      runs.advance();
      reads.step();
      slots.advance();
      rules.advance();
      // After a refusal the next entry would be refused too, and this loop would never end.
      if (leads() && machine.isUrgent() && ready.refused().isEmpty()) {
        housekeeping();
      }
      if (proposals.isDue() && proposals.mayPropose()) {
        proposals.propose();
      }
    }
    hold.advance();
    leases.withdrawIfDoubted();
    reads.count();
    host.meters().keys().add(machine.counts(), leads());
    snapshots.disposeArrived(); // the core did not use it
  }

  /**
   * The log's time now: the timestamp of the next entry, never earlier than that of an applied one.
   */
  long stampNow() {
    // Without a reading, the log's time would count from the monotonic clock's origin.
    return hasTime ? time.millis(now, wallMillis, machine.stamp(), leads()) : machine.stamp();
  }

  /**
   * How far Unix time is ahead of {@link #stampNow}, for commands that return or take Unix times; 0
   * as long as they are about the same.
   */
  long unixAhead() {
    long ahead = wallMillis + host.wallAhead() - stampNow();
    return !hasTime || Math.abs(ahead) < UNIX_DIFFERS ? 0 : ahead;
  }

  /** Handles a {@link Ready}, in the order that it prescribes. */
  private void carryOut(Ready ready) {
    for (int i = 0; i < ready.send().size(); i++) {
      host.send(this, ready.send().get(i));
    }
    if (ready.persist().number() != 0) {
      host.persist(this, ready.persist());
      if (ready.persist().install() != null) {
        install(ready.persist().install());
      }
    }
    backlog.addAll(ready.committed());
    if (!isSteadyFollower(ready.softState()) || ready.reads().length > 0 || backlog.isOverBound()) {
      catchUp();
    }
    for (long ticket : ready.reads()) {
      reads.granted(ticket);
    }
    for (Ready.Refused refused : ready.refusedReads()) {
      reads.refused(refused);
    }
    for (Ready.Transfer transfer : ready.transfers()) {
      snapshots.transfer(transfer);
    }
    updateLeadership(ready.softState());
    for (int i = 0; i < ready.fetches().size(); i++) {
      tail.fetch(ready.fetches().get(i));
    }
  }

  private boolean isSteadyFollower(SoftState next) {
    return next.role() == Ready.Role.FOLLOWER && next.isSameAs(softState);
  }

  /** Whether committed entries wait for {@link #catchUp}. */
  public boolean hasBacklog() {
    return backlog.size() > 0;
  }

  /**
   * Whether the backlog should not wait for the next tick. A hibernating replica has no regular
   * ticks, and the meta group's entries change the cluster map.
   */
  public boolean hasDueBacklog() {
    return hasBacklog() && (backlog.isDue() || raft.isAsleep() || group() == GroupInfo.META);
  }

  /** How many committed entries wait for {@link #catchUp}. */
  public int backlog() {
    return backlog.size();
  }

  /** Whether this replica's own disk has the log up to this index. */
  public boolean isDurable(long index) {
    return raft.isDurable(index);
  }

  /** Whether clients wait for entries that this replica has proposed. */
  public boolean awaitsCommit() {
    return !closed && proposals.anyUnderWay();
  }

  /** Applies all entries that the core has returned as committed. */
  public void catchUp() {
    if (hasBacklog()) {
      host.meters().applyBatch().record(backlog.size());
      for (Entry entry = backlog.poll(); entry != null; entry = backlog.poll()) {
        apply(entry);
      }
    }
  }

  private void apply(Entry entry) {
    assert entry.index() == appliedIndex + 1 : "entry " + entry.index() + " after " + appliedIndex;
    hasRun = true;
    appliedIndex = entry.index();
    appliedTerm = entry.term();
    switch (entry.kind()) {
      case NO_OP, CONFIG -> {}
      case COMMANDS -> {
        long began = snapshots.applyClock();
        effects.before(entry);
        boolean asksChecksum =
            machine.apply(
                entry.index(),
                entry.payload(),
                proposals.applied(entry, now, host.meters().commit()));
        long skippedSteps = effects.after(entry);
        checksums.applied(entry.index(), asksChecksum);
        snapshots.logged(entry.payload().length, began, skippedSteps);
      }
    }
    proposals.growth().applied(entry.index());
    tail.applied(entry);
  }

  private void install(Ready.Snapshot snapshot) {
    backlog.clear(); // the snapshot contains these entries
    hasRun = true;
    StateMachine old = machine;
    machine = snapshots.install(new SnapshotId(group(), snapshot.index(), snapshot.term()));
    slots.follow(machine);
    machine.beforeLongWork(bytes -> host.pause(group(), bytes), host::monotonicNanos);
    machine.timeWith(host.timer());
    proposals.growth().follow(machine);
    checksums.installed(machine);
    uses.changed();
    search.follow(machine);
    host.dispose(old);
    machine.inUse();
    appliedIndex = snapshot.index();
    appliedTerm = snapshot.term();
  }

  private void updateLeadership(SoftState next) {
    SoftState last = softState;
    softState = next;
    if (next.isSameAs(last)) {
      return;
    }
    if (next.role() == Ready.Role.CANDIDATE) {
      host.meters().elections().increment();
    } else if (next.leader() != 0) {
      host.meters().leaderChanges().increment();
    }
    if (last != null
        && last.role() == Ready.Role.LEADER
        && (next.role() != Ready.Role.LEADER || next.term() != last.term())) {
      proposals.leadershipLost(leaderNode());
      if (next.term() == last.term()) {
        leases.leaderEnded();
      }
    }
    uses.changed();
    host.onSoftState(this, next);
  }

  /** The replica stops: waiting clients are told that the outcome is unknown. */
  public void close() {
    closed = true;
    leases.close();
    runs.close();
    backlog.clear();
    proposals.leadershipLost(0);
    proposals.refuse(Status.NOT_LEADER, 0);
    reads.close();
    snapshots.close();
    search.close();
    machine.close();
  }
}
