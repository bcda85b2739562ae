package io.pontoon.router.cluster;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.message.NoticeBatch;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.group.Batch;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.FollowerReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.GroupLinks;
import io.pontoon.router.cluster.group.NodeSender;
import io.pontoon.router.cluster.group.ReadSettings;
import io.pontoon.router.cluster.group.RouteMeters;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.group.SlotBarrier;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.LateReplies;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplyArena;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.cluster.reply.Rerouter;
import io.pontoon.router.read.ReadMeters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;

/**
 * One event loop's links to each node and each group, which follow the {@link RoutingMap}. Used on
 * that loop only.
 */
public final class ClusterClient implements NodeSender {
  private static final long MAP_ARRIVAL_NANOS = 500_000_000;

  private static final int EARLY_MAX = 65_536;

  private final ClientSettings settings;
  private final Clock clock;
  private final RouteMeters meters;
  private final Runnable wake;
  private final ReplyArena replyArena = new ReplyArena();
  private final LargeTransfers transfers;
  private final CopyProgress copies;
  private long timedAt;
  private long replyFrames;
  private long replyArrivedAt = Long.MIN_VALUE;
  private final ControlClient admin;

  private final NodeFinder finder;
  private final NodeLinks nodes;
  private final GroupLinks groups;
  private final GroupDemand demand;
  private final BatchSize batchSize = new BatchSize();
  private final int ownNode;
  private final ReserveRounds reserveRounds;
  private final RoutingMap current;

  /** Leader info that came before the map that has its group. */
  private final List<LeaderInfo> early = new ArrayList<>();

  private final ReplySource replySource = new ReplySource();
  private final FollowerReads reads;
  private final SlotBarrier slotBarrier = new SlotBarrier();
  private final List<Runnable> later = new ArrayList<>();
  private boolean hasKnownLeader;
  private long firstLeaderAt;
  private Rerouter rerouter = (command, now) -> command.sink().onMoved();
  private LateReplies lateReplies;
  private BiConsumer<Integer, NoticeBatch> notices = (group, batch) -> {};

  /** Null at a node's own client port, and until the router has joined. */
  private ProbedNodes probed;

  private long sentToLeaders;
  private int stamp;
  private Runnable mapListener = () -> {};

  /**
   * @param networks the network by which a node is reached, by node id
   * @param wake schedules the loop's next tick
   */
  public ClusterClient(
      IntFunction<PeerNetwork> networks,
      NodeFinder finder,
      ByteBufAllocator allocator,
      Scheduler loop,
      Hello self,
      ClientSettings settings,
      ReadSettings reading,
      Clock clock,
      Randomness randomness,
      RouteMeters meters,
      ReadMeters readMeters,
      Runnable wake) {
    this.settings = settings;
    this.copies = new CopyProgress(settings.deadline());
    this.clock = clock;
    this.meters = meters;
    this.wake = wake;
    this.nodes =
        new NodeLinks(id ->
            new NodeLink(id, finder.node(id), networks.apply(id), allocator, loop, self, this));
    this.finder = finder;
    this.groups =
        new GroupLinks((group, replicas) ->
            new GroupLink(group, replicas, settings, this, randomness, meters));
    this.demand = new GroupDemand(nodes, groups, clock.monotonicNanos());
    this.ownNode = reading.node();
    this.reserveRounds = new ReserveRounds(groups, nodes);
    this.reads = new FollowerReads(settings, reading, this, meters, readMeters, replySource);
    this.current = new RoutingMap(nodes, clock);
    this.admin = new ControlClient(current, nodes, settings, clock, wake);
    this.transfers = new LargeTransfers(this, randomness, wake);
  }

  /**
   * Connects to the nodes. {@code bootstrap}: nodes to ask for the map; {@code onMap}: called after
   * each change of it.
   */
  public void start(List<NodeInfo> bootstrap, Runnable onMap) {
    mapListener = onMap;
    nodes.connect(bootstrap);
  }

  /** Sets what probes the links of this router. */
  public void probedBy(ProbedNodes prober) {
    probed = prober;
  }

  @Override
  public void onSilence(int node) {
    suspect(node, false);
  }

  private void suspect(int node, boolean isBroken) {
    if (probed != null) {
      probed.suspect(node, isBroken, now());
    }
  }

  @Override
  public boolean dropsLarge(int node) {
    return probed != null && probed.state(node) == LinkReport.State.DROPS_LARGE;
  }

  @Override
  public void reconnect(int node) {
    NodeLink link = nodes.find(node);
    if (link != null) {
      link.reconnect();
    }
  }

  /** Sets what sends commands of moved slots to their new groups. */
  public void rerouter(Rerouter sender) {
    rerouter = sender;
  }

  /** Sets who gets the replies of commands that have waited at their group. */
  public void lateReplies(LateReplies receiver) {
    lateReplies = receiver;
  }

  /** Sets who gets what groups send from this loop's mailboxes, with the group's id. */
  public void notices(BiConsumer<Integer, NoticeBatch> receiver) {
    notices = receiver;
  }

  /** Holds back commands for slots that have just moved. */
  public SlotBarrier slotBarrier() {
    return slotBarrier;
  }

  /** Runs the action at the next map change or timer. */
  public void later(Runnable action) {
    later.add(action);
  }

  private void runLater() {
    if (!later.isEmpty()) {
      List<Runnable> due = List.copyOf(later);
      later.clear();
      due.forEach(Runnable::run);
      wake.run();
    }
  }

  /** The routes by the current map; null until there is one. */
  public RouteTable table() {
    return current.table();
  }

  /**
   * The link to a group, which then counts as in use; null when the map does not know the group.
   */
  public GroupLink link(int group) {
    demand.use(group);
    return groups.find(group);
  }

  /** Reserves keys for runs over several groups. */
  public ReserveRounds reserveRounds() {
    return reserveRounds;
  }

  /** A group keeps the replies to these batches for clients. */
  public void kept(int group, long session, Collection<Long> batches) {
    for (GroupLink link : groups.all()) {
      if (link.group() == group) {
        link.kept(session, batches);
      }
    }
  }

  /** Bytes of commands without a reply, over all groups. */
  public long waitingBytes() {
    long bytes = reads.waitingBytes();
    for (int i = 0; i < groups.busy().size(); i++) {
      bytes += groups.busy().get(i).waitingBytes();
    }
    return bytes;
  }

  /** Requests for the status, for changes of the map, for backups and for faults. */
  public ControlClient admin() {
    return admin;
  }

  /** Time within which a command is executed or fails, in nanoseconds. */
  public long deadline() {
    return settings.deadline();
  }

  long now() {
    return clock.monotonicNanos();
  }

  public CopyProgress copies() {
    return copies;
  }

  public LargeLimits large() {
    return settings.large();
  }

  /** Commands and replies that travel in pieces. */
  public LargeTransfers transfers() {
    return transfers;
  }

  @Override
  public void download(Signal.InPieces reply, ReplySink sink) {
    transfers.downloads.add(reply, sink, now());
  }

  /** Reads that any replica may serve. */
  public FollowerReads reads() {
    return reads;
  }

  /**
   * Sends a read that needs nothing of what the group holds: any replica may carry it out. False,
   * and nothing is done, when too much waits already.
   */
  public boolean compute(int group, CommandSpec spec, int flags, Args args, ReplySink sink) {
    int unbound = ReadTerms.NO_BOUND;
    long now = clock.monotonicNanos();
    wake.run();
    return reads.add(group, ReadTerms.Mode.LOCAL, 0, unbound, spec.id(), flags, args, sink, now);
  }

  /** Origin of the reply that is being delivered. */
  public ReplySource replySource() {
    return replySource;
  }

  /** When the batch of replies that is being delivered arrived; else {@link Long#MIN_VALUE}. */
  public long replyArrivedAt() {
    return replyArrivedAt;
  }

  /**
   * Whether the map may be one that a node has stored before it missed some changes. Nodes exchange
   * their maps before they can elect a leader.
   */
  public boolean mayHaveOldMap(long now) {
    return !hasKnownLeader || now - firstLeaderAt < MAP_ARRIVAL_NANOS;
  }

  /** The node believed to lead a group, the meta group among them; 0 when none is known. */
  @Override
  public int leader(int group) {
    GroupLink link = groups.find(group);
    return demand.leader(
        group, group == GroupInfo.META ? admin.changes.leader() : link == null ? 0 : link.leader());
  }

  public BatchSize batchSize() {
    return batchSize;
  }

  /** The number of a node's lanes; 0 when it is not known. */
  public int lanesOf(int node) {
    NodeLink link = nodes.find(node);
    return link == null ? 0 : link.lanes();
  }

  /**
   * By which connection the leader of a group is reached: another number means another leader or
   * another connection; 0: it is not reached now.
   */
  public long connectionToLeader(int group) {
    demand.use(group);
    NodeLink link = nodes.find(leader(group));
    return link == null || link.connection() == 0
        ? 0
        : (long) link.node() << 32 | link.connection();
  }

  /** The connections to the nodes. */
  public NodeLinks nodes() {
    return nodes;
  }

  /** The commands that this loop has sent to leaders; reads that any replica may serve are not. */
  public long sentToLeaders() {
    return sentToLeaders;
  }

  /** Commands of this loop without a reply from their group. */
  public long unanswered() {
    return meters.forwarded().value() - meters.settled().value();
  }

  /** At the end of a tick: sends all batches, one frame to each node. */
  public void flush(long now) {
    transfers.flush(now);
    groups.flush(now);
    reads.flush(now);
    slotBarrier.release();
    nodes.flush();
  }

  @Override
  public void hasWork(GroupLink link) {
    groups.busy().add(link);
  }

  /** After the replies of the tick have been written: frees their memory. */
  public void endTick() {
    replyArena.reset();
  }

  /** Every few milliseconds. Returns whether anything waits. */
  public boolean onTimer(long now) {
    boolean waits = admin.onTimer(now) | reads.onTimer(now) | transfers.downloads.onTimer(now);
    if (reserveRounds.isOpen()) {
      waits = true;
      wake.run();
    }
    for (int i = 0; i < groups.busy().size(); i++) {
      GroupLink link = groups.busy().get(i);
      if (!link.idle()) {
        if (transfers.isPaused(link, now)) {
          link.postpone(now - timedAt, now);
        }
        link.onTimer(now);
        waits = true;
      }
    }
    timedAt = now;
    demand.onTimer(now);
    waits |= !slotBarrier.isEmpty() || !later.isEmpty();
    slotBarrier.release();
    runLater();
    nodes.flush();
    current.onTimer(now);
    return waits;
  }

  /** A node has a map of this epoch: requests it if it is newer. */
  public void askForMap(long node, long epoch) {
    current.onAnnounced(node, epoch);
  }

  @Override
  public Sent send(
      int node, int group, long requestId, long session, long seq, long acked, Batch batch) {
    demand.use(group);
    NodeLink link = nodes.find(node);
    Sent sent =
        link == null
            ? Sent.DOWN
            : link.add(group, requestId, batch.stampedEpoch(stamp), session, seq, acked, batch);
    if (sent == Sent.DOWN) {
      suspect(node, true);
    } else if (sent == Sent.YES) {
      sentToLeaders += batch.count();
    }
    return sent;
  }

  /** Sets the stamp of a standby's run for the ordered batches that have not been sent yet. */
  public void stamp(int ofRun) {
    stamp = ofRun;
  }

  @Override
  public boolean isSuspected(int node) {
    return finder.isSuspected(node) || failsProbes(node);
  }

  /** Whether the probes have found the link to the node unusable. */
  public boolean failsProbes(int node) {
    return probed != null && !probed.state(node).isUsable();
  }

  @Override
  public long epoch() {
    return table().slotsEpoch();
  }

  @Override
  public void reroute(MovedCommand command, long now) {
    if ((CommandCodec.runFlags(command.bytes(), 0) & CommandCodec.NO_WAIT) != 0) {
      command.sink().onMoved(); // its pipeline sends it again, in order
      return;
    }
    if (command.mode() == null) {
      slotBarrier.rerouted(now + settings.deadline());
    }
    rerouter.reroute(command, now);
  }

  @Override
  public void waits(int group, long id, MovedCommand command, boolean again) {
    lateReplies.waits(group, id, command, again);
  }

  @Override
  public boolean keepReplies(int group, long session, long batch) {
    lateReplies.keepReplies(group, session, batch);
    return true;
  }

  @Override
  public void moved(MovedCommand read, long now) {
    reads.moved(read, now);
  }

  @Override
  public void readThroughLog(int group, List<MovedCommand> locked, long now) {
    link(group).addLockedReads(locked, now);
  }

  @Override
  public void mapIsStale() {
    current.onStale();
  }

  ReplyArena replyArena() {
    return replyArena;
  }

  /** The replies that follow are those of another frame. */
  void onReplyFrame() {
    replyFrames++;
  }

  void onReply(int node, ReplyBatch batch, byte[] bytes, int offset, int length) {
    wake.run();
    if (batch.requestId() == ReplyBatch.NOTICES) {
      notices.accept(
          batch.group(), NoticeBatch.read(new ByteReader(bytes, offset, offset + length)));
      return;
    }
    long now = clock.monotonicNanos();
    batchSize.asked(batch.preferredBytes(), now);
    replyArrivedAt = now;
    replySource.begin(node, batch);
    GroupReply reply = GroupReply.of(batch, bytes, offset, length, replyFrames);
    GroupLink link =
        GroupLink.isOfReservedRuns(batch.requestId())
            ? groups.findReserved(batch.group())
            : link(batch.group());
    if (batch.requestId() == ReplyBatch.LATE) {
      onLate(batch.group(), reply);
    } else if (batch.requestId() < 0) {
      if (link(batch.group()) != null) {
        link(batch.group()).heard(reply.index());
      }
      reads.onReply(node, batch.group(), batch.load(), reply, now);
    } else if (ReserveRounds.isOwn(batch.requestId())) {
      reserveRounds.onReply(node, batch.group(), reply);
    } else if (link != null) {
      link.onReply(node, reply, now);
    }
    replySource.end();
    replyArrivedAt = Long.MIN_VALUE;
  }

  private void onLate(int group, GroupReply reply) {
    ByteReader replies =
        new ByteReader(reply.bytes(), reply.offset(), reply.offset() + reply.length());
    while (replies.hasMore()) {
      int size = replies.nextLength();
      int at = replies.skip(size);
      long id = ByteBuffer.wrap(reply.bytes()).getLong(at);
      Signal signal = Signal.of(reply.bytes(), at + Long.BYTES, size - Long.BYTES);
      if (signal instanceof Signal.InPieces held) {
        download(held, new LateDownload(lateReplies, group, id, held.length()));
      } else {
        lateReplies.onLate(group, id, reply.bytes(), at + Long.BYTES, size - Long.BYTES);
      }
    }
  }

  void onLeaderInfo(LeaderInfo leaderInfo) {
    wake.run();
    if (!hasKnownLeader && leaderInfo.leader() != 0) {
      hasKnownLeader = true;
      firstLeaderAt = clock.monotonicNanos();
    }
    GroupLink link = groups.find(leaderInfo.group());
    if (leaderInfo.group() == GroupInfo.META) {
      admin.changes.onLeaderInfo(leaderInfo.term(), leaderInfo.leader(), clock.monotonicNanos());
      mapIsStale(); // the former leader may have ended before it sent its last change
    } else if (link != null) {
      link.onLeaderInfo(leaderInfo.term(), leaderInfo.leader(), clock.monotonicNanos());
      GroupLink reserved = groups.findReserved(leaderInfo.group());
      if (reserved != null) {
        reserveRounds.onLeader(leaderInfo.group(), link.leader());
        reserved.onLeaderInfo(leaderInfo.term(), leaderInfo.leader(), clock.monotonicNanos());
      }
    } else if ((table() == null || leaderInfo.group() >= current.map().nextGroup())
        && early.size() < EARLY_MAX) {
      early.add(leaderInfo);
    }
  }

  void onNodeUp(NodeLink node) {
    wake.run();
    current.onNodeUp(node);
    for (GroupLink link : List.copyOf(groups.busy())) {
      link.onNodeUp(node.node(), clock.monotonicNanos());
    }
  }

  void onNodeDown(NodeLink node) {
    wake.run();
    suspect(node.node(), true);
    admin.onNodeDown(node.node());
    reserveRounds.onNodeDown(node.node());
    reads.onNodeDown(node.node(), clock.monotonicNanos());
    transfers.onNodeDown(node.node());
    for (GroupLink link : groups.all()) {
      link.onNodeDown(node.node(), clock.monotonicNanos());
    }
  }

  /** A newer map. */
  void follow(ClusterMap map) {
    RouteTable before = table();
    RouteTable table = current.replace(map);
    if (before == null
        || !map.hasSamePlaces(before.map())
        || map.version() != before.map().version()) {
      finder.follow(map.nodes());
      nodes.follow(map, ownNode);
      admin.changes.replicas(RouteTable.nodesOf(map.group(GroupInfo.META)));
    }
    groups.follow(map);
    demand.follow(map);
    reads.follow(map);
    if (before != null && before.slotsEpoch() != table.slotsEpoch()) {
      holdMovedSlots(before, table);
    }
    List<LeaderInfo> waited = List.copyOf(early);
    early.clear();
    waited.forEach(this::onLeaderInfo);
    mapListener.run();
    long now = clock.monotonicNanos();
    for (GroupLink link : List.copyOf(groups.busy())) {
      link.resubmitMoved(now);
    }
    reads.sendOn(now);
    slotBarrier.release();
    runLater();
    wake.run();
  }

  /** New commands for a moved slot must not overtake those in flight to its former group. */
  private void holdMovedSlots(RouteTable before, RouteTable table) {
    if (before.map().rules().revision() != table.map().rules().revision()) {
      Arrays.stream(groups.all()).forEach(slotBarrier::beginAll);
    }
    for (int slot : table.map().slots().differentFrom(before.map().slots())) {
      int group = before.groupOf(slot);
      if (groups.find(group) != null) {
        slotBarrier.begin(slot, groups.find(group));
      }
    }
  }

  public void close() {
    for (NodeLink node : nodes.all()) {
      node.close();
    }
  }

  @Override
  public String outcomeKey() {
    return table() == null ? "" : table().map().settings().outcomeKey();
  }
}
