package io.pontoon.common.command;

import org.jspecify.annotations.NullMarked;

/**
 * How a mirror repeats a write to a large key on its followers: the field {@code mirror} of the
 * write's row. Any rule may give up, and the key is then sent whole. Nodes and routers ignore it.
 */
@NullMarked
public enum MirrorRule {
  /** The changed keys are sent whole, which is always correct. */
  WHOLE,
  /** The command holds other commands, which have their own rules. */
  INNER,
  /** The call is sent unchanged. It must name one key, and depend on no clock or setting. */
  SAME,
  /** Only the key's deadline is sent. */
  DEADLINE,
  /** Each named field of a hash is sent as it is after the call. */
  FIELDS,
  /** Each named member of a sorted set is sent with its score after the call. */
  SCORES,
  /** The removal of a range is sent unchanged, if all servers read its bounds alike. */
  RANGE,
  /** A blocking or random pop is sent as a plain removal. */
  POP,
  /** A move is sent as a removal from one key and an addition to the other. */
  MOVE,
  /** A stream's new entry is sent with its ID, and a trim with the exact length. */
  ENTRY,
  /** The affected consumer, pending entries and position of a consumer group are sent. */
  PENDING,
  /** Each written sample of a series is sent with its time and stored value. */
  SAMPLE,
  /** The items for a filter or a sketch are sent, unless the call has met a limit. */
  ITEMS;

  /** Whether a call can be sent as commands. */
  public boolean forwards() {
    return this != WHOLE && this != INNER;
  }
}
