package io.pontoon.node.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The notices that one router loop has not acknowledged. Their positions count from 0 and are the
 * same on every replica.
 */
public final class Mailbox {
  /**
   * What a loop wants to be told of keys.
   *
   * @param version the higher one holds, whether it comes from the loop or with a slot
   */
  public record Interest(long version, boolean events, boolean invalidations) {
    static final Interest NONE = new Interest(0, false, false);

    void write(ByteWriter to) {
      to.putVarint(version);
      to.putByte(events ? 1 : 0);
      to.putByte(invalidations ? 1 : 0);
    }

    static Interest read(ByteReader from) {
      return new Interest(from.nextVarint(), from.nextByte() != 0, from.nextByte() != 0);
    }
  }

  /** An encoded notice, shared by all mailboxes that have it. */
  static final class Item {
    /** Counts the group's notices. */
    final long serial;

    /** The log's time when it was posted, ms. */
    final long postedAt;

    final byte[] notice;
    int holders;

    Item(long serial, long postedAt, byte[] notice) {
      this.serial = serial;
      this.postedAt = postedAt;
      this.notice = notice;
    }
  }

  final ArrayDeque<Item> items = new ArrayDeque<>();
  Interest interest = Interest.NONE;

  /** The position of the first item. */
  long start;

  private final long id;

  Mailbox(long id) {
    this.id = id;
  }

  /** Chosen by the router loop; positive. */
  public long id() {
    return id;
  }

  /** The position that the next notice will have. */
  public long end() {
    return start + items.size();
  }

  /** The encoded notices from a position to the end, without those that were acknowledged. */
  public List<byte[]> from(long position) {
    List<byte[]> notices = new ArrayList<>();
    Iterator<Item> backwards = items.descendingIterator();
    for (long at = end(); at > position && backwards.hasNext(); at--) {
      notices.add(backwards.next().notice);
    }
    return notices.reversed();
  }
}
