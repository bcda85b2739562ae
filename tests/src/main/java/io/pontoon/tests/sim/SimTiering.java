package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.server.NodeCore;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.tier.TierLimits;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A node's tiering: the limits that it draws at each start, and the faults of its cold files. */
@NullMarked
public final class SimTiering {
  private static final double TIERED_STARTS = 0.7;

  /** No world's data comes near these limits, so they refuse and evict nothing. */
  private static final long MEMORY_MAX = 1L << 30;

  private static final long DATA_MAX = 8 * MEMORY_MAX;

  private static final long HOT_MAX = 512 << 10;
  private static final int SHORTEST_COLD_MAX = 256;

  /** Most bits are in garbage, or in values that nobody reads again. */
  private static final int FLIPPED_BITS = 16;

  private static final long EXIT_NANOS_MAX = 200_000_000;

  private final SimWorld world;
  private final SimNode node;
  private final SimRandom random;
  private long fileBytesMin;
  private boolean isDamaged;
  private boolean isInspected;
  private boolean hadGarbage;
  private boolean keepsMemory;

  SimTiering(SimWorld world, SimNode node, SimRandom random) {
    this.world = world;
    this.node = node;
    this.random = random;
  }

  private boolean isDrawn() {
    return world.plan().has(FaultKind.TIERING);
  }

  /** From now on the node starts with the limits of its own settings. */
  void keepMemory() {
    keepsMemory = true;
  }

  /** The settings for the node's next start. By default, few worlds would last until a checksum. */
  NodeConfig draw(NodeConfig config) {
    isDamaged = false;
    hadGarbage = false;
    if (!isDrawn() || keepsMemory) {
      return config;
    }
    NodeConfig checked =
        config.with(NodeConfig.RAFT_CHECKSUM_EVERY, (int) random.between(2_000, 8_000));
    return random.chance(TIERED_STARTS)
        ? checked
            .with(NodeConfig.MEMORY_MAX, MEMORY_MAX)
            .with(NodeConfig.TIERING_DATA_MAX, DATA_MAX)
        : checked;
  }

  /** Lowers a drawn node's limits, so that short values go cold, and commands overflow. */
  TierLimits lower(TierLimits limits) {
    if (!isDrawn() && !keepsMemory) {
      return limits;
    }
    long hotMax = random.magnitude(16 << 10, HOT_MAX);
    // With less, a node syncs a file for most commands. So slow a follower would be a second fault.
    boolean mustKeepUp = world.plan().has(FaultKind.OUTAGES) || world.plan().isPlacementOnly();
    TierLimits lowered =
        new TierLimits(
            limits.memoryMax(),
            limits.dataMax(),
            Math.min(limits.hotMax(), mustKeepUp ? HOT_MAX : hotMax),
            (int) random.magnitude(1, SHORTEST_COLD_MAX),
            random.magnitude(4 << 10, 64 << 10));
    world.say(() -> node + " has " + lowered);
    return lowered;
  }

  /**
   * Sets the size of new cold files from the next start on. Smaller ones are faster to simulate.
   */
  public void fileBytesMin(long bytes) {
    fileBytesMin = bytes;
  }

  /** The limits for the node's start, given those of its settings. */
  TierLimits limits(TierLimits own) {
    return fileBytesMin == 0
        ? lower(own)
        : new TierLimits(
            own.memoryMax(), own.dataMax(), own.hotMax(), own.valueBytesMin(), fileBytesMin);
  }

  void started() {
    if (tier() == null && !files().isEmpty()) {
      throw new SimFailure("stale cold files", node + " has no tiering, but " + files());
    }
  }

  /** Null while the node is down, or runs without tiering. */
  public @Nullable NodeTier tier() {
    NodeCore core = node.core();
    return core == null ? null : core.tier();
  }

  public TierUsage usage() {
    NodeTier tier = tier();
    return tier == null ? TierUsage.NONE : tier.usage();
  }

  private SimDisk directory() {
    return (SimDisk) node.disk().directory(ColdDirectory.NAME);
  }

  public List<String> files() {
    return directory().list();
  }

  /** The size of the cold files, as the disk has it. */
  public long diskBytes() {
    return files().stream().mapToLong(name -> directory().contents(name).length).sum();
  }

  /**
   * Flips bits in the cold files, or makes their reads fail, until the node restarts. Returns false
   * if it has done nothing. A lane that stalls within a command has verified its values already,
   * and on a real machine they would be in memory. So would a value that is being written in place.
   */
  public boolean damage(boolean flipsBits, SimRandom by) {
    List<String> files = files();
    if (tier() == null || files.isEmpty() || node.loops().stream().anyMatch(world::isStalled)) {
      return false;
    }
    if (flipsBits && (TierAudit.hasMappedCells(node) || mayLoadIntoMappedCells())) {
      return false;
    }
    isDamaged = true;
    if (!flipsBits) {
      world.say(() -> node + " cannot read its cold files");
      node.disk().failReads();
    }
    for (int i = 0; flipsBits && i < FLIPPED_BITS; i++) {
      String name = by.pick(files);
      int size = directory().contents(name).length;
      if (size > 0) {
        int offset = by.below(size);
        world.say(() -> node + ": a bit rots in cold/" + name + " at " + offset);
        directory().flip(name, offset, by.below(Byte.SIZE));
      }
    }
    return true;
  }

  /**
   * A snapshot that is being received may have such cells, in a keyspace that no replica has yet.
   */
  private boolean mayLoadIntoMappedCells() {
    return ((SimDisk) node.disk().directory("snapshots"))
        .list().stream().anyMatch(name -> name.endsWith(".received.part"));
  }

  boolean isDamaged() {
    return isDamaged;
  }

  /** Whether the node has stopped for the damage that was injected. Counts such stops. */
  boolean explains(Throwable cause) {
    String text = String.valueOf(cause.getMessage());
    if (!isDamaged || !text.contains("cold values are written again")) {
      return false;
    }
    world.coverage().count(RareEvent.STOP_FOR_DAMAGED_COLD_VALUE, text.contains("is damaged"));
    world.coverage().count(RareEvent.STOP_FOR_FAILED_COLD_READ, !text.contains("is damaged"));
    return true;
  }

  /** How long a failed node takes to exit. It must not use a damaged value in that time either. */
  long exitNanos() {
    return isDamaged ? random.between(0, EXIT_NANOS_MAX) : 0;
  }

  /**
   * Runs a check that reads cold values, without counting those reads or their time. Does nothing
   * while files are damaged, because the node itself must find that.
   */
  void inspect(Runnable check) {
    if (!isDamaged) {
      isInspected = true;
      check.run();
      isInspected = false;
    }
  }

  boolean isInspected() {
    return isInspected;
  }

  void worked() {
    boolean hasGarbage = usage().collectableBytes() > 0;
    world.coverage().count(RareEvent.SPARSE_COLD_FILES_COLLECTED, hadGarbage && !hasGarbage);
    hadGarbage = hasGarbage;
  }
}
