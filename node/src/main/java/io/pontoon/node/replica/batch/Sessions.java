package io.pontoon.node.replica.batch;

import io.pontoon.common.command.wire.Outcome;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.store.index.DigestChain;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Makes each batch apply exactly once (Raft thesis 6.3): for each session the last sequence number
 * applied, and the replies that the router may not have received yet. Part of the replicated state:
 * it changes only when entries are applied, and is part of snapshots.
 *
 * <p>Bounds: sessions are forgotten by the {@link SessionLimits}; a session keeps replies of at
 * most {@link #REPLIES_MAX} batches, and all together keep {@link #REPLY_BYTES_MAX} bytes: above
 * that a write whose reply contains a value is refused, see {@link #room}. Short replies are still
 * accepted beyond that; at twice as much the longest unused sessions lose theirs. So do sessions
 * unused for {@link #REPLY_MILLIS}, whose router has given up waiting.
 */
public final class Sessions {
  /** A router has far fewer batches pending at one group. */
  static final int REPLIES_MAX = 4096;

  public static final long REPLY_BYTES_MAX = 32L << 20;

  /** Batches whose replies are kept for clients. */
  private static final int KEPT_MAX = 1_000;

  /** {@link #keeps} allows for so many new sessions, or for half the limit if that is less. */
  private static final int NEW_SESSIONS_EXPECTED = 64;

  /** Batches of one session that may be given up. */
  private static final int GIVEN_UP_MAX = 1_000;

  /**
   * What replies to reads may take beyond what they count for. Their lengths can differ between
   * replicas, so each replica decides for itself which of the long ones it keeps.
   */
  public static final long LONG_READS_MAX = 8L << 20;

  /** Twice the longest deadline that a router can be configured with. */
  static final long REPLY_MILLIS = 10 * 60_000;

  /** What a batch's replies take in a snapshot, besides themselves. */
  private static final int RECORDED = 8 + 3 * 4;

  /** The approximate heap of a session without its replies. */
  private static final int SESSION_BYTES = 400;

  /** The node's own limits, which apply to logs from before cluster version 9. */
  private final SessionLimits unlogged;

  /** Null until the log has brought limits. */
  private SessionLimits logged;

  /**
   * In order of last use, so that the first is the next to be forgotten. The order is that of the
   * log, the same on every replica.
   */
  private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * The index of an entry: every session that has been forgotten was opened by an entry up to it.
   */
  private long forgotten;

  /** What the replies of all sessions count for. */
  private long bytes;

  /** What the replies of all sessions take on this replica. */
  private long held;

  private long onHeap;

  /** Before this log time no session's replies are as old as {@link #REPLY_MILLIS}. */
  private long releaseAt;

  /** Replies that routers have, and clients may ask for; the oldest first. */
  private final ArrayDeque<Kept> kept = new ArrayDeque<>();

  private static final class Session {
    long lastSeq;
    long usedAt;
    long openedAt;

    /** A command of this session was redirected: later ones must not overtake it. */
    boolean redirected;

    final ArrayDeque<KeptReplies> replies = new ArrayDeque<>();

    /** Batches that will not be carried out: whoever asked for them was told so. */
    final TreeSet<Long> givenUp = new TreeSet<>();

    /** The last sequence number as encoded: with all bits inverted when {@code redirected}. */
    long writtenSeq() {
      return redirected ? ~lastSeq : lastSeq;
    }
  }

  /**
   * The replies of one batch, {@code count} times length and bytes.
   *
   * @param alike whether they are the same on all replicas, and so part of the digest
   * @param charge what they count for, the same on all replicas even where their lengths are not
   */
  public record Recorded(long seq, int count, boolean alike, int charge, byte[] replies) {}

  /** How many batches of all sessions will not be carried out. */
  private int givenUp;

  private record Kept(long session, KeptReplies recorded, long since) {}

  public Sessions(int max, long expiryMillis) {
    this.unlogged = new SessionLimits(max, expiryMillis);
  }

  /** The limits that the log has brought; null if it has none. */
  public SessionLimits loggedLimits() {
    return logged;
  }

  public void loggedLimits(SessionLimits limits) {
    logged = limits;
  }

  private SessionLimits limits() {
    return logged == null ? unlogged : logged;
  }

  public int size() {
    return sessions.size();
  }

  /** What the kept replies count for. */
  public long bytes() {
    return bytes;
  }

  /** The heap that sessions and their replies take on this replica, approximately. */
  public long heapBytes() {
    return onHeap + (long) SESSION_BYTES * sessions.size();
  }

  /** How many more bytes of replies may be kept. */
  public int room() {
    return (int) Math.max(0, REPLY_BYTES_MAX - bytes);
  }

  /** How many bytes of long replies to reads may still be kept on this replica. */
  public long longReadsRoom() {
    return LONG_READS_MAX + bytes - held;
  }

  private void count(KeptReplies recorded) {
    bytes += recorded.charge;
    held += recorded.length;
    onHeap += recorded.heapBytes();
  }

  private void discount(KeptReplies recorded) {
    bytes -= recorded.charge;
    held -= recorded.length;
    onHeap -= recorded.heapBytes();
    recorded.release();
  }

  /**
   * What to do with a batch: {@code OK} to apply it now; for one applied before, see {@link
   * #recorded}. The first batch of a forgotten session must not open the session again, or it would
   * be applied twice. That batch names the last entry that its router knew of before it sent
   * anything in this session: if all forgotten sessions had been opened by then, this one was never
   * opened before.
   *
   * @param acked of the first batch: the index of that entry
   */
  public Status check(long id, long seq, long acked) {
    Session session = sessions.get(id);
    if (session == null) {
      return seq == 1 && acked >= forgotten ? Status.OK : Status.NO_SESSION;
    }
    return seq <= session.lastSeq + 1 ? Status.OK : Status.GAP;
  }

  /**
   * Whether a session exists, and {@link #expire} keeps it for so many ms, or half the expiry time
   * if that is less, even if new sessions are opened meanwhile. It leaves the order of use
   * unchanged, because that is replicated.
   *
   * @param proposed the limits that the leader's next entry may bring
   */
  public boolean keeps(long id, long stamp, long millis, SessionLimits proposed) {
    long expiryMillis = Math.min(limits().expiryMillis(), proposed.expiryMillis());
    long until = stamp + Math.min(millis, expiryMillis / 2);
    int max = Math.min(limits().max(), proposed.max());
    int displaced = sessions.size() + Math.min(NEW_SESSIONS_EXPECTED, max / 2) - max;
    for (Map.Entry<Long, Session> oldest : sessions.entrySet()) {
      if (displaced-- <= 0 && oldest.getValue().usedAt + expiryMillis > until) {
        break;
      } else if (oldest.getKey() == id) {
        return false;
      }
    }
    return sessions.containsKey(id);
  }

  /**
   * The sequence number of the session's next batch, or 0 if that batch might not be executed. It
   * leaves the order of use unchanged, because that is replicated.
   */
  public long nextExecuted(long id) {
    for (Map.Entry<Long, Session> newest : sessions.sequencedEntrySet().reversed()) {
      if (newest.getKey() == id) {
        Session session = newest.getValue();
        boolean isRefused = session.redirected || session.givenUp.higher(session.lastSeq) != null;
        return isRefused ? 0 : session.lastSeq + 1;
      }
    }
    return 0;
  }

  /** Whether a command of this session was redirected; then all that follow are, too. */
  public boolean isRedirected(long id) {
    Session session = sessions.get(id);
    return session != null && session.redirected;
  }

  /** From now on all commands of this session are redirected. */
  public void redirect(long id) {
    sessions.get(id).redirected = true;
  }

  /** Whether this batch was applied before. */
  public boolean applied(long id, long seq) {
    Session session = sessions.get(id);
    return session != null && seq <= session.lastSeq;
  }

  /** The replies of a batch that was applied; null when they are no longer kept. */
  public Recorded recorded(long id, long seq) {
    Session session = sessions.get(id);
    if (session == null) {
      return null;
    }
    for (KeptReplies recorded : session.replies) {
      if (recorded.seq == seq) {
        return recorded.recorded();
      }
    }
    for (Kept each : kept) {
      if (each.session == id && each.recorded.seq == seq) {
        return each.recorded.recorded();
      }
    }
    return null;
  }

  /** Whether somebody was told that this batch, which comes now, will not be carried out. */
  public boolean isGivenUp(long id, long seq) {
    Session session = givenUp == 0 ? null : sessions.get(id);
    return session != null && session.givenUp.contains(seq);
  }

  /**
   * Whether a batch was carried out. If not it never will be; a session that nobody knows begins
   * with that.
   *
   * @param known see {@link #check}
   * @param stamp the log's time
   * @param index of the entry that asks
   */
  public Outcome ask(long id, long seq, long known, long stamp, long index) {
    Session session = sessions.get(id);
    if (session == null && known < forgotten) {
      return Outcome.FORGOTTEN;
    }
    if (session == null) {
      session = new Session();
      session.openedAt = index;
      session.usedAt = stamp;
      sessions.put(id, session);
    }
    if (seq > session.lastSeq
        && session.givenUp.size() < GIVEN_UP_MAX
        && session.givenUp.add(seq)) {
      givenUp++;
    }
    return session.givenUp.contains(seq)
        ? Outcome.NEVER
        : seq > session.lastSeq ? Outcome.OPEN : Outcome.DONE;
  }

  /** Clients may ask for the replies of this batch. */
  public void keep(long id, long seq, long stamp) {
    Session session = sessions.get(id);
    if (session == null) {
      return;
    }
    Iterator<KeptReplies> each = session.replies.iterator();
    while (each.hasNext()) {
      KeptReplies recorded = each.next();
      if (recorded.seq == seq) {
        each.remove();
        kept.add(new Kept(id, recorded, stamp));
        releaseAt = Math.min(releaseAt, stamp + REPLY_MILLIS);
      }
    }
    while (kept.size() > KEPT_MAX) {
      discount(kept.poll().recorded);
    }
  }

  /**
   * Keeps the replies of the batch just applied and forgets those that the router has received.
   *
   * @param stamp the log's time
   * @param index of the entry that contains the batch
   */
  public void record(long id, long acked, Recorded recorded, long stamp, long index) {
    Session session = sessions.get(id);
    if (session == null) {
      session = new Session();
      session.openedAt = index;
      sessions.put(id, session);
    }
    assert recorded.seq == session.lastSeq + 1
        : "sequence " + recorded.seq + " after " + session.lastSeq;
    session.lastSeq = recorded.seq;
    session.usedAt = stamp;
    session.replies.add(new KeptReplies(recorded));
    count(session.replies.getLast());
    long received = recorded.seq == 1 ? 0 : acked;
    while (!session.replies.isEmpty()
        && (session.replies.peek().seq <= received || session.replies.size() > REPLIES_MAX)) {
      discount(session.replies.poll());
    }
  }

  private void forgetReplies(Session session) {
    session.replies.forEach(this::discount);
    session.replies.clear();
  }

  /** Forgets replies that no router waits for any more, or that exceed the bounds. */
  private void release(long stamp) {
    if (stamp < releaseAt && bytes <= 2 * REPLY_BYTES_MAX) {
      return;
    }
    releaseAt = stamp + REPLY_MILLIS;
    while (!kept.isEmpty()
        && (kept.peek().since + REPLY_MILLIS <= stamp || bytes > 2 * REPLY_BYTES_MAX)) {
      discount(kept.poll().recorded);
    }
    if (!kept.isEmpty()) {
      releaseAt = Math.min(releaseAt, kept.peek().since + REPLY_MILLIS);
    }
    for (Session session : sessions.values()) {
      if (session.replies.isEmpty()) {
        continue;
      }
      if (session.usedAt + REPLY_MILLIS <= stamp || bytes > 2 * REPLY_BYTES_MAX) {
        forgetReplies(session);
      } else {
        releaseAt = Math.min(releaseAt, session.usedAt + REPLY_MILLIS);
      }
    }
  }

  /** Delays every expiry by so many ms of log time. */
  public void postpone(long millis) {
    sessions.values().forEach(session -> session.usedAt += millis);
    for (int left = kept.size(); left > 0; left--) {
      Kept first = kept.remove();
      kept.add(new Kept(first.session, first.recorded, first.since + millis));
    }
  }

  /** Forgets sessions that have expired or exceed the bound, as of the log's time. */
  public void expire(long stamp) {
    release(stamp);
    long expiryMillis = limits().expiryMillis();
    Iterator<Map.Entry<Long, Session>> oldest = sessions.entrySet().iterator();
    while (oldest.hasNext()) {
      Session session = oldest.next().getValue();
      if (session.usedAt + expiryMillis > stamp && sessions.size() <= limits().max()) {
        return;
      }
      forgetReplies(session);
      givenUp -= session.givenUp.size();
      oldest.remove();
      forgotten = Math.max(forgotten, session.openedAt);
    }
  }

  /** Adds everything that must be the same on all replicas to the digest, the replies last. */
  public void digest(DigestChain chain) {
    List<KeptReplies> replies = new ArrayList<>();
    chain.add(sessions.size()).add(forgotten);
    for (Map.Entry<Long, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      chain.add(entry.getKey()).add(session.writtenSeq()).add(session.usedAt).add(session.openedAt);
      session.givenUp.forEach(chain::add);
      for (KeptReplies recorded : session.replies) {
        digest(recorded, chain, replies);
      }
    }
    for (Kept each : kept) {
      chain.add(each.session).add(each.since);
      digest(each.recorded, chain, replies);
    }
    replies.forEach(each -> chain.add(each.bytes()));
  }

  private static void digest(KeptReplies recorded, DigestChain chain, List<KeptReplies> replies) {
    chain.add(recorded.seq).add(recorded.count).add(recorded.charge);
    if (recorded.alike) {
      replies.add(recorded);
    }
  }

  /** Encodes all sessions for a snapshot. */
  public byte[] write() {
    long size = 4 + 8 + 4;
    for (Session session : sessions.values()) {
      size += 4 * 8 + 4 + 4 + 8 * session.givenUp.size();
      for (KeptReplies recorded : session.replies) {
        size += RECORDED + recorded.length;
      }
    }
    for (Kept each : kept) {
      size += 2 * 8 + RECORDED + each.recorded.length;
    }
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size));
    out.putLong(forgotten).putInt(sessions.size());
    for (Map.Entry<Long, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      out.putLong(entry.getKey())
          .putLong(session.writtenSeq())
          .putLong(session.usedAt)
          .putLong(session.openedAt)
          .putInt(session.replies.size());
      for (KeptReplies recorded : session.replies) {
        write(recorded, out);
      }
      out.putInt(session.givenUp.size());
      session.givenUp.forEach(out::putLong);
    }
    out.putInt(kept.size());
    for (Kept each : kept) {
      out.putLong(each.session).putLong(each.since);
      write(each.recorded, out);
    }
    return out.array();
  }

  private static void write(KeptReplies recorded, ByteBuffer out) {
    out.putLong(recorded.seq)
        .putInt(recorded.alike ? recorded.count : ~recorded.count)
        .putInt(recorded.charge)
        .putInt(recorded.length)
        .put(recorded.bytes());
  }

  private static KeptReplies readRecorded(ByteBuffer in) {
    long number = in.getLong();
    int count = in.getInt();
    boolean alike = count >= 0;
    int charge = in.getInt();
    byte[] replies = new byte[in.getInt()];
    in.get(replies);
    return new KeptReplies(new Recorded(number, alike ? count : ~count, alike, charge, replies));
  }

  /** Forgets all sessions, and frees their replies. */
  public void clear() {
    sessions.values().forEach(this::forgetReplies);
    kept.forEach(each -> discount(each.recorded));
    sessions.clear();
    kept.clear();
    givenUp = 0;
    releaseAt = 0;
  }

  /** Replaces all sessions by those that {@link #write} encoded. */
  public void read(ByteBuffer in) {
    clear();
    forgotten = in.getLong();
    for (int left = in.getInt(); left > 0; left--) {
      long id = in.getLong();
      Session session = new Session();
      long seq = in.getLong();
      session.redirected = seq < 0;
      session.lastSeq = session.redirected ? ~seq : seq;
      session.usedAt = in.getLong();
      session.openedAt = in.getLong();
      for (int replies = in.getInt(); replies > 0; replies--) {
        KeptReplies recorded = readRecorded(in);
        session.replies.add(recorded);
        count(recorded);
      }
      for (int batches = in.getInt(); batches > 0; batches--) {
        session.givenUp.add(in.getLong());
        givenUp++;
      }
      sessions.put(id, session);
    }
    for (int left = in.getInt(); left > 0; left--) {
      long id = in.getLong();
      long since = in.getLong();
      kept.add(new Kept(id, readRecorded(in), since));
      count(kept.getLast().recorded);
    }
  }
}
