package io.pontoon.ops.archive;

import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.ObjectStore.Reads;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a timeline, derived from its object names and manifests. An archiver may be
 * writing and pruning it at the same time.
 */
@NullMarked
public final class Catalog {
  private static final int TRIES = 5;

  /**
   * The size up to which a log object's size is not remembered. That saves memory, because a week
   * has 600,000 log objects.
   */
  private static final long SMALL_BYTES = 256 << 10;

  private final Timeline timeline;
  private final List<LogName> logs = new ArrayList<>();
  private final Map<LogName, Long> largeSizes = new HashMap<>();
  private final List<String> foreign = new ArrayList<>();
  private final List<Range> ranges = new ArrayList<>();
  private final Map<BaseName, IOException> unusableBases = new LinkedHashMap<>();
  private Marker marker = Marker.NONE;
  private @Nullable LogName marked;
  private @Nullable IOException markerDamage;
  private @Nullable Branch branch;
  private boolean metPruning;

  private Catalog(Timeline timeline) {
    this.timeline = timeline;
  }

  public static Catalog read(Timeline timeline) throws IOException {
    for (int tries = 1; ; tries++) {
      Catalog catalog = new Catalog(timeline);
      catalog.readMarker();
      List<BaseName> bases =
          Stream.concat(timeline.finishedBases().stream(), catalog.marker.bases().stream())
              .distinct()
              .sorted(Comparator.comparing(BaseName::toString))
              .toList();
      catalog.read(bases, "");
      if (!catalog.metPruning || !catalog.bases().isEmpty() || tries == TRIES) {
        catalog.branch = Branch.find(timeline, catalog.logs);
        return catalog;
      }
    }
  }

  /**
   * Reads the timeline from its newest base on, so the cost does not depend on the retention
   * period.
   */
  public static Catalog readNewest(Timeline timeline) throws IOException {
    Catalog catalog = new Catalog(timeline);
    catalog.readMarker();
    List<BaseName> bases = timeline.finishedBases();
    if (!bases.isEmpty()) {
      BaseName newest = bases.getLast();
      catalog.read(List.of(newest), LogName.prefix(newest.sequence()));
      if (!catalog.ranges.isEmpty()) {
        return catalog;
      }
    }
    return read(timeline);
  }

  /**
   * As {@link #readNewest(Timeline)}, but repeats the listing if the log ends before {@code
   * seenSequence}, a sequence number that the caller has seen earlier. Such a listing is
   * incomplete, and an archiver that continued from it would create a {@link Branch}. The number of
   * tries is limited, because the objects may really be lost.
   */
  public static Catalog readNewest(Timeline timeline, long seenSequence) throws IOException {
    Catalog catalog = readNewest(timeline);
    for (int tries = 1; tries < TRIES && catalog.lastSequence() < seenSequence; tries++) {
      catalog = readNewest(timeline);
    }
    return catalog;
  }

  private long lastSequence() {
    return ranges.isEmpty() ? 0 : ranges.getLast().logs().getLast().sequence();
  }

  private void readMarker() throws IOException {
    try {
      marker = timeline.marker();
      marked = LogName.parse(marker.log());
    } catch (IOException failed) {
      if (!ArchiveException.isUnreadable(failed)) {
        throw failed;
      }
      markerDamage = failed;
    }
  }

  /**
   * Lists the log objects, and then reads the manifests of the bases in {@code names}. The caller
   * has already listed those bases. This order ensures that the listing contains the log of every
   * base whose manifest can still be read.
   */
  private void read(List<BaseName> names, String after) throws IOException {
    timeline.entries(after).forEachOrdered(this::add);
    List<Base> bases = new ArrayList<>();
    for (BaseName name : names) {
      readBase(name, bases);
    }
    long first = bases.isEmpty() ? Long.MAX_VALUE : bases.getFirst().name().sequence();
    split(LogChain.of(timeline, logs, marked, first));
    for (Base base : bases) {
      addBase(base);
    }
    separateUnreachedBases();
  }

  /**
   * Finds each base that is newer than the last log object before a gap, and moves the base into a
   * range of its own. The log never reached the time of such a base.
   */
  private void separateUnreachedBases() {
    for (int i = ranges.size() - 2; i >= 0; i--) {
      Range range = ranges.get(i);
      while (!range.bases().isEmpty()
          && range.bases().getLast().name().time() > range.logs().getLast().time()) {
        Base base = range.bases().removeLast();
        ranges.add(i + 1, new Range(range.logsFrom(base), List.of(base)));
      }
    }
  }

  private void add(ObjectStore.Entry object) {
    LogName log = LogName.parse(object.name());
    if (log != null && !isRenamed(log)) {
      logs.add(log);
      if (object.size() > SMALL_BYTES) {
        largeSizes.put(log, object.size());
      }
    } else if (BaseName.ofObject(object.name()) == null) {
      foreign.add(object.name());
    }
  }

  /**
   * Whether a log object has been renamed. It has if its sequence number and run ID match the
   * marker's log object, but its name differs. An archiver run stores only one object under each
   * sequence number.
   */
  private boolean isRenamed(LogName log) {
    return marked != null
        && log.sequence() == marked.sequence()
        && log.run().equals(marked.run())
        && !log.equals(marked);
  }

  private void split(List<LogName> chain) {
    LogName before = null;
    for (LogName name : chain) {
      if (before == null
          || name.range() != before.range()
          || name.sequence() != before.sequence() + 1) {
        ranges.add(new Range(new ArrayList<>(), new ArrayList<>()));
      }
      ranges.getLast().logs().add(name);
      before = name;
    }
  }

  private void readBase(BaseName name, List<Base> to) throws IOException {
    try {
      to.add(timeline.base(name));
    } catch (IOException failed) {
      if (!ArchiveException.isUnreadable(failed)) {
        throw failed;
      }
      if (failed instanceof StoreException store
          && store.kind() == StoreException.Kind.MISSING
          && wasPruned(name)) {
        metPruning = true;
      } else {
        unusableBases.put(name, failed);
      }
    }
  }

  /**
   * Whether a missing base was pruned, as opposed to lost. Pruning normally records its deletions
   * in a marker. A full store can prevent that, so a base also counts as pruned if the log objects
   * up to it are gone.
   */
  private boolean wasPruned(BaseName missing) throws IOException {
    return !marker.bases().contains(missing)
        || logs.stream().noneMatch(log -> log.sequence() <= missing.sequence())
        || isMarkedPruned(missing);
  }

  private boolean isMarkedPruned(BaseName base) throws IOException {
    try {
      return timeline.isMarkedPruned(base);
    } catch (IOException failed) {
      if (!ArchiveException.isUnreadable(failed)) {
        throw failed;
      }
      return false;
    }
  }

  private void addBase(Base base) throws IOException {
    LogName anchor = LogName.parse(base.manifest().anchor());
    List<Range> found = ranges.stream().filter(range -> range.logs().contains(anchor)).toList();
    found.forEach(range -> range.bases().add(base));
    if (found.isEmpty()
        && !logs.contains(anchor)
        && !timeline.isPruned(base.name())
        && !isMarkedPruned(base.name())) {
      unusableBases.put(
          base.name(),
          ArchiveException.damaged(
              timeline.url(base.manifest().anchor())
                  + " is missing, and the base of "
                  + Times.shown(base.name().time())
                  + " needs it"));
    }
  }

  public Timeline timeline() {
    return timeline;
  }

  /**
   * The ranges, which are the stretches of log without a gap, oldest first. A range without a base
   * cannot be restored.
   */
  public List<Range> ranges() {
    return ranges;
  }

  /** The usable bases, the oldest first. */
  public List<Base> bases() {
    return ranges.stream().flatMap(range -> range.bases().stream()).toList();
  }

  /** The errors of the bases that have a manifest but cannot be used. */
  public List<IOException> unusableBases() {
    return List.copyOf(unusableBases.values());
  }

  /** The errors of {@link #unusableBases}, by base name. */
  public Map<BaseName, IOException> unusableByName() {
    return unusableBases;
  }

  /** A warning if no marker shows where the log should end; otherwise empty. */
  public Optional<String> uncheckedEnd() {
    return marker.equals(Marker.NONE)
        ? Optional.of(
            "timeline %s has no marker, so missing objects at the end of its log cannot be noticed; unless release 0.5.0 wrote it, check that markers/ was copied too"
                .formatted(timeline.id()))
        : Optional.empty();
  }

  public Marker marker() {
    return marker;
  }

  /** The place where two clusters continued this timeline, or null if there is none. */
  public @Nullable Branch branch() {
    return branch;
  }

  /** The error to report if the end of the log is missing, otherwise null. */
  public @Nullable ArchiveException missingEnd() {
    if (marked == null || ranges.isEmpty() || marked.sequence() <= lastSequence()) {
      return null;
    }
    return ArchiveException.damaged(
        "%s is missing, so the log ends early (--at %s is the last point that is left)"
            .formatted(timeline.url(marked), Times.shown(ranges.getLast().end())));
  }

  /**
   * The problems that can be seen from object names, markers and manifests alone, without reading
   * the log.
   */
  public List<IOException> problems() {
    List<IOException> problems = new ArrayList<>(unusableBases.values());
    Stream.of(branch == null ? null : branch.failure(timeline), missingEnd(), markerDamage)
        .filter(Objects::nonNull)
        .forEach(problems::add);
    return problems;
  }

  /**
   * Begins to download log objects, which {@link Timeline#log(LogName, Reads)} then reads in order.
   */
  public Reads download(List<LogName> names) {
    return timeline.logs(names, name -> largeSizes.getOrDefault(name, SMALL_BYTES));
  }

  /**
   * The pauses (periods without restorable points) of a range, the oldest first. The range must
   * have a base. The marker lists the newest pauses. To find older ones, this method reads each log
   * object whose name shows an archiver restart or a long interval.
   */
  public List<Pause> pauses(Range range) throws IOException {
    Set<Pause> pauses = new HashSet<>(marker.pausesOf(range));
    List<LogName> names = range.logsFrom(range.bases().getFirst());
    for (int i = 1; i < names.size(); i++) {
      LogName before = names.get(i - 1);
      LogName name = names.get(i);
      try {
        if (!name.run().equals(before.run())
            || name.time() - before.time() > Pause.LONGEST_IDLE_MILLIS) {
          pauses.addAll(Pause.in(timeline.log(name), timeline.log(before)));
        }
      } catch (IOException failed) {
        if (!ArchiveException.isUnreadable(failed)) {
          throw failed;
        }
      }
    }
    return pauses.stream()
        .filter(each -> each.to() > range.bases().getFirst().name().time())
        .filter(each -> each.from() < range.end())
        .sorted(Comparator.comparingLong(Pause::from).thenComparingLong(Pause::to))
        .toList();
  }

  /** The objects in the timeline's directory whose names do not fit the archive's format. */
  public List<String> foreign() {
    return foreign;
  }

  /**
   * The newest base whose replay needs this log object. If the log object precedes all bases,
   * returns the oldest base.
   */
  public Base baseOf(LogName log) {
    List<Base> bases = bases();
    return bases.reversed().stream()
        .filter(base -> base.name().sequence() <= log.sequence())
        .findFirst()
        .orElse(bases.getFirst());
  }

  /** Fails with the reason if nothing can be restored. */
  public void checkHasBase() throws IOException {
    if (bases().isEmpty()) {
      throw unusableBases.isEmpty()
          ? ArchiveException.refused(
              timeline.url("")
                  + " has no base: its manifest is missing, or the archiver has not finished the"
                  + " first one; let 'pontoon archive run' take one")
          : unusableBases().getLast();
    }
  }

  /**
   * Passes the range's flushes to {@code then}, the oldest first. A flush is left out if the state
   * just before it cannot be restored.
   */
  public void flushes(Range range, Consumer<Flush> then, Consumer<IOException> onDamage)
      throws IOException {
    flushesWithBases(range, (flush, _) -> then.accept(flush), onDamage);
  }

  /** As {@link #flushes}, with the result of {@link Range#basesFor} for each. */
  public void flushesWithBases(
      Range range, BiConsumer<Flush, List<Base>> then, Consumer<IOException> onDamage)
      throws IOException {
    if (range.bases().isEmpty()) {
      return;
    }
    Set<String> seen = new HashSet<>();
    List<LogName> names =
        range.logsFrom(range.bases().getFirst()).stream().filter(LogName::hasFlushes).toList();
    try (Reads reads = download(names)) {
      for (LogName name : names) {
        try {
          for (Flush flush : timeline.log(name, reads).header().flushes()) {
            List<Base> bases = range.basesFor(flush, name);
            if (seen.add(flush.id()) && !bases.isEmpty()) {
              then.accept(flush, bases);
            }
          }
        } catch (IOException failed) {
          if (!ArchiveException.isUnusable(failed)) {
            throw failed;
          }
          if (!timeline.isPruned(baseOf(name).name())) {
            onDamage.accept(failed);
          }
        }
      }
    }
  }
}
