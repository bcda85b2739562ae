package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a leader to reserve keys in its memory until a given batch has been applied. It travels as
 * the payload of a {@link ClientBatch}: session (8 bytes), sequence number (8), whether the group
 * must know the session (1), then each key's slot (2) and access (4, see {@code KeyHashes}).
 * Without keys it cancels the session's reservation and gets no reply. From cluster version 11 on,
 * the third bit of the header's last byte keeps the session's reservations for earlier batches,
 * which a request otherwise replaces.
 *
 * <p>From cluster version 10 on, the run's commands that may reach linked keys can follow the keys,
 * with their length (4) and number (4) at the end. The second bit of the header's last byte marks
 * their presence. The highest bit of a key's slot says that the request includes all such commands
 * on that key. From version 11 on, the next bit marks a {@linkplain #isLaterPush later push}.
 *
 * <p>The reply with status OK lists the accesses that were not reserved, four bytes each. For keys
 * whose slot has the highest bit set, a 0 before the access says that a command would reach a
 * linked key.
 */
@NullMarked
public final class ReserveRequest {
  private static final int HEADER = 2 * Long.BYTES + 1;
  private static final int KEY = Short.BYTES + Integer.BYTES;

  private static final int FLAGS = 2 * Long.BYTES;
  private static final int SESSION_IS_OPEN = 1;
  private static final int HAS_COMMANDS = 2;
  private static final int KEEPS_EARLIER = 4;
  private static final int NAMES_COMMANDS = 0x8000;
  private static final int LATER_PUSH = 0x4000;
  private static final int TRAILER = 2 * Integer.BYTES;

  private ByteBuffer bytes;
  private int keys;

  /** The encoded commands that have been added while the request is being built. */
  private final ByteWriter added = new ByteWriter(0);

  private int commands;

  /** Creates a request without keys. */
  public ReserveRequest() {
    bytes = ByteBuffer.allocate(HEADER + 32 * KEY).position(HEADER);
  }

  private ReserveRequest(byte[] encoded) {
    bytes = ByteBuffer.wrap(encoded).position(encoded.length);
  }

  /**
   * Reads a request of {@code length} bytes.
   *
   * @throws IllegalArgumentException when the bytes are not a valid request
   */
  public static ReserveRequest read(ByteBuf from, int length, int slots) {
    byte[] encoded = new byte[length];
    from.readBytes(encoded);
    ReserveRequest request = new ReserveRequest(encoded);
    long keyBytes = (long) length - HEADER;
    if (keyBytes >= TRAILER && (encoded[FLAGS] & HAS_COMMANDS) != 0) {
      keyBytes -= TRAILER + Integer.toUnsignedLong(request.bytes.getInt(length - TRAILER));
      request.commands = request.bytes.getInt(length - Integer.BYTES);
    }
    if (keyBytes < 0 || keyBytes % KEY != 0 || request.commands < 0) {
      throw new IllegalArgumentException("damaged batch: a reservation of " + length + " bytes");
    }
    request.keys = (int) (keyBytes / KEY);
    for (int i = 0; i < request.keys(); i++) {
      if (request.slot(i) >= slots) {
        throw new IllegalArgumentException("damaged batch: reserves slot " + request.slot(i));
      }
    }
    return request;
  }

  /** Sets the session and sequence number of the batch that will use the reserved keys. */
  public void batch(long session, long seq, boolean sessionIsOpen) {
    bytes.putLong(0, session).putLong(Long.BYTES, seq);
    bytes.put(FLAGS, (byte) (sessionIsOpen ? SESSION_IS_OPEN : 0));
  }

  /** Leaves the session's reservations for lower sequence numbers in place. */
  public void keepEarlier() {
    bytes.put(FLAGS, (byte) (bytes.get(FLAGS) | KEEPS_EARLIER));
  }

  /** The request replaces the session's reservations from this sequence number on. */
  public long replacesFrom() {
    return (bytes.get(FLAGS) & KEEPS_EARLIER) == 0 ? 0 : seq();
  }

  /** Adds a key. For {@code hasCommands}, see {@link #hasCommands}. */
  public void add(int slot, int access, boolean hasCommands) {
    makeRoom(KEY);
    bytes.putShort((short) (hasCommands ? slot | NAMES_COMMANDS : slot)).putInt(access);
    keys++;
  }

  /** Marks the key that was added last; see {@link #isLaterPush}. */
  public void markLaterPush() {
    int at = HEADER + (keys - 1) * KEY;
    bytes.putChar(at, (char) (bytes.getChar(at) | LATER_PUSH));
  }

  /**
   * Whether the run may push to this key after a push in another group. A client that is blocked on
   * both keys must be woken by the earlier push.
   */
  public boolean isLaterPush(int key) {
    return (bytes.getChar(HEADER + key * KEY) & LATER_PUSH) != 0;
  }

  /** Adds a command that may reach linked keys. */
  public void add(CommandSpec spec, Args args) {
    int at = added.extend(CommandCodec.sizeBound(args));
    added.truncate(CommandCodec.write(added.array(), at, spec.id(), 0, args));
    commands++;
  }

  private void makeRoom(int more) {
    if (bytes.remaining() < more) {
      int capacity = Math.max(bytes.capacity() * 4, bytes.position() + more);
      bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), capacity)).position(bytes.position());
    }
  }

  /** Removes all keys and commands. */
  public void removeKeys() {
    bytes.position(HEADER).put(FLAGS, (byte) (bytes.get(FLAGS) & ~HAS_COMMANDS));
    keys = 0;
    commands = 0;
    added.truncate(0);
  }

  public long session() {
    return bytes.getLong(0);
  }

  public long seq() {
    return bytes.getLong(Long.BYTES);
  }

  /**
   * Whether the group has already applied a batch of this session, and so is expected to know the
   * session.
   */
  public boolean sessionIsOpen() {
    return (bytes.get(FLAGS) & SESSION_IS_OPEN) != 0;
  }

  public int keys() {
    return keys;
  }

  public int slot(int key) {
    return bytes.getChar(HEADER + key * KEY) & ~(NAMES_COMMANDS | LATER_PUSH);
  }

  /**
   * Whether this request carries the commands that may follow this key's links to other keys. If
   * true, the request has every such command of the pipeline, so the leader can check whether any
   * of them needs a linked key.
   */
  public boolean hasCommands(int key) {
    return (bytes.getChar(HEADER + key * KEY) & NAMES_COMMANDS) != 0;
  }

  public int commands() {
    return commands;
  }

  /** For a request that was read, the offset of its commands in {@link #array}. */
  public int commandsFrom() {
    return HEADER + keys * KEY;
  }

  public int commandsTo() {
    return commands == 0 ? commandsFrom() : bytes.position() - TRAILER;
  }

  public int access(int key) {
    return bytes.getInt(HEADER + key * KEY + Short.BYTES);
  }

  /** The encoded request. */
  public byte[] array() {
    if (added.length() > 0) {
      makeRoom(added.length() + TRAILER);
      int at = bytes.position();
      bytes.put(at, added.array(), 0, added.length());
      bytes.putInt(at + added.length(), added.length());
      bytes.putInt(at + added.length() + Integer.BYTES, commands);
      bytes.put(FLAGS, (byte) (bytes.get(FLAGS) | HAS_COMMANDS));
    }
    return bytes.array();
  }

  public int length() {
    return bytes.position() + (added.length() == 0 ? 0 : added.length() + TRAILER);
  }
}
