package io.pontoon.node.command.type;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.StoredValue;
import org.jspecify.annotations.NullMarked;

/**
 * One type of value, as seen by the commands that accept any type. A value lives entirely in its
 * cell and its pages, so snapshots, slot moves, checksums, undo and memory accounting need no code
 * for it. Implementations are stateless, because all lanes share them.
 */
@NullMarked
public interface DataType {
  /** The reply of TYPE. */
  String name();

  /** The reply of OBJECT ENCODING. */
  String encoding(Execution x, long entry);

  /** Writes a value in Redis's dump format. Returns false if it does not fit. */
  boolean dump(long entry, DumpOutput to);

  /**
   * Verifies the value's entire structure, and marks each of its pages as owned. It must read only
   * through {@code value}. Any runtime exception counts as damage.
   *
   * @throws io.pontoon.node.store.encoding.DamagedValueException with a description, if the value
   *     is incomplete or malformed
   */
  void check(StoredValue value);

  /**
   * The number of elements that dumping this value counts against a command's limit. Types override
   * it if the dump's length does not bound the work.
   */
  default long elementsOfDump(Execution x, long entry) {
    return 0;
  }

  /**
   * Whether other keys refer to this key by name, as compaction rules do. Renaming such a key must
   * also update the other keys, so only a router can do it.
   */
  default boolean isLinked(Execution x, long entry) {
    return false;
  }

  /** A time range in Unix milliseconds, including both ends. */
  record Period(long from, long until) {}

  /**
   * Whether this value is linked with other keys (see {@link #isLinked}), but the command will
   * certainly not need those keys. A result of true must stay correct until the command is applied.
   * Any command outside a transaction may run in between.
   *
   * @param key the index of the argument that names the value
   * @param applied the time range within which the command will be applied
   */
  default boolean needsNoLink(
      Keyspace keyspace, long entry, CommandSpec spec, Args args, int key, Period applied) {
    return false;
  }

  /** Removes the references to other keys from a copy of a value that {@link #isLinked}. */
  default void unlink(Execution x, long entry) {}
}
