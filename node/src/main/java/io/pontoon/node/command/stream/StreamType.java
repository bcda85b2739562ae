package io.pontoon.node.command.stream;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.check.StreamCheck;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} for streams. */
@NullMarked
public final class StreamType implements DataType {
  private static final long BUFFERED_BYTES_MAX = 4 << 20;

  @Override
  public String name() {
    return "stream";
  }

  @Override
  public String encoding(Execution x, long entry) {
    return "stream";
  }

  /**
   * Dumps the stream. The dump begins with a count that is filled in last, so the writer must keep
   * all bytes until the end. A backup reads a large stream twice instead.
   */
  @Override
  public boolean dump(long entry, DumpOutput to) {
    if (to.isBackup() && to.keyspace().memory().roughBytes(entry) > BUFFERED_BYTES_MAX) {
      return StreamDump.writeDrained(to.keyspace().streams().open(entry), to);
    }
    return StreamDump.write(
        to.keyspace().streams().open(entry), to.writer(), to.unixAhead(), to.limit());
  }

  @Override
  public void check(StoredValue value) {
    StreamCheck.run(value);
  }
}
