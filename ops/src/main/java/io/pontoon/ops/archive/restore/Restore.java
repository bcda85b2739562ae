package io.pontoon.ops.archive.restore;

import io.pontoon.common.env.Disk;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Branch;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.Pause;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.objectstore.ObjectStore.Reads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds a point of a timeline, and downloads all that it needs to a scratch disk. */
@NullMarked
public final class Restore {
  /** The time value that represents {@code --at latest}. */
  public static final long LATEST = Long.MAX_VALUE;

  /**
   * The duration of failed cuts that counts as a pause in archives of release 0.5.0, which recorded
   * no pauses.
   */
  private static final long VOID_MILLIS = 3_000;

  private final Catalog catalog;
  private final Timeline timeline;
  private final Disk scratch;
  private final @Nullable ColdTier tier;
  private final Consumer<String> progress;
  private final List<String> notes = new ArrayList<>();

  public Restore(Catalog catalog, Disk scratch, Consumer<String> progress) {
    this(catalog, scratch, null, progress);
  }

  /** With a {@code tier}, the replayed groups may be larger than the memory. */
  public Restore(
      Catalog catalog, Disk scratch, @Nullable ColdTier tier, Consumer<String> progress) {
    this.tier = tier;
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
   * Returns the replay of the last cut at or before {@code time}.
   *
   * @param acceptsLoss whether to accept a point that may lack writes from before {@code time}. If
   *     the archiver failed to take any later consistent cut, the replay then continues to the end
   *     of each group's log
   */
  public Replay at(long time, boolean acceptsLoss) throws IOException {
    if (time == LATEST) {
      catalog.uncheckedEnd().ifPresent(notes::add);
    }
    return within(new PointSearch(catalog, time).range(), time, acceptsLoss);
  }

  Replay within(Range range, long time, boolean acceptsLoss) throws IOException {
    List<Base> bases =
        range.bases().reversed().stream().filter(each -> each.name().time() <= time).toList();
    Spool spool = firstReadable(bases, Math.min(time, range.logs().getLast().time()));
    Choice choice = new Choice(spool.base(), time);
    List<LogName> logs = range.logsFrom(spool.base());
    int needed = 1;
    while (needed < logs.size() && logs.get(needed - 1).time() < time) {
      needed++;
    }
    List<Pause> pauses = new ArrayList<>(catalog.marker().pausesOf(range));
    download(
        spool,
        logs.subList(0, needed),
        (object, previous) -> {
          object.header().cuts().forEach(choice::offer);
          Pause.in(object, previous).stream()
              .filter(each -> each.contains(time))
              .forEach(pauses::add);
          return true;
        });
    String doubt = time == LATEST || time == choice.cut.time() ? "" : doubt(range, choice, pauses);
    if (!doubt.isEmpty() && !acceptsLoss) {
      throw ArchiveException.refused(doubt + "; --accept-loss restores the last point before it");
    } else if (!doubt.isEmpty()) {
      notes.add(doubt);
    }
    if (choice.ends != null && !acceptsLoss) {
      notes.add(
          "writes up to "
              + Times.shown(choice.ends.time())
              + " are archived without a consistent cut; --accept-loss includes them");
    }
    return new Replay(
        spool, acceptsLoss && choice.ends != null ? choice.ends : choice.cut, null, progress);
  }

  /**
   * Why the chosen cut may lack writes from before the requested time; empty if it has them all.
   */
  private static String doubt(Range range, Choice choice, List<Pause> pauses) {
    long time = choice.time;
    if (time > range.end()) {
      return "%s is after the last point, so writes before it may be missing: --at latest, or --at %s, is that point"
          .formatted(Times.shown(time), Times.shown(range.end()));
    }
    long next =
        range.logs().stream()
            .mapToLong(LogName::time)
            .filter(each -> each > time)
            .findFirst()
            .orElse(range.end());
    if (time > range.logs().getLast().time()
        || (choice.ends != null && choice.ends.time() - choice.cut.time() > VOID_MILLIS)) {
      pauses.add(new Pause(choice.cut.time(), Math.max(next, time + 1)));
    }
    return pauses.stream()
        .filter(pause -> pause.contains(time))
        .findFirst()
        .map(pause ->
            "%s is inside a pause, in which no points were taken, so writes before it may be missing: --at %s is the last point before it, and --at %s the first after it"
                .formatted(Times.shown(time), Times.shown(pause.from()), Times.shown(pause.to())))
        .orElse("");
  }

  /**
   * Downloads the first of these bases that can be read.
   *
   * @param logged the time up to which the log is archived. If an unreadable base is newer than
   *     this time, the method fails, because the log cannot bring an older base up to the same
   *     state
   */
  private Spool firstReadable(List<Base> bases, long logged) throws IOException {
    IOException first = null;
    for (Base base : bases) {
      try {
        Spool spool = new Spool(timeline, base, Spool.emptied(scratch, "base"), tier, progress);
        catalog
            .unusableByName()
            .forEach((name, why) -> {
              if (base.name().time() < name.time() && name.time() <= logged) {
                noteFallback(name, why);
              }
            });
        return spool;
      } catch (IOException failed) {
        if (!ArchiveException.isUnreadable(failed) || base.name().time() > logged) {
          throw failed;
        }
        first = first == null ? failed : first;
        noteFallback(base.name(), failed);
      }
    }
    throw Objects.requireNonNull(first);
  }

  private void noteFallback(BaseName skipped, IOException why) {
    notes.add(
        "falling back to an older base, because that of %s cannot be used: %s"
            .formatted(Times.shown(skipped.time()), ErrorText.of(why).replaceFirst("; .*", "")));
  }

  /**
   * Tracks the last consistent cut up to the requested time. If inconsistent cuts follow that cut,
   * it also tracks the highest log index that they give for each group.
   */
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

  /** The point before a flush; empty if this timeline has none with that ID. */
  public Optional<Replay> beforeFlush(String id) throws IOException {
    List<IOException> damage = new ArrayList<>(catalog.problems());
    for (Range range : catalog.ranges()) {
      List<Flush> found = new ArrayList<>();
      List<Base> bases = new ArrayList<>();
      progress.accept("searching for the flush");
      catalog.flushesWithBases(
          range,
          (flush, itsBases) -> {
            if (flush.id().equals(id)) {
              found.add(flush);
              bases.addAll(itsBases);
            }
          },
          damage::add);
      if (!found.isEmpty()) {
        return Optional.of(before(found.getFirst(), bases, range));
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

  private Replay before(Flush flush, List<Base> bases, Range range) throws IOException {
    Spool spool = firstReadable(bases, LATEST);
    Base base = spool.base();
    Choice earlier = new Choice(base, LATEST);
    download(
        spool,
        range.logsFrom(base),
        (object, _) -> {
          LogHeader header = object.header();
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

  /**
   * Whether the cut precedes the flush. The result is false if the cut lacks one of the flush's
   * groups, because the cut may have been taken after that group was removed.
   */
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
        (object, _) -> {
          object
              .header()
              .positions()
              .forEach(position -> reached.merge(position.group(), position.index(), Math::max));
          return lacks.getAsBoolean();
        });
    // Skip each group whose archived log does not reach the group's index in the next base. That
    // happens if the group was removed soon after that base, or if that base is the newest one.
    wanted.entrySet().removeIf(mark -> reached.getOrDefault(mark.getKey(), 0L) < mark.getValue());
    return new Replay(spool, Cut.of(next.name().time(), false, wanted), null, progress);
  }

  /**
   * Adds the entries of {@code logs} to the spool while {@code goesOn} returns true. The first
   * object is the base's anchor, whose entries the base already has.
   */
  private void download(Spool spool, List<LogName> logs, BiPredicate<LogObject, LogObject> goesOn)
      throws IOException {
    try (Reads reads = catalog.download(logs)) {
      LogObject previous = read(logs.getFirst(), reads);
      LogReader.checkAnchor(timeline, spool.base(), previous);
      spool.addOptions(previous.header());
      LogReader reader = new LogReader(timeline, previous);
      boolean more = true;
      for (int i = 1; more && i < logs.size(); i++) {
        progress.accept(
            String.format(
                Locale.ROOT, "downloading the log: %,d of %,d objects", i, logs.size() - 1));
        LogObject object = read(logs.get(i), reads);
        reader.read(object, spool::add);
        spool.addOptions(object.header());
        more = goesOn.test(object, previous);
        previous = object;
        spool.write();
      }
    }
  }

  /**
   * Reads a log object. Fails if two clusters have continued the timeline before it, because it is
   * unknown which of them the user means.
   */
  private LogObject read(LogName name, Reads reads) throws IOException {
    Branch branch = catalog.branch();
    if (branch != null && name.sequence() >= branch.sequence()) {
      throw branch.failure(timeline);
    }
    return timeline.log(name, reads);
  }
}
