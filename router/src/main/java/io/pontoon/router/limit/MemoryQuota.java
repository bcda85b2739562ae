package io.pontoon.router.limit;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client's memory quota, for data other than keys that a command stores, such as a script or a
 * cursor.
 */
@NullMarked
public interface MemoryQuota {
  MemoryQuota NONE = bytes -> null;

  /** Counts bytes that are about to be kept. Returns the error if they do not fit; else null. */
  @Nullable String keep(long bytes);
}
