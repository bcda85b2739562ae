package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.lane.wire.RaftWire;
import io.pontoon.tests.harness.TestSeed;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages of reads, writes and INFO do not grow with the number of groups. */
@Tag("integration")
final class ManyGroupsTest extends Scenario {
  private static final int GROUPS = 24;
  private long raftMessages;
  private long bytesToRouter;

  @Test
  void quietGroupsCostNothingAndStillFailOver() {
    start(
        TestSeed.VALUE,
        GROUPS,
        config ->
            config
                .with(NodeConfig.CLUSTER_REPLICAS, 3)
                .with(NodeConfig.RAFT_TICK, 25)
                .with(NodeConfig.RAFT_HEARTBEAT, 50)
                .with(NodeConfig.RAFT_ELECTION_TIMEOUT, 300)
                .with(NodeConfig.RAFT_HIBERNATE_AFTER, 3_000)
                .with(NodeConfig.RAFT_CHECKSUM_EVERY, 3_600_000)
                .with(NodeConfig.RAFT_LEASE, Switch.ON));
    List<String> keys = IntStream.rangeClosed(1, GROUPS).mapToObj(this::key).toList();
    keys.forEach(key -> check("SET " + key + " 0", "+OK"));
    world.network().tapEnds(this::count);
    writesCostAtMostFiveMessages(keys);
    readsCostNone(keys);
    infoUsesTotals();
    SimNode node = leader(1);
    node.downFor(3_600 * SECOND);
    node.die(SimProcess.End.KILLED);
    long killedAt = world.time();
    keys.forEach(key -> ask("INCR " + key, ":5"));
    judge();
    assertTrue(world.time() - killedAt < SECOND);
  }

  private void count(SimConnection.End from, SimConnection.Packet packet) {
    if (packet.kind() == Frame.RAFT) {
      ByteBuf body = Unpooled.wrappedBuffer(packet.bytes()).skipBytes(Frame.HEADER);
      while (body.isReadable()) {
        raftMessages += RaftWire.group(body) == 0 ? 0 : 1;
        RaftWire.read(body);
      }
    } else if (packet.kind() == Frame.COMMITS) {
      raftMessages++;
    } else if (from.other().processRun.process() == router(2)
        && (packet.kind() == Frame.STATUS || packet.kind() == Frame.REPLY)) {
      bytesToRouter += packet.length();
    }
  }

  private void writesCostAtMostFiveMessages(List<String> keys) {
    pass(200 * MILLI);
    raftMessages = 0;
    for (int round = 1; round <= 4; round++) {
      for (String key : keys) {
        ask(router(2), "INCR " + key, ":" + round);
      }
      judge();
      pass(400 * MILLI);
    }
    assertTrue(raftMessages <= 5 * 4 * GROUPS, raftMessages + " messages");
  }

  private void readsCostNone(List<String> keys) {
    pass(6 * SECOND);
    raftMessages = 0;
    keys.forEach(key -> check("GET " + key, "$4"));
    pass(SECOND);
    keys.forEach(key -> check("GET " + key, "$4"));
    assertEquals(0, raftMessages);
  }

  private void infoUsesTotals() {
    check("SET expiring 1 EX 1000", "+OK");
    bytesToRouter = 0;
    assertTrue(call("INFO").contains("db0:keys=" + (GROUPS + 1) + ",expires=1"));
    assertTrue(bytesToRouter < 1_000, bytesToRouter + " bytes");
    call("RAFT CHECKSUM");
    pass(3 * SECOND);
    String totals = call("INFO replication");
    assertTrue(totals.contains("pontoon_groups_without_leader:0"), totals);
    assertEquals(summary(call("INFO replication raft")), summary(totals));
  }

  private static List<String> summary(String info) {
    return info.lines()
        .filter(line -> line.matches("(pontoon_|master_repl_offset).*"))
        .map(line -> line.replaceFirst(",lag=\\d+", "")) // the lag depends on a report's age
        .toList();
  }
}
