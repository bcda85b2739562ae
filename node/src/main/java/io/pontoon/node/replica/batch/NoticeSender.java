package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.message.Notice;
import io.pontoon.common.message.NoticeBatch;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.message.Mailbox;
import io.pontoon.node.message.Mailboxes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends new notices to the router loops that read their mailboxes at this replica, while it leads,
 * and proposes to drop the mailboxes of loops that are gone. Not replicated: each loop tells a new
 * leader its position, and repeats that every second.
 */
public final class NoticeSender {
  /**
   * For so long a loop may be silent whose connection has broken, ms; mostly its router is dead.
   */
  private static final long BROKEN_MILLIS = 5_000;

  /** For so long any other loop may be silent, ms. */
  private static final long SILENT_MILLIS = 30_000;

  /** More time between two ticks is this replica's own absence, and not held against a loop. */
  private static final long TICK_MILLIS_MAX = 1_000;

  private static final int BATCH_BYTES = 1 << 20;

  private static final class Reader {
    /** Null while the loop has not asked this leader. */
    BatchOrigin origin;

    long sent;
    long silentMillis;

    boolean isConnected() {
      return origin != null && origin.sink().isOpen() && origin.position().leads();
    }

    boolean isGone() {
      return silentMillis
          > (origin != null && !origin.sink().isOpen() ? BROKEN_MILLIS : SILENT_MILLIS);
    }
  }

  private final EventBuffer events;
  private final Mailboxes mailboxes;
  private final Map<Long, Reader> readers = new LinkedHashMap<>();
  private final ByteWriter bytes = new ByteWriter(64);
  private long posted;
  private long tickedAt;

  public NoticeSender(EventBuffer events) {
    this.events = events;
    this.mailboxes = events.mailboxes();
  }

  /**
   * Sends what is new. Called before a batch is replied to, so that notices are not behind the
   * replies to the commands that caused them.
   *
   * @param origin of that batch; null when there is none
   */
  public void send(BatchOrigin origin) {
    if (!events.readers().isEmpty()) {
      if (origin != null) {
        events.readers().forEach(asked -> heard(asked, origin));
      }
      events.readers().clear();
    }
    if (posted != mailboxes.posted()) {
      posted = mailboxes.posted();
      readers.forEach(this::sendNew);
    }
    if (!events.misses().isEmpty()) {
      sendMisses();
    }
  }

  /** A loop that is not heard gets none: nothing else bounds what waits for it. */
  private void sendMisses() {
    List<byte[]> misses = events.misses().stream().map(Notice::encode).toList();
    events.misses().clear();
    for (Mailbox mailbox : mailboxes.forEvents()) {
      Reader reader = readers.get(mailbox.id());
      if (reader != null && reader.isConnected() && reader.silentMillis < BROKEN_MILLIS) {
        write(new NoticeBatch(mailbox.id(), NoticeBatch.UNNUMBERED, misses), reader);
      }
    }
  }

  private void heard(EventBuffer.Reader asked, BatchOrigin origin) {
    Reader reader = readers.computeIfAbsent(asked.mailbox(), id -> new Reader());
    boolean continues =
        !asked.again() && reader.origin != null && reader.origin.sink() == origin.sink();
    reader.sent = continues ? Math.max(reader.sent, asked.position()) : asked.position();
    reader.origin = origin;
    reader.silentMillis = 0;
    sendNew(asked.mailbox(), reader);
  }

  private void sendNew(long id, Reader reader) {
    Mailbox mailbox = mailboxes.find(id);
    if (mailbox == null || reader.sent >= mailbox.end() || !reader.isConnected()) {
      return;
    }
    List<byte[]> notices = mailbox.from(reader.sent);
    long position = mailbox.end() - notices.size();
    for (int first = 0, end = 0; first < notices.size(); first = end) {
      for (long size = 0; end < notices.size() && size < BATCH_BYTES; end++) {
        size += notices.get(end).length;
      }
      write(new NoticeBatch(id, position + first, notices.subList(first, end)), reader);
    }
    reader.sent = mailbox.end();
  }

  private void write(NoticeBatch batch, Reader to) {
    batch.write(bytes);
    to.origin.notices(bytes);
    bytes.clear();
  }

  /** Whether {@link #tick} has any loop to look after. */
  public boolean isDue() {
    return !mailboxes.all().isEmpty();
  }

  /** At a leader; {@code now} is the log's time, ms. */
  public void tick(long now, LogPayload.Builder next) {
    long passed = Math.clamp(now - tickedAt, 0, TICK_MILLIS_MAX);
    tickedAt = now;
    readers.values().forEach(reader -> reader.silentMillis += passed);
    for (Mailbox mailbox : mailboxes.all()) {
      if (readers.computeIfAbsent(mailbox.id(), id -> new Reader()).isGone()) {
        next.addDroppedMailbox(mailbox.id());
      }
    }
    readers.values().removeIf(Reader::isGone);
  }

  public int grownBytes() {
    return bytes.grownBytes();
  }

  public void shrink() {
    bytes.shrink();
  }
}
