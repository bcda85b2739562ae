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
 * Fails a world in which a query of a complete index gets an error although every group has a
 * majority of running, unimpaired nodes. A fault of a router, or of all links, counts as a lost
 * majority.
 */
@NullMarked
final class QueryFailures {
  private static final long MILLI = 1_000_000;
  private static final long PERIOD = 100 * MILLI;

  /** The time within which groups release the locks of a transaction whose router is cut off. */
  private static final long LOCKS_NANOS = 10_000 * MILLI;

  private static final Pattern NOT_BUILT =
      Pattern.compile("index (is still being|cannot be) built");

  private final SimWorld world;

  /**
   * Whether the routers' command deadline is at least the default. With a shorter deadline, a
   * single election can make a query time out.
   */
  private final boolean hasUsualDeadline;

  private long majorityLostAt = Long.MIN_VALUE;

  QueryFailures(SimWorld world) {
    this.world = world;
    hasUsualDeadline =
        world.plan().routerConfig().get(RouterConfig.DEADLINE)
            >= RouterConfig.defaults().get(RouterConfig.DEADLINE);
    world.after(PERIOD, this::watchMajorities);
  }

  private boolean lacksMajority() {
    ClusterMap map = world.newestMap();
    return map == null || !map.groups().stream().allMatch(group -> hasMajority(group.id()));
  }

  private void watchMajorities() {
    if (lacksMajority()) {
      majorityLostAt = world.now();
    }
    if (hasUsualDeadline) {
      world.after(PERIOD, this::watchMajorities);
    }
  }

  private boolean hasMajority(int group) {

    List<Replica> all = world.watch().replicasOf(group);
    if (world.watch().leaderOf(group) != null && all.stream().noneMatch(this::isImpaired)) {
      return true;
    }
    List<Replica> running =
        all.stream().filter(each -> !each.isHalted() && !isImpaired(each)).toList();
    return running.stream()
        .max(Comparator.comparingLong(Replica::lastIndex))
        .map(Replica::config)
        .filter(config ->
            2 * running.stream().filter(each -> config.isVoter(each.replica())).count()
                > config.voterCount())
        .isPresent();
  }

  private boolean isImpaired(Replica replica) {
    return world.disruptions().impairs(replica.info().nodeOf(replica.replica()), world.now());
  }

  void check(String query, Reply error, long sent) {
    SearchWork.requireTransient(query, error);
    long since = error.text().contains("transactions") ? sent - LOCKS_NANOS : sent;
    boolean hasReason =
        !hasUsualDeadline
            || majorityLostAt >= since
            || lacksMajority()
            || world.disruptions().overlapUnconfined(since, world.now());
    if (!hasReason || NOT_BUILT.matcher(error.text()).find()) {
      throw new SimFailure(
          "a failed query", "%s, sent at %.3f s, got %s".formatted(query, sent / 1e9, error));
    }
  }
}
