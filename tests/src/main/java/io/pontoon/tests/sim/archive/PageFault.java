package io.pontoon.tests.sim.archive;

import io.pontoon.ops.objectstore.ObjectStore.Entry;
import io.pontoon.ops.objectstore.ObjectStore.Page;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What can happen to one page of a listing. */
@NullMarked
enum PageFault {
  /** The page is skipped, and the listing continues with the next one. */
  DELETE,
  /** The page lacks its first entry. */
  DAMAGE,
  /** The page begins with the entries of the one before it. */
  REPEAT,
  /** The page claims to be the last, so the rest is withheld. */
  WITHHOLD,
  /** The page is stale: it was listed before its last entry was stored. */
  MISDATE;

  /**
   * Returns the faulty page that is served instead of the correct one.
   *
   * @param all all entries with the listed prefix; the correct page has {@code size} of them,
   *     starting at {@code first}
   */
  Page serve(List<Entry> all, int first, int size) {
    return switch (this) {
      case DELETE -> page(all, first + size, size);
      case DAMAGE -> page(all, first + 1, size - 1);
      case REPEAT -> page(all, Math.max(0, first - size), size + Math.min(first, size));
      case WITHHOLD -> new Page(page(all, first, size).entries(), false);
      case MISDATE ->
          page(
              all.subList(0, Math.clamp(first + size - 1, 0, Math.max(0, all.size() - 1))),
              first,
              size);
    };
  }

  static Page page(List<Entry> all, int first, int size) {
    int end = Math.min(all.size(), first + size);
    return new Page(all.subList(Math.min(first, end), end), end < all.size());
  }
}
