package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.History;
import io.pontoon.tests.check.Levelled;
import io.pontoon.tests.check.Linearizability;
import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Action;
import io.pontoon.tests.check.ReadLevel;
import io.pontoon.tests.check.Verdict;
import io.pontoon.tests.check.level.Handover;
import io.pontoon.tests.check.level.LevelFinding;
import io.pontoon.tests.check.level.Levels;
import io.pontoon.tests.sim.Nemesis;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What is to be thought of a history whose reads have levels. Where clocks went beyond what leases
 * allow for, STRONG reads may be stale: they are looked at last, so that whatever else is wrong is
 * told first.
 */
final class LevelJudge {
  private static final Set<ReadLevel> LINEARIZABLE =
      EnumSet.of(ReadLevel.STRONG, ReadLevel.QUORUM, ReadLevel.ALL);

  private final SimWorld world;
  private final Map<String, List<Levelled>> histories;
  private final List<Handover> handovers;

  /** {@code apart}: keys that are judged elsewhere. */
  LevelJudge(SimWorld world, History history, Set<String> apart, List<Handover> handovers) {
    this.world = world;
    this.histories = history.levelledByKey();
    this.histories.keySet().removeAll(apart);
    this.handovers = handovers;
  }

  void check() {
    boolean beyond = world.plan().has(FaultKind.CLOCK_BEYOND);
    EnumSet<ReadLevel> trusted = EnumSet.copyOf(LINEARIZABLE);
    if (beyond) {
      trusted.remove(ReadLevel.STRONG);
    }
    checkOrder(trusted);
    Levels levels = new Levels(handovers, trusted, Nemesis.slowestClock(world.plan().faults()));
    histories.forEach((key, history) -> check(levels, key, history));
    if (beyond) {
      checkOrder(LINEARIZABLE);
    }
  }

  private void check(Levels levels, String key, List<Levelled> history) {
    for (LevelFinding finding : levels.find(history)) {
      if (!isBeyondPromise(finding)) {
        throw new SimFailure(finding.kind().toString(), finding.toString());
      }
    }
    if (history.stream().anyMatch(Levelled::isWeak) && !levels.canJudge(history)) {
      world.undecided(key + ": its values have no order");
    }
  }

  /**
   * A read at ALL waits for the voters there are, and says nothing of one that was removed. A
   * leader under its lease reports no lag, so MAXLAG depends on the clocks as STRONG does.
   */
  private boolean isBeyondPromise(LevelFinding finding) {
    if (finding.kind() == LevelFinding.Kind.LAG_EXCEEDED) {
      return world.plan().has(FaultKind.CLOCK_BEYOND);
    }
    return finding.kind() == LevelFinding.Kind.OLDER_THAN_ALL
        && world.watch().mayBeOfRemoved(finding.read().operation());
  }

  private void checkOrder(Set<ReadLevel> levels) {
    histories.forEach((key, history) -> {
      switch (order(history, o -> levels.contains(o.demand().level()))) {
        case Verdict.Right() -> {}
        case Verdict.Wrong wrong -> throw new SimFailure(name(wrong, history, levels), wrong.why());
        case Verdict.Undecided(String why) -> world.undecided(key + ": " + why);
      }
    });
  }

  /** Of what writes, and of these reads. */
  private static Verdict order(List<Levelled> history, Predicate<Levelled> reads) {
    List<Operation> ordered =
        history.stream()
            .filter(o -> o.operation().action() != Action.GET || reads.test(o))
            .map(Levelled::operation)
            .toList();
    return Linearizability.check(ordered);
  }

  /** When all is right without the reads of one level, these are what is wrong. */
  private static String name(Verdict.Wrong wrong, List<Levelled> history, Set<ReadLevel> levels) {
    for (ReadLevel level : levels) {
      Predicate<Levelled> others =
          o -> levels.contains(o.demand().level()) && o.demand().level() != level;
      if (order(history, others) instanceof Verdict.Right) {
        return "stale " + level.name().toLowerCase(Locale.ROOT);
      }
    }
    return wrong.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
