package io.pontoon.ops.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * What a timeline holds, from its names and manifests. An archiver may be writing and pruning it.
 */
@NullMarked
public final class Catalog {
  private static final int TRIES = 5;

  private final Timeline timeline;
  private final List<LogName> logs = new ArrayList<>();
  private final List<String> foreign = new ArrayList<>();
  private final List<Range> ranges = new ArrayList<>();
  private final List<IOException> unusableBases = new ArrayList<>();
  private boolean metPruning;

  private Catalog(Timeline timeline) {
    this.timeline = timeline;
  }

  public static Catalog read(Timeline timeline) throws IOException {
    for (int tries = 1; ; tries++) {
      Catalog catalog = read(timeline, BaseName.finished(timeline.baseObjects()), "");
      if (!catalog.metPruning || !catalog.bases().isEmpty() || tries == TRIES) {
        return catalog;
      }
    }
  }

  /** The timeline from its newest base on. Its size does not depend on the retention. */
  public static Catalog readNewest(Timeline timeline) throws IOException {
    List<BaseName> bases = BaseName.finished(timeline.baseObjects());
    if (!bases.isEmpty()) {
      BaseName newest = bases.getLast();
      Catalog catalog = read(timeline, List.of(newest), LogName.prefix(newest.sequence()));
      if (!catalog.ranges.isEmpty()) {
        return catalog;
      }
    }
    return read(timeline);
  }

  /**
   * The bases were listed before the log, and their manifests are read after it. So each base's log
   * had been stored, and had not been pruned, when it was listed.
   */
  private static Catalog read(Timeline timeline, List<BaseName> bases, String after)
      throws IOException {
    Catalog catalog = new Catalog(timeline);
    timeline.names("", after).forEachOrdered(catalog::add);
    catalog.split(catalog.chain());
    for (BaseName base : bases) {
      catalog.addBase(base);
    }
    catalog.separateUnreachedBases();
    return catalog;
  }

  /** If a gap began before the log had reached a base, that base is a point by itself. */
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

  private void add(String name) {
    LogName log = LogName.parse(name);
    if (log != null) {
      logs.add(log);
    } else if (BaseName.ofObject(name) == null) {
      foreign.add(name);
    }
  }

  /**
   * One object for each sequence number. A replaced archiver's late upload shares its number with
   * another object; the successor names the one that counts.
   */
  private List<LogName> chain() throws IOException {
    List<LogName> newestFirst = new ArrayList<>();
    for (int end = logs.size(); end > 0; ) {
      int begin = end - 1;
      while (begin > 0 && logs.get(begin - 1).sequence() == logs.get(end - 1).sequence()) {
        begin--;
      }
      List<LogName> rivals = logs.subList(begin, end);
      newestFirst.add(
          rivals.size() == 1 || newestFirst.isEmpty()
              ? rivals.getLast()
              : predecessor(newestFirst.getLast(), rivals));
      end = begin;
    }
    return newestFirst.reversed();
  }

  private LogName predecessor(LogName successor, List<LogName> rivals) throws IOException {
    try {
      LogName named = LogName.parse(timeline.log(successor).header().previous());
      return named != null && rivals.contains(named) ? named : rivals.getLast();
    } catch (IOException failed) {
      if (ArchiveException.isUnusable(failed)) {
        return rivals.getLast(); // Whoever needs the successor gets this error again.
      }
      throw failed;
    }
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

  private void addBase(BaseName name) throws IOException {
    Base base;
    try {
      base = timeline.base(name);
    } catch (IOException failed) {
      if (!ArchiveException.isUnusable(failed)) {
        throw failed;
      }
      if (timeline.isPruned(name)) {
        metPruning = true;
      } else {
        unusableBases.add(failed);
      }
      return;
    }
    LogName anchor = LogName.parse(base.manifest().anchor());
    if (!logs.contains(anchor)) {
      unusableBases.add(
          ArchiveException.damaged(
              timeline.url(base.manifest().anchor())
                  + " is missing, and the base of "
                  + Times.shown(name.time())
                  + " needs it"));
    }
    ranges.stream()
        .filter(range -> range.logs().contains(anchor))
        .forEach(range -> range.bases().add(base));
  }

  public Timeline timeline() {
    return timeline;
  }

  /** The oldest first. Those without a base cannot be restored. */
  public List<Range> ranges() {
    return ranges;
  }

  /** The usable bases, the oldest first. */
  public List<Base> bases() {
    return ranges.stream().flatMap(range -> range.bases().stream()).toList();
  }

  /** Why the other bases with a manifest cannot be used. */
  public List<IOException> unusableBases() {
    return unusableBases;
  }

  /** The objects whose names are not of this format. */
  public List<String> foreign() {
    return foreign;
  }

  /** The newest base that needs a log object; the oldest, if the object precedes them all. */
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
          : unusableBases.getLast();
    }
  }

  /** Passes the flushes that can be undone to {@code then}, the oldest first. */
  public void flushes(Range range, Consumer<Flush> then, Consumer<IOException> onDamage)
      throws IOException {
    if (range.bases().isEmpty()) {
      return;
    }
    Set<String> seen = new HashSet<>();
    for (LogName name : range.logsFrom(range.bases().getFirst())) {
      try {
        for (Flush flush :
            name.hasFlushes() ? timeline.log(name).header().flushes() : List.<Flush>of()) {
          if (seen.add(flush.id()) && range.baseFor(flush).isPresent()) {
            then.accept(flush);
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
