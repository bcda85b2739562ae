package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.env.sim.PowerCut;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.tests.sim.base.Bursts;
import io.pontoon.tests.sim.base.Disruptions;
import io.pontoon.tests.sim.base.EventQueue;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.base.Trace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** The cluster and all that happens to it, on one thread, from one seed. */
public final class SimWorld {
  /** The host in addresses whose port is a machine's name: its first port. */
  static final String NAMED = "named";

  /** When the world begins: some day in 2026. */
  public static final long EPOCH_NANOS = 1_790_000_000_000_000_000L;

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final Plan plan;
  private final SimRandom chance;
  private final Trace trace;
  private final EventQueue events = new EventQueue();
  private final SimNetwork network;
  private final Watch watch;
  private final Promises promises;
  private final PlacementErrors placementErrors;
  private final Evictions evictions;
  private final List<SimNode> machines = new ArrayList<>();

  /** Of the machines those that belong to the cluster, or are to join it. */
  private final List<SimNode> nodes = new ArrayList<>();

  private final List<SimRouter> routers = new ArrayList<>();
  private final List<SimProcess> processes = new ArrayList<>();
  private final Nemesis nemesis;
  private final Losses losses = new Losses();
  private final Coverage coverage = new Coverage(this);
  private final Disruptions disruptions = new Disruptions();
  private final ReservedBatches reservedBatches = new ReservedBatches();
  private final Bursts bursts = new Bursts();
  private final List<String> undecided = new ArrayList<>();

  private Supplier<Collection<String>> keysInUse = List::of;
  private Supplier<List<String>> keysUsedTogether = List::of;
  private int sessions;
  private long time;
  private long turned;
  private SimThread current;
  private String toleratedKind = "";

  /** The thread that stands still in the middle of its work; null when none does. */
  private SimThread stalled;

  private boolean allowsPauses;

  /** Whether threads report little processor time. Otherwise placement sees saturated lanes. */
  boolean hasIdleProcessors;

  /** Whether the simulator's own checks are running, in which a thread must not stall. */
  private boolean isObserving;

  /** The end of the innermost {@link #until}. */
  private long horizon;

  private boolean over;

  public SimWorld(Plan plan, Trace trace) {
    this.plan = plan;
    this.trace = trace;
    this.chance = new SimRandom(plan.seed()).stream("world");
    int machines = plan.nodes() + Plan.SPARES;
    this.network = new SimNetwork(this, machines + plan.routers(), plan.latency());
    this.watch = new Watch(this);
    this.promises = new Promises(this);
    this.placementErrors = new PlacementErrors(this);
    this.evictions = new Evictions(this);
    for (int id = 1; id <= machines; id++) {
      this.machines.add(new SimNode(this, id - 1, id, plan.config(id)));
    }
    nodes.addAll(this.machines.subList(0, plan.nodes()));
    for (int i = 0; i < plan.routers(); i++) {
      routers.add(new SimRouter(this, machines + i, i + 1, plan.routerConfig()));
    }
    processes.addAll(machines());
    processes.addAll(routers);
    this.nemesis = new Nemesis(this);
    if (plan.has(FaultKind.BAD_LINK) || plan.has(FaultKind.OUTAGES)) {
      network.shapes().draw(chance.stream("links"));
    }
  }

  public Plan plan() {
    return plan;
  }

  public SimRandom chance() {
    return chance;
  }

  Trace trace() {
    return trace;
  }

  public void say(Supplier<String> line) {
    trace.say(now(), line);
  }

  public SimNetwork network() {
    return network;
  }

  public Watch watch() {
    return watch;
  }

  Promises promises() {
    return promises;
  }

  PlacementErrors placementErrors() {
    return placementErrors;
  }

  /** Locks of all keys excuse errors, so they end early in a world that checks placement alone. */
  public boolean mayLockAllKeys() {
    return !placementErrors.applies() || time < plan.safetyNanos() / 3;
  }

  public Evictions evictions() {
    return evictions;
  }

  /**
   * Whether an error promises that nothing was done, for a reason that this world's faults give.
   */
  public boolean isRefusal(Reply reply) {
    return reply.isRefusal() || (reply.isOutOfMemory() && plan.hasMemoryPressure());
  }

  /** The newest map of the running nodes; null when all are down. */
  public ClusterMap newestMap() {
    ClusterMap newest = null;
    for (SimNode node : nodes) {
      ClusterMap map = node.core() == null ? null : node.core().map();
      if (map != null && (newest == null || map.epoch() > newest.epoch())) {
        newest = map;
      }
    }
    return newest;
  }

  /** Returns a number for a client's new connection. */
  int newSession() {
    return sessions++;
  }

  /** Those that belong to the cluster now. */
  public List<SimNode> nodes() {
    return nodes;
  }

  /** All there are. */
  public List<SimNode> machines() {
    return machines;
  }

  /**
   * Where the nodes are that belong to the cluster now. Whoever runs a cluster keeps that in the
   * settings of those that start next, as {@code pontoon cluster} does: of nodes that left long ago
   * nobody would answer.
   */
  List<NodeAddress> addresses() {
    List<NodeAddress> addresses = new ArrayList<>();
    for (SimNode node : nodes) {
      NodeAddress first = plan.address(node.id());
      addresses.add(new NodeAddress(first.id(), first.host(), node.port(), first.zone()));
    }
    return addresses;
  }

  /** The same by names, which stay when a node moves to another address. */
  List<NodeAddress> names() {
    return nodes.stream()
        .map(node -> plan.address(node.id()))
        .map(node -> new NodeAddress(node.id(), NAMED, node.port(), node.zone()))
        .toList();
  }

  /** A machine that stands by starts, and joins; null when there is none. */
  public SimNode joins() {
    for (SimNode machine : machines) {
      if (!nodes.contains(machine) && !machine.isRetired()) {
        machine.joinsBy(addresses());
        nodes.add(machine);
        machine.start();
        return machine;
      }
    }
    return null;
  }

  /** The map knows this node no more: it is stopped for good. */
  void leaves(SimNode node) {
    if (nodes.remove(node)) {
      say(() -> node + " is stopped for good");
      node.retire();
    }
  }

  public List<SimRouter> routers() {
    return routers;
  }

  /** All machines, then all routers. */
  List<SimProcess> processes() {
    return processes;
  }

  public Nemesis nemesis() {
    return nemesis;
  }

  ReservedBatches reservedBatches() {
    return reservedBatches;
  }

  public Disruptions disruptions() {
    return disruptions;
  }

  public Bursts bursts() {
    return bursts;
  }

  public Coverage coverage() {
    return coverage;
  }

  Losses losses() {
    return losses;
  }

  /** It is being put away: what ends is not started again. */
  public boolean isOver() {
    return over;
  }

  /** The node that listens there, or did so before it moved. */
  SimNode node(int port) {
    return machines.get((port - Plan.FIRST_PORT) % SimNode.ADDRESSES_APART);
  }

  /** Where a client goes. */
  public SimProcess server(SimRandom by) {
    return plan.nodesServe() && by.chance(0.5) ? nodes.get(by.below(nodes.size())) : router(by);
  }

  public SimRouter router(SimRandom by) {
    return routers.get(by.below(routers.size()));
  }

  public void undecided(String what) {
    undecided.add(what);
  }

  /** A history that was too hard to check may hide a violation, so it fails the world. */
  public void requireVerdicts() {
    if (!undecided.isEmpty()) {
      throw new SimFailure("no verdict", undecided.getFirst());
    }
  }

  /** When the event in hand happens. */
  public long time() {
    return time;
  }

  /** That, and what the work in hand has taken so far. */
  public long now() {
    return current == null ? time : time + current.spent;
  }

  public long turned() {
    return turned;
  }

  public void at(long when, Runnable what) {
    events.add(Math.max(when, time), what);
  }

  public void after(long nanos, Runnable what) {
    at(now() + nanos, what);
  }

  /** As soon as the work in hand is done. */
  void later(Runnable what) {
    after(0, what);
  }

  /** Whether the work in hand is this thread's. */
  boolean isRunning(SimThread thread) {
    return current == thread;
  }

  /** The work in hand takes so much longer. */
  void spend(long nanos) {
    if (current != null) {
      current.spent += nanos;
    }
  }

  long clientDelay() {
    return 50_000 + chance.around(100_000);
  }

  SimDisk.Loss loss(SimRandom by) {
    return switch (by.below(4)) {
      case 0 -> SimDisk.Loss.EVERYTHING;
      case 1 -> SimDisk.Loss.NOTHING;
      default -> SimDisk.Loss.SOME_SECTORS;
    };
  }

  /** Does a piece of work; false when its process did not outlive it. */
  boolean run(SimThread thread, Runnable work) {
    current = thread;
    try {
      boolean powered = run(work);
      if (!powered) {
        thread.processRun().goDark();
      }
      // Also when the power went: what is on disk by then may be what nobody else has seen.
      isObserving = true;
      thread.processRun().process().worked(thread);
      if (!powered) {
        later(() -> dieOf(thread.processRun()));
        return false;
      }
    } catch (SimFailure failure) {
      throw failure;
    } catch (RuntimeException | AssertionError broken) {
      throw new SimFailure("broken", thread + ": " + broken, broken);
    } finally {
      current = null;
      isObserving = false;
    }
    return !thread.processRun().isOver();
  }

  private static boolean run(Runnable work) {
    try {
      work.run();
      return true;
    } catch (PowerCut | EndedWhileStalled cut) {
      return false;
    }
  }

  /** Unwinds the work of a thread whose process has ended while it stood still. */
  private static final class EndedWhileStalled extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** The work in hand has read a clock. If its thread is to stall here, the world goes on. */
  void clockRead() {
    SimThread thread = current;
    long nanos = thread == null || isObserving ? 0 : thread.clockRead();
    if (nanos == 0 || nemesis.isHealed()) {
      return;
    }
    if (stalled != null) {
      spend(nanos); // stalls cannot nest: this thread's work ends now, and it is idle afterwards
      return;
    }
    stall(thread, nanos);
  }

  /**
   * Lets one thread at a time block in {@code Clock.pause} from now on. Otherwise a lane that would
   * wait for disk space stops its node, so that no world misses an exhausted reserve.
   */
  public void allowPauses() {
    allowsPauses = true;
  }

  /** Stalls the current thread; false if it cannot, as at the end of the present {@link #until}. */
  boolean pause(long nanos) {
    SimThread thread = current;
    if (!allowsPauses || thread == null || stalled != null || now() >= horizon) {
      return false;
    }
    stall(thread, nanos);
    return true;
  }

  private void stall(SimThread thread, long nanos) {
    say(() -> thread + " stalls for " + nanos / 1_000 + " us");
    long before = now();
    long outer = horizon;
    stalled = thread;
    current = null;
    try {
      until(Math.min(before + nanos, outer));
    } finally {
      horizon = outer;
      stalled = null;
      current = thread;
    }
    thread.spent = Math.max(0, before - time);
    if (thread.processRun().isOver() || thread.processRun().isDark()) {
      throw new EndedWhileStalled();
    }
  }

  /** Whether this thread stands still in the middle of its work. */
  boolean isStalled(SimThread thread) {
    return thread == stalled;
  }

  private void dieOf(ProcessRun processRun) {
    if (processRun.process().processRun() == processRun) {
      say(() -> processRun + " loses power at work on its disk");
      processRun.process().die(SimProcess.End.POWER_CUT);
    }
  }

  /** Goes on until then. */
  public void until(long when) {
    horizon = when;
    while (!events.isEmpty() && events.firstTime() <= when) {
      time = events.firstTime();
      turned++;
      trace.time(time);
      try {
        events.poll().run();
      } catch (SimFailure failure) {
        if (!failure.kind().equals(toleratedKind)) {
          throw failure;
        }
      }
    }
    time = when;
  }

  /** Lets the world run on after failures of this kind, because many checks repeat theirs. */
  public void tolerate(String kind) {
    toleratedKind = kind;
  }

  /**
   * The world ends with this failure. For whoever is called from within a node or router, which
   * might keep to itself what is thrown at it.
   */
  void fail(SimFailure failure) {
    later(() -> {
      throw failure;
    });
  }

  public void fail(String kind, String form, Object... seen) {
    fail(new SimFailure(kind, String.format(Locale.ROOT, form, seen)));
  }

  void checkBuffers(ProcessRun processRun) {
    if (processRun.buffers().inUse() != 0) {
      throw new SimFailure(
          "leaked buffers",
          processRun + " ends with " + processRun.buffers().inUse() + " bytes not given back");
    }
  }

  /** Starts each node and router within the first 200 ms. */
  public void start() {
    for (SimNode node : nodes) {
      after(chance.between(0, 200) * MILLI, node::start);
    }
    for (SimRouter router : routers) {
      after(chance.between(0, 200) * MILLI, router::start);
    }
  }

  /** All is stopped in order: then nothing must be left. */
  public void end(List<SimClient> clients) {
    over = true;
    clients.forEach(SimClient::hangUp);
    until(time + SECOND / 10);
    routers.forEach(SimRouter::stop);
    until(time + SECOND);
    machines.forEach(SimNode::stop);
    until(time + 2 * SECOND);
    for (SimProcess process : processes) {
      if (process.isUp()) {
        throw new SimFailure("does not stop", process.name() + " is still up");
      }
    }
  }

  /** Frees what is outside of the heap, however the world ended. */
  public void close() {
    over = true;
    processes.forEach(process -> process.die(SimProcess.End.KILLED));
  }

  /** Some key that this group holds; null when it has no slot. */
  public String keyOf(int group) {
    ClusterMap map = watch.map();
    if (map.slots().count(group) == 0) {
      return null;
    }
    for (int i = 0; ; i++) {
      // No client's key begins so: a prefix rule made from one would put all probes in one slot.
      byte[] key = ("~probe" + i).getBytes(StandardCharsets.US_ASCII);
      if (map.slots().of(map.slotOf(key)) == group) {
        return "~probe" + i;
      }
    }
  }

  /** Sets the clients' keys, whose slots and prefixes the faults prefer. */
  public void aimFaultsAt(Supplier<Collection<String>> inUse, Supplier<List<String>> usedTogether) {
    keysInUse = inUse;
    keysUsedTogether = usedTogether;
  }

  /** The keys that clients have used alone, the oldest first. */
  List<String> keysInUse() {
    return List.copyOf(keysInUse.get());
  }

  /** Keys that clients use together; none in most worlds. */
  List<String> keysUsedTogether() {
    return keysUsedTogether.get();
  }
}
