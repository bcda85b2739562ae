package io.pontoon.ops.process;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.ErrorText;
import io.pontoon.node.server.Node;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.disk.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk reserves of the nodes in this process, which it announces, and of those in others. It is
 * shared, because {@code pontoon dev} runs a router and several nodes on one volume. Thread-safe.
 */
@NullMarked
final class NodeReserves implements DiskReserve {
  static final NodeReserves OF_PROCESS = new NodeReserves();

  private static final Logger log = LoggerFactory.getLogger(NodeReserves.class);
  private static final long PERIOD_NANOS = 1_000_000_000;

  /** Reserves are announced in whole steps, so that a node rarely rewrites its file. */
  private static final long STEP_BYTES = 1 << 20;

  private final Map<Node, NodeConfig> nodes = new ConcurrentHashMap<>();
  private final AtomicBoolean isAnnouncing = new AtomicBoolean();

  /** Owned by the announcing thread. */
  private Map<Long, Long> announced = Map.of();

  private NodeReserves() {}

  void add(Node node, NodeConfig config) {
    nodes.put(node, config);
    if (isAnnouncing.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("disk-reserve").start(this::keepAnnouncing);
    }
  }

  void remove(Node node) {
    nodes.remove(node);
  }

  private void keepAnnouncing() {
    while (true) {
      announce();
      LockSupport.parkNanos(PERIOD_NANOS);
    }
  }

  private void announce() {
    Map<Long, Long> reserves = byVolume();
    reserves.replaceAll((_, bytes) -> Math.ceilDiv(bytes, STEP_BYTES) * STEP_BYTES);
    try {
      if (!reserves.equals(announced)) {
        AnnouncedReserves.OF_HOST.announce(reserves);
        announced = reserves;
      }
    } catch (IOException failed) {
      log.debug("other processes cannot learn of the disk reserve: {}", ErrorText.of(failed));
    }
  }

  /** Each node compares the whole free space with its own reserve, so the largest one decides. */
  private Map<Long, Long> byVolume() {
    Map<Long, Long> reserves = new HashMap<>();
    nodes.forEach(
        (node, config) -> {
          long data = AnnouncedReserves.volumeOf(config.get(NodeConfig.DATA_DIR));
          long cold = AnnouncedReserves.volumeOf(config.get(NodeConfig.TIERING_DIR));
          reserves.merge(data, node.reservedBytes(), Math::max);
          if (cold != data) {
            reserves.merge(cold, node.reservedColdBytes(), Math::max);
          }
        });
    reserves.remove(0L);
    return reserves;
  }

  @Override
  public long bytesAt(Path directory) {
    return Math.max(
        byVolume().getOrDefault(AnnouncedReserves.volumeOf(directory), 0L),
        AnnouncedReserves.OF_HOST.bytesAt(directory));
  }
}
