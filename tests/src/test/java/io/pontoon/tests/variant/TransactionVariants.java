package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong with transactions, and with clients that wait. */
final class TransactionVariants {
  private static final String NODE = "node/src/main/java/io/pontoon/node/";

  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";

  /** Whichever clients are the first to see a transaction that is not atomic, or not isolated. */
  static final String TORN =
      "^(a wrong sum|half a|a later write|a lost|an item|a write not once|a wrong"
          + " outcome|G[012-]|aborted read|lost append|doubled|incompatible order|internal)";

  static final String SIMULATION = "io.pontoon.tests.sim.SeveralKeysSimulation";

  private TransactionVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
              "a transaction is carried out though a watched key has changed",
              NODE + "command/Execution.java",
              "    if (!watches.isEmpty()) {\n",
              "    if (watches == null) {\n",
              20,
              "^a lost update:"),
          Variant.of(
                  "watched keys are lost on a snapshot",
                  NODE + "replica/KeyspaceStateMachine.java",
                  "watches.read(loader.part(1));",
                  "loader.part(1);",
                  60,
                  "^(states differ|a lost update):")
              .under("snapshot,kill", 8),
          Variant.of(
              "who waits is served twice",
              NODE + "command/BlockedCommands.java",
              "    stopWaiting(command);\n    bytes += charge;",
              "    if (command.reply != null) {\n      stopWaiting(command);\n    }\n"
                  + "    bytes += charge;",
              40,
              "^(lost elements|an element twice|states differ):"));

  /**
   * Of transactions over several groups. What takes minutes to happen is left to {@code
   * CommitModel}.
   */
  static final List<Variant> OVER_GROUPS =
      List.of(
          Variant.of(
                  "strong reads ignore locks",
                  NODE + "replica/KeyspaceStateMachine.java",
                  "now, now, false, locks);",
                  "now, now, false, false);",
                  90,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "snapshot reads skip the test of rest",
                  ROUTER + "client/SnapshotReads.java",
                  "!moved && rest >= took + took / DRIFT_PART",
                  "!moved",
                  30,
                  TORN)
              .under("clog,slow-node", 3),
          Variant.of(
                  "a part takes shared locks for its writes",
                  NODE + "command/LockedKeys.java",
                  "held, true, request);",
                  "held, false, request);",
                  30,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "the others commit though one group has refused",
                  ROUTER + "transaction/Attempt.java",
                  "      asked.remove((Integer) part.group);\n",
                  "      asked.remove((Integer) part.group);\n"
                      + "      endings.commit(number, asked, null);\n",
                  30,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "a part is granted though a watched key has changed",
                  NODE + "command/PreparedTransactions.java",
                  "if (header.watch() != 0) {",
                  "if (header.watch() == -1) {",
                  30,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "a resolver takes unknown for granted",
                  NODE + "replica/TransactionResolver.java",
                  "propose(said.id(), TransactionEnd.NEVER);",
                  "host.inquire(source, said.from(), said.answer(replica.group(), State.GRANTED));",
                  70,
                  TORN)
              .under("router-kill", 3),
          Variant.of(
                  "a resolver aborts without asking",
                  NODE + "replica/TransactionResolver.java",
                  "about.answers.containsValue(Says.ABORTED)",
                  "about.answers.isEmpty()",
                  200,
                  TORN)
              .under("router-kill,reset,kill", 3),
          Variant.of(
                  "nobody ends what a dead router has left",
                  NODE + "replica/TransactionResolver.java",
                  "        resolve(part, map);\n",
                  "",
                  60,
                  "^no answer:")
              .under("router-kill", 3),
          Variant.of(
                  "locks are left out of the snapshot",
                  NODE + "replica/KeyspaceStateMachine.java",
                  "transactions.read(parts);",
                  "transactions.clear();",
                  50,
                  "^states differ:")
              .under("snapshot,kill", 3),
          Variant.of(
                  "a backup does not hold the keys",
                  ROUTER + "client/BackupCut.java",
                  "PartHeader.HOLDS | PartHeader.ALL_KEYS |",
                  "PartHeader.HOLDS |",
                  100,
                  TORN)
              .under("none", 3));
}
