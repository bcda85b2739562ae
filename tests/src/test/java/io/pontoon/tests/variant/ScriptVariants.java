package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong with scripts. */
final class ScriptVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.ScriptSimulation";

  private static final String COMMANDS = "node/src/main/java/io/pontoon/node/command/internal/";
  private static final String PLANNING = "router/src/main/java/io/pontoon/router/transaction/plan/";
  private static final String PLAN = PLANNING + "Plan.java";

  private static final String CATALOG = "router/src/main/java/io/pontoon/router/script/";
  private static final String DIVERGED = "^states differ";

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a script that its group refuses is not undone",
                  COMMANDS + "ScriptScope.java",
                  "x.keyspace.journals().undo();",
                  "x.keyspace.journals().keep();",
                  20,
                  TransactionVariants.TORN)
              .under("none", 3),
          Variant.of(
                  "a follower applies only the first write of a script's effects",
                  COMMANDS + "ReplayedScript.java",
                  "scope.runCall(commands, each);",
                  "if (command == effects.from() + Long.BYTES) scope.runCall(commands, each);",
                  10,
                  DIVERGED)
              .under("none", 3),
          Variant.of(
                  "a follower applies the effects of an earlier entry",
                  "node/src/main/java/io/pontoon/node/command/ScriptEffects.java",
                  "&& in.getLong(in.position() + Integer.BYTES) == seed",
                  "",
                  10,
                  DIVERGED)
              .and("received = null;", "ordinal = 0; if (received != null) received.rewind();")
              .under("loss", 3),
          Variant.of(
                  "a plan is not validated",
                  PLAN,
                  "checked ? call.expected",
                  "checked ? Conditions.NO_ERROR",
                  20,
                  TransactionVariants.TORN)
              .under("none", 3),
          Variant.of(
                  "a script does not see its own write behind a read",
                  PLAN,
                  "key.reads.clear();",
                  "",
                  30,
                  TransactionVariants.TORN)
              .under("none", 3),
          Variant.of(
                  "a script ignores the locks of its keys",
                  COMMANDS + "LockedKeys.java",
                  "case \"stage\",",
                  "case \"run_script\", \"stage\",",
                  60,
                  TransactionVariants.TORN)
              .under("none", 3),
          Variant.of(
                  "the sources of scripts are lost on a snapshot",
                  "node/src/main/java/io/pontoon/node/replica/machine/KeyspaceState.java",
                  "scripts.read(",
                  "new ScriptSources().read(",
                  30,
                  "^states differ")
              .under("snapshot,kill", 6));

  static final List<Variant> IN_SCENARIOS =
      List.of(
          Variant.of(
                  "a stale script: a change waits only for the shortest lease",
                  CATALOG + "CatalogLease.java",
                  "loop.later(written.terms().expiryNanos(), then);",
                  "loop.later(LeaseTerms.of(0).expiryNanos(), then);",
                  1,
                  "^a stale script")
              .under("ScriptLeasesTest#noRouterCallsAReplacedFunction", 0),
          Variant.of(
                  "a stale script: a change forgets the leases before the last change",
                  CATALOG + "LeaseTerms.java",
                  "isSettled ? granted : granted | inherited",
                  "granted",
                  1,
                  "^a stale script")
              .under("ScriptLeasesTest#aChangeWaitsForTheLeasesBeforeAnUnfinishedChange", 0),
          Variant.of(
                  "a guessed reply is not validated",
                  PLANNING + "Planner.java",
                  "replied(call, expected.reply);",
                  "replied(call, expected.reply); call.expected = Conditions.ANY_REPLY;",
                  1,
                  "^a wrong result")
              .under("DistantScriptsTest#aWrongGuessIsNeverCommitted", 0),
          Variant.of(
                  "each group of a first prefetch keeps its own instant",
                  PLANNING + "FirstReads.java",
                  "return group == firstGroup;",
                  "return true;",
                  1,
                  "^two instants")
              .under("DistantScriptsTest#bothGroupsSeeOneInstant", 0),
          Variant.of(
                  "a guessed script uses the instants of two groups",
                  PLANNING + "FirstReads.java",
                  "return timedGroup == call.group;",
                  "return true;",
                  1,
                  "^two instants")
              .under("DistantScriptsTest#bothGroupsSeeOneInstant", 0));

  private ScriptVariants() {}
}
