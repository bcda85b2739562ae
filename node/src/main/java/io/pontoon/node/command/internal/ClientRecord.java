package io.pontoon.node.command.internal;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;

import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;

/**
 * The session of a client that numbers its writes, as a key holds it: a hash with the latest
 * replies by number, and a field that tells which connection has it and what there is. Bounded in
 * replies and bytes; it expires when nobody has used it for an hour.
 *
 * <p>Good until the next change that is not made through it.
 */
final class ClientRecord {
  /** Replies to so many of the latest numbers are kept. */
  static final int REPLIES_MAX = 1_000;

  /** All of them together. */
  static final int BYTES_MAX = 1 << 20;

  /** A longer reply is not kept, only that the write was carried out. */
  static final int REPLY_MAX = 256 << 10;

  static final long EXPIRES_MILLIS = 3_600_000;

  /** So often at the most its expiry is written anew. */
  private static final long RENEWED_MILLIS = 60_000;

  private static final byte[] HEAD = {};
  private static final int HEAD_BYTES = 4 * Long.BYTES;

  /** What stands before a reply: the digest of its command, and one of these. */
  private static final int REPLY_HEAD = Long.BYTES + 1;

  private static final byte RESP2 = 2;
  private static final byte RESP3 = 3;
  private static final byte NOT_KEPT = 0;

  private final Execution x;
  private final int key;
  private long hash;
  private long connection;

  /** Of lower numbers nothing is known. */
  private long first;

  private long last;
  private long bytes;

  /** What was found last by {@link #knows}. */
  private byte[] known;

  private ClientRecord(Execution x, int key, long hash) {
    this.x = x;
    this.key = key;
    this.hash = hash;
  }

  /** The session that argument {@code key} names; null when there is none. */
  static ClientRecord find(Execution x, int key) {
    long hash = x.keyspace.find(x.args.array(), x.args.offset(key), x.args.length(key), x.now);
    ClientRecord found = new ClientRecord(x, key, hash);
    boolean isHash = hash != ABSENT && x.keyspace.type(hash) == ValueType.HASH;
    byte[] written = isHash ? found.field(HEAD) : null;
    if (written == null || written.length != HEAD_BYTES) {
      return null;
    }
    ByteBuffer head = ByteBuffer.wrap(written);
    found.connection = head.getLong();
    found.first = head.getLong();
    found.last = head.getLong();
    found.bytes = head.getLong();
    return found;
  }

  /** A new one, of which nothing is known before number 1. */
  static ClientRecord create(Execution x, int key) {
    ClientRecord created = new ClientRecord(x, key, ABSENT);
    created.begin(1);
    return created;
  }

  private Hashes hashes() {
    return x.keyspace.hashes();
  }

  /** It is empty, and its numbers begin here. */
  private void begin(long number) {
    x.keyspace.remove(x.args.array(), x.args.offset(key), x.args.length(key));
    hash = hashes().create(x.args.array(), x.args.offset(key), x.args.length(key));
    first = number;
    bytes = 0;
  }

  private byte[] field(byte[] name) {
    if (!hashes().find(hash, name, 0, name.length)) {
      return null;
    }
    byte[] value = new byte[hashes().valueLength()];
    hashes().readValue(value, 0);
    return value;
  }

  private void put(byte[] name, byte[] value) {
    hash = hashes().put(hash, name, 0, name.length, value, 0, value.length, x.seed);
  }

  private static byte[] name(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private void writeHead() {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    put(HEAD, head.putLong(connection).putLong(first).putLong(last).putLong(bytes).array());
    long expireAt = x.keyspace.expiry().expireAt(hash);
    if (expireAt == NO_EXPIRY || expireAt - x.now <= EXPIRES_MILLIS - RENEWED_MILLIS) {
      hash = x.keyspace.expiry().setExpireAt(hash, x.now + EXPIRES_MILLIS);
    }
  }

  long connection() {
    return connection;
  }

  long first() {
    return first;
  }

  /** Of all replies, about. */
  long bytes() {
    return bytes + (last - first + 1) * 2 * Long.BYTES;
  }

  /** Another connection has the session from now on. */
  void take(long by) {
    connection = by;
    writeHead();
  }

  /** Whether the write with this number was carried out. */
  boolean knows(long number) {
    known = field(name(number));
    return known != null;
  }

  /** Of the command that {@link #knows} has found. */
  long digest() {
    return ByteBuffer.wrap(known).getLong();
  }

  /** Answers what the write was answered that {@link #knows} has found. */
  void replyKnown() {
    byte protocol = known[Long.BYTES];
    if (protocol == NOT_KEPT) {
      x.reply.error("ERR the write was executed before; its reply was not kept");
    } else if (protocol != (x.reply.resp3() ? RESP3 : RESP2)) {
      x.reply.error("ERR the write was executed before, and answered in RESP" + protocol);
    } else {
      x.reply.raw(known, REPLY_HEAD, known.length - REPLY_HEAD);
    }
  }

  /** Answers the last number, and of those from {@code from} on each with what is kept of it. */
  void reply(long from) {
    int begin = x.reply.length();
    int count = 1;
    for (long number = Math.max(from, first); number <= last; number++) {
      if (knows(number)) {
        x.reply.bulk(name(number));
        x.reply.bulk(known);
        count += 2;
      }
    }
    int end = x.reply.length();
    x.reply.array(count);
    x.reply.integer(last);
    x.reply.bringForward(end, begin);
  }

  /** Remembers a write, and forgets the oldest; {@code length} -1: its reply cannot be kept. */
  void keep(WriteNumber write, byte[] reply, int offset, int length) {
    boolean kept = length >= 0 && length <= REPLY_MAX;
    ByteBuffer value = ByteBuffer.allocate(REPLY_HEAD + (kept ? length : 0));
    value.putLong(write.digest());
    value.put(!kept ? NOT_KEPT : x.reply.resp3() ? RESP3 : RESP2);
    if (kept) {
      value.put(reply, offset, length);
    }
    if (write.number() - last >= REPLIES_MAX) {
      begin(write.number());
    }
    put(name(write.number()), value.array());
    bytes += value.capacity();
    last = Math.max(last, write.number());
    while (last - first >= REPLIES_MAX || bytes > BYTES_MAX) {
      forgetFirst();
    }
    writeHead();
  }

  private void forgetFirst() {
    byte[] name = name(first++);
    if (hashes().find(hash, name, 0, name.length)) {
      bytes -= hashes().valueLength();
      hash = hashes().remove(hash, name, 0, name.length);
    }
  }
}
