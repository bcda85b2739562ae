package io.pontoon.common.message;

import io.pontoon.common.codec.ByteReader;
import java.util.SortedMap;

/**
 * One item in a router loop's mailbox at a group. Channels and keys are strings with one character
 * for each byte (ISO 8859-1). The bytes are durable: snapshots hold them.
 */
public sealed interface Notice {
  /** A published message. */
  record Published(boolean shard, String channel, byte[] message) implements Notice {}

  /** The change of subscriptions with this number holds from here on. */
  record Subscribed(long number) implements Notice {}

  /**
   * What the loop has asked to be told of keys holds from here on.
   *
   * @param epoch of a map that knows every group to which this one has given a slot
   */
  record Following(long version, long epoch) implements Notice {}

  /** A slot has come from another group, whose mailbox is to be read up to this position first. */
  record SlotArrived(int from, long position) implements Notice {}

  /**
   * A keyspace event.
   *
   * @param classes bits of {@link EventClass}: its own, and the channels on which it is published
   * @param event its name, which {@link EventFields} may follow
   */
  record KeyEvent(int classes, String event, int database, String key) implements Notice {}

  /**
   * One group's keyspace events of a transaction over several groups.
   *
   * @param parts how many groups have a part
   * @param events by their rank in the whole transaction
   */
  record PartEvents(long transaction, int parts, SortedMap<Long, KeyEvent> events)
      implements Notice {}

  /**
   * A key has changed, in whichever database.
   *
   * @param mailbox of the writer's router loop; 0 when the writer is not known
   * @param client the writer's id there
   */
  record Invalidated(String key, long mailbox, long client) implements Notice {}

  /**
   * Any key may have changed.
   *
   * @param transaction the same at all groups when they were flushed as one; else 0
   */
  record Flushed(long transaction) implements Notice {}

  /** As bytes, of which the first tells the kind. */
  default byte[] encode() {
    return NoticeCodec.encode(this);
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException when the bytes are no notice
   */
  static Notice decode(byte[] bytes) {
    return NoticeCodec.read(new ByteReader(bytes, 0, bytes.length));
  }
}
