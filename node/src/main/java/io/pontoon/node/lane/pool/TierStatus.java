package io.pontoon.node.lane.pool;

import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.tier.NodeTier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the figures of a node's tiering for its status, its load report and its metrics. */
@NullMarked
final class TierStatus {
  private TierStatus() {}

  /** {@code usedBytes} is the size of all data, as it is reported beside the result. */
  static NodeTiering of(@Nullable NodeTier tier, long usedBytes) {
    if (tier == null) {
      return NodeTiering.OFF;
    }
    TierUsage usage = tier.usage();
    ColdDirectory files = tier.files();
    return new NodeTiering(
        1,
        files.isFull() ? 1 : 0,
        tier.limits().dataMax(),
        tier.limits().memoryMax(),
        usage.hotBytes(),
        tier.fixedBytes(),
        // The tier's own sum is newer than usedBytes, and can exceed it during a bulk load.
        Math.max(0, usedBytes - usage.hotBytes()),
        usage.coldValues(),
        usage.coldBytes(),
        files.diskBytes(),
        files.reads(),
        files.readBytes(),
        files.readNanos() / 1_000,
        files.writtenBytes());
  }
}
