package io.pontoon.common.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.SortedMap;
import java.util.TreeMap;

/** A {@link Notice} as bytes: its kind, then its fields in their order. */
final class NoticeCodec {
  private static final int PUBLISHED = 1;
  private static final int SUBSCRIBED = 2;
  private static final int FOLLOWING = 3;
  private static final int SLOT_ARRIVED = 4;
  private static final int KEY_EVENT = 5;
  private static final int PART_EVENTS = 6;
  private static final int INVALIDATED = 7;
  private static final int FLUSHED = 8;

  private NoticeCodec() {}

  static byte[] encode(Notice notice) {
    ByteWriter to = new ByteWriter(64);
    switch (notice) {
      case Notice.Published(boolean shard, String channel, byte[] message) -> {
        put(to, PUBLISHED, shard ? 1 : 0);
        to.putText(channel);
        to.putSized(message, 0, message.length);
      }
      case Notice.Subscribed(long number) -> put(to, SUBSCRIBED, number);
      case Notice.Following(long version, long epoch) -> put(to, FOLLOWING, version, epoch);
      case Notice.SlotArrived(int from, long position) -> put(to, SLOT_ARRIVED, from, position);
      case Notice.KeyEvent event -> {
        put(to, KEY_EVENT);
        putEvent(to, event);
      }
      case Notice.PartEvents part -> {
        put(to, PART_EVENTS);
        to.putLong(part.transaction());
        put(to, part.parts(), part.events().size());
        part.events()
            .forEach((rank, event) -> {
              to.putVarint(rank);
              putEvent(to, event);
            });
      }
      case Notice.Invalidated(String key, long mailbox, long client) -> {
        put(to, INVALIDATED);
        to.putText(key);
        put(to, mailbox, client);
      }
      case Notice.Flushed(long transaction) -> put(to, FLUSHED, transaction);
    }
    return to.toBytes();
  }

  private static void put(ByteWriter to, long... numbers) {
    for (long number : numbers) {
      to.putVarint(number);
    }
  }

  private static void putEvent(ByteWriter to, Notice.KeyEvent event) {
    to.putVarint(event.classes());
    to.putText(event.event());
    to.putVarint(event.database());
    to.putText(event.key());
  }

  static Notice read(ByteReader from) {
    int kind = from.nextByte();
    return switch (kind) {
      case PUBLISHED ->
          new Notice.Published(from.nextByte() != 0, from.nextText(), from.nextSized());
      case SUBSCRIBED -> new Notice.Subscribed(from.nextVarint());
      case FOLLOWING -> new Notice.Following(from.nextVarint(), from.nextVarint());
      case SLOT_ARRIVED -> new Notice.SlotArrived((int) from.nextVarint(), from.nextVarint());
      case KEY_EVENT -> readEvent(from);
      case PART_EVENTS ->
          new Notice.PartEvents(from.nextLong(), (int) from.nextVarint(), readEvents(from));
      case INVALIDATED ->
          new Notice.Invalidated(from.nextText(), from.nextVarint(), from.nextVarint());
      case FLUSHED -> new Notice.Flushed(from.nextVarint());
      default -> throw new IllegalArgumentException("a notice of unknown kind " + kind);
    };
  }

  private static Notice.KeyEvent readEvent(ByteReader from) {
    return new Notice.KeyEvent(
        (int) from.nextVarint(), from.nextText(), (int) from.nextVarint(), from.nextText());
  }

  private static SortedMap<Long, Notice.KeyEvent> readEvents(ByteReader from) {
    SortedMap<Long, Notice.KeyEvent> events = new TreeMap<>();
    for (long left = from.nextVarint(); left > 0; left--) {
      events.put(from.nextVarint(), readEvent(from));
    }
    return events;
  }
}
