package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Chooses the next run of a pipeline: the longest prefix of its steps that can travel together. */
@NullMarked
final class RunPlan {
  /** The limits of a run. A single step may exceed the limit on bytes. */
  static final int STEPS_MAX = 1024;

  static final int BYTES_MAX = 256 << 10;

  /**
   * If at most this many reads precede a write, they go through the log together with the write. If
   * there are more, they are first sent as a separate run.
   */
  private static final int LEADING_READS_MAX = 64;

  /**
   * The most reads after a run's last write that go through the log together with the write. Reads
   * in the log are executed in one piece, however large their replies are, while plain reads can be
   * served in parts.
   */
  private static final int TRAILING_READS_MAX = 32;

  /**
   * A run that is executed as one transaction may include steps that need only one group. This is
   * the most consecutive such steps, before or after a step that needs the transaction.
   */
  private static final int JOINED_GAP_MAX = 32;

  private static final int JOINED_MAX = 256;

  /**
   * The most reads of variable cost in a planned run. They are limited because a group executes all
   * commands of such a run without interruption.
   */
  private static final int PLANNED_SLOW_READS_MAX = 64;

  /** The ways in which a run keeps its order, the cheapest first. */
  enum Kind {
    /** One step, executed by its handler. */
    ALONE,
    /** Plain reads at their leaders; see {@link ReadRun}. */
    READS,
    /**
     * Steps for one group. The group stops at the first step that it cannot execute immediately.
     */
    GROUP,
    /** Steps for several groups, sent when all keys are reserved; see {@link ReservedRuns}. */
    RESERVED,
    /** One transaction, because some steps have keys in several groups. */
    TRANSACTION,
    /** One planned transaction, because some steps reach linked keys; see {@link PlannedRun}. */
    PLANNED
  }

  Kind kind = Kind.ALONE;
  int count;

  /**
   * The byte limit of a run. It is lower than {@link #BYTES_MAX} while leaders ask for small
   * batches.
   */
  int preferredBytes = BYTES_MAX;

  /**
   * Routes the first steps and sets {@link #kind} and {@link #count}.
   *
   * @param limit on the number of steps
   * @param shortReplies whether the client's replies have been short, so that groups can keep them
   * @param mayReserve false when a reservation has just failed for the first step
   */
  void choose(
      List<Step> steps, int limit, RouteTable routes, boolean shortReplies, boolean mayReserve) {
    int routed = route(steps, Math.min(limit, STEPS_MAX), routes);
    if (steps.getFirst().group == Step.PLANNED) {
      count = countPlanned(steps, routed);
      kind = count == 0 ? Kind.ALONE : Kind.PLANNED;
      return;
    }
    int reads = 0;
    while (reads < routed && steps.get(reads).isRead()) {
      reads++;
    }
    kind = Kind.ALONE;
    count = 0;
    consider(Kind.READS, reads);
    if (reads == 0 || (reads < routed && reads <= LEADING_READS_MAX && shortReplies)) {
      int logged = countBeforeSliced(steps, routed);
      consider(Kind.GROUP, trimReads(steps, countForOneGroup(steps, logged)));
      consider(
          Kind.RESERVED,
          mayReserve && count < logged ? trimReads(steps, countCertain(steps, logged)) : 0);
      consider(Kind.TRANSACTION, shortReplies && count < logged ? countJoined(steps, logged) : 0);
    }
    if (count == 0 || (count == 1 && (kind != Kind.GROUP || steps.getFirst().isPlain()))) {
      kind = Kind.ALONE;
      count = 1;
    }
  }

  /** Whether the chosen run, which begins with this step, can be a {@link ReadRun}. */
  boolean isOfReads(Step first) {
    return kind == Kind.READS
        || (kind == Kind.ALONE && first.group > 0 && first.isPlain() && first.isRead());
  }

  /** Whether all steps of the chosen run belong in this group's log. */
  boolean isForLogOf(int group, Step[] chosen) {
    return (kind == Kind.GROUP || (kind == Kind.ALONE && chosen[0].request.spec().isWrite()))
        && Arrays.stream(chosen).allMatch(step -> step.group == group);
  }

  private void consider(Kind other, int steps) {
    if (steps > count) {
      kind = other;
      count = steps;
    }
  }

  /** Routes the first steps, and returns how many steps could be in one run. */
  private int route(List<Step> steps, int limit, RouteTable routes) {
    long bytes = 0;
    for (int i = 0; i < Math.min(limit, steps.size()); i++) {
      Step step = steps.get(i);
      if (i > 0 && steps.get(i - 1).request.reply().hasUnqueuedBefore(step.request.reply())) {
        return i; // a read in flight outside the queue must not see this step's write
      }
      step.group = step.target(routes);
      boolean fits =
          steps.getFirst().group == Step.PLANNED
              ? step.mayBePlanned() && !step.goesAlone
              : step.group != Step.ALONE && step.group != Step.PLANNED;
      if (!fits) {
        return i;
      }
      bytes += step.bytes();
      if (i > 0 && bytes > Math.min(BYTES_MAX, preferredBytes)) {
        return i;
      }
      if (step.request.reply().whole().delay != null) {
        return i + 1; // the next step must see the blocked moves that this one wakes
      }
    }
    return Math.min(limit, steps.size());
  }

  /**
   * Returns the number of steps before the first read that may run in slices. Such a read stays out
   * of the log, where it would run in one piece.
   */
  private static int countBeforeSliced(List<Step> steps, int routed) {
    int count = 0;
    while (count < routed && !steps.get(count).request.spec().has(Trait.SLICED)) {
      count++;
    }
    return count;
  }

  /** Returns the length of a run without the reads beyond {@link #TRAILING_READS_MAX}. */
  private static int trimReads(List<Step> steps, int count) {
    int end = count;
    while (end > 0 && steps.get(end - 1).isRead()) {
      end--;
    }
    return Math.min(count, end + TRAILING_READS_MAX);
  }

  private static int countForOneGroup(List<Step> steps, int routed) {
    boolean messageFollows = false;
    for (int i = 0; i < routed; i++) {
      Step step = steps.get(i);
      boolean isElsewhere = step.group != steps.getFirst().group;
      if (step.group < 0 || (isElsewhere && !step.mayFollowRun())) {
        return i;
      }
      if (messageFollows && !step.isCertain()) {
        return i; // A script could publish before the earlier step's message is sent.
      }
      messageFollows |= isElsewhere;
      if (step.endsRun()) {
        return i + 1;
      }
    }
    return routed;
  }

  private static int countCertain(List<Step> steps, int routed) {
    int count = 0;
    while (count < routed && steps.get(count).group >= 0 && steps.get(count).isCertain()) {
      count++;
    }
    return count;
  }

  /** Returns the length of a planned run; 0 if none of the steps may reach linked keys. */
  private static int countPlanned(List<Step> steps, int routed) {
    int last = -1;
    int count = 0;
    int slowReads = 0;
    while (count < routed
        && (last < 0 || count - last <= JOINED_GAP_MAX)
        && slowReads < PLANNED_SLOW_READS_MAX) {
      Step step = steps.get(count);
      CommandSpec spec = step.request.spec();
      slowReads += !spec.isWrite() && CommandCost.isVariable(spec) ? 1 : 0;
      last = step.mayReach() ? count : last;
      count++;
    }
    // A single command can share its transaction with those of other clients.
    return last <= 0 ? last + 1 : count;
  }

  /** Returns the length of a run as one transaction; 0 if none of the steps spans groups. */
  private static int countJoined(List<Step> steps, int routed) {
    int last = -1;
    int count = 0;
    while (count < Math.min(routed, JOINED_MAX)
        && count - last <= JOINED_GAP_MAX
        && steps.get(count).mayJoin()) {
      last = steps.get(count).group == Step.SEVERAL ? count : last;
      count++;
    }
    return last < 0 ? 0 : count;
  }
}
