package io.pontoon.tests.bench;

import io.pontoon.tests.bench.cost.LaneWaits;
import io.pontoon.tests.bench.cost.LaneWork;
import io.pontoon.tests.bench.everyday.Everyday;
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
          size("lanes", "four lanes a node beside CPU hogs, with kills", Faults::lanes),
          size(
              "catch-up",
              "a node returns after an outage, then with a wiped disk",
              CatchUp::outageThenRebuild),
          size("catch-up-saturated", "a rebuild under writes at full speed", CatchUp::saturated),
          size(
              "restart-large",
              "a restart with 2 GB of large values",
              run -> Restart.measure(run, 100_000, Writer.LARGE)),
          size(
              "restart-small",
              "a restart with ten million small values",
              run -> Restart.measure(run, 10_000_000, 64)),
          size("writes-1g", "write amplification with 1 GB", run -> Overwrites.diskWrites(run, 1)),
          size("writes-4g", "write amplification with 4 GB", run -> Overwrites.diskWrites(run, 4)),
          size("groups", "256 groups on a small heap", Overwrites::manyGroups),
          size("zone", "six nearly full nodes lose a zone", Faults::zone),
          size(
              "full-disk",
              "one disk of three fills; needs root to mount a tmpfs",
              Faults::fullDisk),
          size("messages", "messages between processes for each command", Messages::measure),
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
              "archive-latency",
              "a restore of a busy day from a store with 50 ms of latency",
              BusyDay::restore),
          size(
              "archive-memory",
              "the archiver's memory with 200 MB and with 2 GB",
              Archiving::memory),
          size("add-nodes", "from three nodes to nine and back under load", Scaling::nodes),
          size("add-groups", "from 6 groups to 24", Scaling::groups),
          size("skew", "all traffic on the groups of one node", Scaling::skew),
          size(
              "busiest-lane",
              "the busiest lane's work with 3, 6 and 12 nodes",
              Scaling::busiestLane));

  private static final List<Workload> SINGLE =
      List.of(
          Figures.WORKLOAD,
          StageCosts.WORKLOAD,
          PlainCommands.AGAINST_REDIS,
          DurableWrites.WORKLOAD,
          PlainCommands.TLS,
          PlainCommands.USERS,
          Scripts.WORKLOAD,
          Rest.WORKLOAD,
          Types.WORKLOAD,
          Fragmentation.WORKLOAD,
          Documents.WORKLOAD,
          NewerTypes.WORKLOAD,
          VectorFilters.WORKLOAD,
          Search.WORKLOAD,
          Everyday.WORKLOAD,
          Import.WORKLOAD,
          Mirroring.WORKLOAD,
          TieringWorkload.WORKLOAD,
          Failover.WORKLOAD,
          Detection.WORKLOAD,
          NetworkFaults.WORKLOAD,
          Zones.WORKLOAD,
          ZonePipeline.WORKLOAD,
          Reads.WORKLOAD,
          Transactions.WORKLOAD,
          PubSub.WORKLOAD,
          Fairness.WORKLOAD,
          LaneStops.WORKLOAD,
          LaneWork.WORKLOAD,
          LaneWaits.WORKLOAD,
          Recovery.WORKLOAD,
          SnapshotPause.WORKLOAD,
          Elastic.WORKLOAD,
          IdleGroups.WORKLOAD);

  static final List<Workload> ALL = Stream.concat(SINGLE.stream(), SIZE.stream()).toList();

  private Workloads() {}

  private static Workload size(String name, String method, Workload.Body body) {
    return new Workload(name, "scale=1", method, body);
  }
}
