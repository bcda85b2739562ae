package io.pontoon.common.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A DUMP payload from an import's source. RESTORE may refuse its format version, or its checksum of
 * 0, which means none. The import therefore converts such a payload. RESTORE cannot be made to
 * accept more, because replaying an old log entry would then give a different result.
 */
@NullMarked
public final class ImportedPayload {
  private final byte[] bytes;
  private final int version;
  private final RdbInput in;
  private final int type;
  private final boolean hasNoEvictMark;

  /**
   * Reads the payload up to and including the value's type.
   *
   * @throws RdbException if the payload is damaged
   */
  public ImportedPayload(byte[] bytes) {
    if (!isIntact(bytes)) {
      throw new RdbException("a DUMP payload is damaged: its checksum is wrong");
    }
    this.bytes = bytes;
    version = ValueWriter.version(bytes, 0, bytes.length);
    in = new RdbInput(bytes, 0, bytes.length - ValueWriter.FOOTER, Integer.MAX_VALUE);
    in.version(version);
    boolean isMarked = false;
    int code = in.readByte();
    for (; ; code = in.readByte()) {
      if (RdbReader.isNoEvictMark(code, version)) {
        isMarked = true;
      } else if (code == RdbReader.KEY_METADATA && !RdbVersion.isValkey(version)) {
        UnsupportedValues.skipKeyMetadata(in);
      } else {
        break;
      }
    }
    type = code;
    hasNoEvictMark = isMarked;
  }

  private static boolean isIntact(byte[] bytes) {
    if (bytes.length < ValueWriter.FOOTER) {
      return false;
    }
    int end = bytes.length - Long.BYTES;
    long checksum = Crc64.littleEndian(bytes, end, Long.BYTES);
    return checksum == 0 || checksum == Crc64.update(0, bytes, 0, end);
  }

  /** Whether a payload is intact, but RESTORE would refuse its version or checksum. */
  public static boolean needsConversion(byte[] bytes) {
    return !ValueWriter.isSound(bytes, 0, bytes.length) && isIntact(bytes);
  }

  public boolean hasNoEvictMark() {
    return hasNoEvictMark;
  }

  /**
   * The name of the value's type if that type comes from a newer server and Pontoon lacks it;
   * otherwise null.
   */
  public @Nullable String unsupported() {
    return UnsupportedValues.newerType(type, version);
  }

  /**
   * Reads the value. Only one call of this method or of {@link #converted} is allowed.
   *
   * @return null, or what kind of value was skipped because Pontoon has no such type
   */
  public @Nullable String read(ValueVisitor to) {
    if (hasNoEvictMark) {
      to.noEvictMark();
    }
    return unsupported() != null ? unsupported() : ValueReader.readOrSkip(type, in, to);
  }

  /** The same value, or the same function libraries, in a payload that Pontoon accepts. */
  public byte[] converted() {
    if (HashTemplates.isHash(type, version)) {
      PlainHash hash = new PlainHash();
      in.templates().readHash(type, hash);
      return hash.payload();
    }
    int start = (int) in.position() - 1;
    int known =
        Math.min(
            version, RdbVersion.isValkey(version) ? RdbVersion.VALKEY_9 : RdbVersion.REDIS_8_8);
    byte[] payload = Arrays.copyOfRange(bytes, start, bytes.length);
    int end = payload.length - Long.BYTES;
    ByteBuffer footer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    footer.putShort(end - Short.BYTES, (short) known);
    footer.putLong(end, Crc64.update(0, payload, 0, end));
    return payload;
  }

  private static final class PlainHash implements HashTemplates.Fields {
    private final ValueWriter writer = new ValueWriter(256);
    private long count;

    PlainHash() {
      writer.begin(ValueForm.HASH);
    }

    @Override
    public void field(byte[] name, byte[] value) {
      writer.string(name, 0, name.length);
      writer.string(value, 0, value.length);
      count++;
    }

    byte[] payload() {
      writer.count(count);
      writer.end();
      return Arrays.copyOf(writer.array(), writer.length());
    }
  }
}
