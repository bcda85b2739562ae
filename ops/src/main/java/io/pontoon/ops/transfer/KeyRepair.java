package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.Comparison.Seen;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Copies the {@link StaleKeys} from the source again, and compares them. The replay of writes must
 * have ended first. Otherwise a write that a copied value already contains could be replayed on top
 * of that value.
 */
@NullMarked
final class KeyRepair {
  private final ImportRun run;
  private final StaleKeys stale;
  private final KeyReader source;
  private final KeyReader target;
  private final KeyCopy copy;
  private long checked;

  KeyRepair(ImportRun run, KeyReader source, KeyReader target) {
    this.run = run;
    this.stale = run.stale();
    this.source = source;
    this.target = target;
    this.copy = new KeyCopy(source, run::unsupported, (key, _, _) -> stale.addPartial(key));
  }

  void run() {
    if (stale.isEmpty()) {
      return;
    }
    Comparison comparison = new Comparison(run.report(), run.options(), run.messages());
    try (KeyWriter writer = run.writer(run.report().partWithoutKeys())) {
      forEachStale((database, names) ->
          copy(writer, database, comparison.different(source, target, database, names)));
      if (stale.partialCount() > 0) {
        copyFromSnapshots(writer);
      }
      // Compare again after a pause, to notice changes that Redis does not replicate.
      Timer.pause(run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP) ? 0 : ReplicaImport.WATCH_MILLIS);
      forEachStale((database, names) -> verify(writer, database, names));
    }
  }

  private void forEachStale(BiConsumer<Integer, List<byte[]>> to) {
    checked = 0;
    for (int database : source.databases().headSet(Database.COUNT)) {
      source.scan(
          database,
          page -> {
            List<byte[]> names =
                page.stream().filter(name -> stale.contains(new Key(database, name))).toList();
            to.accept(database, names);
            checked += names.size();
            run.messages().progressIfDue(() -> TransferReport.shown(checked) + " keys read again");
          });
    }
  }

  private void copy(KeyWriter writer, int database, List<byte[]> names) {
    copy.copy(writer, database, names);
    writer.finish();
    run.report().copiedAgain(names.size());
  }

  private void copyFromSnapshots(KeyWriter writer) {
    run.messages().say("copying keys whose links DUMP omits from a second snapshot");
    run.forEachSnapshot(snapshot ->
        Snapshots.read(
            new RdbInput(snapshot.reader(), DumpInput.STRING_MAX),
            true,
            new SnapshotLoad(writer, stale::isPartial)));
    writer.finish();
  }

  /**
   * Compares the keys in Pontoon with those in the source. A key that differs is copied and
   * compared once more. The second comparison shows whether the key is still changing at the
   * source, or cannot be copied correctly.
   */
  private void verify(KeyWriter writer, int database, List<byte[]> names) {
    long cutoff = Comparison.cutoff();
    Seen[] theirs = Comparison.lookWithLinks(source, database, names, cutoff);
    Seen[] ours = Comparison.lookWithLinks(target, database, names, cutoff);
    int[] differing =
        IntStream.range(0, names.size()).filter(i -> !theirs[i].isAlike(ours[i], cutoff)).toArray();
    List<byte[]> left = IntStream.of(differing).mapToObj(names::get).toList();
    copy(writer, database, left);
    Seen[] copied = Comparison.lookWithLinks(target, database, left, cutoff);
    Seen[] now = Comparison.lookWithLinks(source, database, left, cutoff);
    for (int i = 0; i < differing.length; i++) {
      Seen before = theirs[differing[i]];
      Seen held = ours[differing[i]];
      Key key = new Key(database, left.get(i));
      boolean isEqual = now[i].isAlike(copied[i], cutoff);
      if (isEqual && (now[i].value().isAbsent() || now[i].value().isAlike(held.value()))) {
        continue; // Deletions and renewals of TTLs continue after the writers have stopped.
      }
      boolean hasNewContent =
          now[i].value().hasSameContent(copied[i].value())
              && !now[i].value().hasSameContent(held.value());
      if (isEqual || hasNewContent || !now[i].value().isAlike(before.value())) {
        reportChanging(key);
      } else {
        run.report().different(now[i].difference(copied[i]), key);
      }
    }
  }

  private void reportChanging(Key key) {
    if (run.has(ImportOptions.Flag.UNTIL_CAUGHT_UP)) {
      run.report().notCompared(Comparison.CHANGING, key);
    } else {
      run.report().different(Comparison.CHANGING, key);
      run.report().incomplete(ReplicaImport.STILL_WRITTEN);
    }
  }
}
