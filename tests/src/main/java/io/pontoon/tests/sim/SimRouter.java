package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.router.RouterCore;
import io.pontoon.router.RouterPorts;
import java.util.ArrayList;
import java.util.List;

/** A machine that runs a router. */
public final class SimRouter extends SimProcess {
  private static final long RESTART_NANOS = 1_000_000;

  static final int PORT = 6379;

  private RouterConfig config;
  private long heapBytes = RouterPorts.SIMULATED_HEAP_BYTES;
  private RouterCore core;
  private long earlierContinuations;
  private List<NodeAddress> configured = List.of();

  private List<SimThread> loops = List.of();
  private final ClientSockets clients = new ClientSockets(this);

  SimRouter(SimWorld world, int index, int number, RouterConfig config) {
    super(world, index, "router" + number);
    this.config = config;
  }

  @Override
  public void start() {
    if (isUp()) {
      return;
    }
    ProcessRun processRun = begin();
    loops = new ArrayList<>();
    List<Scheduler> schedulers = new ArrayList<>();
    for (int i = 0; i < world.plan().routerLoops(); i++) {
      loops.add(processRun.thread("loop" + i));
      schedulers.add(loops.get(i));
    }
    RouterPorts ports =
        new RouterPorts(
            processRun.clock(),
            chance.stream(chance.nextLong()),
            world.network().of(processRun, loops),
            node -> null,
            processRun.buffers(),
            schedulers,
            setup -> join(setup, processRun),
            Runnable::run,
            heapBytes);
    loops
        .getFirst()
        .execute(() -> {
          configured = world.names();

          RouterConfig today = config.with(RouterConfig.CLUSTER_NODES, configured);
          core = new RouterCore(today, ports, () -> PORT);
          core.join();
        });
  }

  @Override
  public List<SimThread> loops() {
    return loops;
  }

  @Override
  protected void buried(ProcessRun ended, End how) {
    earlierContinuations = continuations();
    core = null;
    clients.lost();
  }

  /**
   * Whether it can find no node: all that its settings name have left, and all others have moved
   * since it heard of them. Nodes never connect to routers.
   */
  public boolean isStranded() {
    return core != null && world.nodes().stream().noneMatch(this::canFind);
  }

  private boolean canFind(SimNode node) {

    boolean isNamed = configured.stream().anyMatch(named -> named.id() == node.id());
    return !node.isLost()
        && (isNamed
            || core.members().stream()
                .anyMatch(member -> member.about().peerAddress().endsWith(":" + node.port())));
  }

  /** Its operator restarts it with the current nodes in its settings. */
  public void restartWithCurrentNodes() {
    world.say(() -> name() + " is restarted with the current nodes in its settings");
    die(End.KILLED);
    world.after(RESTART_NANOS, this::start);
  }

  /** Gives it other settings for its next start. */
  public void reconfigure(RouterConfig next) {
    config = next;
  }

  /** Sets the heap that it assumes from its next start on. */
  public void heapBytes(long bytes) {
    heapBytes = bytes;
  }

  /** How often its processes have continued a run in flight. */
  long continuations() {
    return core == null
        ? earlierContinuations
        : earlierContinuations
            + core.clientGateway().counters().stream()
                .mapToLong(counters -> counters.continuations.sum())
                .sum();
  }

  /** Null while it is down. */
  public RouterCore core() {
    return core;
  }

  @Override
  ClientSockets.Socket connect(SimClient client) {
    return core == null ? null : clients.connect(client, core.clientGateway(), loops);
  }

  @Override
  protected void worked(SimThread thread) {
    clients.worked(thread);
  }

  /** The orderly end. */
  public void stop() {
    ProcessRun processRun = processRun();
    if (core == null) {
      return;
    }
    RouterCore stopped = core;
    loops
        .getFirst()
        .execute(() -> {
          stopped.leave();
          stopped.clientGateway().drain(100_000_000);
        });
    world.after(
        100_000_000,
        () -> {
          if (!processRun.isOver()) {
            loops.getFirst().execute(() -> stopped.clientGateway().close());
          }
        });
    world.after(
        200_000_000,
        () -> {
          if (!processRun.isOver()) {
            loops.getFirst().execute(() -> stopped.clientGateway().disconnect());
          }
        });
    world.after(
        400_000_000,
        () -> {
          if (!processRun.isOver()) {
            die(End.KILLED);
            world.checkBuffers(processRun);
          }
        });
  }
}
