package io.pontoon.node.legacy;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The first format's router sessions, as far as they decide whether a logged batch was applied. */
@NullMarked
final class LegacySessions {
  /** One router's session with the group. */
  static final class Session {
    private long lastSeq;
    private long usedAt;
    private long openedAt;

    /**
     * Whether a write was redirected, after which all later commands of the session were redirected
     * too.
     */
    boolean redirected;
  }

  private final int max;
  private final long expiryMillis;

  /** The sessions in access order, which decides the next one to evict. */
  private final Map<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

  /** The highest log index at which any evicted session was opened. */
  private long forgotten;

  LegacySessions(int max, long expiryMillis) {
    this.max = max;
    this.expiryMillis = expiryMillis;
  }

  /** Records a batch. Returns its session, or null if it is a duplicate or out of order. */
  @Nullable Session admit(LegacyEntry.Section batch, long stamp, long index) {
    Session session = sessions.get(batch.session());
    if (session == null && batch.seq() == 1 && batch.acked() >= forgotten) {
      session = new Session();
      session.openedAt = index;
      sessions.put(batch.session(), session);
    }
    if (session == null || batch.seq() != session.lastSeq + 1) {
      return null;
    }
    session.lastSeq = batch.seq();
    session.usedAt = stamp;
    return session;
  }

  void expire(long stamp) {
    Iterator<Session> oldest = sessions.values().iterator();
    while (oldest.hasNext()) {
      Session session = oldest.next();
      if (session.usedAt + expiryMillis > stamp && sessions.size() <= max) {
        return;
      }
      oldest.remove();
      forgotten = Math.max(forgotten, session.openedAt);
    }
  }

  /** Reads the end of a snapshot's header. */
  void read(ByteBuffer in) {
    for (int left = in.getInt(); left > 0; left--) {
      Session session = new Session();
      sessions.put(in.getLong(), session);
      long seq = in.getLong();
      session.redirected = seq < 0;
      session.lastSeq = seq < 0 ? ~seq : seq;
      session.usedAt = in.getLong();
      for (int replies = in.getInt(); replies > 0; replies--) {
        in.position(in.position() + Long.BYTES + Integer.BYTES); // sequence number and count
        LegacyEntry.sized(in);
      }
    }
    forgotten = in.getLong();
    for (Session session : sessions.values()) {
      session.openedAt = in.getLong();
    }
  }
}
