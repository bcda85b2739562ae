package io.pontoon.common.command;

import io.pontoon.common.ring.Database;
import java.util.Arrays;

/**
 * The key that holds a cluster's function libraries, so that they are replicated, moved and backed
 * up as data is. No client can name it, and neither FLUSHALL nor eviction removes it.
 *
 * <p>Its value is a string: how often the script cache was flushed (8 bytes), the lengths of
 * routers' leases (2 bytes), how often the libraries have changed (6 bytes), and the libraries as
 * they stand in a dump file.
 */
public final class CatalogKey {
  /** Bytes before the libraries. */
  public static final int HEADER = 2 * Long.BYTES;

  private static final byte[] NAME = name();

  private CatalogKey() {}

  /** Whether this is the key, as it is stored. */
  public static boolean is(byte[] key, int offset, int length) {
    return Arrays.equals(NAME, 0, NAME.length, key, offset, offset + length);
  }

  /** The empty name among the sessions, which no session can have. */
  public static byte[] name() {
    return Database.named(Database.SESSIONS, new byte[0]);
  }
}
