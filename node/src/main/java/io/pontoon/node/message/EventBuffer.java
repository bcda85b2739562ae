package io.pontoon.node.message;

import io.pontoon.common.message.Notice;
import io.pontoon.common.ring.Database;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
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

  private final Mailboxes mailboxes;
  private final LongSupplier movesEpoch;
  private final List<Notice> pending = new ArrayList<>();
  private final List<Reader> readers = new ArrayList<>();

  /** Where in {@link #pending} the batch's current command begins. */
  private int commandStart;

  /** What the command before it has added. */
  private int previousStart;

  private int previousEnd;

  /** {@code movesEpoch}: see {@link #movesEpoch()}. */
  public EventBuffer(Mailboxes mailboxes, LongSupplier movesEpoch) {
    this.mailboxes = mailboxes;
    this.movesEpoch = movesEpoch;
  }

  /** One that nobody listens to. */
  public EventBuffer() {
    this(new Mailboxes(), () -> 0);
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

  /** Whether some client caches keys. */
  public boolean isTracked() {
    return !mailboxes.forInvalidations().isEmpty();
  }

  /** The key of this name has changed; see {@link Database} for names. */
  public void invalidate(byte[] name, int offset, int length) {
    if (isTracked() && Database.of(name, offset, length) != Database.SESSIONS) {
      Notice notice = new Notice.Invalidated(key(name, offset, length), 0, 0);
      if (pending.size() <= commandStart || !pending.getLast().equals(notice)) {
        pending.add(notice);
      }
    }
  }

  /** Any key may have changed. */
  public void invalidateAll() {
    if (isTracked()) {
      pending.add(new Notice.Flushed());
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

  /** Moves all to the mailboxes that want it; {@code now} is the log's time, ms. */
  public void post(long now) {
    for (int i = 0; i < pending.size(); i++) {
      Notice notice = pending.get(i);
      boolean isEvent = notice instanceof Notice.KeyEvent || notice instanceof Notice.PartEvents;
      mailboxes.post(notice, isEvent ? mailboxes.forEvents() : mailboxes.forInvalidations(), now);
    }
    pending.clear();
    commandStart = 0;
    previousStart = 0;
    previousEnd = 0;
  }
}
