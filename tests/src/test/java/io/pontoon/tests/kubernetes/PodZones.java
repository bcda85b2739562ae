package io.pontoon.tests.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.pontoon.ops.client.RespConnection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Puts four nodes in three zones, even if Kubernetes has one machine. The test sets each pod's zone
 * label, which Kubernetes would copy from the machine.
 */
final class PodZones {
  /** The zones by the pods' ordinals. A group is spread unless it has both of the first nodes. */
  private static final List<String> ZONES = List.of("east", "east", "north", "west");

  /** In the reply to SHARDS. */
  private static final int NODES_COLUMN = 7;

  private PodZones() {}

  /** Chart values that hold back each node's container until its pod has been labelled. */
  static String values(String image) {
    return """
    nodes:
      extraVolumes:
        - {name: labels, downwardAPI: {items: [{path: all, fieldRef: {fieldPath: metadata.labels}}]}}
      extraInitContainers:
        - name: await-zone
          image: "%s"
          command: [sh, -c, "until grep -q ^zoned= /labels/all; do sleep 0.2; done"]
          volumeMounts: [{name: labels, mountPath: /labels}]
          resources: {limits: {memory: 32Mi}}
    """
        .formatted(image);
  }

  /** Labels the scheduled pods that wait for it. */
  static void label(Release release) {
    for (Pod pod : release.pods("node")) {
      boolean waits =
          !pod.getSpec().getInitContainers().isEmpty()
              && !pod.getMetadata().getLabels().containsKey("zoned");
      if (waits && pod.getSpec().getNodeName() != null) {
        int ordinal = Integer.parseInt(pod.getMetadata().getName().replaceFirst(".*-", ""));
        release.label(
            pod, Map.of("topology.kubernetes.io/zone", ZONES.get(ordinal), "zoned", "yes"));
      }
    }
  }

  /** Whether every group has three replicas, each in another zone. */
  static boolean areSpread(Release release) {
    try (RespConnection client = ArchivedRelease.connect(release)) {
      List<List<String>> groups =
          client.ask("SHARDS").texts().stream()
              .map(line -> line.strip().split(" +", -1))
              .filter(row -> row[0].matches("[0-9]+"))
              .map(row -> zonesOf(row[NODES_COLUMN]))
              .toList();
      return !groups.isEmpty()
          && groups.stream().allMatch(List.of("east", "north", "west")::equals);
    }
  }

  private static List<String> zonesOf(String nodes) {
    return Stream.of(nodes.split(",", -1))
        .map(node -> ZONES.get(Integer.parseInt(node) - 1))
        .sorted()
        .toList();
  }
}
