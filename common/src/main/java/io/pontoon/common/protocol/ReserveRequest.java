package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a leader to reserve keys in its memory until a given batch has been applied. It travels as
 * the payload of a {@link ClientBatch}: session (8 bytes), sequence number (8), whether the group
 * must know the session (1), then each key's slot (2) and access (4, see {@code KeyHashes}).
 * Without keys it cancels the session's reservation and gets no reply.
 *
 * <p>The reply with status OK lists the accesses that were not reserved, four bytes each.
 */
@NullMarked
public final class ReserveRequest {
  private static final int HEADER = 2 * Long.BYTES + 1;
  private static final int KEY = Short.BYTES + Integer.BYTES;

  private ByteBuffer bytes;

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
   * @throws IllegalArgumentException when they are not one
   */
  public static ReserveRequest read(ByteBuf from, int length, int slots) {
    if (length < HEADER || (length - HEADER) % KEY != 0) {
      throw new IllegalArgumentException("damaged batch: a reservation of " + length + " bytes");
    }
    byte[] encoded = new byte[length];
    from.readBytes(encoded);
    ReserveRequest request = new ReserveRequest(encoded);
    for (int i = 0; i < request.keys(); i++) {
      if (request.slot(i) >= slots) {
        throw new IllegalArgumentException("damaged batch: reserves slot " + request.slot(i));
      }
    }
    return request;
  }

  /** Names the batch that will use the keys. */
  public void batch(long session, long seq, boolean sessionIsOpen) {
    bytes.putLong(0, session).putLong(Long.BYTES, seq);
    bytes.put(2 * Long.BYTES, (byte) (sessionIsOpen ? 1 : 0));
  }

  public void add(int slot, int access) {
    if (bytes.remaining() < KEY) {
      byte[] larger = Arrays.copyOf(bytes.array(), bytes.capacity() * 4);
      bytes = ByteBuffer.wrap(larger).position(bytes.position());
    }
    bytes.putShort((short) slot).putInt(access);
  }

  public void removeKeys() {
    bytes.position(HEADER);
  }

  public long session() {
    return bytes.getLong(0);
  }

  public long seq() {
    return bytes.getLong(Long.BYTES);
  }

  /** Whether the group has applied a batch of the session, so that it should know it. */
  public boolean sessionIsOpen() {
    return bytes.get(2 * Long.BYTES) != 0;
  }

  public int keys() {
    return (bytes.position() - HEADER) / KEY;
  }

  public int slot(int key) {
    return bytes.getChar(HEADER + key * KEY);
  }

  public int access(int key) {
    return bytes.getInt(HEADER + key * KEY + Short.BYTES);
  }

  public byte[] array() {
    return bytes.array();
  }

  public int length() {
    return bytes.position();
  }
}
