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

  /** Reserves are rounded up, since they may grow between two announcements. */
  private static final long STEP_BYTES = 1 << 20;

  private final Map<Node, NodeConfig> nodes = new ConcurrentHashMap<>();
  private final AtomicBoolean isAnnouncing = new AtomicBoolean();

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
    Map<Path, Long> reserves = byDirectory();
    reserves.replaceAll((_, bytes) -> Math.ceilDiv(bytes, STEP_BYTES) * STEP_BYTES);
    try {
      AnnouncedReserves.OF_HOST.announce(reserves);
    } catch (IOException failed) {
      log.debug("other processes cannot learn of the disk reserve: {}", ErrorText.of(failed));
    }
  }

  private Map<Path, Long> byDirectory() {
    Map<Path, Long> reserves = new HashMap<>();
    nodes.forEach((node, config) -> {
      Path data = config.get(NodeConfig.DATA_DIR);
      Path cold = config.get(NodeConfig.TIERING_DIR);
      reserves.put(data, node.reservedBytes());
      if (AnnouncedReserves.volumeOf(cold) != AnnouncedReserves.volumeOf(data)) {
        reserves.merge(cold, node.reservedColdBytes(), Math::max);
      }
    });
    reserves
        .entrySet()
        .removeIf(each -> each.getValue() == 0 || AnnouncedReserves.volumeOf(each.getKey()) == 0);
    return reserves;
  }

  /** Each node compares the whole free space with its own reserve, so the largest one decides. */
  @Override
  public long bytesAt(Path directory) {
    long volume = AnnouncedReserves.volumeOf(directory);
    return byDirectory().entrySet().stream()
        .filter(each -> AnnouncedReserves.volumeOf(each.getKey()) == volume)
        .mapToLong(Map.Entry::getValue)
        .reduce(AnnouncedReserves.OF_HOST.bytesAt(directory), Math::max);
  }
}
