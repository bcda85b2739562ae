package io.pontoon.node.lane;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerPauses;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.blocked.PopTokens;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.lane.archive.LaneArchive;
import io.pontoon.node.lane.replicas.FollowerBacklogs;
import io.pontoon.node.lane.replicas.LaneBuffers;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.lane.wire.ReplyOutbox;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotReply;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.EntryEffects;
import io.pontoon.node.replica.LogRetention;
import io.pontoon.node.replica.NodeCondition;
import io.pontoon.node.replica.NodeLeases;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.ReplicaHost;
import io.pontoon.node.replica.ReplicaMeters;
import io.pontoon.node.replica.UsedKeys;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.ExecutionTimer;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.search.LaneIndexes;
import io.pontoon.node.replica.search.Slice;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.transaction.Inquiry;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread's share of a node: the replicas that it owns and the duty cycle that runs them. Frames
 * and completions are queued; {@link #doWork} runs every replica that has work, then sends one
 * frame to each peer, makes one write to the WAL, and sends one frame of replies to each router.
 * Followers apply committed entries only after that write is acknowledged, and if possible after
 * the leaders have replied.
 *
 * <p>The only lane of a node also writes the WAL, when its thread has nothing else to do: commands
 * gather while the disk is busy, and no other thread need be woken to write or to continue. Only
 * long work is left to the WAL's thread. Several lanes share a WAL, which then always uses its own
 * thread.
 *
 * <p>The lane creates no thread and does not know its own: {@code loop} runs {@code doWork} when
 * there is work, after the tasks that its thread has already. In a node that is the event loop that
 * also reads the lane's sockets, so that a command changes threads only to reach the disk; the
 * simulator calls it directly. All methods but {@link #tell} and {@link #offer} belong to that
 * thread.
 */
public final class Lane implements ReplicaHost {
  private static final Logger logger = LoggerFactory.getLogger(Lane.class);

  private final PopTokens popTokens = new PopTokens();
  private final int nodeId;
  private final LaneContext parts;
  private final Scheduler loop;
  private final Runnable cycle = this::cycle;
  private final LaneInbox inbox;
  private final PeerOutbox peers;
  private final ReplyOutbox replies;
  private final LaneSnapshots snapshots;
  private final LaneLog log;
  private final LogFetches fetches;
  private final LaneBuffers buffers;
  private final LaneArchive archive;
  private final LaneReplicas replicas = new LaneReplicas();
  private final FollowerBacklogs backlogs = new FollowerBacklogs();
  private final BatchTimer batchTimer = new BatchTimer(this);
  private final LaneSearch search;
  private final LaneCompaction compaction;
  private final LaneTicker laneTicker;

  /** Null without tiering. */
  private final LaneSweep sweep;

  /** The groups' part of the settings in the newest map. */
  private ClusterSettings settings = ClusterSettings.DEFAULTS;

  private final ReplicaLifecycle replicaLifecycle;
  private final LaneFrames frames;
  private final SlotMessages slots;
  private final LanePause pause;
  private final LaneWait wait;
  private boolean closed;
  private long now;

  private final ExecutionTimer timer;

  /** The cluster's time of day, not this machine's wall clock. */
  private long wallMillis;

  /**
   * @param askLogThread wakes the WAL's thread, so that a single lane decides when to sync; null if
   *     that thread takes each submission at once
   * @param inboxMax how many frames may wait in the inbox; further ones are refused
   */
  public Lane(
      int nodeId,
      LaneContext parts,
      Scheduler loop,
      Runnable askLogThread,
      int inboxMax,
      ClusterMap map) {
    this.nodeId = nodeId;
    this.parts = parts;
    this.loop = loop;
    this.timer = new ExecutionTimer(parts.clock()::monotonicNanos, parts.clock()::threadNanos);
    timer.slowFrom(map.settings().slowLogNanos());
    this.pause = new LanePause(parts);
    this.slots = new SlotMessages(nodeId, parts);
    this.inbox = new LaneInbox(loop, this::doWork, inboxMax);
    this.replies = new ReplyOutbox(inbox::size);
    this.peers = new PeerOutbox(parts.allocator(), parts.links(), parts.meters().messages());
    this.snapshots = new LaneSnapshots(parts, nodeId, this::tell);
    parts.links().onDrained(inbox::wake);
    this.laneTicker =
        new LaneTicker(
            nodeId,
            parts,
            replicas,
            snapshots,
            new LaneReports(parts, replicas, snapshots, this::call),
            at -> log().stalledNanos(at));
    this.search = new LaneSearch(this, laneTicker.memory());
    this.compaction = new LaneCompaction(this, laneTicker.memory(), snapshots::heldBytes);
    NodeTier tier = parts.memory().tier();
    this.sweep = tier == null ? null : new LaneSweep(this, compaction, tier);
    this.wait = new LaneWait(pause, laneTicker.handover(), peers, replicas);
    this.log = new LaneLog(this, parts.wal(), askLogThread);
    this.fetches = new LogFetches(this, parts);
    this.buffers = new LaneBuffers(parts.buffers(), replicas);
    this.replicaLifecycle = new ReplicaLifecycle(this, snapshots, map);
    this.archive = new LaneArchive(new LaneForArchive(this), parts.meters().archiveHold(), map);
    this.frames = new LaneFrames(this, snapshots);
  }

  /** The lane's access to the WAL; before the first cycle. */
  public LaneLog log() {
    return log;
  }

  /** Adds a replica, which the lane then owns; before the first cycle or on the lane's thread. */
  public void add(Replica replica) {
    replicas.add(replica);
    buffers.add(replica);
    replica.slots().follow(replicaLifecycle.map());
    replica.shareSeed();
    replica.settings(settings);
    laneTicker.added(replica);
  }

  void remove(Replica replica) {
    replicas.remove(replica);
    buffers.remove(replica);
    parts.leaderBroadcast().forget(replica.group());
  }

  /** The event loop that runs this lane. */
  public Scheduler loop() {
    return loop;
  }

  public int nodeId() {
    return nodeId;
  }

  public LaneContext parts() {
    return parts;
  }

  /** Whether the lane has stopped; on its own thread. */
  public boolean isClosed() {
    return closed;
  }

  public LaneReplicas replicas() {
    return replicas;
  }

  /** Adds a message that must not be lost to the inbox. Any thread. */
  public void tell(LaneMessage message) {
    inbox.tell(message);
  }

  /**
   * Adds a frame to the inbox; false when too many wait, and the caller still owns the frame. Any
   * thread.
   */
  public boolean offer(LaneMessage.FrameArrived frame) {
    return inbox.offer(frame);
  }

  /** Makes sure that a cycle follows. Any thread. */
  void wake() {
    inbox.wake();
  }

  /** Another lane's inbox was full and refused a frame that this lane had read. */
  public void dropped() {
    parts.meters().dropped().increment();
  }

  /** Runs something on the lane's thread. Any thread. */
  public void call(Runnable call) {
    tell(new LaneMessage.Call(call));
  }

  /** Compacts all memory soon, as {@code MEMORY PURGE} asks. Any thread. */
  public void purgeMemory() {
    call(compaction::purge);
  }

  /** The cluster map has changed; before {@code mayHost} this lane holds no replica. Any thread. */
  public void mapChanged(ClusterMap changed, boolean mayHost) {
    tell(new LaneMessage.MapChanged(changed, mayHost));
  }

  /** The lane's latest report. Any thread. */
  public LaneReport report() {
    return laneTicker.report();
  }

  /** How many messages wait in the inbox. Any thread. */
  public int inboxSize() {
    return inbox.size();
  }

  /** The reader of frames for this lane; on its thread. */
  public LaneFrames frames() {
    return frames;
  }

  /** This lane's share of continuous backup. */
  public LaneArchive archive() {
    return archive;
  }

  /** The replies of this lane's replicas to routers. */
  public ReplyOutbox replies() {
    return replies;
  }

  /** Input for this replica has arrived: sets its time and activates it. On the lane's thread. */
  public void prepare(Replica replica) {
    if (replica.isAsleep()) {
      laneTicker.updatePeers(replica, now, wallMillis);
    }
    replica.time(now, wallMillis);
    replicas.activate(replica);
  }

  /** The regular tick. */
  public void tick() {
    guarded(this::tickThenWork);
  }

  /** A node may be lost: checks at once, without waiting for the next tick. */
  public void listen() {
    laneTicker.listen(now, wallMillis);
  }

  /** One duty cycle. */
  public void doWork() {

    guarded(cycle);
  }

  /**
   * An exception here means that a replica's state or its promises may be wrong: the replica must
   * not go on, and so neither must the node. The JVM throws {@link InternalError} if a mapped file
   * cannot be read.
   */
  void guarded(Runnable work) {
    if (closed) {
      return;
    }
    try {
      work.run();
    } catch (RuntimeException | AssertionError | ColdReadError | InternalError broken) {
      fail(broken);
    }
  }

  /** Stops the node. The lane executes nothing more, because an entry may be half applied. */
  void fail(Throwable broken) {
    closed = true;
    pause.endTurn();
    parts.fatal().accept(new IllegalStateException("a lane has failed: " + broken, broken));
  }

  private void tickThenWork() {
    readClock();
    laneTicker.tick(now, wallMillis);
    buffers.tick(now, wallMillis);
    archive.tick(now);
    search.tick(now);
    compaction.tick();
    if (sweep != null) {
      sweep.tick();
    }
    peers.releaseEffects();
    cycle();
  }

  private void cycle() {
    inbox.begin();
    search.beginCycle();
    readClock();
    drainInbox();
    if (closed) {
      return; // closed by one of these messages
    }
    runActive();
    // Followers apply when the acknowledgements of a write have left, or no write is under way.
    if ((log.takeCompleted() || log.isIdle())
        && backlogs.isDue()
        && backlogs.apply(this::prepare)) {
      runActive();
    }
    log.write();
  }

  private void runActive() {
    for (Replica replica = replicas.nextActive();
        replica != null;
        replica = replicas.nextActive()) {
      replica.time(now, wallMillis);
      wait.attach(replica);
      replica.doWork();
      search.track(replica);
      boolean mayHaveGrown = replica.takeMayHaveGrown();
      if (mayHaveGrown) {
        replicas.recount(replica);
      }
      replicas.settle(replica);
      buffers.settle(replica, mayHaveGrown);
      backlogs.track(replica);
      batchTimer.track(replica);
    }
    search.review();
    compaction.review();
    archive.pump();
    fetches.pump(now);
    snapshots.pump(now);
    log.submit();
    peers.flush();
    replies.flush();
    if (pause.end()) {
      for (int i = 0; i < replicas.size(); i++) {
        replicas.at(i).runs().renew(monotonicNanos());
      }
    }
  }

  @Override
  public void pause(int group, long bytes) {
    if (bytes == 0) {
      pause.endTurn();
    } else if (replicaLifecycle.map().version() >= ClusterVersion.LARGE_COMMANDS) {
      pause.begin(group, bytes);
    }
  }

  @Override
  public boolean inSearchTurn(Replica replica, int bytes, Consumer<Slice> step) {
    return search.add(replica, bytes, step);
  }

  @Override
  public LaneIndexes searchIndexes() {
    return search.indexes();
  }

  @Override
  public PopTokens popTokens() {
    return popTokens;
  }

  @Override
  public Replica sibling(int group) {
    Replica replica = frames.serving(group);
    if (replica != null) {
      prepare(replica);
    }
    return replica;
  }

  @Override
  public long monotonicNanos() {
    return parts.clock().monotonicNanos();
  }

  @Override
  public ExecutionTimer timer() {
    return timer;
  }

  @Override
  public long threadNanos() {
    return parts.clock().threadNanos();
  }

  @Override
  public boolean awaitsPause(Replica replica) {
    PeerPauses pauses = parts.heartbeat().pauses();
    return !pauses.isEmpty()
        && replica.info().replicas().stream().anyMatch(each -> pauses.isPaused(each.node(), now));
  }

  @Override
  public boolean isHandingOver(Replica replica) {
    return laneTicker.handover().isImminent(replica);
  }

  @Override
  public void expectRound() {
    log.expectRound();
  }

  @Override
  public boolean isWarmingUp(Replica replica) {
    return parts.fitness().isColderThan(replica.leaderNode());
  }

  @Override
  public NodeCondition condition() {
    return parts.fitness();
  }

  @Override
  public boolean fillsNewReplica(Replica replica) {
    return replica.group() == GroupInfo.META || !parts.snapshotMemory().isExhausted();
  }

  @Override
  public boolean defersElection(Replica replica) {
    return laneTicker.handover().defersElection(replica);
  }

  /** Reads the clocks, for all work until the next call. */
  public void readClock() {
    now = parts.clock().monotonicNanos();
    wallMillis = parts.heartbeat().time().millis(now);
  }

  /** Monotonic nanoseconds, as of the last {@link #readClock}. */
  long now() {
    return now;
  }

  /** The cluster's time of day, as of the last {@link #readClock}. */
  long wallMillis() {
    return wallMillis;
  }

  private void drainInbox() {
    for (LaneMessage message = closed ? null : inbox.poll();
        message != null;
        message = closed ? null : inbox.poll()) {
      switch (message) {
        case LaneMessage.FrameArrived frame -> frames.onArrived(frame);
        case LaneMessage.FromSelf frame -> frames.onFromSelf(frame);
        case LaneMessage.Written written -> onWritten(written);
        case LaneMessage.BlockWritten block -> snapshots.onBlockWritten(block);
        case LaneMessage.SnapshotWritten snapshot -> onSnapshotWritten(snapshot);
        case LaneMessage.ChunkRead chunk -> snapshots.onChunkRead(chunk, now);
        case LaneMessage.ChunkStored chunk -> snapshots.onChunkStored(chunk, now);
        case LaneMessage.SnapshotLoaded loaded -> onSnapshotLoaded(loaded);
        case LaneMessage.MapChanged changed -> onMapChanged(changed);
        case LaneMessage.Call call -> call.call().run();
      }
    }
  }

  private void onWritten(LaneMessage.Written written) {
    if (written.failure() != null) {
      parts.fatal().accept(written.failure());
      return;
    }
    log.completed(written.submission());
  }

  private void onSnapshotWritten(LaneMessage.SnapshotWritten written) {
    Replica replica = snapshots.onWritten(written);
    if (replica != null) {
      replicas.activate(replica);
    }
  }

  private void onSnapshotLoaded(LaneMessage.SnapshotLoaded loaded) {
    Replica replica = loaded.stream().replica;
    if (!replica.isClosed()) {
      prepare(replica);
    }
    snapshots.onLoaded(loaded);
  }

  private void onMapChanged(LaneMessage.MapChanged changed) {
    settings = changed.map().settings().ofGroups(changed.map().version());
    timer.slowFrom(changed.map().settings().slowLogNanos());
    archive.follow(changed.map());

    replicaLifecycle.follow(changed.map(), changed.mayHost());
    parts.links().follow(changed.map(), neighbors(changed));
    laneTicker.mapChanged(changed.map(), parts.clock().monotonicNanos());
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.at(i);
      announce(replica, replica.softState()); // the map tells which node a leader is on
      replica.slots().follow(changed.map());
      replica.shareSeed();
      if (replica.settings(settings) || replica.slots().isBusy() || replica.rules().isBusy()) {
        prepare(replica);
      }
    }
  }

  /** The lane that sends the heartbeats also carries all other messages of the node as a whole. */
  private BitSet neighbors(LaneMessage.MapChanged changed) {
    if (parts.heartbeat().usesLinks(parts.links())) {
      return Neighbors.ofNode(changed.map(), nodeId, changed.mayHost());
    }
    return Neighbors.ofGroups(
        changed.map(),
        IntStream.range(0, replicas.size()).mapToObj(i -> replicas.at(i).info()).toList());
  }

  @Override
  public void send(Replica replica, Message message) {
    int node = replica.isClosed() ? 0 : replica.info().nodeOf(message.to());
    if (node == nodeId) {
      replica.onMessage(message);
    } else if (node != 0) {
      peers.add(node, replica.group(), message);
    }
  }

  @Override
  public void send(Replica replica, EntryEffects effects) {
    int node = replica.info().nodeOf(effects.to());
    if (node != 0 && node != nodeId) {
      peers.add(node, replica.group(), replica.replica(), effects);
    }
  }

  @Override
  public void send(Replica replica, UsedKeys report) {
    int node = replica.info().nodeOf(report.to());
    if (node != 0 && node != nodeId) {
      peers.add(node, replica.group(), replica.replica(), report);
    }
  }

  @Override
  public void persist(Replica replica, Ready.Persist persist) {
    log.add(replica, persist);
    if (persist.install() != null) {
      parts.meters().snapshotsInstalled().increment();
    }
  }

  /** A write of the replica is durable. */
  void persisted(Replica replica, long number) {
    if (replica.isClosed()) {
      return;
    }
    replica.time(now, wallMillis);
    replica.onPersisted(number);
    replicas.activate(replica);
  }

  @Override
  public void onSoftState(Replica replica, Ready.SoftState softState) {
    if (softState.leader() != 0) {
      logger.info(
          "group {}: node {} leads in term {}",
          replica.group(),
          replica.leaderNode(),
          softState.term());
    }
    laneTicker.reportSoon();
    announce(replica, softState);
  }

  private void announce(Replica replica, Ready.SoftState softState) {
    if (softState != null) {
      parts
          .leaderBroadcast()
          .changed(new LeaderInfo(replica.group(), softState.term(), replica.leaderNode()));
    }
  }

  @Override
  public void transfer(Replica replica, Ready.Transfer transfer) {
    snapshots.send(replica, transfer, now);
  }

  @Override
  public void fetch(Replica replica, Ready.Fetch fetch) {
    fetches.add(replica, fetch);
  }

  @Override
  public void truncateLog(SnapshotId id) {
    log.mark(id);
  }

  @Override
  public LogRetention.Archiver archiver() {
    return archive.archiver(now);
  }

  @Override
  public boolean takeSnapshotTurn(long bytes, boolean required) {
    return parts.share().takeTurn(bytes, parts.wal().submittedBytes(), required);
  }

  @Override
  public boolean admitsBatch(Replica replica, int bytes) {
    return buffers.admits(replica, bytes);
  }

  @Override
  public boolean admitsEntries(long bytes) {
    return buffers.admitsEntries(bytes, parts.wal().submittedBytes() - parts.wal().takenBytes());
  }

  @Override
  public Allowance allowance(Replica replica) {
    return buffers.allowance(replica, sizeLimits().uploadsMax());
  }

  @Override
  public int replicasOfLane() {
    return replicas.size();
  }

  @Override
  public boolean mayWriteSnapshot(long bytes) {
    return snapshots.mayWrite(bytes);
  }

  @Override
  public void writeSnapshot(Replica replica, SnapshotId id, StateMachine.SnapshotSource source) {
    snapshots.write(replica, id, source);
  }

  @Override
  public void cancelSnapshot(Replica replica) {
    snapshots.cancel(replica);
  }

  @Override
  public void dispose(StateMachine machine) {
    snapshots.dispose(machine);
  }

  @Override
  public void startsBehind(SnapshotId id, boolean logFollows) {
    log.startsBehind(id, logFollows);
  }

  @Override
  public void digesting(Replica replica) {
    laneTicker.digesting(replica);
  }

  @Override
  public void sendPiece(int node, int group, SlotChange.Piece piece) {
    slots.piece(node, group, piece);
  }

  @Override
  public void inquire(int node, int group, Inquiry inquiry) {
    slots.inquire(node, group, inquiry);
  }

  @Override
  public void replyToPiece(int node, int group, SlotReply reply) {
    slots.reply(node, group, reply);
  }

  @Override
  public void sendRulePiece(int node, int group, RuleStep.Piece piece) {
    slots.rulePiece(node, group, piece);
  }

  @Override
  public void replyToRulePiece(int node, int group, RuleReply reply) {
    slots.ruleReply(node, group, reply);
  }

  @Override
  public void reportRules(MapChange.RulesReported report) {
    slots.reportRules(replicaLifecycle.map(), report);
  }

  @Override
  public void arrived(SlotMove move, long bytes, int keys) {
    slots.arrived(replicaLifecycle.map(), move, bytes, keys);
  }

  @Override
  public ReplicaMeters meters() {
    return parts.meters().replicas();
  }

  @Override
  public ReplicaDiskSpace logSpace() {
    return parts.diskSpace();
  }

  @Override
  public long wallAhead() {
    return (long) parts.heartbeat().time().wallAhead();
  }

  @Override
  public SizeLimits sizeLimits() {
    return parts.memory().sizeLimits();
  }

  @Override
  public boolean overMemory() {
    return laneTicker.memory().isFull();
  }

  @Override
  public boolean awaitsMemory() {
    return laneTicker.memory().awaitsEviction()
        || compaction.holdsWriters()
        || (sweep != null && sweep.holdsWriters());
  }

  @Override
  public NodeLeases leases() {
    return parts.heartbeat().leases();
  }

  @Override
  public Eviction evictionOf(Replica replica) {
    return laneTicker.memory().evictionOf(replica);
  }

  /** Closes all replicas; on the lane's thread. */
  public void close() {
    closed = true; // before the replicas' memory is freed: nothing may run them any more
    for (int i = 0; i < replicas.size(); i++) {
      replicas.at(i).close();
    }
    replies.flush();
    peers.releaseEffects();
    peers.flush();
    parts.links().close();
    inbox.close();
  }
}
