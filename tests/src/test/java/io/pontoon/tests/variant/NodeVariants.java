package io.pontoon.tests.variant;

import java.util.List;

/** Bugs that a node once had, each with the scenario of {@code NodeScenarios} that detects it. */
final class NodeVariants {
  static final String SCENARIOS = "io.pontoon.tests.sim.NodeScenarios";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a snapshot whose file could not be created is finished",
                  NODE + "lane/SnapshotTaker.java",
                  "List<Long> graphs) {\n    if (task.failed) {",
                  "List<Long> graphs) {\n    if (task.failed && task.writer != null) {",
                  10,
                  "NullPointerException")
              .under("snapshot-not-created", 0),
          Variant.of(
                  "a lane takes a joint round behind a refused one",
                  NODE + "lane/JointReservation.java",
                  "header.acked() == 0 || header.acked() == router.jointRound();",
                  "true;",
                  1,
                  "GET")
              .under("round-behind-refused", 0),
          Variant.of(
                  "unreachable learners count as catching up",
                  NODE + "lane/MembershipChanger.java",
                  "&& follower.answering()\n          && ConfigSteps.isWanted",
                  "&& ConfigSteps.isWanted",
                  10,
                  "lacks a replica on the node that is up")
              .under("unreachable-learners", 0),
          Variant.of(
                  "a leadership transfer does not wake the group in its lane",
                  NODE + "lane/pool/Lanes.java",
                  "    lane.prepare(replica);\n    replica.leadership().transfer(toReplica);",
                  "    replica.leadership().transfer(toReplica);",
                  10,
                  "lacks the end of the transfer")
              .under("transfer-while-hibernating", 0),
          Variant.of(
                  "the first refusal to join is final",
                  NODE + "server/NodeIdentity.java",
                  "repeatedRefusal.isFinal(text, clock.monotonicNanos())",
                  "!text.isEmpty()",
                  10,
                  "may not join")
              .under("quick-rejoin", 0),
          Variant.of(
                  "a wiped node that was removed keeps waiting",
                  NODE + "server/NodeCore.java",
                  "    stopIfRemoved(map);\n",
                  "",
                  10,
                  "lacks the removed node's stop")
              .under("removed-while-wiped", 0),
          Variant.of(
                  "a former replica's log is recovered into its successor",
                  NODE + "server/GroupRecovery.java",
                  "group.hasLog() ? group : null",
                  "group",
                  20,
                  " after 0")
              .under("log-of-former-replica", 0),
          Variant.of(
                  "a node takes frames before their receivers are set",
                  NODE + "server/NodeCore.java",
                  "    nodeIdentity.attach(",
                  "    Runnable attach = () -> nodeIdentity.attach(",
                  10,
                  "NullPointerException")
              .and("    maps.start();", "    attach.run();\n    maps.start();")
              .under("stalled-start", 0),
          Variant.of(
                  "a lane reports evictable keys only above the memory limit",
                  NODE + "lane/LaneMemory.java",
                  "evicts && limit.max() > 0 && canEvict()",
                  "excess > 0 && canEvict()",
                  20,
                  "OOM")
              .under("eviction-by-another-lane", 0),
          Variant.of(
                  "the state's time is lost on a snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "    stamp = loader.stamp();\n",
                  "",
                  10,
                  "the time after a restart")
              .under("restart-at-snapshot", 0),
          Variant.of(
                  "slots move while the rules change",
                  NODE + "meta/SlotChanges.java",
                  "!= null\n        || map.rules().change().isInProgress()) {",
                  "!= null) {",
                  20,
                  "LOCALITY ADD|MGET|DBSIZE")
              .under("move-during-rule-change", 0));

  private NodeVariants() {}
}
