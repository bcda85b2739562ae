package io.pontoon.node.search.task;

import io.pontoon.node.store.Keyspace;
import org.jspecify.annotations.NullMarked;

/** A query's access to the keys of its index, which may change while the query runs. */
@NullMarked
public interface Documents {
  /** The state of a key relative to its indexed version. */
  enum State {
    INDEXED,
    /**
     * The key has changed since it was indexed, so its row is checked again before it is loaded.
     */
    CHANGED,
    /** The key has uncommitted changes, so the query waits. */
    HELD
  }

  Keyspace keyspace();

  /** The live entry of a key as the index names it, or {@link Keyspace#ABSENT}. */
  long find(byte[] key);

  State state(byte[] key);
}
