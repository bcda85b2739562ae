package io.pontoon.ops.archive;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Deletes what lies before the newest base that is older than the retention. Manifests go first, so
 * a base never lacks an object, wherever this is interrupted.
 */
@NullMarked
public final class Pruning {
  /** The manifest of a replaced archiver's base may still arrive this long after the next base. */
  private static final long LATE_UPLOAD_MILLIS = 3_600_000;

  private final Timeline timeline;
  private final Map<BaseName, List<String>> objects;
  private final List<BaseName> finished;
  private final Consumer<String> progress;
  private int deleted;

  private Pruning(Timeline timeline, Consumer<String> progress) throws IOException {
    this.timeline = timeline;
    this.objects = timeline.baseObjects();
    this.finished = BaseName.finished(objects);
    this.progress = progress;
  }

  /** Keeps every point from the time {@code keptFrom} on; returns how many objects it deleted. */
  public static int run(Timeline timeline, long keptFrom, Consumer<String> progress)
      throws IOException {
    Pruning pruning = new Pruning(timeline, progress);
    pruning.run(keptFrom);
    return pruning.deleted;
  }

  private void run(long keptFrom) throws IOException {
    for (BaseName name : finished.reversed()) {
      boolean isSettled =
          name.time() <= Math.max(keptFrom, finished.getLast().time() - LATE_UPLOAD_MILLIS);
      if (isSettled && read(name) != null) {
        deleteUnfinishedBefore(name);
        break;
      }
    }
    for (BaseName name : finished.reversed()) {
      Base base = name.time() <= keptFrom && hasOlder(name) ? read(name) : null;
      if (base != null && isIntact(base)) {
        deleteBefore(name);
        return;
      }
    }
  }

  /** Null if the manifest cannot be used. */
  private @Nullable Base read(BaseName name) throws IOException {
    try {
      return timeline.base(name);
    } catch (IOException failed) {
      if (ArchiveException.isUnusable(failed)) {
        return null;
      }
      throw failed;
    }
  }

  /** The log's order decides, because times stand still after a clock was set back. */
  private static boolean isBefore(BaseName one, BaseName other) {
    return one.sequence() == other.sequence()
        ? one.time() < other.time()
        : one.sequence() < other.sequence();
  }

  /** An archiver takes one base at a time, so these will never be finished. */
  private void deleteUnfinishedBefore(BaseName later) throws IOException {
    for (Map.Entry<BaseName, List<String>> base : objects.entrySet()) {
      if (base.getKey().sequence() < later.sequence() && !finished.contains(base.getKey())) {
        deleteAll(base.getValue());
      }
    }
  }

  private List<BaseName> finishedBefore(BaseName kept) {
    return finished.stream().filter(base -> isBefore(base, kept)).toList();
  }

  /** One page of the log objects that a base does not need; a long log does not fit in memory. */
  private List<String> logsBefore(BaseName kept, String after) throws IOException {
    String end = LogName.prefix(kept.sequence());
    return timeline.firstNames("log/", after).stream()
        .filter(name -> name.compareTo(end) < 0)
        .toList();
  }

  private boolean hasOlder(BaseName kept) throws IOException {
    return !finishedBefore(kept).isEmpty() || !logsBefore(kept, "").isEmpty();
  }

  /** Reads a base before it becomes the oldest: the ones before it may be the last good ones. */
  private boolean isIntact(Base base) throws IOException {
    progress.accept("checking the base of " + Times.shown(base.name().time()));
    // A replaced archiver's late upload shares its number, and the log may continue from either.
    if (timeline.firstNames(LogName.prefix(base.name().sequence()), "").size() != 1) {
      return false;
    }
    try {
      timeline.log(Objects.requireNonNull(LogName.parse(base.manifest().anchor())));
      for (Manifest.Part part : base.manifest().parts()) {
        for (int number = 0; number < part.hashes().size(); number++) {
          timeline.piece(base, part, number);
        }
      }
      return true;
    } catch (IOException failed) {
      if (ArchiveException.isDamage(failed)) {
        return false;
      }
      throw failed;
    }
  }

  private void deleteBefore(BaseName kept) throws IOException {
    List<BaseName> older = finishedBefore(kept);
    deleteAll(older.stream().map(BaseName::manifest).toList());
    for (BaseName base : older) {
      deleteAll(
          objects.getOrDefault(base, List.of()).stream()
              .filter(name -> !name.equals(base.manifest()))
              .toList());
    }
    List<String> page = logsBefore(kept, "");
    while (!page.isEmpty()) {
      deleteAll(page.stream().filter(name -> LogName.parse(name) != null).toList());
      page = logsBefore(kept, page.getLast());
    }
  }

  private void deleteAll(List<String> names) throws IOException {
    for (String name : names) {
      timeline.delete(name);
      progress.accept("deleted " + ++deleted + " objects");
    }
  }
}
