package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.memory.ColdFiles;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import org.jspecify.annotations.NullMarked;

/** Counts the disk requests that a tier's reads would cause behind a small page cache. */
@NullMarked
final class PageCacheModel {
  private static final int BLOCK_BYTES = 4096;

  private final LinkedHashSet<Long> cached = new LinkedHashSet<>();
  private final long blocksMax;

  /** The reads that went to the disk, whether or not anybody waited for them. */
  int requests;

  /** The loads that no prefetch had covered. */
  int waits;

  /** The blocks that were read from the disk. */
  int blocks;

  PageCacheModel(long bytes) {
    blocksMax = bytes / BLOCK_BYTES;
  }

  /** Empties the cache, and resets the counts. */
  void clear() {
    cached.clear();
    requests = 0;
    waits = 0;
    blocks = 0;
  }

  ColdTier observe(ColdTier tier) {
    return observe(ColdTier.class, tier);
  }

  private <T> T observe(Class<T> port, T target) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (_, method, args) -> {
              if (method.getName().equals("load") || method.getName().equals("prefetch")) {
                read(
                    (long) args[0],
                    ((Number) args[1]).longValue(),
                    method.getName().equals("load"));
              }
              return switch (method.invoke(target, args)) {
                case ColdFiles files -> observe(ColdFiles.class, files);
                case ColdFiles.File file -> observe(ColdFiles.File.class, file);
                case Object other -> other;
                case null -> null;
              };
            }));
  }

  private void read(long address, long bytes, boolean isAwaited) {
    int before = blocks;
    for (long block = address / BLOCK_BYTES; block * BLOCK_BYTES < address + bytes; block++) {
      blocks += cached.contains(block) ? 0 : 1;
      cached.addLast(block);
      if (cached.size() > blocksMax) {
        cached.removeFirst();
      }
    }
    requests += blocks > before ? 1 : 0;
    waits += blocks > before && isAwaited ? 1 : 0;
  }
}
