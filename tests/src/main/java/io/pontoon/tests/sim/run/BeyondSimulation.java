package io.pontoon.tests.sim.run;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.check.ReadLevel;
import io.pontoon.tests.sim.Nemesis;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/**
 * Worlds in which the clock of one node of three goes at a third of the true rate, far beyond what
 * leases allow for. It is made leader of some groups and then cut off with a router, again and
 * again: such a leader believes in its lease when others have long elected another one. Some
 * clients choose how strong their reads are, and some do nothing but read at STRONG.
 */
public final class BeyondSimulation {
  private static final long MILLI = 1_000_000;
  private static final long LASTS = 8_000 * MILLI;
  private static final long THINK = 10 * MILLI;
  private static final long LATENCY = MILLI / 10;

  /** Many, as each picks a group and a node by chance. */
  private static final int HAND_OVERS = 6;

  private static final Settings SETTINGS =
      new Settings(3, 3, 12, 4, LASTS, EnumSet.of(FaultKind.CLOCK_BEYOND, FaultKind.PARTITION))
          .withLevels();

  private static final Plan.Lookers LOOKERS = new Plan.Lookers(4, ReadLevel.STRONG);

  private BeyondSimulation() {}

  /** See {@link Simulation#run(long)}. */
  public static String run(long seed) {
    Plan drawn = Plan.draw(seed, SETTINGS);
    NodeConfig nodes =
        drawn
            .nodeConfig()
            .with(NodeConfig.RAFT_TICK, 20)
            .with(NodeConfig.RAFT_HEARTBEAT, 50)
            .with(NodeConfig.RAFT_ELECTION_TIMEOUT, 300);
    Plan plan =
        drawn
            .with(faults(seed))
            .with(nodes)
            .inAHurry(LATENCY, THINK, LOOKERS, drawn.routerConfig());
    return Simulation.run(plan, false).failure();
  }

  private static List<Fault> faults(long seed) {
    SimRandom chance = new SimRandom(seed).stream("beyond");
    List<Fault> faults = new ArrayList<>();
    long clock = chance.nextLong();
    while (slowed(clock) < 0) {
      clock = chance.nextLong();
    }
    long at = 1_000 * MILLI;
    faults.add(new Fault(FaultKind.CLOCK_BEYOND, at, 0, clock));
    while (at < LASTS - 2_000 * MILLI) {
      at += chance.between(1_200, 2_000) * MILLI;
      for (int i = 1; i <= HAND_OVERS; i++) {
        faults.add(new Fault(FaultKind.HAND_OVER, at - i * 50 * MILLI, 0, chance.nextLong()));
      }
      long apart = chance.between(500, 1_100) * MILLI;
      long partition = chance.nextLong();
      while (!leavesAlone(slowed(clock), Nemesis.sides(partition))) {
        partition = chance.nextLong();
      }
      faults.add(new Fault(FaultKind.PARTITION, at, apart, partition));
    }
    return faults;
  }

  private static int slowed(long clock) {
    return Nemesis.slowed(clock, SETTINGS.nodes(), SETTINGS.routers());
  }

  /** Whether no other node is on this one's side, and routers are on both. */
  private static boolean leavesAlone(int node, long sides) {
    long own = (sides >> node & 1) == 1 ? sides : ~sides;
    long nodes = own & (1L << SETTINGS.nodes()) - 1;
    int routers = Long.bitCount(own >> SETTINGS.nodes() & (1L << SETTINGS.routers()) - 1);
    return nodes == 1L << node && routers > 0 && routers < SETTINGS.routers();
  }
}
