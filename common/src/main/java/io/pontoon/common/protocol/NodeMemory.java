package io.pontoon.common.protocol;

import io.pontoon.common.codec.WhenAbsent;
import org.jspecify.annotations.NullMarked;

/**
 * The resident memory of a node's data and process.
 *
 * @param process an ID that is the same for nodes that share a process
 * @param processBytes the kernel's figure for that process; 0 where the system does not report it.
 *     With tiering it excludes mapped files
 * @param slackBytes resident memory of the store that holds no data
 * @param compacting whether a lane is compacting its memory
 * @param movedCells the cells that compactions have moved since the node's start
 * @param compactionMillis the time that lanes have spent on compactions
 */
@NullMarked
public record NodeMemory(
    long process,
    long processBytes,
    long slackBytes,
    boolean compacting,
    long movedCells,
    long compactionMillis,
    NodeTiering tiering) {
  /** The value for a build that does not report its memory. */
  @WhenAbsent
  public static final NodeMemory NONE = new NodeMemory(0, 0, 0, false, 0, 0, NodeTiering.OFF);

  /**
   * Adds another node's figures to these. The result keeps this node's process ID and process size.
   */
  public NodeMemory and(NodeMemory other) {
    return new NodeMemory(
        process,
        processBytes,
        slackBytes + other.slackBytes,
        compacting || other.compacting,
        movedCells + other.movedCells,
        compactionMillis + other.compactionMillis,
        tiering.and(other.tiering));
  }
}
