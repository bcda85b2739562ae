package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A node's injected faults, as its answer to a {@link FaultRequest}. Body of {@link
 * Frame#FAULT_REPLY}. The counts are since the node's start.
 *
 * @param allowed whether the node's setting {@code fault.command} is on; if not, it has ignored the
 *     request
 * @param active the active faults, each with its remaining time
 * @param injected the number of faults, {@code partitions} included
 * @param delayed the number of delayed frames
 * @param dropped the number of dropped frames
 */
@NullMarked
public record FaultReply(
    long id,
    boolean allowed,
    boolean enabled,
    List<LinkFault> active,
    long injected,
    long partitions,
    long delayed,
    long dropped) {
  public static FaultReply notAllowed(long id) {
    return new FaultReply(id, false, false, List.of(), 0, 0, 0, 0);
  }
}
