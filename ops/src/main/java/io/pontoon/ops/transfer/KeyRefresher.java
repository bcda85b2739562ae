package io.pontoon.ops.transfer;

import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.MovedSlots;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the stale keys of {@link MovedSlots} from the source and writes them to Pontoon. */
@NullMarked
final class KeyRefresher {
  private static final int BATCH = 2_000;
  private static final int IDLE_MILLIS = 20;
  private static final int ATTEMPTS = 5;

  private final ImportRun run;
  private final MovedSlots moved;
  private final BooleanSupplier isClosed;

  /**
   * Receives failures but does not count keys, which were already counted when they were first
   * copied.
   */
  private final TransferReport failures;

  private @Nullable KeyWriter writer;

  KeyRefresher(ImportRun run, MovedSlots moved, BooleanSupplier isClosed) {
    this.run = run;
    this.moved = moved;
    this.isClosed = isClosed;
    this.failures = run.report().partWithoutKeys();
  }

  void run() {
    try (KeyReader source = run.sourceReader();
        KeyReader target = run.targetReader()) {
      while (!isClosed.getAsBoolean()) {

        List<Key> keys = moved.take(BATCH);
        Key.byDatabase(keys)
            .forEach((database, names) -> {
              if (database == MovedSlots.SWEEP.database()) {
                sweep(source, target);
              } else {
                refresh(source, database, names);
              }
            });
        moved.done(keys);
        Timer.pause(keys.size() < BATCH ? IDLE_MILLIS : 0);
      }
    } finally {
      closeWriter();
    }
  }

  private void sweep(KeyReader source, KeyReader target) {
    for (int database = 0; database < Database.COUNT; database++) {
      int number = database;
      target.scan(
          database,
          page ->
              refresh(
                  source,
                  number,
                  page.stream().filter(name -> moved.hasMoved(new Key(number, name))).toList()));
    }
  }

  private void refresh(KeyReader source, int database, List<byte[]> names) {
    for (int attempt = 1; !names.isEmpty() && !isClosed.getAsBoolean(); attempt++) {
      try {
        KeyWriter to = writer == null ? run.writer(failures) : writer;
        writer = to;
        new KeyCopy(source, run::unsupported, (_, _, _) -> run.stale().linksMayDiffer())
            .copy(to, database, names);
        to.finish();
        run.report().copiedAgain(names.size());
        return;
      } catch (TargetFailure e) {
        closeWriter();
        if (attempt == ATTEMPTS) {
          throw e;
        }
        run.awaitTarget(e);
      }
    }
  }

  private void closeWriter() {
    if (writer != null) {
      writer.close();
      writer = null;
    }
  }
}
