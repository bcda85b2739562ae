package io.pontoon.tests.sim.search;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Fails a world in which a query of a complete index gets an error without a reason. The end of a
 * node is none while every group keeps its majority. A fault of the network, a disk or a router is
 * one, because it can keep a majority from the query.
 */
@NullMarked
final class QueryFailures {
  private static final long MILLI = 1_000_000;
  private static final long PERIOD = 100 * MILLI;

  /** Groups release the locks of a transaction that was cut off within this time. */
  private static final long LOCKS_NANOS = 10_000 * MILLI;

  private static final Pattern NOT_BUILT =
      Pattern.compile("index (is still being|cannot be) built");

  private final SimWorld world;

  /** A shorter deadline can pass during one election. */
  private final boolean hasUsualDeadline;

  private long majorityLostAt = Long.MIN_VALUE;

  QueryFailures(SimWorld world) {
    this.world = world;
    hasUsualDeadline =
        world.plan().routerConfig().get(RouterConfig.DEADLINE)
            >= RouterConfig.defaults().get(RouterConfig.DEADLINE);
    world.after(PERIOD, this::watchMajorities);
  }

  private void watchMajorities() {
    ClusterMap map = world.newestMap();
    if (map == null || !map.groups().stream().allMatch(group -> hasMajority(group.id()))) {
      majorityLostAt = world.now();
    }
    if (hasUsualDeadline) {
      world.after(PERIOD, this::watchMajorities);
    }
  }

  private boolean hasMajority(int group) {
    if (world.watch().leaderOf(group) != null) {
      return true;
    }
    List<Replica> running =
        world.watch().replicasOf(group).stream().filter(each -> !each.isHalted()).toList();
    return running.stream()
        .max(Comparator.comparingLong(Replica::lastIndex))
        .map(Replica::config)
        .filter(
            config ->
                2 * running.stream().filter(each -> config.isVoter(each.replica())).count()
                    > config.voterCount())
        .isPresent();
  }

  void check(String query, Reply error, long sent) {
    SearchWork.requireTransient(query, error);
    long since = error.text().contains("transactions") ? sent - LOCKS_NANOS : sent;
    boolean hasReason =
        !hasUsualDeadline
            || majorityLostAt >= since
            || world.disruptions().overlapBesideNodeEnds(since, world.now());
    if (!hasReason || NOT_BUILT.matcher(error.text()).find()) {
      throw new SimFailure(
          "a failed query", "%s, sent at %.3f s, got %s".formatted(query, sent / 1e9, error));
    }
  }
}
