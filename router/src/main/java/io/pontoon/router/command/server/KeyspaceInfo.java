package io.pontoon.router.command.server;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.ring.Database;
import io.pontoon.router.health.Verdict;
import io.pontoon.router.status.LastKeyCount;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The section {@code keyspace} of INFO: the current counts of keys, or the last known ones. */
@NullMarked
final class KeyspaceInfo {
  /** For a client that has not asked for the counts, or may not see them. */
  static final KeyspaceInfo HIDDEN = new KeyspaceInfo(null, 0);

  private static final long NEVER = -1;

  private final long @Nullable [] keys;
  private final long ageSeconds;

  private KeyspaceInfo(long @Nullable [] keys, long ageSeconds) {
    this.keys = keys;
    this.ageSeconds = ageSeconds;
  }

  static KeyspaceInfo current(long[] keys) {
    return new KeyspaceInfo(keys, 0);
  }

  static KeyspaceInfo lastKnown(LastKeyCount.@Nullable Count count, long now) {
    return count == null
        ? new KeyspaceInfo(null, NEVER)
        : new KeyspaceInfo(count.keys(), count.ageSeconds(now));
  }

  /** Returns 0 for current counts, and -1 if the keys have never been counted. */
  long ageSeconds() {
    return ageSeconds;
  }

  void write(StringBuilder to, RedisVersion version, @Nullable Verdict verdict) {
    for (int i = 0; keys != null && i < Database.COUNT; i++) {
      if (keys[2 * i] > 0) {
        to.append("db").append(i).append(":keys=").append(keys[2 * i]);
        to.append(",expires=").append(keys[2 * i + 1]).append(",avg_ttl=0");
        int hashes = 2 * Database.COUNT + i;
        if (hashes < keys.length && version == RedisVersion.V8_8) {
          to.append(",subexpiry=").append(keys[hashes]);
        }
        to.append("\r\n");
      }
    }
    // The notice is a comment, because programs read each field of this section as a database.
    if (ageSeconds != 0) {
      to.append("# Stale counts, ");
      to.append(ageSeconds == NEVER ? "none is known" : "age " + ageSeconds + " s");
      if (verdict != null) {
        to.append("; health is ").append(verdict.level().word());
      }
      to.append("\r\n");
    }
  }
}
