package io.pontoon.ops.archive;

import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the objects before the newest base that is older than the retention period. Manifests are
 * deleted first, so an interruption never leaves a base with missing objects.
 */
@NullMarked
public final class Pruning {
  /**
   * How late the manifest of a base may still arrive from an archiver that has been replaced. The
   * time counts from a later base. Until it has passed, pruning keeps the unfinished base.
   */
  private static final long LATE_UPLOAD_MILLIS = 3_600_000;

  /** The greatest sequence number that a name can hold. */
  private static final long SEQUENCE_END = 999_999_999_999L;

  private final Timeline timeline;
  private final Map<BaseName, List<String>> objects;
  private final List<BaseName> finished;
  private final Consumer<String> progress;
  private final boolean deletes;
  private int deleted;
  private @Nullable BaseName oldestKept;

  /**
   * What was deleted, or would be.
   *
   * @param kept the base that is now the oldest; null if no point is lost
   */
  public record Result(int objects, @Nullable BaseName kept) {}

  private Pruning(Timeline timeline, boolean deletes, Consumer<String> progress)
      throws IOException {
    this.timeline = timeline;
    this.objects = timeline.baseObjects();
    this.finished = BaseName.finished(objects);
    this.deletes = deletes;
    this.progress = progress;
  }

  /** Prunes the timeline, and returns how many objects were deleted. */
  public static int run(Timeline timeline, Retention retention, Consumer<String> progress)
      throws IOException {
    return run(timeline, retention, true, progress).objects();
  }

  /** Prunes the timeline, or only counts the objects if {@code deletes} is false. */
  public static Result run(
      Timeline timeline, Retention retention, boolean deletes, Consumer<String> progress)
      throws IOException {
    Pruning pruning = new Pruning(timeline, deletes, progress);
    pruning.run(retention);
    return new Result(pruning.deleted, pruning.oldestKept);
  }

  /** Deletes a whole timeline, or only counts its objects. Foreign objects stay. */
  public static int deleteTimeline(Timeline timeline, boolean deletes, Consumer<String> progress)
      throws IOException {
    Pruning pruning = new Pruning(timeline, deletes, progress);
    if (deletes) {
      timeline.deleteMarkers();
    }
    BaseName end = new BaseName(SEQUENCE_END, 0, "");
    pruning.deleteUnfinishedBefore(end);
    pruning.deleteBefore(end);
    return pruning.deleted;
  }

  private void run(Retention retention) throws IOException {
    for (BaseName name : finished.reversed()) {
      boolean isSettled =
          name.time()
              <= Math.max(retention.keptFrom(), finished.getLast().time() - LATE_UPLOAD_MILLIS);
      if (isSettled && read(name) != null) {
        deleteUnfinishedBefore(name);
        break;
      }
    }
    for (BaseName name : retention.expired(timeline, finished).reversed()) {
      Base base = hasOlder(name) ? read(name) : null;
      if (base != null && isIntact(base)) {
        oldestKept = name;
        announce(name);
        deleteBefore(name);
        return;
      }
    }
  }

  /**
   * Records that the manifests before this base are pruned, so that readers do not report a loss.
   */
  private void announce(BaseName oldest) {
    try {
      if (deletes) {
        timeline.markPruned(oldest);
      }
    } catch (StoreException failed) {
      // A full store rejects the marker, but pruning must continue in order to free space. Without
      // the marker, readers report the pruned objects as lost until pruning has ended.
    }
  }

  /** Reads a base's manifest; returns null if it cannot be used. */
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

  /**
   * Deletes the unfinished bases before {@code later}. An archiver takes one base at a time, so
   * those bases will never be finished. A listing may omit a manifest that exists, so each base's
   * manifest is first requested by name.
   */
  private void deleteUnfinishedBefore(BaseName later) throws IOException {
    for (Map.Entry<BaseName, List<String>> base : objects.entrySet()) {
      if (base.getKey().sequence() < later.sequence()
          && !finished.contains(base.getKey())
          && timeline.isPruned(base.getKey())) {
        deleteAll(base.getValue());
      }
    }
  }

  private List<BaseName> finishedBefore(BaseName kept) {
    return finished.stream().filter(base -> base.isBefore(kept)).toList();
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

  /**
   * Whether a base can be restored. Pruning checks this before it deletes the older bases, which
   * may be the last intact ones.
   */
  private boolean isIntact(Base base) throws IOException {
    progress.accept("checking the base of " + Times.shown(base.name().time()));
    // If two log objects have the anchor's sequence number, one of them is a late upload of a
    // replaced archiver. The log may continue from either object, so the base does not count as
    // intact.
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
      if (deletes) {
        timeline.delete(name);
      }
      progress.accept((deletes ? "deleted " : "counted ") + ++deleted + " objects");
    }
  }
}
