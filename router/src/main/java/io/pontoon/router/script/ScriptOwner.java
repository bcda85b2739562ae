package io.pontoon.router.script;

import io.pontoon.router.limit.MemoryQuota;
import org.jspecify.annotations.NullMarked;

/**
 * The keyspace whose stored scripts a command uses, and the quota that they count against.
 *
 * @param keyspace the client's private keyspace; empty for the common one
 */
@NullMarked
public record ScriptOwner(String keyspace, MemoryQuota quota) {
  public static final ScriptOwner COMMON = new ScriptOwner("", MemoryQuota.NONE);

  boolean isPrivate() {
    return !keyspace.isEmpty();
  }
}
