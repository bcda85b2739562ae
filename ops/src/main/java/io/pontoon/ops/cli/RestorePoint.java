package io.pontoon.ops.cli;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.recover.RecoveryPlan;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.backup.DumpFile;
import io.pontoon.ops.backup.Scratch;
import io.pontoon.ops.disk.ScratchDisk;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.format.DateTimeParseException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code pontoon restore} that choose a point in an archive, and the replay of that
 * point into a dump.
 */
@NullMarked
final class RestorePoint {
  private static final String LOGS = "logs";
  private static final int TRIES = 5;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Restore the last point up to this time, such as 2026-12-28T14:03:10Z, or 'latest' (the"
              + " default).")
  private @Nullable String at;

  @Option(
      names = "--before-flush",
      paramLabel = "ID",
      description =
          "Restore the point just before a FLUSHALL, FLUSHDB or SWAPDB that 'pontoon archive list'"
              + " shows.")
  private @Nullable String flush;

  @Option(
      names = "--timeline",
      paramLabel = "ID",
      description = "The timeline, if the archive has several.")
  private @Nullable String timeline;

  @Option(
      names = "--accept-loss",
      description =
          "Restore a time for which writes may be missing, and include the writes after the last"
              + " consistent point. Transactions among them may be incomplete.")
  private boolean acceptsLoss;

  @Option(
      names = "--shift-ttls",
      description = "Postpone every expiry by the time that has passed since the point.")
  private boolean shiftsTtls;

  /** Whether any of these options was given. */
  boolean isChosen() {
    return at != null || flush != null || timeline != null || acceptsLoss || shiftsTtls;
  }

  /**
   * The time of {@code --at}.
   *
   * @throws IllegalArgumentException if the options are wrong
   */
  long time() {
    if (flush != null && (at != null || acceptsLoss)) {
      throw new IllegalArgumentException(
          "--before-flush names a point by itself; leave out "
              + (at != null ? "--at" : "--accept-loss"));
    }
    try {
      return at == null || at.equals("latest") ? Restore.LATEST : Times.parse(at);
    } catch (DateTimeParseException | ArithmeticException unclear) {
      throw new IllegalArgumentException(
          "--at: '"
              + at
              + "' is not a time with a zone; write it like 2026-12-28T14:03:10Z or"
              + " 2026-12-28T15:03:10.5+01:00, or 'latest'",
          unclear);
    }
  }

  /** Replays the archive into a verified dump; returns the number of its keys. */
  long writeDump(
      ObjectStore store,
      Sealer sealer,
      Scratch scratch,
      ColdTier tier,
      Path file,
      Consumer<String> progress,
      PrintWriter out)
      throws IOException {
    Timeline chosen = Timeline.only(Timeline.named(store, sealer, timeline));
    for (int tries = 1; ; tries++) {
      progress.accept("listing the archive");
      Catalog catalog = Catalog.read(chosen);
      try {
        return writeDump(catalog, scratch, tier, file, progress, out);
      } catch (IOException failed) {
        // If the archiver has pruned the base during the download, try again: a newer base may
        // reach the requested point.
        if (tries == TRIES
            || !ArchiveException.isDamage(failed)
            || catalog.bases().isEmpty()
            || !chosen.isPruned(catalog.bases().getFirst().name())) {
          throw failed;
        }
      }
    }
  }

  private long writeDump(
      Catalog catalog,
      Scratch scratch,
      ColdTier tier,
      Path file,
      Consumer<String> progress,
      PrintWriter out)
      throws IOException {
    try (Disk disk = ScratchDisk.lock(scratch.resolve(LOGS))) {
      Restore restore = new Restore(catalog, disk, tier, progress);
      try (Replay replay =
          flush == null ? restore.at(time(), acceptsLoss) : beforeFlush(restore, flush, catalog)) {
        Cut cut = replay.cut();
        out.println(
            "restoring the point "
                + Times.shown(cut.time())
                + " of timeline "
                + catalog.timeline().id());
        restore.notes().forEach(note -> out.println("note: " + note));
        out.flush();
        warn(cut, replay.plan(), out);
        long shift = shiftsTtls ? Math.max(0, Clock.system().wallMillis() - cut.time()) : 0;
        DumpFile.Keys keys = to -> replay.export(to, shift);
        return new DumpFile(file, replay.cluster(), cut.time(), cut.marks().size())
            .savePrivately(keys.reportingTo(out));
      }
    } finally {
      scratch.delete(LOGS);
    }
  }

  private static Replay beforeFlush(Restore restore, String id, Catalog catalog)
      throws IOException {
    catalog.checkHasBase();
    return restore
        .beforeFlush(id)
        .orElseThrow(() ->
            ArchiveException.refused(
                "timeline "
                    + catalog.timeline().id()
                    + " has no flush '"
                    + id
                    + "' that can be undone; 'pontoon archive list' shows the IDs"));
  }

  private static void warn(Cut cut, RecoveryPlan plan, PrintWriter out) {
    if (!cut.consistent()) {
      out.println(
          "warning: the groups' logs end at different moments, so acknowledged writes may be lost,"
              + " and a transaction over several groups may be incomplete");
    }
    if (!plan.lostSlots().isEmpty()) {
      out.printf(
          "warning: the keys of %d of %d slots are lost%n",
          plan.lostSlots().cardinality(), Slots.COUNT);
    }
  }
}
