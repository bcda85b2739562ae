package io.pontoon.ops.archive.restore;

import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.Range;
import io.pontoon.ops.archive.Times;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the range that contains a time, or the reason why none does, using only the catalog. */
@NullMarked
final class PointSearch {
  private final Catalog catalog;
  private final long time;

  PointSearch(Catalog catalog, long time) {
    this.catalog = catalog;
    this.time = time;
  }

  /**
   * Returns the range that contains the time. Ranges can overlap after a clock correction; the
   * later range is then preferred, if it has restorable points.
   */
  Range range() throws IOException {
    catalog.checkHasBase();
    List<Range> ranges = catalog.ranges();
    Range begun = null;
    Range paused = null;
    for (Range range : ranges.reversed()) {
      if (!range.bases().isEmpty() && range.bases().getFirst().name().time() <= time) {
        if (time <= range.end()) {
          if (!range.leapsOver(time)) {
            return range;
          }
          paused = paused == null ? range : paused;
        }
        begun = begun == null ? range : begun;
      }
    }
    if (paused != null) {
      return paused;
    }
    checkNoBaseIsLost(begun);
    if (begun == null) {
      throw ArchiveException.refused(
          "%s is before the first restorable point, %s; choose a later time ('pontoon archive list' shows the ranges)"
              .formatted(Times.shown(time), Times.shown(catalog.bases().getFirst().name().time())));
    }
    int next = ranges.indexOf(begun) + 1;
    if (next < ranges.size()) {
      throw inGap(begun, ranges.subList(next, ranges.size()));
    }
    ArchiveException missingEnd = catalog.missingEnd();
    if (missingEnd != null) {
      throw missingEnd;
    }
    return begun;
  }

  /** Fails if an unreadable base may be the reason why no range contains the requested time. */
  private void checkNoBaseIsLost(@Nullable Range before) throws IOException {
    for (Map.Entry<BaseName, IOException> lost : catalog.unusableByName().entrySet()) {
      BaseName base = lost.getKey();
      if (before == null
          || (base.time() <= time
              && base.time() > before.end()
              && base.sequence() >= before.logs().getFirst().sequence()
              && !isRenamed(base))) {
        throw lost.getValue();
      }
    }
  }

  private boolean isRenamed(BaseName base) {
    List<BaseName> known = catalog.marker().bases();
    return !known.contains(base)
        && known.stream().anyMatch(each -> each.sequence() >= base.sequence());
  }

  private ArchiveException inGap(Range before, List<Range> later) {
    String point = time == Restore.LATEST ? "the latest point" : Times.shown(time);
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
                .formatted(point, missing, catalog.timeline().url(""), choices));
  }
}
