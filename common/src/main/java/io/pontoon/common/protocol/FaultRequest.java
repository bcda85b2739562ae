package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a router asks of each node for {@code FAULT}. Body of {@link Frame#FAULT}.
 *
 * @param id comes back in the {@link FaultReply}
 * @param faults those to inject
 */
@NullMarked
public record FaultRequest(long id, Action action, List<LinkFault> faults) {
  /** The order is that of the wire. */
  public enum Action {
    STATUS,
    ENABLE,
    INJECT,
    CLEAR,
    DISABLE
  }
}
