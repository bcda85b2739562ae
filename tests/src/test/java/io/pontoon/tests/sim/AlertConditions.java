package io.pontoon.tests.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.lane.capacity.ResidentMemory;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The table of alerts, each with a way to provoke its condition in a simulated cluster. Clients use
 * only the first router, so the second router must learn of each problem from the nodes.
 */
abstract class AlertConditions extends Scenario {
  /**
   * One alert and its condition. {@code alert} is the name without its prefix, a space, and the
   * severity.
   */
  record Row(
      String alert,
      int nodes,
      UnaryOperator<NodeConfig> settings,
      Consumer<AlertConditions> provoke) {
    Row(String alert, Consumer<AlertConditions> provoke) {
      this(alert, config -> config, provoke);
    }

    Row(String alert, UnaryOperator<NodeConfig> settings, Consumer<AlertConditions> provoke) {
      this(alert, 3, settings, provoke);
    }

    @Override
    public String toString() {
      return alert;
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row("ClusterDown critical", it -> it.kill(1, 2, 3)),
          new Row("ClusterDown warning", it -> it.kill(1, 2, 3)),
          new Row("NoLeader critical", it -> it.kill(2, 3)),
          new Row("NextFailureStops critical", it -> it.kill(3)),
          new Row("NodeDown warning", it -> it.kill(3)),
          new Row("NodeAlone warning", AlertConditions::isolateNode),
          new Row("LinkFaulty warning", it -> it.separate(it.node(3), it.router(1))),
          new Row("ZoneRisk warning", 5, config -> config, AlertConditions::crowdZone),
          new Row("Elections warning", AlertConditions::changeLeaders),
          new Row("Restarts warning", AlertConditions::restartNode),
          new Row("WritesUnknown critical", it -> it.loseReply(0)),
          new Row("WritesUnknown warning", it -> it.loseReply(2_000)),
          new Row("Failures critical", AlertConditions::cutOffRouter),
          new Row("Slow warning", AlertConditions::slowNetwork),
          new Row("ClientsRefused warning", AlertConditions::exceedMaxClients),
          new Row("CrossGroupCommands warning", AlertConditions::spanGroups),
          new Row("LoginsRefused warning", it -> it.repeat(12, "AUTH nobody wrong")),
          new Row("LogSyncSlow critical", it -> it.slowDisk(2_500)),
          new Row("LogSyncSlow warning", it -> it.slowDisk(450)),
          new Row("DiskFull critical", it -> it.fillDisk(0.05)),
          new Row("DiskFull warning", it -> it.fillDisk(0.15)),
          new Row("MemoryFull critical", AlertConditions::limited, it -> it.fill("", 20)),
          new Row("MemoryFull warning", AlertConditions::limited, it -> it.fill("", 14)),
          new Row("MemoryFragmented warning", AlertConditions::leaveHoles),
          new Row("MemoryFull critical", AlertConditions::tiered, it -> it.fill("", 20)),
          new Row("MemoryFull warning", AlertConditions::tiered, it -> it.fill("", 14)),
          new Row("ColdReadsSlow warning", AlertConditions::tiered, AlertConditions::waitForReads),
          new Row("GroupOversized warning", AlertConditions::limited, it -> it.fill("{one}", 6)),
          new Row("Clock warning", it -> it.node(3).rate(0.5)),
          new Row("ReplicaBehind warning", AlertConditions::stallFollower),
          new Row("ReplicasDiffer critical", AlertConditions::corruptReplica),
          new Row("ReplicaQuarantined critical", AlertConditions::restoreOldCopy),
          new Row(
              "NoRoom warning", 4, AlertConditions::limited, AlertConditions::drainIntoSmallNode),
          new Row(
              "HotSlot warning",
              config ->
                  config.with(PlacementConfig.LOAD_MIN, 1).with(PlacementConfig.LANE_BUSY, 50),
              AlertConditions::hammerKey),
          new Row("MoveStuck warning", AlertConditions::pauseMoves),
          new Row("MixedVersions warning", AlertConditions::downgradeRouter),
          new Row("BackupOld warning", AlertConditions::ageBackup),
          new Row("ArchiveBehind warning", it -> it.archive(90_000, 0, 0)),
          new Row("ArchiveGap warning", it -> it.archive(0, 0, 1)),
          new Row("ArchiveBaseOld warning", it -> it.archive(0, Duration.ofDays(3).toMillis(), 0)),
          new Row(
              "StandbyBehind warning",
              it -> it.callWords(it.router(1), "STANDBY", "SET", "1 paused a b 7 0 0 0")),
          // The simulator has no TLS, so these rows set the certificate's expiry directly.
          new Row(
              "CertificateEnds critical",
              it -> it.node(1).core().certificateExpiry(() -> it.inHours(5))),
          new Row(
              "CertificateEnds warning",
              it -> it.router(1).core().health().certificateExpiry(() -> it.inHours(72))));

  private static NodeConfig limited(NodeConfig config) {
    return config.with(NodeConfig.MEMORY_MAX, 16L << 20);
  }

  static NodeConfig tiered(NodeConfig config) {
    return config
        .with(NodeConfig.MEMORY_MAX, 4L << 20)
        .with(NodeConfig.TIERING_DATA_MAX, 16L << 20);
  }

  SimNode node(int id) {
    return world.nodes().get(id - 1);
  }

  private long inHours(int hours) {
    return unixMillis() / 1_000 + hours * 3_600L;
  }

  /** Returns the last reply, however long it takes. */
  String callAt(SimRouter router, String line) {
    var reply = ask(router, line, null);
    for (int steps = 0; reply.get() == null && steps < 3_000; steps++) {
      pass(10 * MILLI);
    }
    return reply.get();
  }

  private String repeat(int times, String command) {
    return callAt(router(1), String.join("; ", Collections.nCopies(times, command)));
  }

  /** Sends the commands at this interval for the rest of the test. */
  private void keepSending(String commands, long nanos) {
    ask(router(1), commands, null);
    world.after(nanos, () -> keepSending(commands, nanos));
  }

  void kill(int... ids) {
    for (int id : ids) {
      node(id).downFor(3_600 * SECOND);
      node(id).die(SimProcess.End.KILLED);
    }
  }

  private void isolateNode() {
    separate(node(3), node(1));
    separate(node(3), node(2));
  }

  /** Puts two voters of a group into one zone, while a dead node keeps replicas from moving. */
  private void crowdZone() {
    List<Integer> ids = new ArrayList<>();
    world.watch().map().group(1).replicas().forEach(replica -> ids.add(replica.node()));
    world.nodes().stream().map(SimNode::id).filter(id -> !ids.contains(id)).forEach(ids::add);
    kill(ids.getLast());
    List<String> zones = List.of("a", "a", "b", "c");
    for (int i = 0; i < zones.size(); i++) {
      String zone = zones.get(i);
      node(ids.get(i)).restartWith(config -> config.with(NodeConfig.NODE_ZONE, zone));
      pass(3 * SECOND);
    }
  }

  private void changeLeaders() {
    pass(45 * SECOND);
    for (int i = 0; i < 20; i++) {
      callAt(router(1), "FAILOVER " + (1 + i % 3));
      pass(SECOND);
    }
  }

  private void restartNode() {
    for (int i = 0; i < 3; i++) {
      node(3).restartWith(config -> config);
      pass(4 * SECOND);
    }
  }

  private void loseReply(int otherCommands) {
    repeat(otherCommands + 1, "SET k v");
    world.nodes().forEach(node -> delay(node, router(1), 7 * SECOND));
    callAt(router(1), "SET k w");
  }

  private void cutOffRouter() {
    world.nodes().forEach(node -> separate(node, router(1)));
    repeat(10, "GET k");
    world.network().heal();
  }

  private void slowNetwork() {
    for (int i = 0; i < 6; i++) {
      world.nodes().forEach(node -> delay(node, router(1), 200 * MILLI));
      callAt(router(1), "SET k v");
    }
  }

  private void exceedMaxClients() {
    ask(client(), router(1), "CONFIG SET maxclients 1", "+OK", false);
    judge();
    callAt(router(1), "PING");
  }

  private void spanGroups() {
    for (int i = 0; i < 16; i++) {
      repeat(200, "MGET " + key(1) + " " + key(2));
    }
  }

  /**
   * Slows down the disk. A sync of the simulated disk takes between a quarter of its mean and a few
   * times that.
   */
  private void slowDisk(int millis) {
    node(3).timing().slowness((int) (millis * MILLI / world.plan().syncNanos()));
    keepSending("SET " + key(1) + " v", 200 * MILLI);
  }

  private void fillDisk(double free) {
    long size = 64L << 20;
    SimDisk disk = node(3).disk();
    disk.limit(size);
    disk.put("other-program", new byte[(int) (size * (1 - free) - disk.used())]);
  }

  /** Writes values of 4 KB to many slots, or to one if the prefix is a hash tag. */
  void fill(String prefix, int mebibytes) {
    String script = "for\ti=1,64\tdo\tredis.call('SET',KEYS[1]..i,string.rep('v',4000))\tend";
    for (int part = 0; part < 4 * mebibytes; part++) {
      String reply = callAt(router(1), "EVAL " + script + " 1 " + prefix + "{" + part + "}");
      assertFalse(reply.startsWith("-") && !reply.contains("OOM"), reply);
    }
  }

  /**
   * Simulates memory fragmentation by raising a node's measured memory use. Real fragmentation
   * cannot occur, because the simulator compacts memory instantly.
   */
  private void leaveHoles() {
    ResidentMemory resident = node(3).core().lanes().of(1).parts().memory().resident();
    resident.replace(ResidentMemory.Use.NONE, new ResidentMemory.Use(0, 200 << 20, 0, 0));
  }

  /** Replaces a node's measured read time, because a simulated read takes no time. */
  private void waitForReads() {
    node(3).core().metrics().reading(MetricName.TIERING_READ_TIME, "", () -> 3_600);
  }

  private void stallFollower() {
    SimNode follower = node(leader(1).id() % 3 + 1);
    follower.stallLog(300 * SECOND);
    keepSending("SET " + key(1) + " v", SECOND);
  }

  private void corruptReplica() {
    world.promises().breakOnPurpose();
    callAt(router(1), "SET " + key(1) + " v");
    byte[] stray = key(1).getBytes(US_ASCII);
    Replica replica = node(3).core().lanes().of(1).replicas().find(1);
    Keyspace keys = ((KeyspaceStateMachine) replica.machine()).keyspace();
    keys.putString(stray, 0, stray.length, stray, 0, stray.length, Keyspace.NO_EXPIRY);
    callAt(router(1), "RAFT CHECKSUM");
  }

  /**
   * Restarts node 3 from an old copy of its data. Node 2 stays down, so that no majority can bring
   * node 3 up to date.
   */
  private void restoreOldCopy() {
    SimDisk copy = node(3).disk().copy();
    callAt(router(1), "SET " + key(1) + " v");
    pass(3 * SECOND);
    kill(2, 3);
    node(3).restore(copy, List.of("", "wal", "snapshots"));
    node(3).start();
  }

  private void drainIntoSmallNode() {
    fill("", 9);
    node(4).restartWith(config -> config.with(NodeConfig.MEMORY_MAX, 1L << 20));
    pass(5 * SECOND);
    callAt(router(1), "NODE DECOMMISSION 3");
  }

  private void hammerKey() {
    keepSending(
        String.join(
            "; ",
            Collections.nCopies(20, "EVAL for\ti=1,10\tdo\tredis.call('INCR',KEYS[1])\tend 1 hot")),
        20 * MILLI);
    world.nodes().forEach(node -> slow(node, 300));
  }

  /** Pauses moves, and advances the first router's clock by half an hour. */
  private void pauseMoves() {
    callAt(router(1), "REBALANCE PAUSE; SHARDS ADD 1");
    pass(10 * SECOND);
    router(1).rate(1_000);
    pass(2 * SECOND);
    router(1).rate(1);
  }

  private void downgradeRouter() {
    router(1).knows(ClusterVersion.CURRENT - 1);
    router(1).restartWithCurrentNodes();
  }

  private void ageBackup() {
    long age = Duration.ofDays(3).toNanos();
    router(1).wallOffset(-age);
    callAt(router(1), "BACKUP END " + "0".repeat(32) + " SAVED");
    router(1).wallOffset(0);
  }

  /** Sends the report that an archiver in this state would send. */
  private void archive(long pointAge, long baseAge, int gaps) {
    callAt(router(1), "ARCHIVE START");
    pass(SECOND);
    String run = world.newestMap().settings().archiveRun();
    ArchiveReport report =
        new ArchiveReport(
            run,
            List.of(),
            pointAge,
            pointAge,
            baseAge,
            gaps,
            new ArchiveReport.Counts(gaps, 0, 0),
            "");
    callAt(
        router(1),
        "ARCHIVE STORED "
            + run
            + " "
            + Base64.getEncoder().encodeToString(MessageCodec.encode(report)));
  }
}
