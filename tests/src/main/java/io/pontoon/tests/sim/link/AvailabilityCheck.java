package io.pontoon.tests.sim.link;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.LaneContext;
import io.pontoon.node.server.NodeCore;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Brings about the faults of kind {@link FaultKind#OUTAGES}, and checks that no single zone, host
 * or link stops a client for more than a few seconds. What is possible is decided from the true
 * state of the network, not from the product's reports.
 */
@NullMarked
public final class AvailabilityCheck {
  private static final long SECOND = 1_000_000_000L;
  private static final long ZONE_PAUSE_MAX = 2 * SECOND;
  private static final long LINK_PAUSE_MAX = 6 * SECOND;
  private static final long SLOW_LEADER_MAX = 15 * SECOND;
  private static final int VALUE_BYTES = 4_000;
  private static final int FIRST_CLIENT = 9_000;

  private final SimWorld world;
  private int clients;

  public AvailabilityCheck(SimWorld world) {
    this.world = world;
  }

  /** Schedules the plan's outages. */
  public void start() {
    for (Fault fault : world.plan().faults()) {
      if (fault.kind() == FaultKind.OUTAGES) {
        SimRandom random = new SimRandom(fault.seed());
        world.at(fault.at(), () -> strike(random.pick(List.of(Outage.values())), fault, random));
      }
    }
  }

  /** Begins one outage, which must last for 20 seconds, and schedules its checks. */
  public void strike(Outage outage, Fault fault, SimRandom random) {
    List<SteadyWriter> writers = new ArrayList<>();
    for (SimRouter router : world.routers()) {
      for (GroupInfo group : dataGroups()) {
        writers.add(
            new SteadyWriter(world, FIRST_CLIENT + clients++, router, group.id(), VALUE_BYTES));
      }
    }
    SimNode leader = world.watch().leaderOf(random.pick(dataGroups()).id());
    SimNode target = leader == null ? random.pick(world.nodes()) : leader;
    String what = outage + " at " + target;
    world.say(() -> "outage: " + what);
    outage.strike(world, target, fault.lasts(), random);
    switch (outage) {
      case HOST_SLOW, ROUTER_LINK_SLOW ->
          world.after(SLOW_LEADER_MAX, () -> requireNoLeader(target, what));
      case HOST_FLAPS ->
          world.after(Outage.FLAP_PERIOD + SECOND, () -> duringSecondFlap(target, what));
      default -> {}
    }
    world.after(
        fault.lasts() - 1,
        () -> {
          writers.forEach(SteadyWriter::stop);
          checkPauses(outage, writers, what);
          checkReadiness(writers, what);
        });
  }

  private List<GroupInfo> dataGroups() {
    return world.watch().map().groups().stream()
        .filter(group -> world.watch().map().slots().count(group.id()) > 0)
        .toList();
  }

  /** A silence within a pause that the node has announced is no failure to its peers. */
  private void duringSecondFlap(SimNode flapping, String what) {
    if (world.nodes().stream().noneMatch(peer -> expectsSilence(peer, flapping))) {
      world.after(Outage.FLAP_PERIOD - SECOND - 1, () -> requireNoLeader(flapping, what));
    }
  }

  private static boolean expectsSilence(SimNode peer, SimNode silent) {
    NodeCore core = peer.core();
    if (core == null) {
      return false;
    }
    LaneContext lane = core.lanes().all().getFirst().parts();
    return lane.heartbeat().isPaused(silent.id(), lane.clock().monotonicNanos());
  }

  private void requireNoLeader(SimNode node, String what) {
    for (GroupInfo group : dataGroups()) {
      if (node.equals(world.watch().leaderOf(group.id()))) {
        world.fail("an unfit leader", "%s: it still leads group %d", what, group.id());
      }
    }
  }

  private void checkPauses(Outage outage, List<SteadyWriter> writers, String what) {
    for (SteadyWriter writer : writers) {
      boolean mustBeServed =
          outage == Outage.ZONE_LOST
              || outage == Outage.HOST_FLAPS
              || canServe(writer.group(), world.routers());
      long max = outage == Outage.ZONE_LOST ? ZONE_PAUSE_MAX : LINK_PAUSE_MAX;
      if (mustBeServed && writer.longestPause() > max) {
        world.fail(
            "not served",
            "%s: %s could not write to group %d for %.1f s",
            what,
            writer.router().name(),
            writer.group(),
            writer.longestPause() / 1e9);
      }
    }
  }

  /** A router must be ready if it is served, and must not be if only others are. */
  private void checkReadiness(List<SteadyWriter> writers, String what) {
    List<SimRouter> served =
        world.routers().stream()
            .filter(router ->
                writers.stream()
                    .allMatch(each -> each.router() != router || each.pause() < LINK_PAUSE_MAX))
            .toList();
    boolean anyCouldBe =
        world.routers().stream()
            .anyMatch(one -> dataGroups().stream().allMatch(g -> canServe(g.id(), List.of(one))));
    if (served.isEmpty() && anyCouldBe) {
      world.fail("not served", "%s: no router is served by all groups", what);
    }
    for (SimRouter router : world.routers()) {
      if (!served.isEmpty() && router.core().isCutOff() == served.contains(router)) {
        world.fail(
            "wrong readiness",
            "%s: %s is %s",
            what,
            router.name(),
            served.contains(router) ? "served and not ready" : "ready and not served");
      }
    }
  }

  /** Whether a majority of the group and these routers can all use one of its members. */
  private boolean canServe(int group, List<SimRouter> routers) {
    List<SimNode> voters =
        world.watch().map().group(group).replicas().stream()
            .filter(replica -> replica.role() != GroupInfo.Role.JOINING)
            .map(replica -> world.machines().get(replica.node() - 1))
            .toList();
    return voters.stream()
        .anyMatch(member ->
            routers.stream().allMatch(router -> works(router, member))
                && 2 * voters.stream().filter(voter -> works(voter, member)).count()
                    > voters.size());
  }

  private boolean works(SimProcess one, SimProcess other) {
    return one.isUp() && other.isUp() && carries(one, other) && carries(other, one);
  }

  private boolean carries(SimProcess from, SimProcess to) {
    return !world.network().isCut(from, to)
        && world.network().shapes().of(from, to).largestPacket() == Integer.MAX_VALUE;
  }
}
