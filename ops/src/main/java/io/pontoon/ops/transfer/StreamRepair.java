package io.pontoon.ops.transfer;

import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Copies the streams again whose bookkeeping Redis has not replicated, such as the delivery counts
 * on which dead-letter rules depend, and likewise top-k sketches and t-digests. No write may be
 * replayed any more, or it could apply twice.
 */
@NullMarked
final class StreamRepair {
  private static final int ATTEMPTS = 3;

  private final ImportRun run;
  private final KeyReader source;
  private final KeyReader target;

  StreamRepair(ImportRun run, KeyReader source, KeyReader target) {
    this.run = run;
    this.source = source;
    this.target = target;
  }

  void repair(KeySet streams) {
    if (streams.size() == 0) {
      return;
    }
    try (KeyWriter writer = run.writer(run.report().partWithoutKeys())) {
      for (int database : source.databases().headSet(Database.COUNT)) {
        source.scan(
            database,
            page ->
                repair(
                    writer,
                    database,
                    page.stream().filter(name -> streams.contains(database, name)).toList()));
      }
    }
  }

  private void repair(KeyWriter writer, int database, List<byte[]> names) {
    Comparison comparison = new Comparison(run.report(), run.options(), run.messages());
    List<byte[]> left = names;
    for (int attempt = 0; attempt < ATTEMPTS && !left.isEmpty(); attempt++) {
      writer.copy(source, database, left, run::unsupported);
      writer.finish();
      run.report().copiedAgain(left.size());
      left = comparison.different(source, target, database, left);
    }
    for (byte[] name : left) {
      if (run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP)) {
        run.report().notCompared(Comparison.CHANGING, new Key(database, name));
      } else {
        run.report().different(Comparison.BOOKKEEPING, new Key(database, name));
      }
    }
  }
}
