package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong with reads at their levels, as clients that choose them see it. */
final class ReadVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.LevelledSimulation";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";

  private ReadVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "read before apply",
                  NODE + "raft/ReadIndexes.java",
                  "    if (index <= log.commit()) {\n      outbox.grantRead(ticket);",
                  "    if (index <= log.commit() || !raftState.isLeader()) {\n"
                      + "      outbox.grantRead(ticket);",
                  20,
                  "^(stale (quorum|all|session)|lag exceeded):")
              .under("loss,hand-over,clog", 3),
          Variant.of(
                  "a follower serves a read before it has caught up",
                  NODE + "replica/Replica.java",
                  " || ready.reads().length > 0",
                  "",
                  20,
                  "^(stale (quorum|all|session)|lag exceeded):")
              .under("loss,hand-over,clog", 3),
          Variant.of(
                  "ReadIndex without a round in this term",
                  NODE + "raft/ReadIndexes.java",
                  "    long index = Math.max(atLeast, leaderRole.readIndex());\n"
                      + "    unproved.add(\n",
                  "    long index = Math.max(atLeast, log.commit());\n"
                      + "    if (!all) {\n"
                      + "      proved(new Waiting(ticket, from, all, index, 0, order++, ticks));\n"
                      + "      return;\n"
                      + "    }\n"
                      + "    unproved.add(\n",
                  120,
                  "^stale( quorum| strong)?:")
              .under("partition,hand-over", 3),
          Variant.of(
                  "token forgotten on slot move",
                  ROUTER + "request/ClientSession.java",
                  "level == Level.SESSION ? state.sessionIndexes",
                  "level == Level.SESSION && clusterClient().epoch() <= 1 ? state.sessionIndexes",
                  40,
                  "^stale session:")
              .under("slots,partial", 4),
          Variant.of(
                  "cache bound counted from arrival",
                  ROUTER + "cluster/group/GroupReads.java",
                  "replySource.asOf(sentAt - reply.lagMillis() * 1_000_000L);",
                  "replySource.asOf(now);",
                  60,
                  "^lag exceeded:")
              .under("partial", 4),
          Variant.of(
                  "hedge answered by the older replica",
                  ROUTER + "cluster/group/GroupReads.java",
                  "nodeSender.send(node, group, requestId, terms, 0, index, batch.commands);",
                  "batch.isAsked()\n"
                      + "            ? nodeSender.send(\n"
                      + "                node, group, requestId, ANYHOW, 0, 0, batch.commands)\n"
                      + "            : nodeSender.send(\n"
                      + "                node, group, requestId, terms, 0, index, batch.commands);",
                  30,
                  "^(stale( session| quorum| all)?|older than ALL|lag exceeded):")
              .and(
                  "  private static final int TRANSMISSION_BITS = 16;\n",
                  "  private static final int TRANSMISSION_BITS = 16;\n"
                      + "  private static final long ANYHOW =\n"
                      + "      new ReadTerms(ReadTerms.Mode.LOCAL, 0,"
                      + " ReadTerms.NO_BOUND).word();\n")
              .under("slow-node,pause,clog", 3));
}
