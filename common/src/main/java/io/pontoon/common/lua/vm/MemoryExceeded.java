package io.pontoon.common.lua.vm;

/** A run has gone over its memory limit. Lua code cannot catch it, and the run cannot go on. */
public final class MemoryExceeded extends RuntimeException {
  MemoryExceeded() {
    super(null, null, false, false);
  }
}
