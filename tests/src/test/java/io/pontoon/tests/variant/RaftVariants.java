package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong in the consensus of one group. */
final class RaftVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.raft.RaftSimulation";
  private static final String ROOM = "node/src/main/java/io/pontoon/node/raft/";
  private static final String SAFETY =
      "decision|election safety|leader completeness|state-machine safety|log matching|known"
          + " committed|stopped itself";

  private RaftVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
              "vote not persisted",
              ROOM + "RaftCore.java",
              "new HardState(raftState.term, raftState.votedFor)",
              "new HardState(raftState.term, HardState.NOBODY)",
              12,
              SAFETY),
          Variant.of(
              "vote given twice in a term",
              ROOM + "Election.java",
              "(free || raftState.votedFor == asked.from())",
              "(free || raftState.votedFor != HardState.NOBODY)",
              130,
              SAFETY),
          Variant.of(
              "vote leaves before the disk has it",
              ROOM + "Election.java",
              "    if (pendingPersists.hardStateChanged()) {\n      outbox.sendWhenDurable(reply);",
              "    if (pendingPersists.hardStateChanged()) {\n      outbox.send(reply);",
              20,
              SAFETY),
          Variant.of(
              "votes are given whatever the log",
              ROOM + "RaftLog.java",
              "return otherLastTerm > lastTerm || (otherLastTerm == lastTerm && otherLast >="
                  + " last);",
              "return true;",
              30,
              SAFETY),
          Variant.of(
              "up-to-date check looks at length alone",
              ROOM + "RaftLog.java",
              "return otherLastTerm > lastTerm || (otherLastTerm == lastTerm && otherLast >="
                  + " last);",
              "return otherLast >= last;",
              160,
              SAFETY),
          Variant.of(
              "an append is answered before the disk has it",
              ROOM + "FollowerRole.java",
              "outbox.sendWhenDurable(accepted(ackIndex));",
              "outbox.send(accepted(ackIndex));",
              12,
              SAFETY),
          Variant.of(
              "a round is answered with more than the disk has",
              ROOM + "FollowerRole.java",
              "accepted(Math.min(ackIndex, log.durable()))",
              "accepted(ackIndex)",
              12,
              SAFETY),
          Variant.of(
              "the leader counts itself before its disk",
              ROOM + "LeaderRole.java",
              "progressTracker.matched(log.durable())",
              "progressTracker.matched(log.last())",
              12,
              SAFETY),
          Variant.of(
              "older terms are committed by counting (figure 3.7)",
              ROOM + "LeaderRole.java",
              " && log.term(index) == raftState.term",
              "",
              12,
              SAFETY),
          Variant.of(
              "commit index taken beyond what matches",
              ROOM + "FollowerRole.java",
              "log.commitTo(Math.min(append.commit(), taken))",
              "log.commitTo(Math.min(append.commit(), log.last()))",
              70,
              SAFETY),
          Variant.of(
              "log matching check skipped",
              ROOM + "FollowerRole.java",
              "previous > log.commit() && !log.matches(previous, append.previousTerm())",
              "previous > log.last()",
              35,
              SAFETY + "|stopped itself|does not follow"),
          Variant.of(
              "what contradicts the leader stays",
              ROOM + "FollowerRole.java",
              "!log.matches(entry.index(), entry.term())",
              "entry.index() > log.last()",
              25,
              SAFETY),
          Variant.of(
              "a committed tail is truncated",
              ROOM + "FollowerRole.java",
              "    if (last <= log.commit()) {",
              "    if (previous + 1 <= log.commit() && !entries.isEmpty() && log.last() >"
                  + " log.commit()) {\n"
                  + "      log.truncateFrom(previous + 1);\n"
                  + "      pendingPersists.truncated(log.last());\n"
                  + "      return;\n"
                  + "    }\n"
                  + "    if (last <= log.commit()) {",
              12,
              SAFETY),
          Variant.of(
              "durability not lowered when the log is cut",
              ROOM + "FollowerRole.java",
              "          pendingPersists.truncated(log.last());\n",
              "",
              120,
              SAFETY),
          Variant.of(
              "durable index not lowered when the log is cut",
              ROOM + "RaftLog.java",
              "    durable = Math.min(durable, last);\n",
              "",
              50,
              SAFETY),
          Variant.of(
                  "a read of all waits for nobody but a majority",
                  ROOM + "ReadIndexes.java",
                  "    if (read.all) {\n      unspread.add(read);",
                  "    if (read.all && read.index < 0) {\n      unspread.add(read);",
                  20,
                  "older than a read of all")
              .and(
                  "    if (!unspread.isEmpty()) {\n      indexOfAllVoters",
                  "    indexOfAllVoters = Math.max(indexOfAllVoters, log.commit());\n"
                      + "    if (!unspread.isEmpty()) {\n"
                      + "      indexOfAllVoters"),
          Variant.of(
              "a read of all does not wait for the voters before",
              ROOM + "ProgressTracker.java",
              "      if (follower.voter || follower.outgoing) {\n        known =",
              "      if (follower.voter) {\n        known =",
              190,
              "older than a read of all"),
          Variant.of(
              "INDEX read without a round",
              ROOM + "ReadIndexes.java",
              "case INDEX -> prove(ticket, false, atLeast);",
              "case INDEX -> {\n"
                  + "        if (raftState.isLeader()) {\n"
                  + "          await(ticket, Math.max(atLeast, leaderRole.readIndex()));\n"
                  + "        } else {\n"
                  + "          prove(ticket, false, atLeast);\n"
                  + "        }\n"
                  + "      }",
              30,
              "stale read: INDEX"),
          Variant.of(
              "read proved by a round that began before it",
              ROOM + "timing/HeartbeatRounds.java",
              "    wanted = true;\n    return current + 1;",
              "    wanted = true;\n    return current;",
              420,
              "stale read"),
          Variant.of(
              "read before the own term has committed",
              ROOM + "LeaderRole.java",
              "return log.commit() >= firstIndex;",
              "return true;",
              30,
              "stale read: LEASE"),
          Variant.of(
              "read index of a new leader is its commit index",
              ROOM + "LeaderRole.java",
              "return Math.max(log.commit(), firstIndex);",
              "return log.commit();",
              20,
              "stale read: (INDEX|ALL)"),
          Variant.of(
                  "the lease runs from the answer",
                  ROOM + "timing/HeartbeatRounds.java",
                  "leaseEnd = began[slot(trusted)] + leaseNanos;",
                  "leaseEnd = began[slot(current)] + leaseNanos;",
                  325,
                  "stale read: LEASE")
              .under("leases", 0),
          Variant.of(
              "the lease never ends",
              ROOM + "timing/HeartbeatRounds.java",
              "leasedBy > 0 && now - leaseEnd < 0",
              "leasedBy > 0",
              70,
              "stale read: LEASE"),
          Variant.of(
              "lease kept when leadership is handed over",
              ROOM + "timing/HeartbeatRounds.java",
              "    forfeited = true;",
              "    forfeited = false;",
              520,
              "stale read: LEASE"),
          Variant.of(
                  "promise forgotten at start",
                  ROOM + "Election.java",
                  "    if (!isNewborn()) {\n      promise(now);\n    }",
                  "",
                  130,
                  "stale read: LEASE")
              .under("promises", 0),
          Variant.of(
                  "snapshot installed over what is committed",
                  ROOM + "FollowerRole.java",
                  "if (arrived.index() > log.commit()) {",
                  "if (arrived.index() != log.commit()) {",
                  220,
                  SAFETY)
              .under("snapshots", 0));
}
