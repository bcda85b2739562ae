package io.pontoon.tests.sim;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.check.ExpiringKey;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.NetworkQuality;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Brings the faults about, and at the end sees to it that all is well again. */
public final class Nemesis {
  private static final long MILLI = 1_000_000;

  /** The slowest rates of clocks that drift, and that drift beyond what leases allow for. */
  private static final double DRIFT_SLOW = 0.95;

  private static final double BEYOND_SLOW = 0.3;
  private static final double BEYOND_FAST = 3;

  /** How far nodes may be from each other in the time by which keys expire. */
  private static final long APART = 200 * MILLI;

  private final SimWorld world;
  private final SimNetwork network;
  private final DiskFaults disks;
  private final MemberFaults members;
  private final LaneStalls laneStalls;
  private final MemoryFaults memory;
  private boolean hasSetNodeClock;
  private final Congestion congestion;
  private boolean mostWallsWrong;
  private boolean struckDown;
  private int struck;
  private boolean healed;
  private long nextStall;

  Nemesis(SimWorld world) {
    this.world = world;
    this.network = world.network();
    this.disks = new DiskFaults(world);
    this.members = new MemberFaults(world, this);
    this.laneStalls = new LaneStalls(world);
    this.memory = new MemoryFaults(world);
    this.congestion = new Congestion(world);
  }

  /** The lowest rate that any clock may have while these faults may happen; 1 is true. */
  public static double slowestClock(List<Fault> faults) {
    double slowest = 1;
    for (Fault fault : faults) {
      slowest =
          switch (fault.kind()) {
            case CLOCK_DRIFT -> Math.min(slowest, DRIFT_SLOW);
            case CLOCK_BEYOND -> Math.min(slowest, BEYOND_SLOW);
            default -> slowest;
          };
    }
    return slowest;
  }

  /** The highest rate that any clock may have while these faults may happen. */
  public static double fastestClock(List<Fault> faults) {
    double slowest = slowestClock(faults);
    return slowest < DRIFT_SLOW ? BEYOND_FAST : 2 - slowest;
  }

  /** The node that a fault of clocks with this seed makes slow; -1: one is fast, or a router. */
  public static int slowed(long seed, int nodes, int routers) {
    SimRandom chance = new SimRandom(seed);
    int process = chance.below(nodes + routers);
    return process < nodes && chance.chance(0.5) ? process : -1;
  }

  /** On which of two sides each process is in a partition with this seed: nodes, then routers. */
  public static long sides(long seed) {
    return new SimRandom(seed).nextLong();
  }

  public int struck() {
    return struck;
  }

  public void begin(List<Fault> faults) {
    for (Fault fault : faults) {
      world.at(fault.at(), () -> strike(fault));
    }
  }

  private void strike(Fault fault) {
    if (healed) {
      return;
    }
    struck++;
    world.disruptions().struck(fault, fault.at() + fault.lasts());
    world.say(() -> "fault: " + fault);
    SimRandom chance = new SimRandom(fault.seed());
    switch (fault.kind()) {
      case LOSS, DUPLICATION, DISORDER, DELAY, COMMAND_LOSS, REPLY_DUPLICATION ->
          weather(fault, chance);
      case LAG -> congestion.lag(chance);
      case FULL_BUFFERS -> congestion.fillBuffers(fault, chance);
      case RESET -> reset(chance);
      case CLOG -> clog(fault, chance);
      case PARTITION -> partition(fault);
      case ONE_WAY -> oneWay(fault, chance);
      case PARTIAL -> partial(fault, chance);
      case KILL -> kill(target(chance), fault, SimProcess.End.KILLED);
      case POWER_CUT -> kill(target(chance), fault, SimProcess.End.POWER_CUT);
      case POWER_CUT_AT_DISK -> {
        SimNode node = target(chance);
        node.downFor(fault.lasts());
        node.disk().cutPowerAfter(chance.magnitude(1, 60));
      }
      case BLACKOUT -> blackout(fault, chance);
      case RESTART -> {
        SimNode node = target(chance);
        node.downFor(fault.lasts());
        node.stop();
      }
      case ROUTER_KILL -> kill(world.router(chance), fault);
      case DISK_FULL, FSYNC_FAILURE, WRITE_FAILURE, LOG_ROT, SNAPSHOT_ROT, SLOW_DISK, LYING_DISK ->
          disks.strike(fault, target(chance), chance);
      case COLD_ROT, COLD_READ_FAILURE -> disks.strikeColdFiles(fault, target(chance), chance);
      case WIPE -> {
        SimNode node = world.losses().mayStrike(target(chance));
        node.downFor(fault.lasts());
        node.wipe();
      }
      case SLOW_NODE -> slow(confined(any(chance)), fault, (int) chance.magnitude(10, 1_000));
      case PAUSE -> pause(fault, chance);
      case STALL -> stall(fault, chance);
      case LANE_STALL -> laneStalls.strike(fault, confined(mostlyTarget(chance)), chance);
      case CLOCK_JUMP -> jump(chance);
      case CLOCK_DRIFT -> any(chance).rate(DRIFT_SLOW + 0.1 * chance.unit());
      case CLOCK_BEYOND -> any(chance).rate(chance.chance(0.5) ? BEYOND_SLOW : BEYOND_FAST);
      case SNAPSHOT -> snapshot(chance);
      case HAND_OVER -> handOver(chance);
      case MOVE -> move(chance);
      case SLOTS, GROUPS, JOIN, LEAVE, RULES, AUTO_SHARDS, PACKED_LEADERS ->
          members.strike(fault, chance);
      case VOLATILE_EVICTION, ALLKEYS_EVICTION, OUT_OF_MEMORY -> memory.strike(fault, chance);
      case MAXMEMORY, ARCHIVE, SEARCH, UPGRADE, USERS, MESSAGES -> {} // See WorldClients.
      case TIERING, OUTAGES, SMALL_DISKS -> {} // See SimTiering, AvailabilityCheck and SmallDisks.
      case BAD_LINK -> network.shapes().strike(fault, mostlyTarget(chance), any(chance), chance);
      case ZONE_LOSS -> zoneLoss(fault, chance);
      case ADDRESS -> changeAddress(fault, chance);
    }
  }

  /** Records that the current fault impairs only this process, and returns it. */
  private SimProcess confined(SimProcess process) {
    if (process instanceof SimNode node) {
      world.disruptions().confineTo(Set.of(node.id()));
    }
    return process;
  }

  private SimProcess any(SimRandom chance) {
    int index = chance.below(world.nodes().size() + world.routers().size());
    return process(index);
  }

  private SimProcess mostlyTarget(SimRandom chance) {
    return chance.chance(0.8) ? target(chance) : any(chance);
  }

  private SimProcess process(int index) {
    int nodes = world.nodes().size();
    return index < nodes ? world.nodes().get(index) : world.routers().get(index - nodes);
  }

  /** Often one that leads: that is where it hurts. */
  private SimNode target(SimRandom chance) {
    SimNode drawn = chance.pick(world.nodes());
    int group = chance.below(world.plan().groups());
    if (chance.chance(0.5)) {
      SimNode leader = world.watch().leaderOf(group);
      return leader == null ? drawn : leader;
    }
    return drawn;
  }

  private void weather(Fault fault, SimRandom chance) {
    double much = chance.chance(0.2) ? 0.3 + 0.5 * chance.unit() : 0.01 + 0.1 * chance.unit();
    weather(fault.kind(), much);
    world.after(fault.lasts(), () -> weather(fault.kind(), -much));
  }

  private void weather(FaultKind kind, double more) {
    if (healed) {
      return;
    }
    NetworkQuality networkQuality = network.networkQuality();
    switch (kind) {
      case LOSS -> networkQuality.lost += more;
      case DUPLICATION -> networkQuality.twice += more;
      case DISORDER -> networkQuality.disordered += more;
      case DELAY -> networkQuality.late += more;
      case COMMAND_LOSS -> networkQuality.commandsLost += more;
      case REPLY_DUPLICATION -> networkQuality.repliesTwice += more;
      default -> throw new IllegalArgumentException(kind + " is no weather");
    }
  }

  private SimConnection.End end(SimRandom chance) {
    SimProcess process = confined(any(chance));
    return process.isUp() && !process.processRun().ends().isEmpty()
        ? chance.pick(process.processRun().ends())
        : null;
  }

  private void reset(SimRandom chance) {
    SimConnection.End end = end(chance);
    if (end != null) {
      network.reset(end);
    }
  }

  private void clog(Fault fault, SimRandom chance) {
    SimConnection.End end = end(chance);
    if (end != null) {
      end.cloggedUntil = world.time() + fault.lasts();
    }
  }

  private void partition(Fault fault) {
    long side = sides(fault.seed());
    List<SimProcess[]> cuts = new ArrayList<>();
    int processes = world.nodes().size() + world.routers().size();
    for (int a = 0; a < processes; a++) {
      for (int b = 0; b < processes; b++) {
        if ((side >> a & 1) != (side >> b & 1)) {
          cuts.add(new SimProcess[] {process(a), process(b)});
        }
      }
    }
    Set<Integer> cutFromRouters = new TreeSet<>();
    for (SimProcess[] pair : cuts) {
      if (pair[0] instanceof SimNode node && pair[1] instanceof SimRouter) {
        cutFromRouters.add(node.id());
      }
    }
    world.disruptions().confineTo(cutFromRouters);
    cut(cuts, fault);
  }

  private void oneWay(Fault fault, SimRandom chance) {
    SimProcess lonely = confined(mostlyTarget(chance));
    boolean heard = chance.chance(0.5);
    List<SimProcess[]> cuts = new ArrayList<>();
    for (int i = 0; i < world.nodes().size() + world.routers().size(); i++) {
      cuts.add(
          heard ? new SimProcess[] {process(i), lonely} : new SimProcess[] {lonely, process(i)});
    }
    cut(cuts, fault);
  }

  private void partial(Fault fault, SimRandom chance) {
    List<SimProcess[]> cuts = new ArrayList<>();
    for (int i = 1 + chance.below(4); i > 0; i--) {
      SimProcess a = any(chance);
      SimProcess b = any(chance);
      cuts.add(new SimProcess[] {a, b});
      if (chance.chance(0.5)) {
        cuts.add(new SimProcess[] {b, a});
      }
    }
    cut(cuts, fault);
  }

  /**
   * Cuts a group's leader off from all nodes. Routers still reach it, so it answers as a leader.
   */
  public void isolateLeader(int group, long nanos) {
    SimNode leader = world.watch().leaderOf(group);
    if (leader != null && !healed) {
      Fault fault = new Fault(FaultKind.PARTIAL, world.time(), nanos, 0);
      world.disruptions().struck(fault, fault.at() + nanos);
      List<SimProcess[]> cuts = new ArrayList<>();
      for (SimNode other : world.nodes()) {
        cuts.add(new SimProcess[] {leader, other});
        cuts.add(new SimProcess[] {other, leader});
      }
      cut(cuts, fault);
    }
  }

  private void cut(List<SimProcess[]> cuts, Fault fault) {
    cuts.forEach(pair -> network.cut(pair[0], pair[1]));
    world.after(
        fault.lasts(),
        () -> {
          if (!healed) {
            cuts.forEach(pair -> network.join(pair[0], pair[1]));
          }
        });
  }

  private void kill(SimNode node, Fault fault, SimProcess.End how) {
    node.downFor(fault.lasts());
    node.die(how);
  }

  private void kill(SimRouter router, Fault fault) {
    router.die(SimProcess.End.KILLED);
    world.after(fault.lasts(), router::start);
  }

  private void blackout(Fault fault, SimRandom chance) {
    SimNode spared = chance.chance(0.5) ? target(chance) : null;
    for (SimNode node : world.nodes()) {
      if (node != spared && chance.chance(0.8)) {
        node.downFor(1 + chance.between(0, fault.lasts()));
        node.die(SimProcess.End.POWER_CUT);
      }
    }
  }

  private void slow(SimProcess process, Fault fault, int factor) {
    ProcessRun processRun = process.processRun();
    if (processRun != null) {
      processRun.slowness(factor);
      world.after(fault.lasts(), () -> processRun.slowness(1));
    }
  }

  private void pause(Fault fault, SimRandom chance) {
    SimProcess process = confined(mostlyTarget(chance));
    if (process.isUp()) {
      process.processRun().pauseUntil(world.time() + fault.lasts());
    }
  }

  /** Stalls keep a distance, or the cluster would never get to what piled up during one. */
  private void stall(Fault fault, SimRandom random) {
    if (world.time() < nextStall) {
      return;
    }
    long deadline = world.plan().routerConfig().get(RouterConfig.DEADLINE) * MILLI;
    long end = Math.min(world.time() + deadline + fault.lasts(), world.plan().safetyNanos());
    nextStall = end + 1_000 * MILLI;
    world.disruptions().struck(fault, end);
    List<SimNode> stalled = new ArrayList<>(world.nodes());
    for (int spared = random.chance(0.5) ? 0 : (stalled.size() - 1) / 2; spared > 0; spared--) {
      stalled.remove(random.below(stalled.size()));
    }
    stalled.stream().filter(SimNode::isUp).forEach(node -> node.processRun().pauseUntil(end));
  }

  private void jump(SimRandom chance) {
    long far = chance.magnitude(MILLI, 3_600_000 * MILLI);
    any(chance).wallOffset(chance.chance(0.5) ? far : -far);
    long wrong =
        world.machines().stream().filter(node -> Math.abs(node.wallOffset()) > 10 * MILLI).count();
    hasSetNodeClock |= world.machines().stream().anyMatch(node -> node.wallOffset() != 0);
    mostWallsWrong |= wrong * 2 >= world.plan().nodes();
  }

  /** Whether the wall clock of a node has jumped, so that the cluster's Unix time may have. */
  public boolean hasSetNodeClock() {
    return hasSetNodeClock;
  }

  /** When most wall clocks are wrong nobody knows the time but who has gone on counting. */
  public boolean keepsTime() {
    return !mostWallsWrong || !struckDown;
  }

  /** How long keys may live that were to live so long, by value; null when that cannot be told. */
  public ExpiringKey.Lives lives(Map<String, Long> nanos) {
    double slowest = slowestClock(world.plan().faults());
    if (slowest < DRIFT_SLOW || !keepsTime()) {
      return null;
    }
    return new ExpiringKey.Lives(nanos, 2.01 - slowest, slowest - 0.01, APART);
  }

  /** A node has ended before all was healed. */
  void ended() {
    struckDown |= !healed;
  }

  private void snapshot(SimRandom chance) {
    SimNode node = target(chance);
    if (node.core() != null) {
      node.core().lanes().wantSnapshot(chance.below(world.plan().groups()));
    }
  }

  private void handOver(SimRandom chance) {
    int group = chance.below(world.plan().groups());
    SimNode node = world.watch().leaderOf(group);
    if (node != null) {
      node.core().lanes().transferLeadership(group, 1 + chance.below(world.plan().replicas()));
    }
  }

  /** Whoever leads the meta group is asked; it refuses what makes no sense any more. */
  private void move(SimRandom chance) {
    SimNode told = chance.pick(world.nodes());
    if (told.core() == null || told.core().map().groups().isEmpty()) {
      return; // it is down, or has just begun to join
    }
    GroupInfo group = chance.pick(told.core().map().groups());
    int from = chance.pick(group.replicas()).node();
    int to = chance.pick(world.nodes()).id();
    request(new MapChange.Move(group.id(), from, to));
  }

  /** Whoever leads the meta group hears it. */
  public void request(MapChange change) {
    for (SimNode node : world.nodes()) {
      if (node.core() != null) {
        node.core().lanes().request(change);
      }
    }
  }

  public boolean isHealed() {
    return healed;
  }

  /** When {@code maxmemory} was last set to cause pressure; {@code Long.MIN_VALUE} if never. */
  public long memoryLimitedAt() {
    return memory.limitedAt();
  }

  /** All slots to come where they are to be would take long: they stay where they are. */
  public void calm() {
    request(new MapChange.Rebalance(false));
    removeRetired();
  }

  /**
   * A request to join can be executed after its node was removed and stopped: it is removed again.
   */
  private void removeRetired() {
    for (SimNode node : world.machines()) {
      if (node.isRetired() && world.watch().map().node(node.id()) != null) {
        request(new MapChange.Intended(node.id(), NodeInfo.State.LEAVING));
        request(new MapChange.Removed(node.id()));
      }
    }
  }

  private void zoneLoss(Fault fault, SimRandom chance) {
    String zone = world.plan().zones().get(chance.below(3));
    for (SimNode node : world.nodes()) {
      if (!zone.isEmpty() && world.plan().zones().get(node.id() - 1).equals(zone)) {
        kill(node, fault, SimProcess.End.POWER_CUT);
      }
    }
  }

  /** Nothing goes wrong from now on, and what was broken is repaired as far as it can be. */
  public void heal() {
    healed = true;
    world.say(() -> "all is healed");
    network.heal();
    disks.heal();
    memory.heal();
    for (int i = 0; i < world.nodes().size() + world.routers().size(); i++) {
      SimProcess process = process(i);
      if (slowestClock(world.plan().faults()) < DRIFT_SLOW) {
        process.rate(1); // with such clocks nobody can tell who lives
      }
      if (process.isUp()) {
        process.processRun().slowness(1);
        process.processRun().resume();
      } else {
        process.start();
      }
    }
  }

  private void changeAddress(Fault fault, SimRandom chance) {
    SimNode node = target(chance);
    node.moves();
    kill(node, fault, SimProcess.End.KILLED);
  }
}
