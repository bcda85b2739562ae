package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A router's request to each node for {@code FAULT}. Body of {@link Frame#FAULT}.
 *
 * @param id comes back in the {@link FaultReply}
 * @param faults those to inject
 */
@NullMarked
public record FaultRequest(long id, Action action, List<LinkFault> faults) {
  /** The ordinals are sent on the wire, so the order must not change. */
  public enum Action {
    STATUS,
    ENABLE,
    INJECT,
    CLEAR,
    DISABLE
  }
}
