package io.pontoon.node.replica.machine;

import io.pontoon.node.snapshot.SnapshotId;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a state that cannot be encoded, because a long script is running on it. It is the
 * blocks of an earlier snapshot followed by {@link SnapshotEntries}, which are applied when it is
 * loaded. The host copies both from its disk, so the lane encodes nothing.
 *
 * @param base the earlier snapshot; index 0 stands for the empty state
 */
@NullMarked
public record SnapshotFromLog(SnapshotId base) implements StateMachine.SnapshotSource {
  @Override
  public byte @Nullable [] next() {
    return null;
  }

  @Override
  public long heldBytes() {
    return 0;
  }

  @Override
  public void cancel() {
    // There is nothing to release.
  }
}
