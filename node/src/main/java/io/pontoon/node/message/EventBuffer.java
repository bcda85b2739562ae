package io.pontoon.node.message;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.message.Notice;
import io.pontoon.common.ring.Database;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The keyspace events and invalidations of the commands that are being applied, until they are
 * posted to the mailboxes: what is undone before that is never told. Empty between log entries;
 * owned by the group's lane.
 */
public final class EventBuffer {
  /**
   * A router loop asks for its notices by the connection of the current batch.
   *
   * @param again whether those from {@code position} on are to be sent though they have been
   */
  public record Reader(long mailbox, long position, boolean again) {}

  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  private final Mailboxes mailboxes;
  private final LongSupplier movesEpoch;
  private final List<Notice> pending = new ArrayList<>();
  private final List<Reader> readers = new ArrayList<>();

  /** Of the messages added since the last {@link #post}. */
  private long messageBytes;

  /** Where in {@link #pending} the batch's current command begins. */
  private int commandStart;

  /** What the command before it has added. */
  private int previousStart;

  private int previousEnd;

  /** The events of reads, which not every replica carries out. */
  private final List<Notice> misses = new ArrayList<>();

  private ClusterSettings settings = ClusterSettings.DEFAULTS;
  private int classes;

  /** The classes that are wanted whoever listens. */
  private int recordedClasses;

  /** Of the part of a transaction that is being committed; null outside of one. */
  private Notice.PartEvents part;

  private long transaction;
  private Map<Integer, Queue<Integer>> places = Map.of();

  /** See {@link #invalidateInTrial}. */
  private boolean inTrial;

  /** {@code movesEpoch}: see {@link #movesEpoch()}. */
  public EventBuffer(Mailboxes mailboxes, LongSupplier movesEpoch) {
    this.mailboxes = mailboxes;
    this.movesEpoch = movesEpoch;
  }

  /** One that nobody listens to. */
  public EventBuffer() {
    this(new Mailboxes(), () -> 0);
  }

  /**
   * One that keeps the events of all writes, for {@link #recorded}. Older builds do not know the
   * classes of Redis 8, so it keeps those only if the settings name them.
   */
  public static EventBuffer recording(ClusterSettings settings) {
    EventBuffer buffer = new EventBuffer();
    int leftOut = EventClass.MISS.bit() | EventClass.CHANNELS | EventClass.OF_REDIS_8;
    buffer.recordedClasses = ~leftOut | (EventClass.of(settings) & EventClass.OF_REDIS_8);
    return buffer;
  }

  /** The events that were not posted yet. */
  public List<Notice.KeyEvent> recorded() {
    return pending.stream()
        .filter(Notice.KeyEvent.class::isInstance)
        .map(Notice.KeyEvent.class::cast)
        .toList();
  }

  public Mailboxes mailboxes() {
    return mailboxes;
  }

  /** The epoch of a map that knows every group to which this one has given a slot. */
  public long movesEpoch() {
    return movesEpoch.getAsLong();
  }

  /** Who has asked in the current batch; not replicated. The replica empties the list. */
  public List<Reader> readers() {
    return readers;
  }

  /** The present end, for {@link #rollBack}. */
  public int mark() {
    return pending.size();
  }

  /** Forgets what was added since the mark: it has been undone. */
  public void rollBack(int mark) {
    pending.subList(mark, pending.size()).clear();
  }

  /**
   * Moves what was added since the mark to a list, for a later {@link #addAll}. Invalidations stay:
   * they do no harm if the change is undone, and must be out before its client is answered.
   */
  public void withhold(int mark, List<Notice> into) {
    List<Notice> added = pending.subList(mark, pending.size());
    added.stream().filter(each -> !(each instanceof Notice.Invalidated)).forEach(into::add);
    added.removeIf(each -> !(each instanceof Notice.Invalidated));
  }

  public void addAll(List<Notice> withheld) {
    pending.addAll(withheld);
  }

  /**
   * The events of class {@link EventClass#MISS} in the current batch. The replica empties the list.
   */
  public List<Notice> misses() {
    return misses;
  }

  /** The bits of {@link EventClass} that somebody would get under these settings. */
  public int classes(ClusterSettings current) {
    if (mailboxes.forEvents().isEmpty()) {
      return recordedClasses;
    }
    if (current != settings) {
      settings = current;
      classes = EventClass.of(current);
    }
    return classes;
  }

  /**
   * Adds a keyspace event, if it is wanted.
   *
   * @param name of the key, see {@link Database}
   * @param place what {@link #nextPlace} has returned for the key, or 0
   */
  public void add(ClusterSettings current, EventClass of, String event, byte[] name, int place) {
    int wanted = classes(current);
    int database = Database.of(name, 0, name.length);
    if (!of.isIn(wanted) || database >= Database.COUNT) {
      return;
    }
    Notice.KeyEvent notice =
        new Notice.KeyEvent(
            of.bit() | wanted & EventClass.CHANNELS, event, database, key(name, 0, name.length));
    if (of == EventClass.MISS) {
      misses.add(notice);
    } else if (part == null) {
      pending.add(notice);
    } else {
      long next = part.events().isEmpty() ? 0 : part.events().lastKey() + 1;
      // Of the events of one place, that of a new key is the first.
      long rank = ((long) place << Integer.SIZE) + (of == EventClass.NEW ? 0 : 1 << 16);
      part.events().put(Math.max(rank, next), notice);
    }
  }

  /**
   * Until {@link #endPart}, events are those of a transaction with this encoded {@link EventOrder},
   * or with none.
   */
  public void beginPart(long id, int parts, byte[] order) {
    transaction = id;
    if (order != null && !mailboxes.forEvents().isEmpty()) {
      part = new Notice.PartEvents(transaction, parts, new TreeMap<>());
      places = EventOrder.places(order);
    }
  }

  /** The place in its transaction of the next write to a key of this slot; 0 when none is known. */
  public int nextPlace(int slot) {
    Queue<Integer> left = places.get(slot);
    return left == null || left.isEmpty() ? 0 : left.remove();
  }

  /** A part without events is posted too: routers wait for all. */
  public void endPart() {
    transaction = 0;
    if (part != null) {
      pending.add(part);
      part = null;
      places = Map.of();
    }
  }

  /**
   * Sets whether changed keys are invalidated when commands are tried, and not when they are
   * carried out for good. That is for parts of transactions: their clients are answered before the
   * commit, and until then nobody can read the keys.
   */
  public void invalidateInTrial(boolean early) {
    inTrial = early;
  }

  /** A command has changed the key of this name, or would have if it were no {@code trial}. */
  public void changed(byte[] name, int offset, int length, boolean trial) {
    if (trial == inTrial) {
      invalidate(name, offset, length);
    }
  }

  /** Whether some client caches keys. */
  public boolean isTracked() {
    return !mailboxes.forInvalidations().isEmpty();
  }

  /** The key of this name has changed; see {@link Database} for names. */
  public void invalidate(byte[] name, int offset, int length) {
    if (isTracked() && Database.of(name, offset, length) < Database.COUNT) {
      Notice notice = new Notice.Invalidated(key(name, offset, length), 0, 0);
      if (pending.size() <= commandStart || !pending.getLast().equals(notice)) {
        pending.add(notice);
      }
    }
  }

  /** Any key may have changed. */
  public void invalidateAll() {
    if (isTracked()) {
      pending.add(new Notice.Flushed(transaction));
    }
  }

  private static String key(byte[] name, int offset, int length) {
    int prefix = Database.prefixLength(name, offset, length);
    return new String(name, offset + prefix, length - prefix, StandardCharsets.ISO_8859_1);
  }

  /** A command of a batch begins. */
  public void beginCommand() {
    commandStart = pending.size();
  }

  /** It has ended, or is not carried out now. What it wakes up is another client's. */
  public void endCommand() {
    previousStart = commandStart;
    previousEnd = pending.size();
    commandStart = previousEnd;
  }

  /** Names the client that has sent the batch's previous command. */
  public void writtenBy(long mailbox, long client) {
    for (int i = previousStart; i < previousEnd; i++) {
      if (pending.get(i) instanceof Notice.Invalidated changed) {
        pending.set(i, new Notice.Invalidated(changed.key(), mailbox, client));
      }
    }
  }

  /**
   * Adds a message that is posted with the events around it, or undone with them. Returns how many
   * receive it.
   */
  public long publish(int slot, ChannelKind kind, String channel, byte[] message) {
    long receivers = mailboxes.subscriptions(slot).receivers(kind, channel, _ -> {});
    if (receivers > 0) {
      pending.add(new Notice.Published(kind == ChannelKind.SHARD, channel, message));
      messageBytes += channel.length() + message.length;
    }
    return receivers;
  }

  /** Posts early if messages take much heap. Not between a {@link #mark} and its rollback. */
  public void postIfLarge(long now) {
    if (messageBytes > MESSAGE_BYTES_MAX) {
      post(now);
    }
  }

  private Collection<Mailbox> receivers(Notice notice) {
    if (notice instanceof Notice.Published message) {
      Map<Long, Mailbox> to = new TreeMap<>();
      ChannelKind kind = message.shard() ? ChannelKind.SHARD : ChannelKind.CHANNEL;
      mailboxes
          .subscriptionsOf(kind, message.channel())
          .receivers(kind, message.channel(), id -> to.put(id, mailboxes.find(id)));
      return to.values();
    }
    boolean isEvent = notice instanceof Notice.KeyEvent || notice instanceof Notice.PartEvents;
    return isEvent ? mailboxes.forEvents() : mailboxes.forInvalidations();
  }

  /** Moves all to the mailboxes that want it; {@code now} is the log's time, ms. */
  public void post(long now) {
    for (int i = 0; i < pending.size(); i++) {
      Notice notice = pending.get(i);
      mailboxes.post(notice, receivers(notice), now);
    }
    messageBytes = 0;
    pending.clear();
    commandStart = 0;
    previousStart = 0;
    previousEnd = 0;
  }
}
