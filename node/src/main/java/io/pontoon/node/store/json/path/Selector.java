package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.text.Slice;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Selects children of a value, as in section 2.3 of RFC 9535. */
@NullMarked
sealed interface Selector {
  /** The name is quoted and canonical. */
  record Name(Slice name) implements Selector {}

  record Wildcard() implements Selector {}

  record Index(long index) implements Selector {}

  record Range(@Nullable Long start, @Nullable Long end, long step) implements Selector {}

  record Where(Filter filter) implements Selector {}
}
