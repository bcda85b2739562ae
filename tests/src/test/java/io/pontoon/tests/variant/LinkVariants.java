package io.pontoon.tests.variant;

import java.util.List;

/** Clusters that stay safe, but stop serving when a zone or a link fails. */
final class LinkVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.OneOutage";
  private static final int SECONDS = 20;
  private static final int SEEDS = 14;
  private static final String PROBE = "common/src/main/java/io/pontoon/common/probe/";
  private static final String NODE = "node/src/main/java/io/pontoon/node/";

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "founders keep the zones of the first map",
                  NODE + "controller/StatedZones.java",
                  "return mayChange ? changes : List.of();",
                  "return List.of();",
                  SEEDS,
                  "not served: ZONE_LOST")
              .under("ZONE_LOST", SECONDS),
          Variant.of(
                  "a leader ignores the routers that cannot use it",
                  PROBE + "LinkView.java",
                  "of.firstCut = of.cut++ == 0 ? report.id() : Math.min(of.firstCut, report.id());",
                  "",
                  SEEDS,
                  "not served")
              .under("ROUTER_CUT", SECONDS),
          Variant.of(
                  "a router that is cut off stays ready",
                  "router/src/main/java/io/pontoon/router/cluster/ProbedNodes.java",
                  "return isCutOff;",
                  "return false;",
                  SEEDS,
                  "wrong readiness")
              .under("MACHINE_ISOLATED", SECONDS),
          Variant.of(
                  "all probes are small",
                  PROBE + "ProbedLink.java",
                  "large ? PADDING_BYTES : 0",
                  "0",
                  SEEDS,
                  "not served: .*DROPS_LARGE")
              .under("HOST_DROPS_LARGE", SECONDS),
          Variant.of(
                  "slow links do not make a leader unfit",
                  PROBE + "Reach.java",
                  "return majorityMicros != UNKNOWN\n",
                  "return false\n",
                  SEEDS,
                  "an unfit leader: .*SLOW")
              .under("HOST_SLOW", SECONDS),
          Variant.of(
                  "leadership returns as soon after each failure as after the first",
                  PROBE + "GrowingWait.java",
                  "wait = Math.min(max, 2 * wait);",
                  "",
                  SEEDS,
                  "an unfit leader: HOST_FLAPS")
              .under("HOST_FLAPS", SECONDS));

  private LinkVariants() {}
}
