package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong in a node or a router, as the clients and all replicas together see it. */
final class ClusterVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.Simulation";
  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String ROUTE = "router/src/main/java/io/pontoon/router/cluster/";
  private static final String SAFETY =
      "^(election safety|leader completeness|state-machine safety|log matching|lost"
          + "|vote given twice|term forgotten|answered entries gone):";

  /** Peers notice that a node has lost what it had synced, before the loss can do harm. */
  private static final String LOSS_NOTICED = "|^wrongly quarantined";

  private ClusterVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "term and vote are not written to the log",
                  NODE + "lane/LaneLog.java",
                  "if (persist.hardState() != null) {",
                  "if (persist.hardState() != null && batch == null) {",
                  50,
                  "^(term forgotten|vote given twice|election safety):")
              .under("loss,kill,blackout", 8),
          Variant.of(
                  "the log says durable without a sync",
                  NODE + "wal/Segments.java",
                  "    current.file.sync();\n    synced = writer.end();",
                  "    synced = writer.end();",
                  12,
                  SAFETY + LOSS_NOTICED + "|^refuses to start: .*no intact record")
              .under("blackout", 10),
          Variant.of(
                  "an entry that is read from the WAL repeats its predecessor",
                  NODE + "lane/LogFetches.java",
                  "KINDS[each.kind()], each.payload()));",
                  "KINDS[each.kind()], !entries.isEmpty()"
                      + " && entries.getLast().kind() == KINDS[each.kind()]"
                      + " ? entries.getLast().payload() : each.payload()));",
                  25,
                  SAFETY)
              .under("partition,kill", 10),
          Variant.of(
                  "a follower answers before its disk has it",
                  NODE + "raft/FollowerRole.java",
                  "outbox.sendWhenDurable(accepted(ackIndex));",
                  "outbox.send(accepted(ackIndex));",
                  20,
                  SAFETY)
              .under("blackout,power-cut-at-disk", 5),
          Variant.of(
                  "a leader reads without asking anybody",
                  NODE + "replica/LocalReads.java",
                  "new Input.Read(ticket, kind.mode(), queue.atLeast()));",
                  "new Input.Read(ticket, leads() ? ReadKind.LOCAL.mode() : kind.mode(), 0));",
                  110,
                  "^stale:")
              .under("partition,one-way,pause", 10),
          Variant.of(
                  "a new leader reads before its term has committed",
                  NODE + "raft/LeaderRole.java",
                  "return log.commit() >= firstIndex;",
                  "return true;",
                  300,
                  "^stale:")
              .under("kill,hand-over", 6),
          Variant.of(
                  "reads are answered before what they must see is applied",
                  NODE + "replica/Replica.java",
                  "    for (long ticket : ready.reads()) {\n"
                      + "      reads.granted(ticket);\n"
                      + "    }\n",
                  "",
                  60,
                  "^stale:")
              .and(
                  "    backlog.addAll(ready.committed());\n",
                  "    for (long ticket : ready.reads()) {\n"
                      + "      reads.granted(ticket);\n"
                      + "    }\n"
                      + "    backlog.addAll(ready.committed());\n")
              .under("kill,restart,hand-over", 10),
          Variant.of(
                  "sessions are lost on a snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "sessions.read(loader.sessions());",
                  "loader.sessions();",
                  30,
                  "^(states differ|duplicated|an element twice|lost elements):")
              .under("snapshot,kill", 10),
          Variant.of(
                  "a batch that comes again is carried out again",
                  NODE + "replica/batch/Sessions.java",
                  "return session != null && seq <= session.lastSeq;",
                  "return false;",
                  20,
                  "^(duplicated|unexplained|stale|lost|an element twice|lost elements):")
              .and(
                  "    assert recorded.seq == session.lastSeq + 1\n"
                      + "        : \"sequence \" + recorded.seq + \" after \" + session.lastSeq;\n"
                      + "    session.lastSeq = recorded.seq;\n",
                  "    session.lastSeq = Math.max(session.lastSeq, recorded.seq);\n")
              .under("command-loss,pause,reset", 10),
          Variant.of(
                  "the first batch of a forgotten session opens it again",
                  NODE + "replica/batch/Sessions.java",
                  "return seq == 1 && acked >= forgotten ? Status.OK",
                  "return seq == 1 ? Status.OK",
                  300,
                  "^(duplicated|an element twice|lost elements):")
              .and("session.usedAt + expiryMillis > stamp", "session.usedAt + 300 > stamp")
              .under("pause,command-loss", 10),
          Variant.of(
                  "a router sends a batch again in another session",
                  ROUTE + "group/GroupSession.java",
                  "      i++;\n    }\n    dropAbandoned(now);\n",
                  "      i++;\n    }\n"
                      + "    if (ordered.size() > 0 && ordered.get(0).seq != 0 &&"
                      + " !ordered.get(0).inFlight) {\n"
                      + "      begin();\n"
                      + "    }\n",
                  20,
                  "^(duplicated|an element twice|lost elements):")
              .and(
                  "if (batch.seq != 0 && !batch.expired && !batch.surelyNotDone()) {",
                  "if (batch.serial == 0) {")
              .under("pause,kill,reset", 10),
          Variant.of(
                  "a router calls refused what is on its way",
                  ROUTE + "group/GroupSession.java",
                  "        if (batch.surelyNotDone()) {\n",
                  "        if (!batch.maybe) {\n",
                  20,
                  "^(applied though refused|an element twice|lost elements):")
              .under("command-loss,partition,pause", 10),
          Variant.of(
                  "a node calls refused what it has proposed",
                  NODE + "replica/Proposals.java",
                  "replyAll(lost.origins, Status.UNSETTLED, leaderHint);",
                  "replyAll(lost.origins, Status.NOT_LEADER, leaderHint);",
                  80,
                  "^(applied though refused|an element twice|lost elements):")
              .under("one-way,partition", 20),
          Variant.of(
                  "a committed tail is cut off",
                  NODE + "raft/FollowerRole.java",
                  "    if (last <= log.commit()) {",
                  "    if (previous + 1 <= log.commit() && !entries.isEmpty() && log.last() >"
                      + " log.commit()) {\n"
                      + "      log.truncateFrom(previous + 1);\n"
                      + "      pendingPersists.truncated(log.last());\n"
                      + "      return;\n"
                      + "    }\n"
                      + "    if (last <= log.commit()) {",
                  12,
                  SAFETY + "|a committed entry is never dropped")
              .under("duplication,disorder,delay", 10),
          Variant.of(
                  "what is committed is applied in another order by who does not lead",
                  NODE + "replica/Replica.java",
                  "backlog.addAll(ready.committed());",
                  "backlog.addAll(leads() ? ready.committed() : ready.committed().reversed());",
                  12,
                  "^states differ:")
              .and(
                  "    assert entry.index() == appliedIndex + 1 : \"entry \" + entry.index() + \""
                      + " after \" + appliedIndex;\n"
                      + "    hasRun = true;\n"
                      + "    appliedIndex = entry.index();",
                  "    hasRun = true;\n    appliedIndex = Math.max(appliedIndex, entry.index());")
              .under("pause", 10),
          Variant.of(
                  "a failed sync is let pass",
                  NODE + "wal/Segments.java",
                  "    current.file.sync();\n    synced = writer.end();",
                  "    try {\n"
                      + "      current.file.sync();\n"
                      + "    } catch (IOException nextTime) {\n"
                      + "      return;\n"
                      + "    }\n"
                      + "    synced = writer.end();",
                  20,
                  SAFETY + LOSS_NOTICED + "|^refuses to start: .*no intact record")
              .under("fsync-failure,blackout", 10),
          Variant.of(
                  "the checksum of a record of the log is not looked at",
                  NODE + "wal/RecordReader.java",
                  "return (int) crc.getValue() == expected ? whole : 0;",
                  "return whole;",
                  40,
                  SAFETY + "|^refuses to start: .*(no intact record|is damaged)")
              .under("log-rot,kill", 10),
          Variant.of(
                  "the checksum of a snapshot's block is not looked at",
                  NODE + "snapshot/SnapshotReader.java",
                  "    if (SnapshotFormat.blockCrc(crc, scratch, blocks, block, 0, length) !="
                      + " blockCrc) {\n"
                      + "      throw damaged(position, \"wrong checksum of block \" + blocks);\n"
                      + "    }\n",
                  "",
                  120,
                  "^states differ:|^stops by itself: .*above 0")
              .under("snapshot-rot,kill,snapshot", 10),
          Variant.of(
                  "a snapshot has its name before it is durable",
                  NODE + "snapshot/SnapshotWriter.java",
                  "    file.sync();\n    file.close();\n    closed = true;",
                  "    file.close();\n    closed = true;",
                  12,
                  "^refuses to start: .*snapshot")
              .under("blackout,snapshot", 10),
          Variant.of(
                  "a file of the log goes though a group still needs it",
                  NODE + "wal/Segments.java",
                  "segments.getFirst().live == 0",
                  "segments.getFirst().live <= 1",
                  60,
                  "^refuses to start: .*is missing")
              .under("kill,snapshot", 10),
          Variant.of(
                  "what is not committed is written down as settled",
                  NODE + "lane/LaneLog.java",
                  "batch.settled(group, replica.appliedIndex());",
                  "batch.settled(group, replica.lastIndex());",
                  20,
                  SAFETY + "|overwrites a committed entry")
              .under("kill,partition", 10),
          Variant.of(
                  "a heartbeat that another lane stamped later has a negative age",
                  NODE + "heartbeat/ClusterClock.java",
                  "Math.max(0, now - at)",
                  "(now - at)",
                  40,
                  "^stops by itself: .*a lane has failed: .*IllegalArgumentException")
              .under("lane-stall", 4),
          Variant.of(
                  "a wiped node comes back under its old names",
                  NODE + "server/NodeIdentity.java",
                  "this.store = identity.store();",
                  "this.store = self;",
                  20,
                  SAFETY + LOSS_NOTICED + "|^replica identity")
              .under("wipe", 5),
          Variant.of(
                  "a former replica's log stays for the next",
                  NODE + "lane/ReplicaLifecycle.java",
                  "    wal.forget(group);\n",
                  "",
                  60,
                  SAFETY + "|overwrites a committed entry")
              .under("move,kill,partition", 10),
          Variant.of(
                  "a snapshot sees what is written while it is taken",
                  NODE + "store/EntryWriter.java",
                  "return snapshot != null && snapshot.needs(entry, slot, hash);",
                  "return false;",
                  90,
                  "^states differ:")
              .under("snapshot,kill", 10));
}
