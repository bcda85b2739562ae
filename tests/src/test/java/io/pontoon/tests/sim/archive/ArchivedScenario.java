package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.archive.run.Schedule;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.together.StringsOfDump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A simulated cluster with an archiver that works only when a test tells it to. */
abstract class ArchivedScenario extends Scenario {
  static final int CUTS = 0;
  static final int LOG = 1;
  static final int BASES = 2;

  final List<SimPort.Taken> cuts = new ArrayList<>();
  Archiver archiver;
  SimStore objects;
  SimClocks clocks;
  final List<String> events = new ArrayList<>();
  long retention = Long.MAX_VALUE / 2;
  long baseEvery;
  private final List<SimPort> connections = new ArrayList<>();
  UnaryOperator<NodeConfig> nodeSettings = config -> config;
  private int nextClient = 6_000;

  /**
   * Starts the cluster and its archiver. The store has no faults, and a base is due whenever the
   * test asks for one.
   */
  void startArchived(int groups) throws IOException {
    start(
        1,
        groups,
        config ->
            nodeSettings
                .apply(config)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 1L << 30)
                .with(PlacementConfig.SLOT_MOVES, 0)
                .with(PlacementConfig.SLOT_MOVES_PER_NODE, 4_096)
                .with(PlacementConfig.SLOT_MOVES_PER_GROUP, 4_096)
                .with(PlacementConfig.SLOTS_PER_SECOND, 100_000)
                .with(PlacementConfig.GROUP_LINGERS, 2_000));
    objects = new SimStore(world);
    clocks = new SimClocks(world);
    startRun(this::connect);
    store();
    base();
  }

  void startRun(Supplier<ClusterPort> ports) throws IOException {
    connections.forEach(SimPort::close);
    connections.clear();
    archiver =
        Archiver.start(
            new Archiver.Ports(
                ports,
                objects,
                Sealer.unencrypted(),
                clocks,
                new Schedule(1, baseEvery, retention),
                events::add),
            false);
    pass(5 * MILLI);
  }

  /** Takes a cut without storing it, as the archiver does while its store is down. */
  long cut() {
    int before = cuts.size();
    for (int tries = 0; cuts.size() == before; tries++) {
      assertTrue(tries < 50, "no consistent cut");
      pass(tries < 3 ? 2 * MILLI : 300 * MILLI);
      archiver.tasks().get(CUTS).step();
    }
    return cuts.getLast().cut().time();
  }

  void store() throws IOException {
    cut();
    archiver.drain();
  }

  void base() throws IOException {
    int before = catalog().bases().size();
    for (int tries = 0; catalog().bases().size() == before; tries++) {
      assertTrue(tries < 200, "no base");
      pass(tries < 20 ? MILLI : 100 * MILLI);
      archiver.tasks().get(BASES).step();
    }
  }

  Catalog catalog() throws IOException {
    return Catalog.read(archiver.timeline());
  }

  Restore restore() throws IOException {
    return new Restore(catalog(), new SimDisk(), _ -> {});
  }

  List<Flush> flushes() throws IOException {
    List<Flush> flushes = new ArrayList<>();
    Catalog catalog = catalog();
    for (Range range : catalog.ranges()) {
      catalog.flushes(range, flushes::add, _ -> {});
    }
    return flushes;
  }

  static Map<String, String> strings(Replay replay) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    try (replay) {
      replay.export(to, 0);
    }
    to.end();
    Map<String, String> strings = new TreeMap<>();
    RdbReader.read(
        new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE),
        new StringsOfDump(strings));
    strings.remove("");
    return strings;
  }

  SimPort connect() {
    connections.add(new SimPort(world, nextClient++, cuts, clocks));
    return connections.getLast();
  }
}
