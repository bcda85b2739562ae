package io.pontoon.tests.bench;

import io.pontoon.tests.bench.cost.LaneWaits;
import io.pontoon.tests.bench.cost.LaneWork;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import io.pontoon.tests.bench.stages.StageCosts;
import io.pontoon.tests.bench.tiering.TieringWorkload;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The table of workloads. */
@NullMarked
final class Workloads {
  /** The workloads of {@code size.sh}, which print rows of one table with their targets. */
  static final List<Workload> SIZE =
      List.of(
          size(
              "catch-up",
              "a node returns after an outage, then with a wiped disk",
              CatchUp::outageThenRebuild),
          size(
              "restart-large",
              "a restart with 2 GB of large values",
              run -> Restart.measure(run, 100_000, Writer.LARGE)),
          size(
              "restart-small",
              "a restart with ten million small values",
              run -> Restart.measure(run, 10_000_000, 64)),
          size("groups", "256 groups on a small heap", Overwrites::manyGroups),
          size("zone", "six nearly full nodes lose a zone", Faults::zone),
          size(
              "archive-lag",
              "the recovery point at 10 MB/s, and across a failover",
              Archiving::recoveryPoint),
          size("archive-cost", "what an archiver costs the clients", Archiving::cost),
          size(
              "archive-restore",
              "a restore of ten million keys and 1 GB of log",
              Archiving::restore),
          size(
              "archive-memory",
              "the archiver's memory with 200 MB and with 2 GB",
              Archiving::memory),
          size("add-nodes", "from three nodes to nine and back under load", Scaling::nodes));

  private static final List<Workload> SINGLE =
      List.of(
          Figures.WORKLOAD,
          StageCosts.WORKLOAD,
          Fragmentation.WORKLOAD,
          Search.WORKLOAD,
          Import.WORKLOAD,
          Mirroring.WORKLOAD,
          TieringWorkload.WORKLOAD,
          Failover.WORKLOAD,
          NetworkFaults.WORKLOAD,
          Zones.WORKLOAD,
          ZonePipeline.WORKLOAD,
          LaneWork.WORKLOAD,
          LaneWaits.WORKLOAD);

  static final List<Workload> ALL = Stream.concat(SINGLE.stream(), SIZE.stream()).toList();

  private Workloads() {}

  private static Workload size(String name, String method, Workload.Body body) {
    return new Workload(name, "scale=1", method, body);
  }
}
