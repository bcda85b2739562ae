package io.pontoon.node.replica;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.metrics.RoundTime;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.blocked.EarlyPops;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.BatchReply;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.ReadKind;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.search.WriterDelay;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Pending writes: those of one cycle are gathered in one entry; for each proposed entry this keeps
 * where to send the replies once it is applied.
 */
final class Proposals {
  private static final BatchOrigin[] NONE = {};

  /**
   * What must come before commands gets an entry of its own so often at most: until one is applied
   * it is still to be done.
   */
  private static final long BEFORE_MILLIS = 100;

  /** A slot migration delays an entry at most this long, which is well within routers' timeouts. */
  private static final long THROTTLE_NANOS = 250_000_000;

  /** Large entries overlap up to the bytes of so many full ones, which the default log can hold. */
  private static final int OVERLAPPING_ENTRIES = 5;

  /** In shorter rounds, two large entries already carry what the processors can apply. */
  private static final long DISTANT_NANOS = 20_000_000;

  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  private final LogPayload.Builder builder = new LogPayload.Builder();
  private BatchOrigin[] origins = new BatchOrigin[16];

  /**
   * Reads that must go through the log. They come before everything else in the next entry: the
   * waiting writes arrived later, or get their replies later, and some may be from the same client.
   */
  private final LogPayload.Builder reads = new LogPayload.Builder();

  private final List<BatchOrigin> readers = new ArrayList<>();
  private final GrowthAdmission growth;
  private long after;
  private long proposedAt;
  private boolean hasSlotChange;

  /** Whether the next entry has a batch of which apply must refuse the writes that add data. */
  private boolean isDiskFull;

  /** When the first slot change of the next entry was added. */
  private long slotChangeAt;

  private final Outages outages = new Outages();

  /** When what must come before commands was last proposed, ms of the log's time. */
  private long before = LONG_AGO;

  /** The groups' part of the settings in the newest map. */
  private ClusterSettings settings = ClusterSettings.DEFAULTS;

  private final ArrayDeque<UnderWay> underWay = new ArrayDeque<>();
  private final RoundTime round = RoundTime.ofWrites();
  private final Replica replica;
  private final ReplicaConfig config;
  private final ReplicaHost host;
  private final RaftCore raft;

  /** The leader's reads: one that arrived before a write must be served before that is proposed. */
  private final ReadQueue readsBefore = new ReadQueue(ReadKind.LEASE);

  private final LongSupplier seeds;
  private final EarlyPops.Leader popLeader;

  /**
   * An entry that was proposed here. The entry applied at this index is the same one if its term is
   * this one. {@code waitsSince}: by the clock of the lane's timer.
   */
  private record UnderWay(
      long index, long term, int bytes, long since, long waitsSince, BatchOrigin[] origins) {}

  /** {@code seeds} draws one seed for each entry. */
  Proposals(
      Replica replica, ReplicaConfig config, ReplicaHost host, RaftCore raft, LongSupplier seeds) {
    this.replica = replica;
    this.config = config;
    this.host = host;
    this.raft = raft;
    this.seeds = seeds;
    this.growth = new GrowthAdmission(replica, host);
    this.popLeader =
        new EarlyPops.Leader(host.popTokens(), () -> replica.leads() && !replica.isClosed());
  }

  LogPayload.Builder builder() {
    return builder;
  }

  boolean isEmpty() {
    return builder.isEmpty() && reads.isEmpty();
  }

  int length() {
    return builder.length() + reads.length();
  }

  /**
   * Whether so many bytes may be added to the waiting ones: an entry must fit a record of the WAL.
   */
  boolean fit(int bytes, int waitingMax) {
    return isEmpty() || (long) length() + bytes <= waitingMax;
  }

  /** The heap that the waiting commands and their buffers take. */
  long grownBytes() {
    return (long) builder.grownBytes() + reads.grownBytes();
  }

  /** Frees the parts of the buffers that hold no commands. */
  void shrink() {
    builder.shrink();
    reads.shrink();
  }

  /** Whether entries were proposed that are not applied yet. */
  boolean anyUnderWay() {
    return !underWay.isEmpty();
  }

  GrowthAdmission growth() {
    return growth;
  }

  ReadQueue readsBefore() {
    return readsBefore;
  }

  /**
   * Takes a batch of writes, to be proposed with the others of this cycle, or refuses it; reads or
   * skips exactly its bytes.
   *
   * @return OK if it was taken, or the status with which it was refused
   * @throws IllegalArgumentException when it does not pass the state machine's check
   */
  Status add(ClientBatch batch, ByteBuf body, BatchReply.Sink sink) {
    BatchOrigin batchOrigin = replica.origin(batch, sink);
    Status refusal = refusal(batch);
    if (refusal != Status.OK) {
      body.skipBytes(batch.length());
      batchOrigin.reply(refusal, replica.leaderNode());
      return refusal;
    }
    if (!isEmpty() && length() + batch.length() > config.entryBytes() && mayPropose()) {
      propose();
    }
    Status gathered = gather(batchOrigin, batch, body);
    if (gathered != Status.OK) {
      batchOrigin.reply(gathered, replica.leaderNode());
    }
    return gathered;
  }

  private Status refusal(ClientBatch batch) {
    if (!replica.leads()) {
      return Status.NOT_LEADER;
    }
    if (batch.length() > config.entryBytesMax()) {
      return Status.TOO_BIG;
    }
    return fit(batch.length(), config.waitingBytesMax())
            && host.admitsBatch(replica, batch.length())
        ? Status.OK
        : Status.BUSY;
  }

  /**
   * Refuses the commands, and adds nothing, when the disk has no space for them, or keys must be
   * evicted first. Those that do not make the state larger are accepted all the same, so that
   * deletions can free space.
   */
  private Status gather(BatchOrigin batchOrigin, ClientBatch batch, ByteBuf body) {
    StateMachine machine = replica.machine();
    int begin = builder.length();
    int at =
        builder.addBatch(
            batch.session(),
            batch.seq(),
            batch.acked(),
            batch.stampedEpoch(),
            batch.count(),
            batch.length(),
            body);
    EncodedCommands commands =
        new EncodedCommands(builder.array(), at, at + batch.length(), batch.count());
    try {
      machine.check(commands);
    } catch (IllegalArgumentException damaged) {
      builder.undo(begin);
      throw damaged;
    }
    if (!host.logSpace().admits(replica, DiskEffect.ADDS, batch.length())) {
      Status status = admitToFullDisk(commands);
      if (status != Status.OK) {
        builder.undo(begin);
        return status;
      }
    }
    if (host.overMemory() && machine.grows(commands) && host.isHandingOver(replica)) {
      builder.undo(begin);
      return Status.BUSY; // the router retries, and finds a leader that has room
    }
    if (host.awaitsMemory()
        && !host.overMemory()
        && machine.grows(commands)
        && !replica.runs().mayLoseSession(batch)) {
      builder.undo(begin);
      return Status.BUSY; // routers try again until their deadline
    }
    // A first batch has no session yet that could expire while it waits for a claim.
    if (!growth.admit(commands) && (batch.seq() == 1 || !replica.runs().mayLoseSession(batch))) {
      builder.undo(begin);
      return Status.BUSY;
    }
    remember(batchOrigin, builder.sections() - 1);
    after = readsBefore.newest();
    return Status.OK;
  }

  /**
   * Decides on a batch when the disks have no space for more data. One that may add some is
   * admitted only once no snapshot and no other leader can help, because apply then refuses that
   * part for good.
   */
  private Status admitToFullDisk(EncodedCommands commands) {
    LogSpace space = host.logSpace();
    int bytes = commands.length();
    DiskEffect effect = replica.machine().diskEffect(commands);
    boolean isChecked = replica.clusterVersion() >= ClusterVersion.DISK_ALLOWANCE;
    if (effect == DiskEffect.ADDS || effect == DiskEffect.MIXED) {
      Status refusal =
          host.isHandingOver(replica)
              ? Status.BUSY
              : space.refusal(replica, DiskEffect.ADDS, bytes);
      if (refusal == Status.BUSY || effect == DiskEffect.ADDS || !isChecked) {
        return refusal;
      }
    }
    if (!space.admits(replica, effect, length())) {
      return host.isHandingOver(replica) ? Status.BUSY : space.refusal(replica, effect, bytes);
    }
    isDiskFull |= effect == DiskEffect.MIXED;
    return Status.OK;
  }

  /** Adds reads that must go through the log, before the waiting writes. */
  void addReads(BatchOrigin batchOrigin, EncodedCommands commands) {
    reads.addReads(batchOrigin.epoch(), commands);
    readers.add(batchOrigin);
  }

  /** Whether so many bytes with this effect may be added to the next entry; at a leader only. */
  boolean mayAdd(DiskEffect effect, int bytes) {
    return replica.leads()
        && fit(bytes, config.waitingBytesMax())
        && host.logSpace().admits(replica, effect, length() + bytes);
  }

  /** Adds an encoded {@code SlotChange}. */
  void addSlot(byte[] change) {
    builder.addSlot(change);
    slotChangeAt = hasSlotChange ? slotChangeAt : replica.now();
    hasSlotChange = true;
    remember(null, builder.sections() - 1);
  }

  void addRules(RuleStep step) {
    builder.addRules(step);
    remember(null, builder.sections() - 1);
  }

  /** Adds an encoded {@link TransactionEnd}. */
  void addTransaction(byte[] end) {
    builder.addTransaction(end);
    growth.mayResumeWrites();
    remember(null, builder.sections() - 1);
  }

  private void remember(BatchOrigin batchOrigin, int section) {
    if (section >= origins.length) {
      origins = Arrays.copyOf(origins, section * 2);
    }
    origins[section] = batchOrigin;
  }

  /**
   * Whether the gathered commands may be proposed now: not too many entries are pending, and the
   * reads that must come first have been served.
   */
  boolean mayPropose() {
    return (underWay.size() < config.underWayMax() || mayOverlap())
        && readsBefore.settled(after)
        && !replica.hold().stopsProposals()
        && !isThrottled()
        && !awaitsRoom();
  }

  /** While replication is slow, entries are spread over a round instead of waiting for it. */
  private boolean mayOverlap() {
    return round.isSlow()
        && underWay.size() < RoundTime.PARTS
        && replica.now() - proposedAt >= round.spacingNanos()
        && (length() <= config.entryBytes() || fitsBesideOthers());
  }

  /** A bulk load arrives in bursts, so its entries can be large although few bytes are pending. */
  private boolean fitsBesideOthers() {
    long bytes = length() + underWay.stream().mapToLong(UnderWay::bytes).sum();
    return round.shortestNanos() >= DISTANT_NANOS
        && bytes <= (long) OVERLAPPING_ENTRIES * config.entryBytes();
  }

  /**
   * A refused batch would lose its reservation, and later commands of its run would pass it. A
   * refused piece of a slot is not proposed again for seconds, during which that slot may be
   * frozen.
   */
  private boolean awaitsRoom() {
    return !raft.hasRoom()
        && (replica.runs().hasGathered()
            || (hasSlotChange
                && replica.leads()
                && replica.now() - slotChangeAt < SlotMigrations.PROPOSED_NANOS));
  }

  /** An entry with a slot change never waits, because another migration may depend on it. */
  private boolean isThrottled() {
    if (hasSlotChange) {
      return false;
    }
    boolean isRecent = replica.now() - proposedAt < THROTTLE_NANOS;
    // A reservation must not lapse while its batch waits for the indexes.
    return isRecent && replica.slots().throttlesWrites()
        || replica.search().writerDelay().delays(anyUnderWay(), replica.now())
            && (isRecent || !replica.runs().hasGathered());
  }

  /** Whether a batch should wait for a later entry; see {@link WriterDelay#defers}. */
  boolean defers(ClientBatch batch) {
    return replica.leads()
        && replica.search().writerDelay().defers(builder.length(), batch.length());
  }

  /** Takes the groups' part of a map's settings. */
  void settings(ClusterSettings ofGroups) {
    if (ofGroups.supersedes(settings)) {
      settings = ofGroups;
      before = LONG_AGO;
      // The last tick's eviction must not follow these settings into the log.
      replica.machine().evict(Eviction.NONE);
    }
  }

  /** Whether this replica leads and knows settings that its group has not applied. */
  boolean hasSettings() {
    return replica.leads() && replica.machine().lacks(settings);
  }

  /** Whether there is anything to propose. */
  boolean isDue() {
    return !isEmpty()
        || replica.leads()
            && replica.stampNow() - before >= BEFORE_MILLIS
            && (hasSettings()
                || replica.rules().isBehind()
                || replica.machine().hasBeforeCommands(replica.stampNow()));
  }

  /** Proposes the gathered commands as one entry, or replies why not. */
  void propose() {
    addOutage();
    if (replica.rules().isBehind()) {
      before = replica.stampNow();
      reads.addRules(RuleStep.Settle.of(replica.slots().map(), replica.group()));
      readers.add(null);
    }
    if (!isEmpty() && replica.slots().confirmation() instanceof SlotChange.Confirm slots) {
      reads.addSlot(slots.encode());
      readers.add(null);
    }
    if (!isEmpty()) {
      addLimits();
    }
    addSessionLimits();
    if (hasSettings()) {
      before = replica.stampNow();
      reads.addSettings(settings);
      readers.add(null);
    }
    if (replica.leads() && replica.machine().hasBeforeCommands(replica.stampNow())) {
      before = replica.stampNow();
      replica.machine().beforeCommands(before, reads);
      readers.add(null);
    }
    addGrants();
    replica.search().writerDelay().proposed(builder.length(), replica.now());
    BatchOrigin[] taken = takeOrigins();
    if (!replica.leads()) {
      clear();
      replyAll(taken, Status.NOT_LEADER, replica.leaderNode());
      return;
    }
    LogPayload.Builder all = reads.isEmpty() ? builder : reads.followedBy(builder);
    all.unixAhead(replica.unixAhead());
    all.clusterVersion(replica.clusterVersion());
    byte[] payload = all.take(host.overMemory(), replica.stampNow(), seeds.getAsLong());
    long last = raft.lastIndex();
    raft.step(replica.now(), new Input.Propose(0, payload));
    replica.runs().proposed();
    if (raft.lastIndex() == last + 1) {
      long term = replica.softState().term();
      underWay.add(
          new UnderWay(
              last + 1, term, payload.length, replica.now(), host.timer().waitingNanos(), taken));
      host.meters().proposals().increment();
      EarlyWatches.confirm(replica, taken);
    } else {
      host.meters().refused().increment();
      replyAll(taken, Status.BUSY, replica.leaderNode());
    }
  }

  private void addGrants() {
    if (replica.leads()
        && replica.machine() instanceof KeyspaceStateMachine machine
        && machine.runs().grantPops(popLeader, raft.lastIndex() + 1, builder, reads)) {
      readers.add(null);
    }
  }

  /** The section precedes those that drop a silent router's replies. */
  private void addOutage() {
    if (replica.leads()
        && replica.group() != GroupInfo.META
        && replica.clusterVersion() >= ClusterVersion.OUTAGES
        && outages.propose(
            replica.softState().term(),
            replica.machine().stamp(),
            replica.stampNow(),
            replica.now(),
            reads)) {
      readers.add(null);
    }
  }

  /** Adds the limits that follow from this node's memory, so that all replicas apply the same. */
  private void addLimits() {
    SizeLimits sizes =
        replica.clusterVersion() >= ClusterVersion.SMALL_HEAP_LIMITS
            ? host.sizeLimits()
            : host.sizeLimits().beforeVersion10();
    if (replica.clusterVersion() >= ClusterVersion.LARGE_COMMANDS
        && replica.machine().lacks(sizes)) {
      reads.addSizes(sizes);
      readers.add(null);
    }
    Allowance allowance = host.allowance(replica);
    if (replica.clusterVersion() >= ClusterVersion.DISK_ALLOWANCE) {
      allowance = allowance.withRoom(growth.roomOfEntry(isDiskFull));
    }
    if (!allowance.equals(Allowance.UNLIMITED)
        && replica.group() != GroupInfo.META
        && replica.clusterVersion() >= ClusterVersion.ALLOWANCES) {
      reads.addAllowance(allowance);
      readers.add(null);
    }
  }

  /** Every entry expires sessions, so even one without commands must bring the limits. */
  private void addSessionLimits() {
    if (replica.clusterVersion() >= ClusterVersion.LOGGED_SESSION_LIMITS
        && replica.machine().lacks(config.sessionLimits())) {
      reads.addSessionLimits(config.sessionLimits());
      readers.add(null);
    }
  }

  /** The origins of the batches in the entry being built. */
  private BatchOrigin[] takeOrigins() {
    int sections = builder.sections();
    int first = readers.size();
    BatchOrigin[] taken = first + sections == 0 ? NONE : new BatchOrigin[first + sections];
    if (first > 0) {
      readers.toArray(taken);
      readers.clear();
    }
    int known = Math.min(sections, origins.length);
    System.arraycopy(origins, 0, taken, first, known);
    Arrays.fill(origins, 0, known, null);
    after = 0;
    hasSlotChange = false;
    isDiskFull = false;
    growth.endEntry(raft.lastIndex() + 1);
    proposedAt = replica.now();
    return taken;
  }

  private void clear() {
    builder.clear();
    reads.clear();
  }

  /**
   * Where to send the replies of an entry that is being applied; null when it was not proposed
   * here. Records the time since it was proposed.
   */
  BatchOrigin[] applied(Entry entry, long now, SingleWriterHistogram latency) {
    UnderWay head = underWay.peek();
    if (head == null || head.index > entry.index()) {
      return null;
    }
    underWay.poll();
    if (head.index == entry.index() && head.term == entry.term()) {
      latency.record(now - head.since);
      round.add(now - head.since);
      host.timer().replicated(host.timer().waitingNanos() - head.waitsSince);
      return head.origins;
    }
    replyAll(head.origins, Status.UNSETTLED, 0);
    return applied(entry, now, latency);
  }

  /**
   * Leadership is lost: a later leader may still commit the pending entries, so their outcome is
   * unknown.
   */
  void leadershipLost(int leaderHint) {
    for (UnderWay lost = underWay.poll(); lost != null; lost = underWay.poll()) {
      replyAll(lost.origins, Status.UNSETTLED, leaderHint);
    }
  }

  /** Refuses the commands that were gathered but never proposed. */
  void refuse(Status status, int leaderHint) {
    BatchOrigin[] gathered = takeOrigins();
    clear();
    replyAll(gathered, status, leaderHint);
  }

  static void replyAll(BatchOrigin[] origins, Status status, int leaderHint) {
    for (BatchOrigin batchOrigin : origins) {
      if (batchOrigin != null) {
        batchOrigin.reply(status, leaderHint);
      }
    }
  }
}
