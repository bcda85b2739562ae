package io.pontoon.router.health;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Counts the restarts that gossip has shown in the last fifteen minutes. Used on one thread. */
@NullMarked
final class Restarts {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(15);
  private static final int RUNS_MAX = 4_096;

  /** One run of a process. A router's ID is random, so its address identifies it. */
  private record Run(String process, long incarnation) {}

  private final Map<Run, Long> endedAt = new HashMap<>();
  private Map<Long, Run> nodeRuns = Map.of();

  /** Returns some of the processes that restart repeatedly. */
  List<String> observe(List<Member> members, long now) {
    Map<Long, Run> nextRuns = new HashMap<>();
    for (Member member : members) {
      if (member.role() == Hello.Role.NODE) {
        Run run = new Run("node" + member.id(), member.about().incarnation());
        Run before = nodeRuns.getOrDefault(member.id(), run);
        nextRuns.put(member.id(), run);
        if (!before.equals(run)) {
          ended(before, now);
        }
      } else {
        observeRouter(member);
      }
    }
    nodeRuns = nextRuns;
    endedAt.values().removeIf(time -> now - time > WINDOW_NANOS);
    Map<String, Integer> counts = new TreeMap<>();
    endedAt.keySet().forEach(run -> counts.merge(run.process, 1, Integer::sum));
    counts.values().removeIf(count -> count < Thresholds.RESTARTS);
    return counts.keySet().stream().limit(Phrases.NAMED_MAX).toList();
  }

  /**
   * Records the end of a router process, if gossip shows that it has ended. Restarts are counted by
   * address, but all routers that listen on all interfaces announce the same address. For those
   * routers only crashes count. Otherwise a rolling restart of three routers would look like one
   * router that keeps restarting.
   */
  private void observeRouter(Member router) {
    String address = router.about().clientAddress();
    boolean isShared = address.matches("(0\\.0\\.0\\.0|\\[?::]?):\\d+");
    Run run = new Run("the router at " + address, router.id());
    if (router.state() == Member.State.DEAD || (router.state() == Member.State.LEFT && !isShared)) {
      ended(run, router.sinceNanos());
    } else {
      endedAt.remove(run);
    }
  }

  private void ended(Run run, long time) {
    if (endedAt.size() < RUNS_MAX) {
      endedAt.putIfAbsent(run, time);
    }
  }
}
