package io.pontoon.node.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.Notice;
import io.pontoon.common.ring.Slots;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The mailboxes of all router loops at one group, and their subscriptions. A mailbox never skips a
 * notice: one that cannot be kept is dropped as a whole and stays so, and its loop disconnects the
 * clients concerned.
 *
 * <p>Changed only by what stands in the log; owned by the group's lane.
 */
public final class Mailboxes {
  private static final int MAILBOXES_MAX = 16_384;
  private static final int DROPPED_KEPT = 256;

  /** Charged for each notice beside its bytes. */
  private static final int OVERHEAD = 64;

  /** Above so many bytes of notices, a loop that is {@link #LAG_MILLIS} behind is dropped. */
  private static final long BYTES_LAGGING = 8 << 20;

  private static final long LAG_MILLIS = 5_000;

  /** Above so many, nothing more may be published. */
  private static final long BYTES_BUSY = 64 << 20;

  /** Above so many, the loop that is furthest behind is dropped: writes do not wait for it. */
  private static final long BYTES_MAX = 96 << 20;

  private final TreeMap<Long, Mailbox> open = new TreeMap<>();
  private final LinkedHashSet<Long> dropped = new LinkedHashSet<>();
  private final SlotSubscriptions subscriptions = new SlotSubscriptions();
  private List<Mailbox> forEvents = List.of();
  private List<Mailbox> forInvalidations = List.of();
  private long posted;
  private long bytes;
  private long allowed = Long.MAX_VALUE;

  /** Null when there is none. */
  public Mailbox find(long id) {
    return open.get(id);
  }

  /** Finds or makes a mailbox; null when it was dropped, or there are too many. */
  public Mailbox open(long id) {
    if (open.size() >= MAILBOXES_MAX && !open.containsKey(id)) {
      drop(id);
    }
    return isDropped(id) ? null : open.computeIfAbsent(id, Mailbox::new);
  }

  /** In order of id. Not to be changed. */
  public Collection<Mailbox> all() {
    return open.values();
  }

  /** Removes a mailbox, and the subscriptions of its loop. */
  public void close(long id) {
    Mailbox mailbox = open.remove(id);
    if (mailbox != null) {
      trim(mailbox, mailbox.end());
      subscriptions.removeAll(each -> each == id);
      listInterested();
    }
  }

  /** Closes a mailbox against the will of its loop, which is told so when it asks. */
  public void drop(long id) {
    close(id);
    if (dropped.add(id) && dropped.size() > DROPPED_KEPT) {
      dropped.removeFirst();
    }
  }

  public boolean isDropped(long id) {
    return dropped.contains(id);
  }

  /** Those of {@link ChannelKind#SLOT}. */
  public SubscriptionTable subscriptions() {
    return subscriptions(ChannelKind.SLOT);
  }

  /** Those of a slot, to be read only. */
  public SubscriptionTable subscriptions(int slot) {
    return subscriptions.of(slot);
  }

  /**
   * The table with a channel's subscribers. Those from before cluster version 7 are in one slot.
   */
  SubscriptionTable subscriptionsOf(ChannelKind kind, String channel) {
    if (kind == ChannelKind.SHARD) {
      SubscriptionTable own =
          subscriptions(Slots.plain(channel.getBytes(StandardCharsets.ISO_8859_1)));
      if (own.subscribers(kind, channel) > 0) {
        return own;
      }
    }
    return subscriptions();
  }

  /**
   * Sets the number of a loop's subscribers; false, and nothing is done, when that does not fit.
   */
  public boolean subscribe(
      int slot, ChannelKind kind, String name, long mailbox, int count, long heapMax) {
    return subscriptions.set(slot, kind, name, mailbox, count, heapMax);
  }

  /** The names that have subscribers in any slot of this group. */
  public Collection<String> names(ChannelKind kind) {
    Set<String> names = subscriptions().names(kind);
    if (kind == ChannelKind.SHARD) {
      names = new LinkedHashSet<>(names);
      names.addAll(subscriptions.shardNames());
    }
    return names;
  }

  /** Sets what a loop is told of keys, unless a later version is known. */
  public void follow(Mailbox mailbox, Mailbox.Interest interest) {
    if (interest.version() > mailbox.interest.version()) {
      mailbox.interest = interest;
      listInterested();
    }
  }

  private void listInterested() {
    forEvents = all().stream().filter(each -> each.interest.events()).toList();
    forInvalidations = all().stream().filter(each -> each.interest.invalidations()).toList();
  }

  /** Those that get keyspace events. */
  public List<Mailbox> forEvents() {
    return forEvents;
  }

  /** Those that are told of every changed key. */
  public List<Mailbox> forInvalidations() {
    return forInvalidations;
  }

  /** Appends a notice to open mailboxes; {@code now} is the log's time, ms. */
  public void post(Notice notice, Collection<Mailbox> to, long now) {
    if (!to.isEmpty()) {
      Mailbox.Item item = new Mailbox.Item(posted++, now, notice.encode());
      to.forEach(mailbox -> add(mailbox, item));
      dropLagging(now);
    }
  }

  private void add(Mailbox mailbox, Mailbox.Item item) {
    mailbox.items.add(item);
    if (item.holders++ == 0) {
      bytes += item.notice.length + OVERHEAD;
    }
  }

  /** Lowers the bound on unread notices to this many bytes, until the next call. */
  public void allow(long bytes) {
    allowed = bytes;
  }

  public long noticeBytes() {
    return bytes;
  }

  /** How many notices were ever posted. */
  public long posted() {
    return posted;
  }

  /** Frees the notices before a position. */
  public void trim(Mailbox mailbox, long position) {
    for (; mailbox.start < position && !mailbox.items.isEmpty(); mailbox.start++) {
      Mailbox.Item item = mailbox.items.remove();
      if (--item.holders == 0) {
        bytes -= item.notice.length + OVERHEAD;
      }
    }
  }

  /** Drops the loops that hold up the others; returns whether a message may be published then. */
  public boolean makeRoom(long now) {
    dropLagging(now);
    return bytes <= Math.min(BYTES_BUSY, allowed);
  }

  private void dropLagging(long now) {
    while (bytes > Math.min(BYTES_LAGGING, allowed)) {
      Mailbox last =
          all().stream()
              .filter(each -> !each.items.isEmpty())
              .min(Comparator.comparingLong(each -> each.items.element().serial))
              .orElseThrow();
      if (bytes <= BYTES_MAX && now - last.items.element().postedAt <= LAG_MILLIS) {
        return;
      }
      drop(last.id());
    }
  }

  /** Whether nothing was ever done here. Then nothing is written that version 4 could not read. */
  public boolean isUnused() {
    return posted == 0 && open.isEmpty() && dropped.isEmpty() && subscriptions.isEmpty();
  }

  /**
   * What travels with a frozen slot, so that its next group serves the same loops from the start.
   */
  public byte[] handOver(int slot) {
    return handOver(slot, true);
  }

  /** {@code withSubscriptions}: false when they were sent as {@link #subscriptionPieces}. */
  public byte[] handOver(int slot, boolean withSubscriptions) {
    if (isUnused()) {
      return new byte[0];
    }
    ByteWriter to = new ByteWriter(256);
    writeDropped(to);
    SubscriptionTable table = subscriptions(slot);
    Set<Long> subscribed = table.shardMailboxes();
    List<Mailbox> concerned =
        all().stream()
            .filter(each ->
                slot == ChannelKind.SLOT
                    || subscribed.contains(each.id())
                    || each.interest.events()
                    || each.interest.invalidations())
            .toList();
    to.putVarint(concerned.size());
    for (Mailbox mailbox : concerned) {
      to.putVarint(mailbox.id());
      mailbox.interest.write(to);
      to.putVarint(mailbox.end());
    }
    if (slot == ChannelKind.SLOT || !table.isEmpty()) {
      (withSubscriptions ? table : new SubscriptionTable()).write(to);
    }
    return to.toBytes();
  }

  /**
   * The subscriptions that must travel ahead of a frozen slot's last piece because they are too
   * many for it; mostly none.
   */
  public List<byte[]> subscriptionPieces(int slot) {
    return subscriptions(slot).fitsOneEntry() ? List.of() : subscriptions(slot).pieces();
  }

  /**
   * Adds one of the {@link #subscriptionPieces} of a slot that is arriving.
   *
   * @throws IllegalArgumentException when it is cut off
   */
  public void takeSubscriptions(int slot, byte[] piece) {
    if (piece.length > 0) {
      subscriptions.change(slot, table -> table.read(new ByteReader(piece, 0, piece.length)));
    }
  }

  /**
   * A slot has arrived with what {@link #handOver} wrote at group {@code source}.
   *
   * @throws IllegalArgumentException when that is cut off
   */
  public void takeOver(int slot, int source, byte[] handed, long now) {
    if (handed.length == 0) {
      return;
    }
    ByteReader from = new ByteReader(handed, 0, handed.length);
    readDropped(from);
    for (long left = from.nextVarint(); left > 0; left--) {
      Mailbox mailbox = open(from.nextVarint());
      Mailbox.Interest interest = Mailbox.Interest.read(from);
      Notice arrived = new Notice.SlotArrived(source, from.nextVarint());
      if (mailbox != null) {
        follow(mailbox, interest);
        post(arrived, List.of(mailbox), now);
      }
    }
    if (slot == ChannelKind.SLOT || from.hasMore()) {
      subscriptions.change(
          slot,
          table -> {
            table.read(from);
            table.removeAll(id -> !open.containsKey(id));
          });
    }
  }

  /** A slot is another group's for good, or begins to arrive anew. */
  public void slotGone(int slot) {
    subscriptions.change(slot, SubscriptionTable::clear);
  }

  private void writeDropped(ByteWriter to) {
    to.putVarint(dropped.size());
    dropped.forEach(to::putVarint);
  }

  private void readDropped(ByteReader from) {
    for (long left = from.nextVarint(); left > 0; left--) {
      drop(from.nextVarint());
    }
  }

  /**
   * All of it, for a snapshot and for the digest. A shared notice is written where it first occurs.
   */
  public byte[] write() {
    if (isUnused()) {
      return new byte[0];
    }
    ByteWriter to = new ByteWriter(256);
    writeDropped(to);
    to.putVarint(posted);
    to.putVarint(open.size());
    Set<Long> written = new LinkedHashSet<>();
    for (Mailbox mailbox : all()) {
      to.putVarint(mailbox.id());
      mailbox.interest.write(to);
      to.putVarint(mailbox.start);
      to.putVarint(mailbox.items.size());
      for (Mailbox.Item item : mailbox.items) {
        to.putVarint(item.serial);
        if (written.add(item.serial)) {
          to.putLong(item.postedAt);
          to.putSized(item.notice, 0, item.notice.length);
        }
      }
    }
    subscriptions.write(to);
    return to.toBytes();
  }

  /** Replaces all by what {@link #write} wrote. */
  public void read(byte[] written) {
    subscriptions.clear();
    List.copyOf(open.keySet()).forEach(this::close);
    dropped.clear();
    posted = 0;
    if (written.length == 0) {
      return;
    }
    ByteReader from = new ByteReader(written, 0, written.length);
    readDropped(from);
    posted = from.nextVarint();
    Map<Long, Mailbox.Item> items = new LinkedHashMap<>();
    for (long mailboxes = from.nextVarint(); mailboxes > 0; mailboxes--) {
      Mailbox mailbox = open(from.nextVarint());
      mailbox.interest = Mailbox.Interest.read(from);
      mailbox.start = from.nextVarint();
      for (long left = from.nextVarint(); left > 0; left--) {
        add(
            mailbox,
            items.computeIfAbsent(
                from.nextVarint(),
                serial -> new Mailbox.Item(serial, from.nextLong(), from.nextSized())));
      }
    }
    listInterested();
    subscriptions.read(from);
  }
}
