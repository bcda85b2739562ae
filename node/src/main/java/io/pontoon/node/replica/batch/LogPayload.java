package io.pontoon.node.replica.batch;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.migration.RuleStep;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The payload of a {@code COMMANDS} entry. It contains everything besides the state that apply may
 * depend on: the leader's time and one random seed.
 *
 * <pre>
 *   version 1 | flags 1 | stamp 8 (ms since 1970) | seed 8 | sections | with UNIX_AHEAD: ms 8
 *
 *   section BATCH: 1 | session 8 | seq 8 | acked 8 | epoch 8 (of the map it was sent by) | count 4 | length 4 | commands
 *   section SWEEP: 2 | count 4 | length 4 | keys, each varint length and bytes
 *   section MAP:   3 | length 4 | ClusterMap bytes
 *   section CHECKSUM: 4: each replica takes the checksum of the state after this entry
 *   section SLOT:  5 | length 4 | SlotChange
 *   section MAP_PATCH: 6 | length 4 | MapPatch
 *   section ROUTERS: 7 | length 4 | router loops that the leader cannot reach any more or can again, each id 8 | 1: cannot; or granted pops
 *   section EVICTION: 8 | as SWEEP: keys to remove whether they expire or not
 *   section TRANSACTION: 9 | length 4 | TransactionEnd
 *   section SETTINGS: 10 | length 4 | ClusterSettings
 *   section DROPPED_MAILBOX: 11 | length 4 | id 8
 *   section RULES: 12 | length 4 | RuleStep
 *   section SIZES: 20 | length 4 | SizeLimits
 *   section CONVERTED: 21 | length 4 | see ConvertedEntry
 *   section ALLOWANCE: 22 | length 4 | Allowance, for the rest of this entry
 *   section OUTAGE: 23 | length 4 | ms 8: how much of the time since the previous entry a leader was serving
 *   section SESSION_LIMITS: 24 | length 4 | SessionLimits
 *   section VOLATILE_EVICTION: 25 | as EVICTION: keys to remove if they still have a TTL
 * </pre>
 *
 * The format is durable. Numbers are big-endian.
 */
public final class LogPayload {
  static final int HEADER = 18;
  static final int BATCH_HEADER = 1 + 4 * 8 + 4 + 4;

  public static final byte BATCH = 1;
  public static final byte SWEEP = 2;
  public static final byte MAP = 3;
  public static final byte CHECKSUM = 4;
  public static final byte SLOT = 5;
  public static final byte MAP_PATCH = 6;
  public static final byte ROUTERS = 7;
  public static final byte EVICTION = 8;
  public static final byte TRANSACTION = 9;
  public static final byte SETTINGS = 10;
  public static final byte DROPPED_MAILBOX = 11;
  public static final byte RULES = 12;
  public static final byte SIZES = 20;
  public static final byte CONVERTED = 21;
  public static final byte ALLOWANCE = 22;
  public static final byte OUTAGE = 23;
  public static final byte SESSION_LIMITS = 24;

  /** A {@link Reader} shows it as an {@link #EVICTION} that {@link Reader#sparesLasting}. */
  private static final byte VOLATILE_EVICTION = 25;

  /**
   * The leader was above its memory bound: every replica alike replies {@code -OOM} to commands
   * that may use more memory.
   */
  static final byte OVER_MEMORY = 1;

  /** The sections are followed by how far Unix time is ahead of the timestamp. */
  private static final byte UNIX_AHEAD = 2;

  /** The entry was proposed at cluster version 6 or later, so every replica knows that syntax. */
  private static final byte EXTENDED_COMMANDS = 4;

  /** The entry was proposed at cluster version 8 or later. */
  private static final byte STABLE_WAITS = 8;

  /** The entry was proposed at cluster version 9 or later. */
  private static final byte VERSION_9 = 16;

  /** The entry was proposed at cluster version 10 or later. */
  private static final byte VERSION_10 = 32;

  /** The entry was proposed at cluster version 11 or later. */
  private static final byte VERSION_11 = 64;

  private static final byte VERSION = 1;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private LogPayload() {}

  /** The timestamp of a payload. */
  public static long stamp(byte[] payload) {
    return (long) LONG.get(payload, 2);
  }

  /** A payload's sections and commands that precede the command at {@code offset}. */
  public static byte[] before(byte[] payload, int offset) {
    Reader reader = new Reader();
    reader.reset(payload);
    do {
      if (!reader.next()) {
        throw new IllegalArgumentException("a log entry has no command at " + offset);
      }
    } while (reader.end <= offset);
    int count = 0;
    Args args = new Args();
    for (int at = reader.start; at < offset; count++) {
      at = CommandCodec.readArgs(payload, at, reader.end, args);
    }
    int trailer = payload.length - reader.last;
    byte[] prefix = Arrays.copyOf(payload, offset + trailer);
    System.arraycopy(payload, reader.last, prefix, offset, trailer);
    INT.set(prefix, reader.start - 2 * Integer.BYTES, count);
    INT.set(prefix, reader.start - Integer.BYTES, offset - reader.start);
    return prefix;
  }

  /** Builds a payload section by section; owned by one replica and reused for each entry. */
  public static final class Builder {
    private static final int FIRST_BYTES = 512;
    private byte[] buffer = new byte[FIRST_BYTES];
    private int length = HEADER;
    private int sections;
    private long unixAhead;
    private byte versionFlags;

    public boolean isEmpty() {
      return sections == 0;
    }

    public int sections() {
      return sections;
    }

    public int length() {
      return length;
    }

    public byte[] array() {
      return buffer;
    }

    /** Copies a batch out of the frame; returns where its commands begin in {@link #array}. */
    public int addBatch(
        long session, long seq, long acked, long epoch, int count, int bytes, ByteBuf commands) {
      int at = beginBatch(session, seq, acked, epoch, count, bytes);
      commands.readBytes(buffer, at, bytes);
      return at;
    }

    /** Adds reads, which belong to no session. */
    public void addReads(long epoch, EncodedCommands commands) {
      int at = beginBatch(0, 0, 0, epoch, commands.count(), commands.length());
      System.arraycopy(commands.bytes(), commands.from(), buffer, at, commands.length());
    }

    private int beginBatch(long session, long seq, long acked, long epoch, int count, int bytes) {
      reserve(Math.addExact(BATCH_HEADER, bytes));
      buffer[length] = BATCH;
      LONG.set(buffer, length + 1, session);
      LONG.set(buffer, length + 9, seq);
      LONG.set(buffer, length + 17, acked);
      LONG.set(buffer, length + 25, epoch);
      INT.set(buffer, length + 33, count);
      INT.set(buffer, length + 37, bytes);
      int at = length + BATCH_HEADER;
      length = at + bytes;
      sections++;
      return at;
    }

    public void addSweep(int count, byte[] keys, int bytes) {
      addKeys(SWEEP, count, keys, bytes);
    }

    public void addEviction(int count, byte[] keys, int bytes) {
      addKeys(EVICTION, count, keys, bytes);
    }

    /** Adds keys that a volatile policy has chosen. Older versions evict them in any case. */
    public void addVolatileEviction(int count, byte[] keys, int bytes) {
      addKeys((versionFlags & VERSION_9) != 0 ? VOLATILE_EVICTION : EVICTION, count, keys, bytes);
    }

    private void addKeys(byte kind, int count, byte[] keys, int bytes) {
      reserve(9 + bytes);
      buffer[length] = kind;
      INT.set(buffer, length + 1, count);
      INT.set(buffer, length + 5, bytes);
      System.arraycopy(keys, 0, buffer, length + 9, bytes);
      length += 9 + bytes;
      sections++;
    }

    public void addMap(byte[] map) {
      addBytes(MAP, map);
    }

    /** Adds a patch that makes the next map from the current one, when only slots have moved. */
    public void addMapPatch(byte[] patch) {
      addBytes(MAP_PATCH, patch);
    }

    /** Adds an encoded {@code SlotChange}. */
    public void addSlot(byte[] change) {
      addBytes(SLOT, change);
    }

    void addConverted(byte[] section) {
      addBytes(CONVERTED, section);
    }

    /** Adds router loops that can be reached, or not any more. */
    public void addRouters(byte[] changes) {
      addBytes(ROUTERS, changes);
    }

    /** Adds an encoded {@link TransactionEnd}. */
    public void addTransaction(byte[] end) {
      addBytes(TRANSACTION, end);
    }

    public void addSettings(ClusterSettings settings) {
      addBytes(SETTINGS, MessageCodec.encode(settings));
    }

    public void addSizes(SizeLimits sizes) {
      addBytes(SIZES, sizes.encode());
    }

    public void addSessionLimits(SessionLimits limits) {
      addBytes(SESSION_LIMITS, limits.encode());
    }

    public void addAllowance(Allowance allowance) {
      addBytes(ALLOWANCE, allowance.encode());
    }

    /** Says that a leader was serving for only so many ms since the previous entry. */
    public void addOutage(long servedMillis) {
      addBytes(OUTAGE, ByteBuffer.allocate(Long.BYTES).putLong(servedMillis).array());
    }

    public void addRules(RuleStep step) {
      addBytes(RULES, step.encode());
    }

    /** Adds the mailbox of a router loop that is gone. */
    void addDroppedMailbox(long id) {
      addBytes(DROPPED_MAILBOX, ByteBuffer.allocate(Long.BYTES).putLong(id).array());
    }

    private void addBytes(byte kind, byte[] bytes) {
      reserve(5 + bytes.length);
      buffer[length] = kind;
      INT.set(buffer, length + 1, bytes.length);
      System.arraycopy(bytes, 0, buffer, length + 5, bytes.length);
      length += 5 + bytes.length;
      sections++;
    }

    public void addChecksum() {
      reserve(1);
      buffer[length++] = CHECKSUM;
      sections++;
    }

    /** Returns the finished payload and resets the builder. */
    public byte[] take(boolean overMemory, long stamp, long seed) {
      buffer[0] = VERSION;
      buffer[1] = (byte) (versionFlags | (overMemory ? OVER_MEMORY : 0));
      if (unixAhead != 0) {
        reserve(8);
        buffer[1] |= UNIX_AHEAD;
        LONG.set(buffer, length, unixAhead);
        length += 8;
      }
      LONG.set(buffer, 2, stamp);
      LONG.set(buffer, 10, seed);
      // One large command has made the buffer exactly as long as its entry: no copy is needed.
      byte[] payload = buffer.length == length ? buffer : Arrays.copyOf(buffer, length);
      if (payload == buffer) {
        buffer = new byte[FIRST_BYTES];
      }
      clear();
      return payload;
    }

    /** Appends the sections of {@code next}; returns itself. */
    public Builder followedBy(Builder next) {
      int more = next.length - HEADER;
      reserve(more);
      System.arraycopy(next.buffer, HEADER, buffer, length, more);
      length += more;
      sections += next.sections;
      next.clear();
      return this;
    }

    /** Sets how far Unix time is ahead of the timestamp, ms. */
    public void unixAhead(long millis) {
      unixAhead = millis;
    }

    /** Sets the cluster version whose rules apply to the following entries. */
    public void clusterVersion(int version) {
      versionFlags =
          (byte)
              ((version >= ClusterVersion.EXTENDED_COMMANDS ? EXTENDED_COMMANDS : 0)
                  | (version >= ClusterVersion.STABLE_WAITS ? STABLE_WAITS : 0)
                  | (version >= ClusterVersion.LOGGED_SESSION_LIMITS ? VERSION_9 : 0)
                  | (version >= ClusterVersion.UNIQUE_PAGE_IDS ? VERSION_10 : 0)
                  | (version >= ClusterVersion.STREAM_NODE_BYTES ? VERSION_11 : 0));
    }

    /** Removes the section just added, which began at {@code begin}. */
    public void undo(int begin) {
      length = begin;
      sections--;
    }

    public void clear() {
      length = HEADER;
      unixAhead = 0;
      sections = 0;
      if (buffer.length > 1 << 20) {
        buffer = new byte[FIRST_BYTES];
      }
    }

    /** By how many bytes the buffer has grown. */
    public int grownBytes() {
      return buffer.length - FIRST_BYTES;
    }

    /** Frees the unused part of the buffer. A leader may add a section before every such call. */
    public void shrink() {
      int needed = Math.max(FIRST_BYTES, length);
      if (isEmpty() ? buffer.length > needed : buffer.length / 2 > needed) {
        buffer = Arrays.copyOf(buffer, needed);
      }
    }

    private void reserve(int more) {
      int wanted = Math.addExact(length, more);
      if (wanted > buffer.length) {
        buffer =
            Arrays.copyOf(
                buffer,
                (int) Math.min(Math.max(wanted, buffer.length * 2L), Integer.MAX_VALUE - 16));
      }
    }
  }

  /** Iterates over the sections of a payload. The fields are those of the current section. */
  public static final class Reader {
    private byte[] payload;
    private int at;

    /** Where the sections end. */
    private int last;

    private byte kind;
    private long session;
    private long seq;
    private long acked;
    private long epoch;
    private int count;
    private int start;
    private int end;

    /**
     * @throws IllegalStateException when the payload is of a version that this build does not know
     */
    public void reset(byte[] payload) {
      if (payload.length < HEADER || payload[0] != VERSION) {
        throw new IllegalStateException(
            "a log entry of a version that this build does not support");
      }
      this.payload = payload;
      this.at = HEADER;
      this.last = (payload[1] & UNIX_AHEAD) == 0 ? payload.length : payload.length - 8;
    }

    /** Iterates over the sections gathered so far. Only the sections can be read. */
    public void reset(Builder gathered) {
      payload = gathered.buffer;
      at = HEADER;
      last = gathered.length;
    }

    /** Drops the payload, which an idle group would otherwise keep outside the node's budget. */
    public void forget() {
      payload = null;
    }

    /** The cluster version whose rules apply. Version 7 has the rules of 6, and reads as 6. */
    public int clusterVersion() {
      if ((payload[1] & VERSION_11) != 0) {
        return ClusterVersion.STREAM_NODE_BYTES;
      } else if ((payload[1] & VERSION_10) != 0) {
        return ClusterVersion.UNIQUE_PAGE_IDS;
      } else if ((payload[1] & VERSION_9) != 0) {
        return ClusterVersion.LOGGED_SESSION_LIMITS;
      } else if ((payload[1] & STABLE_WAITS) != 0) {
        return ClusterVersion.STABLE_WAITS;
      }
      return (payload[1] & EXTENDED_COMMANDS) != 0
          ? ClusterVersion.EXTENDED_COMMANDS
          : ClusterVersion.FLOOR;
    }

    public boolean overMemory() {
      return (payload[1] & OVER_MEMORY) != 0;
    }

    public long stamp() {
      return LogPayload.stamp(payload);
    }

    /** How far Unix time was ahead of the timestamp, ms. */
    public long unixAhead() {
      return last == payload.length ? 0 : (long) LONG.get(payload, last);
    }

    public long seed() {
      return (long) LONG.get(payload, 10);
    }

    public boolean next() {
      if (at == last) {
        return false;
      }
      kind = payload[at];
      switch (kind) {
        case BATCH -> batch();
        case SWEEP, EVICTION, VOLATILE_EVICTION -> {
          count = (int) INT.get(payload, at + 1);
          start = at + 9;
          end = start + (int) INT.get(payload, at + 5);
        }
        case MAP,
            MAP_PATCH,
            SLOT,
            ROUTERS,
            TRANSACTION,
            SETTINGS,
            DROPPED_MAILBOX,
            RULES,
            SIZES,
            ALLOWANCE,
            OUTAGE,
            SESSION_LIMITS,
            CONVERTED -> {
          start = at + 5;
          end = start + (int) INT.get(payload, at + 1);
        }
        case CHECKSUM -> {
          start = at + 1;
          end = start;
        }
        default ->
            throw new IllegalStateException("a log entry with a section of unknown kind " + kind);
      }
      at = end;
      return true;
    }

    private void batch() {
      session = (long) LONG.get(payload, at + 1);
      seq = (long) LONG.get(payload, at + 9);
      acked = (long) LONG.get(payload, at + 17);
      epoch = (long) LONG.get(payload, at + 25);
      count = (int) INT.get(payload, at + 33);
      start = at + BATCH_HEADER;
      end = start + (int) INT.get(payload, at + 37);
    }

    public byte kind() {
      return kind == VOLATILE_EVICTION ? EVICTION : kind;
    }

    /** Whether an eviction spares the keys that have no TTL by now. */
    public boolean sparesLasting() {
      return kind == VOLATILE_EVICTION;
    }

    /** The epoch of the map by which a batch was sent. */
    public long epoch() {
      return epoch & ClientBatch.EPOCH_MASK;
    }

    /** The stamp of the standby's run for which a batch was sent; 0 for none. */
    public long standbyStamp() {
      return epoch >>> ClientBatch.STAMP_SHIFT;
    }

    public long session() {
      return session;
    }

    public long seq() {
      return seq;
    }

    public long acked() {
      return acked;
    }

    public int count() {
      return count;
    }

    /** The commands of a batch. */
    public EncodedCommands commands() {
      return new EncodedCommands(payload, start, end, count);
    }

    /** The section's content, in place. */
    public ByteBuffer content() {
      return ByteBuffer.wrap(payload, start, end - start);
    }

    /** The offset in the payload where the section's content begins. */
    public int start() {
      return start;
    }

    /** The offset where it ends. */
    public int end() {
      return end;
    }
  }
}
