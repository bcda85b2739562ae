package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.SpellingDictionaries;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.transfer.key.IgnoredValue;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the keys of a dump to Pontoon. */
@NullMarked
final class SnapshotLoad implements Snapshots.Keys {
  private final KeyWriter writer;
  private final Predicate<Key> isWanted;
  private KeyWriter.@Nullable Write write;
  private long streamDatabase;

  SnapshotLoad(KeyWriter writer, Predicate<Key> isWanted) {
    this.writer = writer;
    this.isWanted = isWanted;
  }

  /**
   * The database that is selected when the commands after the snapshot begin. The snapshot records
   * it, because a source that is itself a replica does not begin its stream with SELECT.
   */
  long streamDatabase() {
    return streamDatabase;
  }

  @Override
  public ValueVisitor begin(Key key, long expireAt) {
    write = isWanted.test(key) ? writer.begin(key, expireAt) : null;
    return write == null ? IgnoredValue.INSTANCE : write.value();
  }

  @Override
  public void end(Key key) {
    if (write != null) {
      write.end();
    }
    write = null;
  }

  /** Ignores the key, which the {@link Survey} has already reported. */
  @Override
  public void unsupported(Key key, String what) {
    if (write != null) {
      write.abandon();
    }
    write = null;
  }

  @Override
  public void function(byte[] code) {
    writer.function(code);
  }

  @Override
  public void about(String name, String value) {
    if (name.equals("repl-stream-db") && value.matches("[0-9]{1,9}")) {
      streamDatabase = Long.parseLong(value);
    } else if (name.equals("lua")) {
      writer.script(value);
    } else if (name.equals(RdbWriter.SEARCH_CATALOG)) {
      writer.indexes(value);
    } else if (name.equals(SpellingDictionaries.ABOUT)) {
      writer.dictionary(value);
    }
  }
}
