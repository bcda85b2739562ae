package io.pontoon.node.placement;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a node tells the controller about its memory, its disk and its replicas. Sizes are in bytes.
 *
 * @param memoryMax the node's {@code memory.max}; 0 if it has no limit
 * @param evicts whether the node may evict any key, so that it accepts writes at its limit
 * @param diskTotal 0 if it is not known
 * @param unfitToLead whether the node gives up leaderships, and should be given none
 */
@NullMarked
public record LoadReport(
    long memoryUsed,
    long memoryMax,
    boolean evicts,
    long diskFree,
    long diskTotal,
    boolean unfitToLead,
    List<Group> groups) {

  /** Stands for a node of a cluster whose version has no reports: everything fits there. */
  public static final LoadReport UNLIMITED = new LoadReport(0, 0, false, 0, 0, false, List.of());

  /** The memory that the node's replica of a group uses. */
  public record Group(int id, long bytes) {}

  public LoadReport {
    groups = List.copyOf(groups);
  }
}
