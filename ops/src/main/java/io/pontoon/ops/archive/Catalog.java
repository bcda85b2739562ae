package io.pontoon.ops.archive;

import io.pontoon.ops.objectstore.SealException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** What a timeline holds, from one listing and the manifests. */
@NullMarked
public final class Catalog {
  private final Timeline timeline;
  private final List<LogName> logs = new ArrayList<>();
  private final Map<BaseName, List<String>> baseObjects = new LinkedHashMap<>();
  private final List<String> foreign = new ArrayList<>();
  private final List<Range> ranges = new ArrayList<>();
  private final List<IOException> unusableBases = new ArrayList<>();

  private Catalog(Timeline timeline) {
    this.timeline = timeline;
  }

  public static Catalog read(Timeline timeline) throws IOException {
    Catalog catalog = new Catalog(timeline);
    timeline.names().forEachOrdered(catalog::add);
    catalog.split(catalog.chain());
    for (Map.Entry<BaseName, List<String>> base : catalog.baseObjects.entrySet()) {
      if (base.getValue().contains(base.getKey().manifest())) {
        catalog.addBase(base.getKey());
      }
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
    BaseName base = BaseName.ofObject(name);
    if (log != null) {
      logs.add(log);
    } else if (base != null) {
      baseObjects.computeIfAbsent(base, _ -> new ArrayList<>()).add(name);
    } else {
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
      if (isUnusable(failed)) {
        return rivals.getLast(); // Whoever needs the successor gets this error again.
      }
      throw failed;
    }
  }

  private static boolean isUnusable(IOException failure) {
    return ArchiveException.isDamage(failure) || failure instanceof SealException;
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
      if (!isUnusable(failed)) {
        throw failed;
      }
      unusableBases.add(failed);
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

  /** All log objects, including late uploads that are in no range. */
  List<LogName> logs() {
    return logs;
  }

  /** The objects of all bases, including unfinished ones; the oldest first. */
  Map<BaseName, List<String>> baseObjects() {
    return baseObjects;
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
        if (!isUnusable(failed)) {
          throw failed;
        }
        onDamage.accept(failed);
      }
    }
  }
}
