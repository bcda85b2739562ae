package io.pontoon.node.store.index;

import org.jspecify.annotations.NullMarked;

/** Sees each key that is looked up or stored by name, when assertions are enabled. */
@NullMarked
public interface KeyGuard {
  /** Throws an {@link AssertionError} if the current command must not access this key. */
  void check(byte[] key, int offset, int length);
}
