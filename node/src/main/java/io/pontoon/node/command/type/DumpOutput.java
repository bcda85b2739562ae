package io.pontoon.node.command.type;

import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.store.Keyspace;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Where {@link DataType#dump} writes a value of a keyspace.
 *
 * @param unixAhead how far Unix time is ahead of the log's time, in ms
 * @param limit tells whether the given number of additional bytes may be written
 * @param drain may take the bytes written so far from the writer, so that a large value needs
 *     little heap
 * @param isBackup whether the value is dumped outside a node, so that it blocks no lane
 * @param withLinks whether all keys are dumped together, so that a value may name others
 */
@NullMarked
public record DumpOutput(
    Keyspace keyspace,
    ValueWriter writer,
    long unixAhead,
    IntPredicate limit,
    Runnable drain,
    boolean isBackup,
    boolean withLinks) {
  /** Creates an output that is never drained, so its writer keeps the entire dump. */
  public DumpOutput(Keyspace keyspace, ValueWriter writer, long unixAhead, IntPredicate limit) {
    this(keyspace, writer, unixAhead, limit, () -> {}, false, false);
  }

  /**
   * Whether {@code bytes} more bytes may be written. The call may drain the writer, so a type that
   * patches earlier bytes must use {@link #limit} instead.
   */
  public boolean fits(int bytes) {
    drain.run();
    return limit.test(bytes);
  }
}
