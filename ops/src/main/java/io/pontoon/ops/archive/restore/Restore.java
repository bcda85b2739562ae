package io.pontoon.ops.archive.restore;

import io.pontoon.common.env.Disk;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds a point of a timeline, and downloads all that it needs to a scratch disk. */
@NullMarked
public final class Restore {
  /** The time of {@code --at latest}. */
  public static final long LATEST = Long.MAX_VALUE;

  /** An idle cluster has a point each minute; a longer pause means that no cut was taken. */
  private static final long POINTS_APART_MILLIS = 90_000;

  private final Catalog catalog;
  private final Timeline timeline;
  private final Disk scratch;
  private final Consumer<String> progress;
  private final List<String> notes = new ArrayList<>();

  public Restore(Catalog catalog, Disk scratch, Consumer<String> progress) {
    this.catalog = catalog;
    this.timeline = catalog.timeline();
    this.scratch = scratch;
    this.progress = progress;
  }

  /** What the operator should know about the point that was found. */
  public List<String> notes() {
    return notes;
  }

  /**
   * The last cut up to a time.
   *
   * @param takesLogEnds whether to go on to the ends of the logs, where no later cut could be taken
   */
  public Replay at(long time, boolean takesLogEnds) throws IOException {
    Range range = rangeAt(time);
    Base base =
        range.bases().reversed().stream()
            .filter(each -> each.name().time() <= time)
            .findFirst()
            .orElseThrow();
    Spool spool = new Spool(timeline, base, scratch, progress);
    Choice choice = new Choice(base, time);
    List<LogName> logs = range.logsFrom(base);
    int needed = 1;
    while (needed < logs.size() && logs.get(needed - 1).time() < time) {
      needed++;
    }
    download(
        spool,
        logs.subList(0, needed),
        header -> {
          header.cuts().forEach(choice::offer);
          return true;
        });
    boolean isPastLog = time > Math.max(logs.getLast().time(), base.name().time());
    if (time != LATEST && (isPastLog || time - choice.cut.time() > POINTS_APART_MILLIS)) {
      notes.add(
          "the archive has no later point up to "
              + Times.shown(time)
              + "; any writes in between are not restored");
    }
    if (choice.ends != null && !takesLogEnds) {
      notes.add(
          "writes up to "
              + Times.shown(choice.ends.time())
              + " are archived without a consistent cut; --accept-loss includes them");
    }
    return new Replay(
        spool, takesLogEnds && choice.ends != null ? choice.ends : choice.cut, null, progress);
  }

  /** The last consistent cut up to a time, and the log ends after it. */
  private static final class Choice {
    private final Base base;
    private final long time;
    private Cut cut;
    private @Nullable Cut ends;

    Choice(Base base, long time) {
      this.base = base;
      this.time = time;
      this.cut = base.cut();
    }

    void offer(Cut next) {
      if (next.time() > time) {
        return;
      }
      if (!next.consistent()) {
        SortedMap<Integer, Long> before = (ends == null ? cut : ends).indexes();
        SortedMap<Integer, Long> indexes = new TreeMap<>(before);
        next.marks().forEach(mark -> indexes.merge(mark.group(), mark.index(), Math::max));
        ends = indexes.equals(before) ? ends : Cut.of(next.time(), false, indexes);
      } else if (base.precedes(next)) {
        cut = next;
        ends = null;
      }
    }
  }

  private Range rangeAt(long time) throws IOException {
    catalog.checkHasBase();
    List<Range> ranges = catalog.ranges();
    int at = ranges.size() - 1;
    while (at >= 0 && !hasBaseBy(ranges.get(at), time)) {
      at--;
    }
    if (at < 0 && !catalog.unusableBases().isEmpty()) {
      throw catalog.unusableBases().getLast();
    } else if (at < 0) {
      throw ArchiveException.refused(
          "%s is before the first restorable point, %s; choose a later time ('pontoon archive list' shows the ranges)"
              .formatted(Times.shown(time), Times.shown(catalog.bases().getFirst().name().time())));
    }
    Range range = ranges.get(at);
    if (at < ranges.size() - 1 && time > range.end()) {
      throw inGap(time, range, ranges.subList(at + 1, ranges.size()));
    }
    return range;
  }

  private static boolean hasBaseBy(Range range, long time) {
    return !range.bases().isEmpty() && range.bases().getFirst().name().time() <= time;
  }

  private ArchiveException inGap(long time, Range before, List<Range> later) {
    String point = time == LATEST ? "the latest point" : Times.shown(time);
    String choices =
        "--at "
            + Times.shown(before.end())
            + " is the last point before it"
            + later.stream()
                .flatMap(range -> range.bases().stream())
                .findFirst()
                .map(
                    base -> ", and --at " + Times.shown(base.name().time()) + " the first after it")
                .orElse("");
    String missing = before.missingBefore(later.getFirst());
    return missing.isEmpty()
        ? ArchiveException.refused(
            point + " is inside a gap, for which the log was not archived; " + choices)
        : ArchiveException.damaged(
            "%s is inside a gap, because %s from %s (%s)"
                .formatted(point, missing, timeline.url(""), choices));
  }

  /** The point before a flush; empty if this timeline has none with that ID. */
  public Optional<Replay> beforeFlush(String id) throws IOException {
    List<IOException> damage = new ArrayList<>(catalog.unusableBases());
    for (Range range : catalog.ranges()) {
      List<Flush> found = new ArrayList<>();
      progress.accept("searching for the flush");
      catalog.flushes(
          range,
          flush -> found.addAll(flush.id().equals(id) ? List.of(flush) : List.of()),
          damage::add);
      if (!found.isEmpty()) {
        return Optional.of(before(found.getFirst(), range));
      }
    }
    for (int i = 1; i < catalog.ranges().size(); i++) {
      String missing = catalog.ranges().get(i - 1).missingBefore(catalog.ranges().get(i));
      if (!missing.isEmpty()) {
        damage.add(
            ArchiveException.damaged(
                "flush " + id + " cannot be found, and " + missing + " from " + timeline.url("")));
      }
    }
    if (!damage.isEmpty()) {
      throw damage.getFirst();
    }
    return Optional.empty();
  }

  private Replay before(Flush flush, Range range) throws IOException {
    Base base = range.baseFor(flush).orElseThrow();
    Spool spool = new Spool(timeline, base, scratch, progress);
    Choice earlier = new Choice(base, LATEST);
    download(
        spool,
        range.logsFrom(base),
        header -> {
          header.cuts().stream().filter(cut -> isBefore(cut, flush)).forEach(earlier::offer);
          return header.flushes().stream().noneMatch(each -> each.id().equals(flush.id()));
        });
    Replay exact = new Replay(spool, flush.cut(), flush, progress);
    if (flush.cut().indexes().keySet().containsAll(earlier.cut.indexes().keySet())
        || exact.hasAllSlots()) {
      notes.add("the point is just before " + flush.command());
      return exact;
    }
    exact.close();
    notes.add(
        "%s was sent to a node's port and covered only some groups, so the point is the last one before it, %s"
            .formatted(flush.command(), Times.shown(earlier.cut.time())));
    return new Replay(spool, earlier.cut, null, progress);
  }

  /** A cut that lacks a group of the flush may be from after that group's removal. */
  private static boolean isBefore(Cut cut, Flush flush) {
    SortedMap<Integer, Long> indexes = cut.indexes();
    return flush.cut().marks().stream()
        .allMatch(mark -> indexes.getOrDefault(mark.group(), Long.MAX_VALUE) <= mark.index());
  }

  /** The state at the instant of {@code next}, replayed from an earlier base of its range. */
  Replay between(Range range, Base base, Base next, Spool spool) throws IOException {
    SortedMap<Integer, Long> wanted = next.cut().indexes();
    SortedMap<Integer, Long> reached = base.cut().indexes();
    BooleanSupplier lacks =
        () ->
            wanted.entrySet().stream()
                .anyMatch(mark -> reached.getOrDefault(mark.getKey(), 0L) < mark.getValue());
    download(
        spool,
        range.logsFrom(base),
        header -> {
          header
              .positions()
              .forEach(position -> reached.merge(position.group(), position.index(), Math::max));
          return lacks.getAsBoolean();
        });
    // The log of a group that was removed soon after the base, or of the last base, may end early.
    wanted.entrySet().removeIf(mark -> reached.getOrDefault(mark.getKey(), 0L) < mark.getValue());
    return new Replay(spool, Cut.of(next.name().time(), false, wanted), null, progress);
  }

  /** Spools the objects after the first, which is the anchor, while {@code goesOn} says so. */
  private void download(Spool spool, List<LogName> logs, Predicate<LogHeader> goesOn)
      throws IOException {
    LogReader reader = LogReader.after(timeline, spool.base(), logs.getFirst());
    boolean more = true;
    for (int i = 1; more && i < logs.size(); i++) {
      progress.accept(
          String.format(
              Locale.ROOT, "downloading the log: %,d of %,d objects", i, logs.size() - 1));
      more = goesOn.test(reader.read(logs.get(i), spool::add).header());
      spool.write();
    }
  }
}
