package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/**
 * Body of {@link Frame#MAP_REQUEST}: asks for a newer cluster map than the one that the sender has.
 * The answer is a patch if possible; there is no answer if no newer map exists. Builds before
 * cluster version 7 send an empty body, and answer every request with the whole map.
 *
 * @param epoch 0 when the sender has no map
 */
@NullMarked
public record MapRequest(long clusterId, long epoch) {
  /** The request of a sender that has no map. */
  public static final MapRequest WHOLE = new MapRequest(0, 0);

  /**
   * Decodes a frame's body.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  public static MapRequest read(ByteBuf body) {
    return body.isReadable() ? Frame.message(MapRequest.class, body) : WHOLE;
  }
}
