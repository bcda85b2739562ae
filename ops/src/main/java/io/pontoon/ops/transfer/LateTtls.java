package io.pontoon.ops.transfer;

import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.SourceException;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Corrects the deadlines of keys whose TTL was replayed late. Redis before 7.0 replicates a TTL as
 * a duration, so a delayed replay gives the key a deadline that is too late. This class remembers
 * such keys, and reads their TTLs from the source. Only {@link #isEmpty} is thread-safe.
 */
@NullMarked
final class LateTtls implements AutoCloseable {
  private static final int KEYS_MAX = 1_000_000;
  private static final int BATCH = 2_000;

  private final ImportRun run;
  private final KeyReader source;
  private final Set<Key> keys = new LinkedHashSet<>();
  private volatile boolean isEmpty = true;
  private boolean isRefused;

  LateTtls(ImportRun run) {
    this.run = run;
    this.source = run.sourceReader();
  }

  /**
   * Records a command's effect on TTLs. {@code isLate} is true if the source may have executed it a
   * while ago.
   */
  void note(SourceCommand command, long database, boolean isLate) {
    boolean carriesTtl = !isEmpty && command.name().matches("RENAME(NX)?|COPY|MOVE");
    if (!carriesTtl && !(isLate && command.hasRelativeTtl())) {
      return;
    } else if (isRefused || keys.size() >= KEYS_MAX) {
      run.report()
          .note(
              "this source replicates relative TTLs, so some keys expire later in Pontoon, by the"
                  + " delay of their last write");
      return;
    }
    keys.addAll(command.keys(database));
    isEmpty = false;
  }

  boolean isEmpty() {
    return isEmpty;
  }

  /**
   * Reads the correct expiry times of a batch of remembered keys from the source, and passes the
   * times to {@code deadline}. A command that is replayed later may change a corrected time again.
   */
  void correct(BiConsumer<Key, Long> deadline, Runnable await) {
    List<Key> batch = keys.stream().limit(BATCH).toList();
    batch.forEach(keys::remove);
    try {
      Key.byDatabase(batch)
          .forEach((database, names) -> {
            long[] deadlines = source.deadlines(database, names);
            for (int i = 0; i < deadlines.length; i++) {
              if (deadlines[i] >= 0) {
                deadline.accept(new Key(database, names.get(i)), deadlines[i]);
              }
            }
          });
    } catch (SourceException e) {
      isRefused = true;
      keys.clear();
    }
    await.run();
    isEmpty = keys.isEmpty();
  }

  @Override
  public void close() {
    source.close();
  }
}
