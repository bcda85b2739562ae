package io.pontoon.node.lane.pool;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeMemory;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.protocol.RouterVitals;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.LaneContext;
import io.pontoon.node.lane.LaneMessage;
import io.pontoon.node.lane.capacity.Fitness;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.lane.capacity.MemoryLimit;
import io.pontoon.node.lane.capacity.NodeFitness;
import io.pontoon.node.lane.capacity.ResidentMemory;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.raft.Status;
import io.pontoon.node.replica.LogRetention;
import io.pontoon.node.replica.MetaStateMachine;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.wal.WalStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** All lanes of a node: finds the lane that owns a group, and runs operations on all lanes. */
public final class Lanes {
  /** Measures the node's vitals, and keeps those that routers report. Thread-safe. */
  public interface Vitals {
    NodeVitals measure(NodeStatus status, long now);

    void add(RouterVitals report, long now);
  }

  private final List<Lane> lanes;
  private final Lane[] array;
  private final long startedMicros;
  private final Machine machine;
  private Vitals vitals;

  public Lanes(List<Lane> lanes, Machine machine) {
    this.lanes = List.copyOf(lanes);
    this.array = lanes.toArray(Lane[]::new);
    LaneContext parts = array[0].parts();
    this.startedMicros = parts.clock().wallMicros();
    this.machine = machine;
    parts.heartbeat().exchange(parts.fitness(), parts.memory().board(), parts.diskSpace().growth());
    parts.heartbeat().onLoss(() -> array[0].call(array[0]::listen));
    for (Lane lane : lanes) {
      lane.replicas().elsewhere(group -> of(group) != lane);
    }
  }

  /** Called once, before the node accepts connections. */
  public void vitals(Vitals meter) {
    vitals = meter;
  }

  /** Connects the lanes with the node's link monitor. Called once, before the lanes start. */
  public void watchLinks(LinkMonitor monitor, NodeFitness.Choices choices) {
    fitness().links(monitor::view, choices);
    array[0].parts().heartbeat().bypass(monitor::bypassTo);
    lanes.forEach(lane -> lane.parts().links().onBroken(monitor::onBroken));
  }

  /** The peers whose heartbeats arrive. Any thread. */
  public List<Integer> heardPeers() {
    return array[0].parts().heartbeat().heardPeers();
  }

  public List<Lane> all() {
    return lanes;
  }

  public NodeFitness fitness() {
    return array[0].parts().fitness();
  }

  /** How far this node's catch-up or rebuild has come, if there is one. Any thread. */
  public Optional<NodeProgress> progress() {
    return Optional.ofNullable(array[0].parts().progress().own());
  }

  /** Whether this node accepts writes at its memory limit, because any key may be evicted. */
  public boolean evictsAnyKey() {
    MemoryLimit memory = array[0].parts().memory();
    return memory.max() > 0 && memory.refusedAbove() == 0;
  }

  public NodeVitals.Memory memoryVitals() {
    MemoryLimit memory = array[0].parts().memory();
    return new NodeVitals.Memory(
        memory.isFull(),
        evictsAnyKey(),
        memory.isLimitedByShare(),
        memory.isMachineFull(),
        array[0].parts().search().suspendedIndexes(),
        memory.ownMax());
  }

  /** The lane that owns, or would own, a group. */
  public Lane of(int group) {
    return array[ClientPorts.lane(group, array.length)];
  }

  /** Transfers this group's leadership to another replica, if it is led here. Any thread. */
  public void transferLeadership(int group, int toReplica) {
    onReplica(
        group,
        (lane, replica) -> {
          if (replica.leads()) {
            transferLeadership(lane, replica, toReplica);
          }
        });
  }

  private static void transferLeadership(Lane lane, Replica replica, int toReplica) {
    lane.prepare(replica);
    replica.leadership().transfer(toReplica);
  }

  /** See {@link LogRetention#release}. Any thread. */
  public void releaseLog(int group, long index, LogRetention.Pressure pressure) {
    onReplica(group, (lane, replica) -> replica.snapshots().retention().release(index, pressure));
  }

  /** Asks for a snapshot of this group. Any thread. */
  public void wantSnapshot(int group) {
    onReplica(group, (lane, replica) -> replica.snapshots().want());
  }

  /** Runs something for this group's replica, if there is one here, on its lane's thread. */
  private void onReplica(int group, BiConsumer<Lane, Replica> what) {
    Lane lane = of(group);
    lane.call(() -> {
      Replica replica = lane.replicas().find(group);
      if (replica != null) {
        what.accept(lane, replica);
      }
    });
  }

  /** Asks for the checksums of all groups that are led here. Any thread. */
  public void wantChecksums() {
    for (Lane lane : array) {
      lane.call(() -> {
        for (int i = 0; i < lane.replicas().size(); i++) {
          if (lane.replicas().at(i).leads()) {
            lane.replicas().at(i).checksums().want();
          }
        }
      });
    }
  }

  /** The latest status of this node, as of {@code now}. Any thread. */
  public NodeStatus status(int node, long now, WalStatus log) {
    long oldest = now;
    List<ReplicaStatus> replicas = new ArrayList<>();
    MemoryLimit memory = array[0].parts().memory();
    long used = memory.usedBytes();
    NodeData data =
        new NodeData(
            0,
            0,
            0,
            0,
            used,
            memory.max(),
            startedMicros,
            machine.bytes(),
            0,
            residentMemory(TierStatus.of(memory.tier(), used)));
    for (Lane lane : array) {
      LaneReport report = lane.report();
      replicas.addAll(report.replicas());
      data = data.and(lane.meters().keysSoFar());
      oldest = report == LaneReport.NOTHING ? oldest : Math.min(oldest, report.madeAt());
    }
    replicas.sort(Comparator.comparingInt(ReplicaStatus::group));
    int age = (int) Math.min(Integer.MAX_VALUE, (now - oldest) / 1_000_000);
    return new NodeStatus(
            node,
            age,
            log.bytes(),
            log.segments(),
            data,
            replicas,
            array[0].parts().progress().all(now))
        .with(archive());
  }

  private NodeMemory residentMemory(NodeTiering tiering) {
    ResidentMemory resident = array[0].parts().memory().resident();
    return new NodeMemory(
        machine.process(),
        machine.processBytes().getAsLong(),
        resident.slackBytes(),
        resident.isCompacting(),
        resident.movedCells(),
        resident.compactionNanos() / 1_000_000,
        tiering);
  }

  /** The state of this node's tiering. Any thread. */
  public NodeTiering tiering() {
    MemoryLimit memory = array[0].parts().memory();
    return TierStatus.of(memory.tier(), memory.usedBytes());
  }

  /** Compacts the memory of all lanes soon. Any thread. */
  public void purgeMemory() {
    lanes.forEach(Lane::purgeMemory);
  }

  /** What this node knows about the archive. Any thread. */
  public ArchiveStatus archive() {
    long now = array[0].monotonicNanos();
    long retained =
        lanes.stream().mapToLong(lane -> lane.archive().status(now).retainedBytes()).sum();
    return array[0].archive().status(now).withRetained(retained);
  }

  /** On the thread of the lane that received the request. */
  private void reply(Lane asked, PeerChannel from, NodeStatus.Request request) {
    if (request.checksums()) {
      wantChecksums();
    }
    if (request.purge()) {
      purgeMemory();
    }
    if (!request.report().equals(RouterVitals.NONE)) {
      vitals.add(request.report(), asked.monotonicNanos());
    }
    if (request.id() == 0 || !from.isWritable()) {
      return;
    }
    if (!request.totals()) {
      status(asked).frames(request.id(), from.alloc(), from::send);
      return;
    }
    TotalsCollector collector = new TotalsCollector(request.slotsEpoch());
    collector.count(
        lanes,
        array.length - 1,
        () -> {
          NodeStatus status = status(array[0]);
          status
              .with(collector.totals(status, array[0].parts().heartbeat().checksums()))
              .frames(request.id(), from.alloc(), from::send);
        });
  }

  private NodeStatus status(Lane lane) {
    long now = lane.monotonicNanos();
    NodeStatus status = status(lane.nodeId(), now, lane.parts().wal().status());
    return status.with(vitals.measure(status, now));
  }

  /** The handler for a new connection on this event loop. */
  public PeerHandler connection(Scheduler loop) {
    for (Lane lane : array) {
      if (lane.loop() == loop) {
        return new LaneConnection(lane, array, (from, request) -> reply(lane, from, request));
      }
    }
    throw new IllegalStateException("a connection on a loop that is no lane");
  }

  /** Tells all lanes of a new map. Any thread. */
  public void mapChanged(ClusterMap changed, boolean mayHost) {
    for (Lane lane : array) {
      lane.mapChanged(changed, mayHost);
    }
  }

  /**
   * Sends the same frame to every {@linkplain Neighbors neighbor} that is connected. Any thread.
   */
  public void sendAll(byte kind, byte[] body) {
    LaneContext parts = array[0].parts();
    array[0].call(() ->
        parts
            .links()
            .sendAll(() ->
                Frame.finish(Frame.begin(parts.allocator(), kind, body.length).writeBytes(body))));
  }

  /** Sends a frame to one node; it is lost when that one is unreachable or slow. Any thread. */
  public void send(int node, byte kind, byte[] body) {
    LaneContext parts = array[0].parts();
    array[0].call(() -> {
      if (parts.links().isWritable(node)) {
        ByteBuf frame = Frame.begin(parts.allocator(), kind, body.length);
        parts.links().send(node, Frame.finish(frame.writeBytes(body)));
      }
    });
  }

  /** Passes a frame's body from one group of this node to another; released there. Any thread. */
  public void toSelf(byte kind, int group, ByteBuf body) {
    of(group).tell(new LaneMessage.FromSelf(kind, body));
  }

  /** Requests a change of the cluster map, if the meta group is led here. Any thread. */
  public void request(MapChange change) {
    onReplica(
        GroupInfo.META,
        (lane, meta) -> {
          if (meta.leads() && meta.machine() instanceof MetaStateMachine machine) {
            machine.request(change);
            lane.prepare(meta);
            meta.housekeeping(); // not at the next tick: clients that wait for a slot wait for this
          }
        });
  }

  /**
   * Transfers the leadership of every group that is led here, and waits until that is done, but not
   * longer than {@code millis}.
   */
  public void transferLeadership(long millis) {
    AtomicInteger led = new AtomicInteger();
    for (long waited = 0; waited < millis; waited += 10) {
      led.set(0);
      boolean first = waited == 0;
      onEach(lane -> led.addAndGet(first ? startLeadershipTransfer(lane) : countLed(lane)));
      if (led.get() == 0) {
        return;
      }
      java.util.concurrent.locks.LockSupport.parkNanos(10_000_000);
    }
  }

  /** Begins to transfer the leadership of every group that is led here. Any thread. */
  public void startLeadershipTransfer() {
    for (Lane lane : array) {
      lane.call(() -> startLeadershipTransfer(lane));
    }
  }

  private static int startLeadershipTransfer(Lane lane) {
    int led = 0;
    for (int i = 0; i < lane.replicas().size(); i++) {
      Replica replica = lane.replicas().at(i);
      if (replica.leads()) {
        Status status = replica.raftStatus();
        var target =
            status.followers().stream()
                .filter(follower -> status.config().isVoter(follower.replica()))
                .max(
                    Comparator.comparing(
                            (Status.Follower follower) -> isFit(lane, replica, follower))
                        .thenComparing(follower -> isWarm(lane, replica, follower))
                        .thenComparingLong(Status.Follower::match));
        if (target.isPresent()) {
          transferLeadership(lane, replica, target.get().replica());
          led++;
        }
      }
    }
    return led;
  }

  private static boolean isFit(Lane lane, Replica replica, Status.Follower follower) {
    int node = replica.info().nodeOf(follower.replica());
    return follower.answering()
        && lane.parts().heartbeat().view().isHeard(node)
        && !lane.parts().fitness().of(node, replica.info()).isTroubled();
  }

  private static boolean isWarm(Lane lane, Replica replica, Status.Follower follower) {
    return !lane.parts().fitness().of(replica.info().nodeOf(follower.replica())).has(Fitness.COLD);
  }

  private static int countLed(Lane lane) {
    int led = 0;
    for (int i = 0; i < lane.replicas().size(); i++) {
      led +=
          lane.replicas().at(i).leads() && lane.replicas().at(i).config().voterCount() > 1 ? 1 : 0;
    }
    return led;
  }

  /** Runs something on every lane's own thread and waits until all are done. */
  private void onEach(java.util.function.Consumer<Lane> work) {
    CountDownLatch done = new CountDownLatch(array.length);
    for (Lane lane : array) {
      lane.call(() -> {
        work.accept(lane);
        done.countDown();
      });
    }
    try {
      done.await(1, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  public void close() {
    onEach(Lane::close);
  }
}
