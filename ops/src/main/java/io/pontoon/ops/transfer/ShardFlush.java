package io.pontoon.ops.transfer;

import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.MovedSlots;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Deletes from Pontoon what one shard of a Redis Cluster has put there. */
@NullMarked
final class ShardFlush {
  private ShardFlush() {}

  /**
   * Deletes the shard's keys from Pontoon. Pontoon must already have answered all of the shard's
   * writes. Keys in slots that have moved between shards are not deleted here; they are queued to
   * be read from the source again.
   */
  static void run(ImportRun run, MovedSlots moved, int shard, IntPredicate databases) {
    try (KeyReader target = run.targetReader();
        KeyWriter writer = run.writer(run.report()).sharedWith(moved)) {
      for (int database : IntStream.range(0, Database.COUNT).filter(databases).toArray()) {
        target.scan(
            database,
            page ->
                page.stream()
                    .map(name -> new Key(database, name))
                    .filter(key -> moved.isReplayedFrom(shard, key))
                    .forEach(writer::delete));
      }
      writer.finish();
    }
    moved.requestSweep();
  }
}
