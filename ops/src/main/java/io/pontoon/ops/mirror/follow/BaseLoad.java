package io.pontoon.ops.mirror.follow;

import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Branch;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.BaseFiles;
import io.pontoon.ops.archive.restore.LogReader;
import io.pontoon.ops.objectstore.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Loads a base one group at a time, so that an outage of the store repeats only one snapshot. */
@NullMarked
final class BaseLoad implements AutoCloseable {
  private final Timeline timeline;
  private final BaseFiles files;
  private final ReplayedCluster cluster;
  private final MemoryBound memory;
  private final Consumer<String> progress;
  private final ArrayDeque<Manifest.Part> left;
  private ObjectStore.@Nullable Reads pieces;

  BaseLoad(
      Timeline timeline,
      BaseFiles files,
      ReplayedCluster cluster,
      MemoryBound memory,
      Consumer<String> progress) {
    this.timeline = timeline;
    this.files = files;
    this.cluster = cluster;
    this.memory = memory;
    this.progress = progress;
    this.left = new ArrayDeque<>(cluster.base().manifest().parts());
  }

  /**
   * The bases from which the end of the log can be reached, the newest first. The result is empty
   * while the archiver has yet to take one, at first or after a gap.
   */
  static List<Base> candidates(Timeline timeline) throws IOException {
    Catalog catalog = Catalog.read(timeline);
    Branch branch = catalog.branch();
    ArchiveException failure = branch != null ? branch.failure(timeline) : catalog.missingEnd();
    if (failure != null) {
      throw failure;
    }
    if (catalog.bases().isEmpty() && catalog.unusableBases().isEmpty()) {
      return List.of();
    }
    catalog.checkHasBase();
    Range last = catalog.ranges().getLast();
    if (last.bases().isEmpty()) {
      for (Map.Entry<BaseName, IOException> unusable : catalog.unusableByName().entrySet()) {
        if (unusable.getKey().sequence() >= last.logs().getFirst().sequence()) {
          throw unusable.getValue();
        }
      }
      String missing = catalog.ranges().get(catalog.ranges().size() - 2).missingBefore(last);
      if (!missing.isEmpty()) {
        throw ArchiveException.damaged(missing + " from " + timeline.url(""));
      }
    }
    // The log cannot take an older base to the state of one that is newer than the log's end.
    boolean isNewestNeeded = !last.bases().isEmpty() && last.end() > last.logs().getLast().time();
    return isNewestNeeded ? List.of(last.bases().getLast()) : last.bases().reversed();
  }

  /** Loads the next snapshot. At the end, returns the log object after which the replay begins. */
  @Nullable LogObject step() throws IOException {
    Base base = cluster.base();
    memory.checkBase(cluster.residentBytes(), cluster.dataBytes(), List.copyOf(left));
    if (left.isEmpty()) {
      close();
      LogObject anchor =
          timeline.log(Objects.requireNonNull(LogName.parse(base.manifest().anchor())));
      LogReader.checkAnchor(timeline, base, anchor);
      return anchor;
    }
    if (pieces == null) {
      pieces = timeline.pieces(base, List.copyOf(left));
    }
    Manifest.Part part = left.element();
    try {
      files.download(part, pieces, this::report);
      cluster.load(part);
      left.remove();
    } catch (IOException failed) {
      close();
      throw failed;
    } finally {
      files.delete(part);
    }
    return null;
  }

  private void report(long done) {
    long all = cluster.base().manifest().bytes();
    double unit = all >= 1e9 ? 1e9 : 1e6;
    progress.accept(
        String.format(
            Locale.ROOT,
            "loading the base: %.1f of %.1f %s",
            done / unit,
            all / unit,
            all >= 1e9 ? "GB" : "MB"));
  }

  /** Ends the downloads. A later {@link #step} begins them again. */
  @Override
  public void close() {
    if (pieces != null) {
      pieces.close();
      pieces = null;
    }
  }
}
