package io.pontoon.tests.sim;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * An operator who restarts the nodes and then the routers on a build that knows the next cluster
 * version, and sends {@code UPGRADE FINISH} throughout. That must be refused while a node has the
 * old build, and must succeed in the end.
 */
@NullMarked
public final class RollingUpgrade implements Work {
  static final int FROM = ClusterVersion.CURRENT - 1;

  private static final long MILLI = 1_000_000;
  private static final long FINISHES_WITHIN = 30_000 * MILLI;
  private static final int CLIENT = 13_000;

  private final SimWorld world;
  private final SimClient operator;
  private boolean finished;
  private String lastRefusal = "no reply";

  /** Schedules the upgrade. Must be called before the world starts. */
  public RollingUpgrade(SimWorld world) {
    this.world = world;
    this.operator = new SimClient(world, CLIENT, this, 0, 300 * MILLI);
    world.processes().forEach(process -> process.knows(FROM));
    // The spare machines come first, because an operator adds no old node during an upgrade.
    List<SimProcess> order = new ArrayList<>(world.machines().reversed());
    order.addAll(world.routers());
    SimRandom random = operator.chance();
    long safety = world.plan().safetyNanos();
    long at = random.between(safety / 10, safety / 2);
    for (SimProcess process : order) {
      at += random.between(0, safety / 2 / order.size());
      world.at(at, () -> upgrade(process));
    }
  }

  public SimClient client() {
    return operator;
  }

  private void upgrade(SimProcess process) {
    world.say(() -> process.name() + " gets the new build");
    process.knows(ClusterVersion.CURRENT);
    if (process instanceof SimNode node && node.isUp()) {
      node.downFor(operator.chance().magnitude(MILLI, 500 * MILLI));
      if (node.core() == null) {
        node.die(SimProcess.End.KILLED);
      } else {
        node.stop();
      }
    } else if (process.isUp()) {
      process.die(SimProcess.End.KILLED);
      world.after(MILLI, process::start);
    }
  }

  @Override
  public SimProcess server(SimWorld in, SimRandom random) {
    return in.router(random);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    return List.of(new Exchange("UPGRADE FINISH", this::replied));
  }

  private void replied(Reply reply) {
    if (reply.isError()) {
      lastRefusal = reply.text();
      boolean isTooEarly = lastRefusal.contains("runs an older version");
      world.coverage().count(RareEvent.UPGRADE_REFUSED_FOR_OLD_PROCESS, isTooEarly);
      return;
    }
    ClusterMap map = world.newestMap();
    for (SimNode node : world.nodes()) {
      if (node.knows() == FROM && map != null && map.node(node.id()) != null) {
        throw new SimFailure("an early upgrade", "it has finished, and " + node + " is still old");
      }
    }
    finished = true;
    operator.rest();
    world.coverage().count(RareEvent.UPGRADE_FINISHED_UNDER_FAULTS, !world.nemesis().isHealed());
  }

  /**
   * Completes the upgrade after the faults have ended, and fails if that takes too long. Does
   * nothing if a node is permanently lost, because the upgrade cannot finish without it.
   */
  public void check() {
    long deadline = world.time() + FINISHES_WITHIN;
    while (!isComplete() && world.nodes().stream().noneMatch(SimNode::isLost)) {
      if (world.time() > deadline) {
        throw new SimFailure(
            "no upgrade", finished ? "a node's map has the old version" : lastRefusal);
      }
      if (!finished && operator.isIdle()) {
        operator.ask(batch(operator, 1), () -> {});
      }
      world.until(world.time() + 200 * MILLI);
    }
  }

  private boolean isComplete() {
    return finished
        && world.nodes().stream()
            .allMatch(node ->
                node.core() == null || node.core().map().version() == ClusterVersion.CURRENT);
  }
}
