package io.pontoon.tests.variant;

import java.util.List;

/** Mutation variants for the order of a connection's pipeline. */
final class RunVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.PipelineSimulation";
  static final String SCENARIOS = "io.pontoon.tests.sim.DistantScenarios";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";
  private static final String PIPELINE = ROUTER + "pipeline/";
  private static final String ORDER = "^connection order";

  private RunVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a run goes on behind a refusal",
                  NODE + "replica/machine/BatchExecutor.java",
                  "spec.isWrite() && Predecessors.isRefusal",
                  "false && Predecessors.isRefusal",
                  20,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a run goes on behind a command that waits for a lock",
                  NODE + "replica/machine/BatchExecutor.java",
                  "        skip();\n        continue;",
                  "        skip();\n        stopped = false;\n        continue;",
                  20,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a continued run passes a predecessor that was skipped",
                  NODE + "replica/machine/Predecessors.java",
                  "places.tried.set(place, !isSkipped(signal));",
                  "places.tried.set(place);",
                  120,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a continued run passes a predecessor that was refused",
                  NODE + "replica/machine/Predecessors.java",
                  "places.refused.set(place, isRefusal(signal));",
                  "",
                  120,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a run is sent though some keys were not reserved",
                  PIPELINE + "ReservedRuns.java",
                  "complete ? steps.size() : reserved(round, steps)",
                  "steps.size()",
                  30,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a read ignores reservations",
                  NODE + "replica/machine/RunState.java",
                  "if (reservations.isEmpty()) {",
                  "if (reservations != null) {",
                  60,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a write ignores reservations",
                  NODE + "replica/machine/RunState.java",
                  "return reservations.hasOpen() && any(",
                  "return false && any(",
                  60,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a pipelined read is not repeated behind a changed key",
                  PIPELINE + "ReadRun.java",
                  "    if (!isInOrder(read)) {\n",
                  "    read.state = State.UNCHANGED;\n    if (!isInOrder(read)) {\n",
                  30,
                  ORDER)
              .under("none", 3),
          Variant.of(
                  "a lane takes a joint round without all its keys",
                  NODE + "lane/JointReservation.java",
                  "isTaken = isTaken && reserve(request, granted);",
                  "reserve(request, granted);",
                  30,
                  ORDER)
              .under("packed-leaders", 3));

  static final List<Variant> IN_SCENARIOS =
      List.of(
          Variant.of(
                  "a continued read passes an earlier write",
                  ROUTER + "request/ClientSession.java",
                  "flags(spec, more), !spec.isWrite());",
                  "flags(spec, 0), false);",
                  1,
                  "expected: <.new>")
              .under("ContinuedRunsTest#aReadDoesNotPassAnEarlierWrite", 0),
          Variant.of(
                  "a resent read sees a later write",
                  PIPELINE + "RunPlan.java",
                  "(kind == Kind.ALONE && isPlainRead) ? count : 0",
                  "kind == Kind.ALONE ? count : 0",
                  1,
                  "expected: <.old>")
              .andIn(
                  ROUTER + "cluster/group/GroupLink.java",
                  "!reads.hasUpTo(batch.afterReads)",
                  "true")
              .under("ContinuedRunsTest#aResentReadDoesNotSeeALaterWrite", 0),
          Variant.of(
                  "a watch is confirmed behind a change of its key",
                  NODE + "replica/machine/RunState.java",
                  "!footprint.of(spec, 0, args).conflicts(locked)",
                  "true",
                  1,
                  "expected: <.new>")
              .under("EarlyWatchTest#aReadShowsAChangeThatPrecedesTheWatchInTheLog", 0),
          Variant.of(
                  "a lost watch begins again when its batch is resent",
                  ROUTER + "cluster/group/ConfirmedWatches.java",
                  "        disarm(args);\n",
                  "",
                  1,
                  "EXEC has missed a change")
              .under("EarlyWatchTest#aLostWatchIsNotTakenUpLater", 0),
          Variant.of(
                  "a watch shares a round with an earlier write of its key",
                  ROUTER + "transaction/ClientTransaction.java",
                  "return watched.contains(key);",
                  "return false;",
                  1,
                  "expected: <.20.>")
              .under("SharedWatchesTest#aWatchSeesTheWriteOfAnEarlierTransaction", 0),
          Variant.of(
                  "EXEC accepts a watch that has lost a key in another group",
                  NODE + "command/internal/TransactionCommands.java",
                  "!x.settings().movesWatches()\n",
                  "x.args != null\n",
                  1,
                  "EXEC has missed a change")
              .under("EarlyWatchTest#aLaterWatchDoesNotReviveAFailedOne", 0),
          Variant.of(
                  "a watch is confirmed behind an entry that wakes a pop",
                  NODE + "replica/machine/RunState.java",
                  "!isAwaited(args)",
                  "true",
                  1,
                  "expected: <:0>")
              .under("EarlyWatchTest#aReadShowsAPopThatAnEarlierEntryWakes", 0));
}
