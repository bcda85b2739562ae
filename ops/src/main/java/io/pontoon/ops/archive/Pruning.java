package io.pontoon.ops.archive;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes what lies before the newest base that is older than the retention. Manifests go first, so
 * a base never lacks an object, wherever this is interrupted.
 */
@NullMarked
public final class Pruning {
  private final Catalog catalog;
  private final Timeline timeline;
  private final Consumer<String> progress;
  private int deleted;

  private Pruning(Catalog catalog, Consumer<String> progress) {
    this.catalog = catalog;
    this.timeline = catalog.timeline();
    this.progress = progress;
  }

  /** Keeps every point from the time {@code keptFrom} on; returns how many objects it deleted. */
  public static int run(Catalog catalog, long keptFrom, Consumer<String> progress)
      throws IOException {
    Pruning pruning = new Pruning(catalog, progress);
    pruning.run(keptFrom);
    return pruning.deleted;
  }

  private void run(long keptFrom) throws IOException {
    List<Base> bases = catalog.bases();
    if (bases.isEmpty()) {
      return;
    }
    deleteUnfinishedBefore(bases.getLast().name());
    for (Base base : bases.reversed()) {
      if (base.name().time() <= keptFrom && hasOlder(base.name()) && isIntact(base)) {
        deleteBefore(base.name());
        return;
      }
    }
  }

  private static boolean isBefore(BaseName one, BaseName other) {
    return one.sequence() <= other.sequence() && one.time() < other.time();
  }

  /** An archiver takes one base at a time, so these will never be finished. */
  private void deleteUnfinishedBefore(BaseName newest) throws IOException {
    for (Map.Entry<BaseName, List<String>> base : catalog.baseObjects().entrySet()) {
      if (isBefore(base.getKey(), newest) && !hasManifest(base.getKey(), base.getValue())) {
        deleteAll(base.getValue());
      }
    }
  }

  private static boolean hasManifest(BaseName base, List<String> objects) {
    return objects.contains(base.manifest());
  }

  private List<BaseName> finishedBefore(BaseName kept) {
    return catalog.baseObjects().entrySet().stream()
        .filter(
            base -> isBefore(base.getKey(), kept) && hasManifest(base.getKey(), base.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean hasOlder(BaseName kept) {
    return !finishedBefore(kept).isEmpty()
        || catalog.logs().getFirst().sequence() < kept.sequence();
  }

  /** Reads a base before it becomes the oldest: the ones before it may be the last good ones. */
  private boolean isIntact(Base base) throws IOException {
    progress.accept("checking the base of " + Times.shown(base.name().time()));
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
          catalog.baseObjects().getOrDefault(base, List.of()).stream()
              .filter(name -> !name.equals(base.manifest()))
              .toList());
    }
    for (LogName log : catalog.logs()) {
      if (log.sequence() < kept.sequence()) {
        deleteAll(List.of(log.toString()));
      }
    }
  }

  private void deleteAll(List<String> names) throws IOException {
    for (String name : names) {
      timeline.delete(name);
      progress.accept("deleted " + ++deleted + " objects");
    }
  }
}
