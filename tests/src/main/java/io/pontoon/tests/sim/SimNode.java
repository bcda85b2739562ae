package io.pontoon.tests.sim;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.server.NodeCore;
import io.pontoon.node.server.NodePorts;
import io.pontoon.node.server.thread.StartupWorkers;
import io.pontoon.node.server.thread.WalDriver;
import io.pontoon.node.wal.Wal;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** A machine with a disk that runs a node. */
public final class SimNode extends SimProcess {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long HAND_OVER = SECOND;
  private static final long IDLE_AGAIN_NANOS = MILLI / 100;

  /** Between the ports of one machine, of which it has another one each time that it moves. */
  static final int ADDRESSES_APART = 100;

  private final int id;
  private NodeConfig config;

  /** What it was started with. */
  private NodeConfig told;

  private final SimRandom settingDraws = chance.stream("settings");
  private int moves;
  private Machine machine = Machine.UNKNOWN;
  private final SimDisk disk = new SimDisk();
  private final DiskTiming timing;
  private final SimTiering tiering;
  private NodeCore core;
  private Log log;
  private SimThread main;
  private List<SimThread> lanes = List.of();
  private SimThread files;
  private final NodeClients clients = new NodeClients(this);
  private boolean stopping;

  /** It has stopped because of its disk. */
  private boolean distrusted;

  /** Its data is damaged: it may refuse to start, and then stays down. */
  private boolean damaged;

  private boolean lost;

  /** It was removed from the cluster, and never comes back. */
  private boolean retired;

  /** Somebody wants it removed. */
  private boolean leaving;

  private int disksBefore;

  /** At its next death its disk is replaced. */
  private boolean wiped;

  /** How long it stays down the next time. */
  private long downFor = 500 * MILLI;

  SimNode(SimWorld world, int index, int id, NodeConfig config) {
    super(world, index, "node" + id);
    this.id = id;
    this.config = config;
    this.timing = new DiskTiming(world, this, chance.stream("disk"), world.plan().syncNanos());
    this.tiering = new SimTiering(world, this, chance.stream("tiering"));
    disk.watch(timing);
  }

  public int id() {
    return id;
  }

  /** It has never run, and is to join a cluster whose nodes are there. */
  void joinsBy(List<NodeAddress> members) {
    List<HostPort> seeds =
        members.stream().map(member -> new HostPort(member.host(), member.port())).toList();
    config = config.with(NodeConfig.CLUSTER_SEEDS, seeds);
  }

  /** Its operator names all other nodes as its seeds, from its next start on. */
  void seedWithAll() {
    joinsBy(world.addresses().stream().filter(node -> node.id() != id).toList());
  }

  /** Its operator restarts it with the addresses that the other nodes have now. */
  public void restartWithCurrentSeeds() {
    world.say(() -> this + " is restarted with the current addresses of the others");
    seedWithAll();
    downFor(MILLI);
    die(End.KILLED);
  }

  /** Sets its {@code memory.max} from its next start on. */
  public void memoryMax(long bytes) {
    config = config.with(NodeConfig.MEMORY_MAX, bytes);
  }

  /** From its next start on, it knows that its machine has so much memory. */
  public void machineBytes(long bytes) {
    machineBytes(bytes, () -> 0);
  }

  /** The same, on a system that tells how much of that memory the process takes. */
  public void machineBytes(long bytes, LongSupplier taken) {
    machineBytes(bytes, taken, () -> 0);
  }

  /** The same, with other programs that take memory too. */
  public void machineBytes(long bytes, LongSupplier taken, LongSupplier byOthers) {
    LongSupplier free = () -> bytes - taken.getAsLong() - byOthers.getAsLong();
    machine = new Machine(bytes, 0, taken, taken, free, () -> 0);
  }

  /** Its operator restarts it with other settings. */
  public void restartWith(UnaryOperator<NodeConfig> change) {
    config = change.apply(config);
    downFor(MILLI);
    die(End.KILLED);
  }

  /** From its next start on it is at another address. */
  void moves() {
    moves++;
  }

  public int port() {
    return config.get(NodeConfig.NODE_PORT) + moves * ADDRESSES_APART;
  }

  /** As whoever starts it has it by now: with the addresses that the nodes have at present. */
  private NodeConfig configNow() {
    List<NodeAddress> nodes = new ArrayList<>();
    for (NodeAddress node : config.get(NodeConfig.CLUSTER_NODES)) {
      int port = world.machines().get(node.id() - 1).port();
      nodes.add(new NodeAddress(node.id(), node.host(), port, node.zone()));
    }
    List<HostPort> seeds = new ArrayList<>();
    for (HostPort seed : config.get(NodeConfig.CLUSTER_SEEDS)) {
      seeds.add(new HostPort(seed.host(), world.node(seed.port()).port()));
    }
    return config
        .with(NodeConfig.NODE_PORT, port())
        .with(NodeConfig.CLUSTER_NODES, nodes)
        .with(NodeConfig.CLUSTER_SEEDS, seeds);
  }

  /**
   * Whether it looks for that node at its current address. Both must be running. An address from
   * the settings does not serve for a node with a new data directory.
   */
  public boolean hasAddressOf(SimNode other) {
    NodeInfo inMap = core.map().node(other.id);
    return inMap != null
        && (inMap.port() == other.port()
            || (other.core.isMember()
                && told.get(NodeConfig.CLUSTER_NODES).stream()
                    .anyMatch(node -> node.port() == other.port())));
  }

  /** Whether it was started with that node's current address among its seeds. */
  public boolean hasSeed(SimNode other) {
    return told.get(NodeConfig.CLUSTER_SEEDS).stream()
        .anyMatch(seed -> seed.port() == other.port());
  }

  public SimDisk disk() {
    return disk;
  }

  /** Keeps the WAL's own thread busy for so long. */
  void stallLog(long nanos) {
    log.thread.execute(() -> world.spend(nanos));
  }

  /** Keeps the thread that writes and deletes snapshots busy. */
  void stallFiles(long nanos) {
    files.execute(() -> world.spend(nanos));
  }

  DiskTiming timing() {
    return timing;
  }

  public SimTiering tiering() {
    return tiering;
  }

  /**
   * Whether it has stopped by itself or lost its power, and is about to end. Its memory may then
   * hold half of an entry, because apply reads and writes cold files.
   */
  boolean hasFailed() {
    return distrusted || (isUp() && processRun().isDark()) || hasFailedWhileStopping();
  }

  /** A node reports no failure once it is stopping, but its lane closes all the same. */
  private boolean hasFailedWhileStopping() {
    return stopping
        && core != null
        && tiering.isDamaged()
        && core.lanes().all().stream().anyMatch(Lane::isClosed);
  }

  /** Null while it is down. */
  public NodeCore core() {
    return core;
  }

  /** Whether a fault that was injected into its disk explains this. */
  private boolean isExplained(Throwable cause) {
    if (tiering.explains(cause)) {
      return true;
    }
    for (Throwable at = cause; at != null; at = at.getCause()) {
      if (String.valueOf(at.getMessage()).contains("Input/output error")) {
        return true;
      }
    }
    if (leaving && String.valueOf(cause.getMessage()).contains("has been removed")) {
      retired = true;
      world.later(() -> world.leaves(this));
    }
    return damaged || retired;
  }

  /** From here on it may be removed from the cluster at any moment. */
  void leaving() {
    leaving = true;
  }

  boolean isRetired() {
    return retired;
  }

  /** Stops it for good. */
  void retire() {
    retired = true;
    stop();
  }

  public void downFor(long nanos) {
    downFor = nanos;
  }

  void damaged() {
    damaged = true;
  }

  boolean isDamaged() {
    return damaged;
  }

  private void wipeIfLost() {
    if (lost) {
      wipe();
    }
  }

  /** Its machine gets an empty disk, whether it runs or not, and starts with that. */
  public void wipe() {
    world.say(() -> name() + " gets an empty disk");
    wiped = true;
    if (isUp()) {
      die(End.POWER_CUT);
      return;
    }
    boolean stayedDown = lost;
    erase();
    if (stayedDown) {
      world.after(downFor, this::start);
    }
  }

  /**
   * Puts back files from a copy of its disk, while it is down.
   *
   * @param directories which ones; the empty name stands for the files at the top
   */
  void restore(SimDisk copy, List<String> directories) {
    damaged = true;
    for (String name : directories) {
      SimDisk from = name.isEmpty() ? copy : (SimDisk) copy.directory(name);
      SimDisk to = name.isEmpty() ? disk : (SimDisk) disk.directory(name);
      to.list().forEach(to::delete);
      from.list().forEach(file -> to.put(file, from.contents(file)));
    }
  }

  /** How many disks it has had before this one. */
  int disksBefore() {
    return disksBefore;
  }

  private void erase() {

    disksBefore++;
    disk.erase();
    wiped = false;
    damaged = false;
    lost = false;
  }

  /** It has refused to start on its damaged data and will not come back. */
  public boolean isLost() {
    return lost;
  }

  @Override
  public void start() {
    if (isUp() || lost || retired || world.isOver()) {
      return;
    }
    distrusted = false;
    ProcessRun processRun = begin();
    stopping = false;
    lanes = new ArrayList<>();
    List<Scheduler> loops = new ArrayList<>();
    int configured = config.get(NodeConfig.LANES);
    for (int i = 0; i < (configured > 0 ? configured : world.plan().lanes()); i++) {
      lanes.add(processRun.thread("lane" + i));
      loops.add(lanes.get(i));
    }
    log = new Log(processRun.thread("log"));
    files = processRun.thread("files");
    NodePorts ports =
        new NodePorts(
            processRun.clock(),
            chance.stream(chance.nextLong()),
            disk,
            world.network().of(processRun, lanes),
            processRun.buffers(),
            loops,
            files,
            files,
            log,
            StartupWorkers.ALONE,
            setup -> join(setup, processRun),
            machine);
    // As a process's main thread does, while its lanes wait.
    main = processRun.thread("main");
    main.execute(() -> open(ports));
  }

  private void open(NodePorts ports) {
    ProcessRun processRun = processRun();
    try {
      disk.lock();
      // A scenario has no faults in its plan, and sets what it needs itself.
      boolean isScenario = world.plan().faults().isEmpty();
      // The bounds on pauses hold for the default timers.
      boolean keepsSettings = isScenario || world.plan().has(FaultKind.OUTAGES);
      told =
          tiering.draw(
              keepsSettings ? configNow() : SeparateSettings.draw(configNow(), settingDraws));
      NodeCore opened = new NodeCore(told, ports, tiering::limits);
      core = opened;
      tiering.started();
      world.watch().begins(this);
      opened.onFailure(cause -> failed(processRun, cause));
      opened.start();
      if (!isScenario) {
        purgeLater(opened);
      }
      if (world.plan().nodesServe()) {
        clients.serve(opened, lanes);
      }
      world.say(() -> name() + " is up");
    } catch (IOException | UncheckedIOException refused) {
      refused(refused);
    }
  }

  /**
   * A world's data is too small to need compaction. Each node has another period, so the comparison
   * of replicas shows any effect of it.
   */
  private void purgeLater(NodeCore running) {
    main.schedule(
        () -> {
          running.lanes().purgeMemory();
          purgeLater(running);
        },
        SECOND + id() * SECOND / 3);
  }

  @Override
  List<SimThread> loops() {
    return lanes;
  }

  /** The thread that opens and starts the node. */
  SimThread main() {
    return main;
  }

  /** The thread that owns this group's replica. */
  SimThread laneOf(int group) {
    return lanes.get(ClientPorts.lane(group, lanes.size()));
  }

  @Override
  ClientSockets.Socket connect(SimClient client) {
    return clients.connect(client);
  }

  private void refused(Exception why) {
    world.say(() -> name() + " refuses to start: " + why.getMessage());
    if (!isExplained(why) && !(why instanceof Disk.NoSpaceException)) {
      throw new SimFailure("refuses to start", name() + ": " + why.getMessage(), why);
    }
    lost = damaged && !wiped;
    world.later(() -> die(End.KILLED));
    if (lost && world.plan().lostAreWiped()) {
      world.after(SECOND + downFor, this::wipeIfLost);
    }
  }

  /** The node stops by itself. It is gone a moment later, and started again by whoever cares. */
  private void failed(ProcessRun processRun, Exception cause) {
    world.say(() -> name() + " stops: " + cause);
    if (!isExplained(cause)) {
      world.fail(new SimFailure("stops by itself", name() + ": " + cause, cause));
      return;
    }
    distrusted = true;
    world.after(
        tiering.exitNanos(),
        () -> {
          if (processRun() == processRun) {
            die(End.KILLED);
          }
        });
  }

  @Override
  protected void worked(SimThread thread) {
    clients.worked(thread);
    if (core != null) {
      log.askIfWaiting();
      world.watch().worked(this, thread);
      tiering.worked();
      if (!damaged && world.promises().areBinding() && !core.quarantined().isEmpty()) {
        throw new SimFailure("wrongly quarantined", name() + ": " + core.quarantined());
      }
    }
  }

  @Override
  protected void buried(ProcessRun ended, End how) {
    clients.lost();
    world.nemesis().ended();
    if (core != null) {
      world.watch().ended(this);
      free();
    }
    boolean nothingLost = how == End.KILLED && !distrusted;
    disk.crash(nothingLost ? SimDisk.Loss.NOTHING : world.loss(chance), chance);
    if (wiped) {
      erase();
    }
    if (!retired) {
      world.after(downFor, this::start);
    }
  }

  private void free() {
    for (Lane lane : core.lanes().all()) {
      if (!lane.isClosed()) {
        lane.close();
      } else {
        closeReplicas(lane);
      }
    }
    core = null;
  }

  private static void closeReplicas(Lane lane) {
    for (int i = 0; i < lane.replicas().size(); i++) {
      lane.replicas().at(i).machine().close();
    }
  }

  /** The orderly end: leadership is given away, the log is closed. */
  void stop() {
    if (core == null || stopping) {
      return;
    }
    stopping = true;
    ProcessRun processRun = processRun();
    NodeCore stopped = core;
    lanes.getFirst().execute(() -> stopped.stopTaking());
    stopped.lanes().startLeadershipTransfer();
    long patience = world.now() + HAND_OVER;
    awaitHandOver(processRun, stopped, patience);
  }

  private void awaitHandOver(ProcessRun processRun, NodeCore stopped, long patience) {
    world.after(
        10 * MILLI,
        () -> {
          if (processRun.isOver()) {
            return;
          }
          if (world.time() < patience && leadsAny(stopped)) {
            awaitHandOver(processRun, stopped, patience);
          } else {
            SimThread lane = lanes.getFirst();
            world.after(clients.letGo(), () -> lane.execute(() -> close(processRun, stopped)));
          }
        });
  }

  private static boolean leadsAny(NodeCore core) {
    for (Lane lane : core.lanes().all()) {
      for (int i = 0; i < lane.replicas().size(); i++) {
        Replica replica = lane.replicas().at(i);
        if (replica.leads() && replica.info().replicas().size() > 1) {
          return true;
        }
      }
    }
    return false;
  }

  private void close(ProcessRun processRun, NodeCore stopped) {
    if (lanes.stream().anyMatch(world::isStalled)) {
      lanes.getFirst().schedule(() -> close(processRun, stopped), MILLI);
      return;
    }
    world.watch().ended(this);
    stopped.lanes().all().forEach(Lane::close);
    core = null;
    try {
      stopped.wal().close();
      disk.close();
    } catch (IOException failed) {
      if (!isExplained(failed)) {
        throw new SimFailure("cannot stop", name() + ": " + failed.getMessage(), failed);
      }
    }
    world.say(() -> name() + " has stopped");
    world.later(() -> endWhenIdle(processRun));
  }

  /** As event loops do that are shut down in order: what they have been given is done first. */
  private void endWhenIdle(ProcessRun processRun) {
    if (processRun.isOver()) {
      return;
    }
    if (!processRun.isIdle()) {
      world.after(IDLE_AGAIN_NANOS, () -> endWhenIdle(processRun));
      return;
    }
    die(End.KILLED);
    world.checkBuffers(processRun);
  }

  @Override
  public String toString() {
    return name();
  }

  /** The log's own thread: works when it is asked, or, with several lanes, when something waits. */
  private final class Log implements WalDriver {
    private final SimThread thread;
    private Wal wal;
    private boolean asked;
    private boolean onlyWhenAsked;

    Log(SimThread thread) {
      this.thread = thread;
    }

    @Override
    public void start(Wal wal, boolean onlyWhenAsked, Consumer<Exception> fatal) {
      this.wal = wal;
      this.onlyWhenAsked = onlyWhenAsked;
    }

    @Override
    public void ask() {
      if (!asked) {
        asked = true;
        if (timing.syncDelay() > 0) {
          thread.schedule(this::work, timing.syncDelay());
        } else {
          thread.execute(this::work);
        }
      }
    }

    private void work() {
      asked = false;
      wal.doWork();
    }

    void askIfWaiting() {
      if (wal != null && !onlyWhenAsked && wal.waiting() > 0) {
        ask();
      }
    }
  }
}
