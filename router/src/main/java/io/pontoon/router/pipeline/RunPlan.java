package io.pontoon.router.pipeline;

import static io.pontoon.router.pipeline.StepTrait.CERTAIN;
import static io.pontoon.router.pipeline.StepTrait.ENDS_RUN;
import static io.pontoon.router.pipeline.StepTrait.FOLLOWS_RUN;
import static io.pontoon.router.pipeline.StepTrait.JOINS_PLAN;
import static io.pontoon.router.pipeline.StepTrait.JOINS_TRANSACTION;
import static io.pontoon.router.pipeline.StepTrait.PLAIN;
import static io.pontoon.router.pipeline.StepTrait.REACHES_LINKS;
import static io.pontoon.router.pipeline.StepTrait.READ;
import static io.pontoon.router.pipeline.StepTrait.SLICED;
import static io.pontoon.router.pipeline.StepTrait.SLOW_READ;

import io.pontoon.router.cluster.group.RouteTable;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the next run of a pipeline: the longest prefix of its steps that can travel together. The
 * choice depends only on each step's group and {@link StepTraits}, and on the run in flight. {@code
 * RunPlanTest} has it as a table.
 */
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

  /** The steps that could be in one run. */
  private final int[] groups = new int[STEPS_MAX];

  private final StepTraits[] traits = new StepTraits[STEPS_MAX];
  private int routed;

  /** Whether the first step may be sent in pieces, and so cannot use a reservation. */
  private boolean beginsLarge;

  /** Routes up to {@code limit} of the first steps, as the input of the next choice. */
  void route(List<Step> steps, int limit, RouteTable routes) {
    clear();
    long bytes = 0;
    for (int i = 0; i < Math.min(Math.min(limit, STEPS_MAX), steps.size()); i++) {
      Step step = steps.get(i);
      if (i > 0 && steps.get(i - 1).request.reply().hasUnqueuedBefore(step.request.reply())) {
        return; // A read in flight outside the queue must not see this step's write.
      }
      step.target(routes);
      boolean mayShare = !step.goesAlone && fits(step.group, step.traits());
      // Later steps could pass one that is sent in pieces, however small those are.
      int size = mayShare ? step.bytes() : 0;
      boolean isLarge = size > step.largeFrom();
      beginsLarge |= isLarge && i == 0;
      bytes += isLarge ? BYTES_MAX + 1 : size;
      if (!mayShare || (i > 0 && bytes > Math.min(BYTES_MAX, preferredBytes))) {
        return;
      }
      add(step.group, step.traits());
      if (step.request.reply().whole().delay != null) {
        return; // The next step must see the blocked moves that this one wakes.
      }
    }
  }

  void clear() {
    routed = 0;
    beginsLarge = false;
  }

  /** Whether a step can be in one run with those that were added. */
  boolean fits(int group, StepTraits its) {
    return (routed == 0 ? group : groups[0]) == Step.PLANNED
        ? its.has(JOINS_PLAN)
        : group != Step.ALONE && group != Step.PLANNED;
  }

  void add(int group, StepTraits its) {
    groups[routed] = group;
    traits[routed++] = its;
  }

  /**
   * Sets {@link #kind} and {@link #count} for a new run.
   *
   * @param shortReplies whether the client's replies have been short, so that groups can keep them
   * @param mayReserve false when a reservation has just failed for the first step
   */
  void choose(boolean shortReplies, boolean mayReserve) {
    kind = Kind.ALONE;
    count = 0;
    if (routed > 0 && groups[0] == Step.PLANNED) {
      consider(Kind.PLANNED, countPlanned());
      count = Math.max(1, count);
      return;
    }
    int reads = countReads();
    consider(Kind.READS, reads);
    if (reads == 0 || (reads < routed && reads <= LEADING_READS_MAX && shortReplies)) {
      int logged = countBeforeSliced();
      consider(Kind.GROUP, trimReads(countForGroup(groups[0], logged)));
      consider(Kind.RESERVED, mayReserve && count < logged ? trimReads(countCertain(logged)) : 0);
      consider(Kind.TRANSACTION, shortReplies && count < logged ? countJoined(logged) : 0);
    }
    if (count == 0 || (count == 1 && (kind != Kind.GROUP || traits[0].has(PLAIN)))) {
      kind = Kind.ALONE;
      count = 1;
    }
  }

  /**
   * Returns how many steps can join a run that is in flight; 0 if they must wait for its end.
   *
   * @param group that of a run of the kind {@code GROUP}
   * @param takesReads whether steps that only read may follow the run's writes through the log
   */
  int continuing(Kind inFlight, int group, boolean shortReplies, boolean takesReads) {
    if (routed == 0 || groups[0] == Step.PLANNED) {
      return 0;
    }
    int reads = countReads();
    if (inFlight == Kind.READS) {
      choose(shortReplies, true);
      boolean isPlainRead = reads == 1 && groups[0] > 0 && traits[0].has(PLAIN);
      return kind == Kind.READS || (kind == Kind.ALONE && isPlainRead) ? count : 0;
    } else if (reads > 0 && (reads > LEADING_READS_MAX || !shortReplies)) {
      return 0;
    }
    int steps =
        switch (inFlight) {
          case GROUP ->
              groups[0] == group ? countOwn(countForGroup(group, countBeforeSliced())) : 0;
          case RESERVED -> countCertain(countBeforeSliced());
          default -> 0;
        };
    return steps <= reads && !takesReads ? 0 : trimReads(steps);
  }

  /** Makes the chosen run a reserved one if it writes to one group, and all steps allow that. */
  void preferReserved() {
    boolean isLogged = kind == Kind.GROUP || (kind == Kind.ALONE && countReads() == 0);
    if (isLogged
        && !beginsLarge
        && countCertain(countBeforeSliced()) >= count
        && !traits[0].has(FOLLOWS_RUN)) {
      kind = Kind.RESERVED;
    }
  }

  /** Whether a reserved run could take the first step, and so later ones for other groups. */
  boolean mayBeReserved() {
    return countCertain(countBeforeSliced()) > 0;
  }

  private void consider(Kind other, int steps) {
    if (steps > count) {
      kind = other;
      count = steps;
    }
  }

  private int countReads() {
    int reads = 0;
    while (reads < routed && traits[reads].has(READ)) {
      reads++;
    }
    return reads;
  }

  private int countBeforeSliced() {
    int steps = 0;
    while (steps < routed && !traits[steps].has(SLICED)) {
      steps++;
    }
    return steps;
  }

  /** Returns the length of a run without the reads beyond {@link #TRAILING_READS_MAX}. */
  private int trimReads(int steps) {
    int end = steps;
    while (end > 0 && traits[end - 1].has(READ)) {
      end--;
    }
    return Math.min(steps, end + TRAILING_READS_MAX);
  }

  private int countForGroup(int group, int most) {
    boolean messageFollows = false;
    for (int i = 0; i < most; i++) {
      boolean isElsewhere = groups[i] != group;
      if (groups[i] < 0 || (isElsewhere && !traits[i].has(FOLLOWS_RUN))) {
        return i;
      }
      if (messageFollows && !traits[i].has(CERTAIN)) {
        return i; // A script could publish before the earlier step's message is sent.
      }
      messageFollows |= isElsewhere;
      if (traits[i].has(ENDS_RUN)) {
        return i + 1;
      }
    }
    return most;
  }

  /** Returns the number of steps before the first one for another group. */
  private int countOwn(int most) {
    int steps = 0;
    while (steps < most && groups[steps] == groups[0]) {
      steps++;
    }
    return steps;
  }

  private int countCertain(int most) {
    int steps = 0;
    while (steps < most && groups[steps] >= 0 && traits[steps].has(CERTAIN)) {
      steps++;
    }
    return steps;
  }

  /** Returns the length of a planned run; 0 if none of the steps may reach linked keys. */
  private int countPlanned() {
    int last = -1;
    int steps = 0;
    int slowReads = 0;
    while (steps < routed
        && (last < 0 || steps - last <= JOINED_GAP_MAX)
        && slowReads < PLANNED_SLOW_READS_MAX) {
      slowReads += traits[steps].has(SLOW_READ) ? 1 : 0;
      last = traits[steps].has(REACHES_LINKS) ? steps : last;
      steps++;
    }
    // A single command can share its transaction with those of other clients.
    return last <= 0 ? last + 1 : steps;
  }

  /** Returns the length of a run as one transaction; 0 if none of the steps spans groups. */
  private int countJoined(int most) {
    int last = -1;
    int steps = 0;
    while (steps < Math.min(most, JOINED_MAX)
        && steps - last <= JOINED_GAP_MAX
        && traits[steps].has(JOINS_TRANSACTION)) {
      last = groups[steps] == Step.SEVERAL ? steps : last;
      steps++;
    }
    return last < 0 ? 0 : steps;
  }
}
