package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.transfer.key.IgnoredStream;
import io.pontoon.ops.transfer.key.IgnoredValue;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.StreamPieces;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.standby.Rehearsal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A first pass over a source, before anything is written: it reports what Pontoon cannot hold, and
 * counts the keys that Pontoon has already.
 */
@NullMarked
final class Survey implements Snapshots.Keys, AutoCloseable {
  static final String REFUSED =
      "nothing was imported, because Pontoon cannot hold the data listed above; remove it at the"
          + " source, or leave it behind with --skip-unsupported";

  private static final int BATCH = 1_000;

  private final TransferReport report;
  private final boolean skips;
  private final @Nullable KeyReader target;
  private final Consumer<Key> existing;
  private final List<Key> unchecked = new ArrayList<>();
  private @Nullable Rehearsal rehearsal;
  private long keys;
  private boolean hasDeadlines;
  private boolean hasLargeStream;
  private final Set<ModuleType> moduleTypes = EnumSet.noneOf(ModuleType.class);
  private final ValueVisitor values =
      new IgnoredValue() {
        @Override
        public void field(byte[] name, byte[] value, long expireAt) {
          hasDeadlines = true;
        }

        @Override
        public void module(ModuleType type, ModuleInput fields) {
          moduleTypes.add(type);
        }

        @Override
        public StreamVisitor stream() {
          return new IgnoredStream() {
            private long bytes;

            @Override
            public void entry(long millis, long sequence, List<byte[]> content) {
              bytes += StreamPieces.entryBytes(content);
              hasLargeStream |= bytes > ValuePieces.PIECE;
            }
          };
        }
      };

  /**
   * @param target null if its keys do not matter
   * @param existing receives the keys that both sides have
   */
  Survey(
      ImportOptions options,
      TransferReport report,
      @Nullable Endpoint target,
      Consumer<Key> existing) {
    this.report = report;
    this.skips = options.has(ImportOptions.Flag.SKIP_UNSUPPORTED);
    this.target =
        target == null ? null : new KeyReader(Source.single(target), options.retryMillis());
    this.existing = existing;
  }

  Set<ModuleType> moduleTypes() {
    return moduleTypes;
  }

  long keys() {
    return keys;
  }

  /** Passes all values to the rehearsal, instead of noting their types and deadlines. */
  void rehearseWith(Rehearsal given) {
    rehearsal = given;
  }

  @Override
  public void about(String name, String value) {
    if (rehearsal != null) {
      rehearsal.about(name, value);
    }
  }

  /** Whether any key or field expires. */
  boolean hasDeadlines() {
    return hasDeadlines;
  }

  /** Whether writing the keys needs a temporary file. */
  boolean hasLargeStream() {
    return hasLargeStream;
  }

  @Override
  public ValueVisitor begin(Key key, long expireAt) {
    keys++;
    hasDeadlines |= expireAt >= 0;
    return rehearsal == null ? values : rehearsal.begin(key);
  }

  @Override
  public void end(Key key) {
    if (rehearsal != null) {
      rehearsal.end(key);
    }
    if (target != null && unchecked.add(key) && unchecked.size() >= BATCH) {
      finish();
    }
  }

  @Override
  public void unsupported(Key key, String what) {
    report.unsupported(what, key, skips);
  }

  /** Checks whether Pontoon already has the keys of the last, incomplete batch. */
  void finish() {
    for (Map.Entry<Integer, List<byte[]>> names : Key.byDatabase(unchecked).entrySet()) {
      List<String> types = Objects.requireNonNull(target).types(names.getKey(), names.getValue());
      for (int i = 0; i < types.size(); i++) {
        if (!types.get(i).equals("none")) {
          existing.accept(new Key(names.getKey(), names.getValue().get(i)));
        }
      }
    }
    unchecked.clear();
  }

  @Override
  public void close() {
    if (target != null) {
      target.close();
    }
  }
}
