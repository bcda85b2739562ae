package io.pontoon.node.store.cold;

import org.jspecify.annotations.NullMarked;

/**
 * Detects that the pages of one large value are being loaded in the order of their numbers, upwards
 * or downwards, and decides which numbers to prefetch. The window grows with the distance that the
 * current batch has covered, so a short walk wastes little, and a long one gets large requests.
 */
@NullMarked
public final class PageWalk {
  /** The pages of a list or stream have consecutive numbers, with those of its tree in between. */
  private static final int GAP_MAX = 8;

  private static final int WINDOW_MIN = 32;
  private static final int WINDOW_MAX = 16_384;

  /** The limit on the prefetched pages, which must stay in the page cache until they are used. */
  public static final int WINDOW_BYTES_MAX = 16 << 20;

  private static final int NONE = Integer.MIN_VALUE / 2;

  private long id;
  private int last = NONE;

  /** The latest page that was off the walk: a node of the tree, or the start of another walk. */
  private int stray = NONE;

  private int direction;
  private int cycle;

  /** The page at which the walk was when the current cycle began. */
  private int start;

  /** The last page that has been prefetched. */
  private int frontier;

  /**
   * Records a load. Returns how many pages to prefetch, which {@link #nextPage} then names.
   *
   * @param length the page's length, which its neighbours are assumed to have too
   * @param currentCycle see {@link ColdValues#cycle}
   */
  public int loading(long valueId, int page, int length, int currentCycle) {
    if (valueId != id) {
      id = valueId;
      last = NONE;
      stray = NONE;
    }
    if (page == last) {
      return 0;
    }
    if (Math.abs(page - last) > GAP_MAX || Integer.signum(page - last) != direction) {
      if (page == stray || Math.abs(page - stray) > GAP_MAX) {
        stray = page;
        return 0;
      }
      direction = Integer.signum(page - stray);
      start = page;
      frontier = page;
    }
    last = page;
    stray = NONE;
    start = cycle == currentCycle ? start : page;
    cycle = currentCycle;
    int window =
        Math.min(
            Math.clamp(Math.abs(page - start), WINDOW_MIN, WINDOW_MAX),
            WINDOW_BYTES_MAX / Math.max(1, length));
    int ahead = Math.max(0, (frontier - page) * direction);
    frontier = page + ahead * direction;
    return ahead > window / 2 ? 0 : window - ahead;
  }

  /** The number of the next page to prefetch, which may not exist. */
  public int nextPage() {
    frontier += direction;
    return frontier;
  }
}
