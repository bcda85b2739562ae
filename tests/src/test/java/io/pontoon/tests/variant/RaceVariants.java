package io.pontoon.tests.variant;

import java.util.List;

/**
 * Mutation variants that break a pipeline's order, but only with several clients on the same keys
 * and a slow link.
 */
final class RaceVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.RaceSimulation";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";
  private static final String ORDER = "^connection order";
  private static final String LOST = ORDER + "|^a lost reservation";
  private static final String MESSAGES = "^messages out of order";

  private RaceVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "one release ends all holds of a connection",
                  ROUTER + "request/BlockedClient.java",
                  "holds--;",
                  "holds = 0;",
                  20,
                  ORDER + "|^no transaction|^a transaction refused")
              .under("TRANSACTIONS lag", 4),
          Variant.of(
                  "a reserved run is deferred",
                  NODE + "replica/machine/BatchExecutor.java",
                  "budget.isInReservedRun() && transactions.isStrict()",
                  "false",
                  30,
                  ORDER)
              .under("SLOW_SCRIPTS lag", 4),
          Variant.of(
                  "a step overtakes many messages",
                  ROUTER + "pipeline/Pipeline.java",
                  "step.hasUnsentMessages()",
                  "false",
                  80,
                  MESSAGES)
              .under("MESSAGES lag", 6),
          Variant.of(
                  "a step follows a transaction with SPUBLISH",
                  ROUTER + "command/script/ExecStep.java",
                  "routedBy.groups().length > 1",
                  "false",
                  60,
                  MESSAGES)
              .under("MESSAGES lag", 3),
          Variant.of(
                  "a transaction publishes where the channels have just arrived",
                  ROUTER + "script/ExecRouting.java",
                  "ScriptRouting.returnsMessages(group, context)",
                  "false",
                  150,
                  MESSAGES)
              .under("MESSAGES lag,slots", 6),
          Variant.of(
                  "patterns ignore locks",
                  NODE + "command/internal/LockedKeys.java",
                  "isStrict && mayReachLockedKeys(x, spec)",
                  "false",
                  30,
                  ORDER + "|^G")
              .under("PATTERNS lag", 6),
          Variant.of(
                  "a woken move ignores reservations",
                  NODE + "blocked/LinkedKeys.java",
                  "return !counts.isEmpty() &&",
                  "return false &&",
                  80,
                  ORDER)
              .under("BLOCKING_MOVES lag", 6),
          Variant.of(
                  "the keys of a parked batch are reserved",
                  NODE + "replica/RunOrder.java",
                  "runs.addParked(each.commands());",
                  "",
                  20,
                  "a batch passes the reservation")
              .under("NOTHING lag", 4),
          Variant.of(
                  "a busy batch loses its reservation",
                  NODE + "replica/RunOrder.java",
                  "status == Status.BUSY) {\n"
                      + "      reservations.awaitRetry(batch.session(), batch.seq());",
                  "status == Status.BUSY) {",
                  60,
                  LOST)
              .under("NOTHING lag,full-buffers", 12));
}
