package io.pontoon.tests.variant;

import java.util.List;

/** Bugs that make a scan miss keys when placement changes. */
final class ScanVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.ScanSimulation";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String SCATTER = "router/src/main/java/io/pontoon/router/scatter/";
  private static final String SEEN = "^missed key:";

  private ScanVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a scan visits groups in order",
                  SCATTER + "ScanCall.java",
                  "version >= ClusterVersion.SLOT_SCANS || SlotScan.isOwn(cursor)",
                  "SlotScan.isOwn(cursor)",
                  15,
                  SEEN)
              .under("slots", 5),
          Variant.of(
                  "a cursor outlives a change of the prefix rules",
                  SCATTER + "SlotScan.java",
                  "table.map().rules().revision() % (1 << REVISION_BITS)",
                  "0",
                  15,
                  SEEN)
              .under("rules", 5),
          Variant.of(
                  "replicas order the keys of a slot differently",
                  NODE + "replica/Replica.java",
                  "machine.shareSeed(id,",
                  "machine.shareSeed(id + replica,",
                  15,
                  SEEN)
              .under("hand-over", 5));
}
