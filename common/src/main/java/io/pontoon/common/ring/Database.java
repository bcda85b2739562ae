package io.pontoon.common.ring;

/**
 * How the numbered databases (SELECT) share one keyspace: nodes know a key of database {@code n} by
 * its <em>name</em>, which is a prefix of four bytes and the key. A key of database 0 is its own
 * name, unless it begins as such a prefix does; then it gets the one of database 0.
 *
 * <p>The CRC16 of a prefix is 0, and it holds no brace. So a name has the slot of its key, and
 * whatever computes slots need not know of databases.
 */
public final class Database {
  /** As in Redis's own configuration. */
  public static final int COUNT = 16;

  /**
   * No client can select this one: it holds the sessions of clients that number their writes, so
   * that they are stored, moved and lost exactly as keys are.
   */
  public static final int SESSIONS = COUNT;

  /** All of them: with {@link #SESSIONS}. */
  public static final int ALL = COUNT + 1;

  /** Bytes of a prefix. */
  public static final int PREFIX = 4;

  /** No byte of UTF-8. */
  static final byte MARK = (byte) 0xfe;

  private static final byte[][] PREFIXES = new byte[ALL][];

  static {
    for (int database = 0; database < ALL; database++) {
      byte[] prefix = {MARK, (byte) database, 0, 0};
      // What a CRC is followed by itself gives 0.
      int crc = Slots.crc16(prefix, 0, 2);
      prefix[2] = (byte) (crc >>> 8);
      prefix[3] = (byte) crc;
      PREFIXES[database] = prefix;
    }
  }

  private Database() {}

  /** Whether the text is the number of a database. */
  public static boolean isNumber(String text) {
    return text.matches("[0-9]{1,2}") && Integer.parseInt(text) < COUNT;
  }

  /** Whether a key may begin as a prefix does: most are known not to by their first byte. */
  public static boolean mayHavePrefix(byte[] key, int offset, int length) {
    return length >= PREFIX && key[offset] == MARK;
  }

  /** Whether these bytes begin with a prefix. */
  public static boolean hasPrefix(byte[] name, int offset, int length) {
    if (!mayHavePrefix(name, offset, length) || name[offset + 1] < 0 || name[offset + 1] >= ALL) {
      return false;
    }
    byte[] prefix = PREFIXES[name[offset + 1]];
    return name[offset + 2] == prefix[2] && name[offset + 3] == prefix[3];
  }

  /** The database of a name. */
  public static int of(byte[] name, int offset, int length) {
    return hasPrefix(name, offset, length) ? name[offset + 1] : 0;
  }

  /** How many bytes of a name stand before the key. */
  public static int prefixLength(byte[] name, int offset, int length) {
    return hasPrefix(name, offset, length) ? PREFIX : 0;
  }

  /** How many bytes {@link #writePrefix} writes before this key. */
  public static int prefixLength(int database, byte[] key, int offset, int length) {
    return database != 0 || hasPrefix(key, offset, length) ? PREFIX : 0;
  }

  /** Writes what stands before the key in its name, if anything; returns the position behind. */
  public static int writePrefix(
      int database, byte[] key, int offset, int length, byte[] to, int at) {
    int count = prefixLength(database, key, offset, length);
    System.arraycopy(PREFIXES[database], 0, to, at, count);
    return at + count;
  }

  /** The name in this database of a key. */
  public static byte[] named(int database, byte[] key) {
    return named(database, key, 0, key.length);
  }

  /** The name in this database of the key that has {@code name} in its own. */
  public static byte[] renamed(int database, byte[] name, int offset, int length) {
    int own = prefixLength(name, offset, length);
    return named(database, name, offset + own, length - own);
  }

  private static byte[] named(int database, byte[] key, int offset, int length) {
    byte[] name = new byte[prefixLength(database, key, offset, length) + length];
    int at = writePrefix(database, key, offset, length, name, 0);
    System.arraycopy(key, offset, name, at, length);
    return name;
  }
}
