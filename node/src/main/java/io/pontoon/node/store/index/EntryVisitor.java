package io.pontoon.node.store.index;

import org.jspecify.annotations.NullMarked;

/** Receives entries one by one; must not change the keyspace. */
@FunctionalInterface
@NullMarked
public interface EntryVisitor {
  void visit(long entry);
}
