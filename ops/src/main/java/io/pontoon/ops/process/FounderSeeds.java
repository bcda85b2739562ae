package io.pontoon.ops.process;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Adds the other pods of a StatefulSet to the seeds of its sole founder. The Service's name omits
 * pods that have no address yet. A founder that has lost its volume and starts before them would
 * find only itself there, and found a second cluster.
 */
@NullMarked
final class FounderSeeds {
  /** Any member can tell the founder of the cluster, so a few pods are enough. */
  private static final int PODS_MAX = 9;

  private FounderSeeds() {}

  /** {@code pods} gives the wanted number of pods, and is asked only for a sole founder. */
  static NodeConfig complete(NodeConfig config, Supplier<OptionalInt> pods) {
    List<NodeAddress> founders = config.get(NodeConfig.CLUSTER_NODES);
    if (founders.size() != 1 || config.joins()) {
      return config;
    }
    NodeAddress self = founders.getFirst();
    String[] labels = self.host().split("[.]", 2);
    if (labels.length < 2 || !labels[0].endsWith("-0")) {
      return config;
    }
    String prefix = labels[0].substring(0, labels[0].length() - 1);
    List<HostPort> seeds = new ArrayList<>(config.get(NodeConfig.CLUSTER_SEEDS));
    int count = Math.min(pods.get().orElse(1), PODS_MAX);
    for (int ordinal = 1; ordinal < count; ordinal++) {
      seeds.add(new HostPort(prefix + ordinal + "." + labels[1], self.port()));
    }
    return config.with(NodeConfig.CLUSTER_SEEDS, List.copyOf(seeds));
  }
}
