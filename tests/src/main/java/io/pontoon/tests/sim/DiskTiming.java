package io.pontoon.tests.sim;

import io.pontoon.common.env.sim.DiskWatcher;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.SimRandom;

/** What a disk takes for what it is asked. */
final class DiskTiming implements DiskWatcher {
  private static final long WRITE_NANOS = 15_000;
  private static final long NANOS_A_KIB = 500;
  private static final long NAME_NANOS = 20_000;

  /** The mean of reads from the disk and from the page cache. */
  private static final long LOAD_NANOS = 10_000;

  private final SimWorld world;
  private final SimNode node;
  private final SimRandom chance;
  private final long syncNanos;
  private long syncs;
  private int slowness = 1;
  private long syncDelay;

  DiskTiming(SimWorld world, SimNode node, SimRandom chance, long syncNanos) {
    this.world = world;
    this.node = node;
    this.chance = chance;
    this.syncNanos = syncNanos;
  }

  void slowness(int factor) {
    slowness = factor;
  }

  /**
   * Adds this time to each sync of a lane or of the WAL's thread. That thread waits before its
   * work, because a lane that is woken by slow work stands still until the work has ended.
   */
  void syncDelay(long nanos) {
    syncDelay = nanos;
  }

  long syncDelay() {
    return syncDelay;
  }

  @Override
  public void onWrite(String path, long position, int bytes) {
    world.spend(slowness * (WRITE_NANOS + bytes / 1024 * NANOS_A_KIB));
    world.trace().mix(position ^ bytes);
    world.say(() -> node + " writes " + bytes + "B at " + position + " of " + path);
  }

  @Override
  public void onSync(String path) {
    syncs++;
    if (syncDelay > 0 && node.loops().stream().anyMatch(world::isRunning)) {
      world.spend(syncDelay);
    }
    world.spend(slowness * (syncNanos / 4 + chance.around(syncNanos)));
    world.trace().mix(path.length());
    world.say(() -> node + " syncs " + path);
  }

  @Override
  public void onName(String path) {
    world.spend(slowness * NAME_NANOS);
    world.say(() -> node + " names " + path);
  }

  @Override
  public void onMap(String path, boolean isWritable) {
    world.coverage().count(RareEvent.OVERFLOW_FILE_CREATED, isWritable);
  }

  @Override
  public void onLoad(String path) {
    if (!node.tiering().isInspected()) {
      world.spend(slowness * LOAD_NANOS);
      world.coverage().count(RareEvent.COLD_READ, true);
    }
  }

  @Override
  public void onUnmap(String path) {
    world.coverage().count(RareEvent.COLD_FILE_DELETED, true);
  }

  long syncs() {
    return syncs;
  }
}
