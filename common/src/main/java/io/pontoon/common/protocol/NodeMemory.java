package io.pontoon.common.protocol;

import io.pontoon.common.codec.WhenAbsent;
import org.jspecify.annotations.NullMarked;

/**
 * What a node's data and its process keep resident.
 *
 * @param process the same for nodes that share a process
 * @param processBytes the kernel's figure for that process; 0 where the system does not tell it
 * @param slackBytes resident memory of the store that holds no data
 * @param compacting whether a lane is compacting its memory
 * @param movedCells by all compactions since the node's start
 * @param compactionMillis the time that lanes have spent on them
 */
@NullMarked
public record NodeMemory(
    long process,
    long processBytes,
    long slackBytes,
    boolean compacting,
    long movedCells,
    long compactionMillis) {
  /** From a build that does not tell it. */
  @WhenAbsent public static final NodeMemory NONE = new NodeMemory(0, 0, 0, false, 0, 0);

  /** This and another node's together, with the process of this one. */
  public NodeMemory and(NodeMemory other) {
    return new NodeMemory(
        process,
        processBytes,
        slackBytes + other.slackBytes,
        compacting || other.compacting,
        movedCells + other.movedCells,
        compactionMillis + other.compactionMillis);
  }
}
