package io.pontoon.ops.archive.restore;

import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.objectstore.ObjectStore.Reads;
import io.pontoon.ops.objectstore.SealException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks a timeline without a cluster: every object that a point needs, and optionally the replay.
 */
@NullMarked
public final class Verification {
  private static final int PROBLEMS_MAX = 100;

  private final Catalog catalog;
  private final Timeline timeline;
  private final Consumer<String> progress;
  private final List<String> problems = new ArrayList<>();
  private long objects;
  private int compared;

  public Verification(Catalog catalog, Consumer<String> progress) {
    this.catalog = catalog;
    this.timeline = catalog.timeline();
    this.progress = progress;
  }

  /** The first problems found. Each names the affected object or group, and the remedy. */
  public List<String> problems() {
    return problems;
  }

  public long objects() {
    return objects;
  }

  /** How many groups' replayed states were compared with a later base. */
  public int compared() {
    return compared;
  }

  private void add(String problem) {
    if (problems.size() < PROBLEMS_MAX && !problems.contains(problem)) {
      problems.add(problem);
    }
  }

  private interface Check {
    void run() throws IOException;
  }

  /**
   * Runs a check, and returns whether it passed. A failure is recorded as a problem, unless the
   * base {@code needing}, which needs the checked objects, has been pruned meanwhile. If the store
   * is unreachable, the exception is rethrown and ends the verification.
   */
  private boolean passes(@Nullable Base needing, Check check) throws IOException {
    try {
      check.run();
      return true;
    } catch (IOException failed) {
      if (!ArchiveException.isDamage(failed)
          && !(failed instanceof SealException)
          && !(failed instanceof ArchiveException)) {
        throw failed;
      }
      if (needing == null || !timeline.isPruned(needing.name())) {
        add(ErrorText.of(failed));
      }
      return false;
    }
  }

  /**
   * Checks each object's decryption and hash, its link to the previous log object, and the log
   * indexes. Log objects before the first base are skipped, because no restore uses them.
   */
  public void checkObjects() throws IOException {
    catalog.problems().forEach(failure -> add(ErrorText.of(failure)));
    catalog
        .foreign()
        .forEach(name ->
            add(
                timeline.url(name)
                    + " is foreign: no archiver has written it; move it out of the archive"));
    if (!passes(null, catalog::checkHasBase)) {
      return;
    }
    Range before = null;
    for (Range range : catalog.ranges()) {
      if (before != null && !before.missingBefore(range).isEmpty()) {
        add(
            ErrorText.of(
                ArchiveException.damaged(
                    before.missingBefore(range) + " from " + timeline.url(""))));
      }
      if (before != null || !range.bases().isEmpty()) {
        checkLogs(range, before == null ? range.logsFrom(range.bases().getFirst()) : range.logs());
        before = range;
      }
    }
    for (Base base : catalog.bases()) {
      checkPieces(base);
      count();
    }
  }

  private void checkPieces(Base base) throws IOException {
    try (Reads pieces = timeline.pieces(base)) {
      for (Manifest.Part part : base.manifest().parts()) {
        for (int i = 0; i < part.hashes().size(); i++) {
          int number = i;
          passes(base, () -> timeline.piece(base, part, number, pieces));
          count();
        }
      }
    }
  }

  private void count() {
    progress.accept(String.format(Locale.ROOT, "checked %,d objects", ++objects));
  }

  private void checkLogs(Range range, List<LogName> logs) throws IOException {
    AtomicReference<@Nullable LogReader> reader = new AtomicReference<>();
    try (Reads reads = catalog.download(logs)) {
      for (LogName name : logs) {
        passes(
            catalog.baseOf(name),
            () -> {
              // The reader stays null if this object is bad. The next good object then starts a new
              // reader.
              LogReader known = reader.getAndSet(null);
              LogObject object = timeline.log(name, reads);
              if (known != null) {
                known.read(object, _ -> {});
              }
              reader.set(known == null ? new LogReader(timeline, object) : known);
              for (Base base : range.bases()) {
                if (base.name().sequence() == name.sequence()) {
                  LogReader.checkAnchor(timeline, base, object);
                }
              }
            });
        count();
      }
    }
  }

  /**
   * Replays each base up to the next base and compares the states' digests. The last base is
   * replayed to the end of the log.
   */
  public void checkReplay(Disk scratch) throws IOException {
    checkReplay(scratch, null);
  }

  /** With a {@code tier}, the replayed groups may be larger than the memory. */
  public void checkReplay(Disk scratch, @Nullable ColdTier tier) throws IOException {
    for (Range range : catalog.ranges()) {
      List<Base> bases = range.bases();
      for (int i = 1; i < bases.size(); i++) {
        Base base = bases.get(i - 1);
        Base next = bases.get(i);
        passes(base, () -> compare(range, base, next, scratch, tier));
      }
      if (!bases.isEmpty()) {
        passes(bases.getLast(), () -> replayToEnd(range, scratch, tier));
      }
    }
  }

  private void compare(Range range, Base base, Base next, Disk scratch, @Nullable ColdTier tier)
      throws IOException {
    Spool earlier = new Spool(timeline, base, Spool.emptied(scratch, "earlier"), tier, progress);
    Spool later = new Spool(timeline, next, Spool.emptied(scratch, "later"), tier, progress);
    try (Replay replayed =
            new Restore(catalog, scratch, progress).between(range, base, next, earlier);
        Replay stored = new Replay(later, next.cut(), null, progress)) {
      for (LogMark mark : replayed.cut().marks()) {
        compared++;
        if (!replayed.digest(mark).equals(stored.digest(mark))) {
          add(
              "group %d: replaying the base of %s does not give the base of %s; restore from the later base on, and report this as a bug"
                  .formatted(
                      mark.group(),
                      Times.shown(base.name().time()),
                      Times.shown(next.name().time())));
        }
      }
    }
  }

  private void replayToEnd(Range range, Disk scratch, @Nullable ColdTier tier) throws IOException {
    Spool.emptied(scratch, "later");
    Spool.emptied(scratch, "earlier");
    try (Replay replay =
        new Restore(catalog, scratch, tier, progress).within(range, Restore.LATEST, false)) {
      replay.plan();
    }
  }
}
