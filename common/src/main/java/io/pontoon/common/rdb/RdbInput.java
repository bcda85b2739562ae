package io.pontoon.common.rdb;

import java.util.Arrays;
import java.util.Set;
import java.util.StringTokenizer;

/**
 * Bytes in RDB's form, from an array or piece by piece from a source of any length. Lengths that
 * the bytes claim are never believed before so many bytes are there.
 *
 * <p>Not thread-safe.
 */
public final class RdbInput {
  /** Where the bytes come from. */
  @FunctionalInterface
  public interface Source {
    /** Reads up to {@code most} bytes, at least one; -1 at the end. */
    int read(byte[] to, int at, int most);
  }

  private static final int BUFFER = 64 << 10;
  private static final int BELIEVED = 1 << 20;
  private static final byte[] EMPTY = {};

  private static final int INT8 = 0;
  private static final int INT16 = 1;
  private static final int INT32 = 2;
  private static final int LZF = 3;

  private final Source source;
  private final int stringMax;
  private final byte[] buffer;
  private int at;
  private int end;

  /** Bytes in front of the buffer. */
  private long passed;

  private long crc;
  private int crcFrom;
  private long tooLong;
  private long unpackedLeft;
  private int version = RdbVersion.REDIS_8_8;
  private StringTokenizer activeTimes;
  private HashTemplates templates;
  private boolean isRestricted;
  private boolean skipsArrays;
  private Set<ModuleType> skippedModules = Set.of();

  /**
   * Reads from an array. Longer strings than {@code stringMax} are passed over, and packed ones
   * when all of them together would be longer: few bytes can stand for very many.
   */
  public RdbInput(byte[] bytes, int offset, int count, int stringMax) {
    this.source = null;
    this.stringMax = stringMax;
    this.unpackedLeft = stringMax;
    this.buffer = bytes;
    this.at = offset;
    this.end = offset + count;
  }

  /** Reads from a source. Longer strings than {@code stringMax} are passed over. */
  public RdbInput(Source source, int stringMax) {
    this.source = source;
    this.stringMax = stringMax;
    this.unpackedLeft = Long.MAX_VALUE;
    this.buffer = new byte[BUFFER];
  }

  /** The format version, which decides what the type numbers mean. */
  int version() {
    return version;
  }

  void version(int ofDump) {
    version = ofDump;
  }

  HashTemplates templates() {
    if (templates == null) {
      templates = new HashTemplates(this);
    }
    return templates;
  }

  /** Accepts only what RESTORE accepts at cluster version 5, so that replicas agree. */
  public void restrict() {
    isRestricted = true;
  }

  boolean isRestricted() {
    return isRestricted;
  }

  /** Treats module types as unsupported, as RESTORE does below their cluster version. */
  public void skipModules(ModuleType... types) {
    skippedModules = Set.of(types);
  }

  boolean skips(ModuleType type) {
    return skippedModules.contains(type);
  }

  /** Treats arrays as unsupported, as RESTORE does below their cluster version. */
  public void skipArrays() {
    skipsArrays = true;
  }

  boolean skipsArrays() {
    return skipsArrays;
  }

  /** Strings that were too long: they were read as empty ones. */
  public long tooLong() {
    return tooLong;
  }

  /** Bytes read so far, from a source. */
  public long position() {
    return passed + at;
  }

  /** The checksum of all bytes read since {@link #beginChecksum}. */
  public long checksum() {
    sum();
    return crc;
  }

  public void beginChecksum() {
    crc = 0;
    crcFrom = at;
  }

  private void sum() {
    crc = Crc64.update(crc, buffer, crcFrom, at - crcFrom);
    crcFrom = at;
  }

  /** Whether nothing more comes. Waits for a source. */
  public boolean isAtEnd() {
    return at == end && !fill();
  }

  private boolean fill() {
    if (source == null) {
      return false;
    }
    sum();
    passed += at;
    at = 0;
    end = 0;
    crcFrom = 0;
    end = Math.max(0, source.read(buffer, 0, buffer.length));
    return end > 0;
  }

  private void need() {
    if (at == end && !fill()) {
      throw new RdbException("it ends too early");
    }
  }

  /** The next byte, not negative. */
  public int readByte() {
    need();
    return buffer[at++] & 0xff;
  }

  /** The next {@code count} bytes. */
  public byte[] readBytes(int count) {
    if (count <= end - at) {
      at += count;
      return Arrays.copyOfRange(buffer, at - count, at);
    }
    if (source == null) {
      throw new RdbException("it ends too early");
    }
    byte[] read = new byte[Math.min(count, BELIEVED)];
    for (int done = 0; done < count; ) {
      need();
      if (done == read.length) {
        read = Arrays.copyOf(read, (int) Math.min(count, 2L * done));
      }
      int part = Math.min(end - at, read.length - done);
      System.arraycopy(buffer, at, read, done, part);
      at += part;
      done += part;
    }
    return read;
  }

  /** Passes over so many bytes. */
  public void skip(long count) {
    for (long left = count; left > 0; ) {
      need();
      int part = (int) Math.min(end - at, left);
      at += part;
      left -= part;
    }
  }

  /** A number of so many bytes, the lowest first. */
  public long readLittleEndian(int count) {
    return Crc64.littleEndian(readBytes(count), 0, count);
  }

  private long readBigEndian(int count) {
    long number = 0;
    for (int i = 0; i < count; i++) {
      number = number << 8 | readByte();
    }
    return number;
  }

  /** A length, or a number that is written like one. */
  public long readLength() {
    return readLength(readByte());
  }

  private long readLength(int first) {
    long length = readNumber(first);
    if (length < 0) {
      throw new RdbException("a length that there cannot be");
    }
    return length;
  }

  /** A number of 64 bits, written like a length. */
  public long readNumber() {
    return readNumber(readByte());
  }

  private long readNumber(int first) {
    return switch (first >>> 6) {
      case 0 -> first;
      case 1 -> (first & 0x3f) << 8 | readByte();
      default ->
          switch (first) {
            case 0x80 -> readBigEndian(4);
            case 0x81 -> readBigEndian(8);
            default -> throw new RdbException("no length where one should be");
          };
    };
  }

  /** A string; whole numbers and packed strings as what they stand for. */
  public byte[] readString() {
    int first = readByte();
    if (first < 0xc0) {
      long length = readLength(first);
      if (length > stringMax) {
        return passOver(length);
      }
      return readBytes((int) length);
    }
    return switch (first & 0x3f) {
      case INT8 -> digits((byte) readByte());
      case INT16 -> digits((short) readLittleEndian(2));
      case INT32 -> digits((int) readLittleEndian(4));
      case LZF -> readPacked();
      default -> throw new RdbException("a string in a form that is not known");
    };
  }

  /** Skips a string of any length without keeping it in memory. */
  void skipString() {
    int first = readByte();
    if (first < 0xc0) {
      skip(readLength(first));
    } else if ((first & 0x3f) == LZF) {
      long packed = readLength();
      readLength();
      skip(packed);
    } else if ((first & 0x3f) <= INT32) {
      skip(1L << (first & 0x3f));
    } else {
      throw new RdbException("a string in a form that is not known");
    }
  }

  private byte[] readPacked() {
    long packed = readLength();
    long length = readLength();
    if (packed > Integer.MAX_VALUE || !Lzf.isPossible(packed, length)) {
      throw new RdbException("a packed string is damaged");
    }
    if (length > Math.min(stringMax, unpackedLeft)) {
      return passOver(packed);
    }
    unpackedLeft -= length;
    return Lzf.unpack(readBytes((int) packed), (int) length);
  }

  private byte[] passOver(long length) {
    skip(length);
    tooLong++;
    return EMPTY;
  }

  static byte[] digits(long number) {
    return Long.toString(number).getBytes(java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  /** Sets the {@link RdbWriter#ACTIVE_TIMES} of the next stream. */
  void activeTimes(String times) {
    activeTimes = times.isEmpty() ? null : new StringTokenizer(times, " ");
  }

  /** When the next consumer was last active, if the dump has said so; else {@code seenAt}. */
  long nextActiveTime(long seenAt) {
    String time = activeTimes != null && activeTimes.hasMoreTokens() ? activeTimes.nextToken() : "";
    return time.matches("-1|[0-9]{1,18}") ? Long.parseLong(time) : seenAt;
  }
}
