package io.pontoon.common.script;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

/**
 * Compiled scripts by SHA1, bounded by the heap that they take. Nothing but time depends on what it
 * holds. Thread-safe.
 */
public final class ScriptCache {
  /** What an entry takes beside its script. */
  private static final int OVERHEAD = 256;

  private final Cache<String, Script> scripts;

  public ScriptCache(long bytesMax) {
    scripts =
        Caffeine.newBuilder()
            .maximumWeight(bytesMax)
            .weigher((String sha1, Script script) ->
                OVERHEAD + Math.clamp(script.heapBytes(), 0, 1 << 30))
            .executor(Runnable::run)
            .build();
  }

  /** Null when it is not here. */
  public Script get(String sha1) {
    return scripts.getIfPresent(sha1);
  }

  /** Adds a script, and returns it. */
  public Script add(Script script) {
    scripts.put(script.sha1(), script);
    return script;
  }

  public long size() {
    return scripts.estimatedSize();
  }

  public void clear() {
    scripts.invalidateAll();
  }
}
