package io.pontoon.ops.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.ops.objectstore.SealException.Kind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The header of a sealed object. Every later release must read this layout, big-endian:
 *
 * <pre>
 * magic (8), header length (2), format version (2), fields, CRC-32C of all that (4)
 * fields of version 1: content length (4), key fingerprint (8), name, key name, wrapped key
 * </pre>
 *
 * The name, key name and wrapped key are each preceded by their length (2). The checksum
 * distinguishes damage from a wrong key or a newer version, so it must stay at the header's end in
 * every version.
 *
 * @param name the name under which the object was stored
 * @param wrappedKey the object's key, wrapped by the master key; empty if it is not encrypted
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // Headers are never compared.
record SealHeader(
    String name, int contentBytes, long fingerprint, String keyName, byte[] wrappedKey) {
  private static final byte[] MAGIC = "PONTOONA".getBytes(UTF_8);
  private static final int VERSION = 1;
  private static final int FRAME_BYTES = MAGIC.length + 2 + 2 + 4;
  private static final int BYTES_MAX = 4096;

  boolean isEncrypted() {
    return wrappedKey.length > 0;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    out.put(MAGIC).putShort((short) 0).putShort((short) VERSION);
    out.putInt(contentBytes).putLong(fingerprint);
    for (byte[] field : new byte[][] {name.getBytes(UTF_8), keyName.getBytes(UTF_8), wrappedKey}) {
      out.putShort((short) field.length).put(field);
    }
    out.putShort(MAGIC.length, (short) (out.position() + Integer.BYTES));
    out.putInt(checksum(out, out.position()));
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Reads the header at the start of {@code object}, and leaves the position after it. */
  static SealHeader decode(String name, ByteBuffer object) throws SealException {
    ByteBuffer fields = checkedFields(name, object);
    int version = fields.getChar();
    if (version != VERSION) {
      throw new SealException(
          Kind.NEWER,
          "the object %s has format version %d, and this release reads version %d; use a newer release of Pontoon"
              .formatted(name, version, VERSION));
    }
    try {
      int contentBytes = fields.getInt();
      long fingerprint = fields.getLong();
      String written = new String(field(fields), UTF_8);
      String keyName = new String(field(fields), UTF_8);
      if (contentBytes < 0 || contentBytes > Sealer.CONTENT_BYTES_MAX) {
        throw SealException.damaged(name, "its header states an impossible size");
      }
      return new SealHeader(written, contentBytes, fingerprint, keyName, field(fields));
    } catch (BufferUnderflowException cut) {
      throw SealException.damaged(name, "its header is incomplete");
    }
  }

  private static ByteBuffer checkedFields(String name, ByteBuffer object) throws SealException {
    int compared = Math.min(MAGIC.length, object.limit());
    boolean hasMagic = object.slice(0, compared).equals(ByteBuffer.wrap(MAGIC, 0, compared));
    int length = object.limit() < FRAME_BYTES ? 0 : object.getChar(MAGIC.length);
    int end = length - Integer.BYTES;
    boolean isIntact =
        length >= FRAME_BYTES
            && length <= object.limit()
            && object.getInt(end) == checksum(object, end);
    if (!hasMagic && !isIntact) {
      throw new SealException(
          Kind.FOREIGN,
          "the object %s is foreign: it does not begin like an object of a Pontoon archive; move it out of the archive, or replace it with a copy of the original"
              .formatted(name));
    }
    if (!hasMagic || !isIntact) {
      throw SealException.damaged(name, "its header is cut off or fails its checksum");
    }
    object.position(length);
    return object.slice(MAGIC.length + 2, end - MAGIC.length - 2);
  }

  /**
   * The header's checksum. It is computed over the expected magic number instead of the stored one.
   * So the checksum still matches if only the magic number is damaged, which shows that the object
   * is not another program's.
   */
  private static int checksum(ByteBuffer header, int end) {
    CRC32C crc = new CRC32C();
    crc.update(MAGIC);
    crc.update(header.slice(MAGIC.length, end - MAGIC.length));
    return (int) crc.getValue();
  }

  private static byte[] field(ByteBuffer fields) {
    byte[] bytes = new byte[fields.getChar()];
    fields.get(bytes);
    return bytes;
  }
}
