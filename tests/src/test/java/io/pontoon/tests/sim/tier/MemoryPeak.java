package io.pontoon.tests.sim.tier;

import io.pontoon.common.env.sim.DiskWatcher;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.tests.sim.SimNode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The most memory that a node's keyspaces and their undo journals have taken. It takes a sample at
 * each disk access, and so also in the middle of a command on cold values.
 */
@NullMarked
final class MemoryPeak implements DiskWatcher {
  private @Nullable SimNode node;
  private long bytes;

  /** Replaces the disk's timing, so its accesses take no time from now on. */
  void watch(SimNode watched) {
    node = watched;
    watched.disk().watch(this);
  }

  void reset() {
    bytes = 0;
    sample();
  }

  long bytes() {
    return bytes;
  }

  void sample() {
    if (node == null || node.core() == null) {
      return;
    }
    long sum = 0;
    for (Lane lane : node.core().lanes().all()) {
      for (int i = 0; i < lane.replicas().size(); i++) {
        if (lane.replicas().at(i).machine() instanceof KeyspaceStateMachine machine) {
          Keyspace keyspace = machine.keyspace();
          sum += keyspace.memory().usedBytes() - keyspace.memory().savedBytes();
          sum += keyspace.journals().residentBytes();
        }
      }
    }
    bytes = Math.max(bytes, sum);
  }

  @Override
  public void onWrite(String path, long position, int count) {
    sample();
  }

  @Override
  public void onSync(String path) {
    sample();
  }

  @Override
  public void onName(String path) {
    sample();
  }

  @Override
  public void onLoad(String path) {
    sample();
  }
}
