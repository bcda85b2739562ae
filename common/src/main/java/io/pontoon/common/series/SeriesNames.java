package io.pontoon.common.series;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Converts between keys and the names in compaction rules. Those name a series without the prefixes
 * of its database and its private keyspace. So they survive SWAPDB and imports, and no restored
 * link can lead out of a tenant's keyspace.
 */
@NullMarked
public final class SeriesNames {
  private SeriesNames() {}

  /** A key's name in links, without the prefixes of its database and private keyspace. */
  public static String relative(byte[] key) {
    String name = withoutDatabase(key);
    return name.substring(keyspaceLength(name));
  }

  /** The key that a link of {@code key} names. */
  public static byte[] resolve(byte[] key, String link) {
    String name = withoutDatabase(key);
    String linked = name.substring(0, keyspaceLength(name)) + link;
    return Database.named(Database.of(key, 0, key.length), linked.getBytes(ISO_8859_1));
  }

  /** Whether two keys can be linked, which requires the same database and private keyspace. */
  public static boolean mayLink(byte[] one, byte[] other) {
    return Arrays.equals(resolve(one, relative(other)), other);
  }

  public static String withoutDatabase(byte[] key) {
    int prefix = Database.prefixLength(key, 0, key.length);
    return new String(key, prefix, key.length - prefix, ISO_8859_1);
  }

  private static int keyspaceLength(String name) {
    String prefix = PrefixRules.PRIVATE_KEYSPACE;
    return name.startsWith(prefix) ? name.indexOf(':', prefix.length()) + 1 : 0;
  }
}
