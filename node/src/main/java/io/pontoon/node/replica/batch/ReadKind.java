package io.pontoon.node.replica.batch;

import io.pontoon.node.raft.ReadMode;

/** What a replica needs before it serves a plain read. */
public enum ReadKind {
  /** It leads, and proves that by its lease. */
  LEASE(ReadMode.LEASE),
  /** It proves the index, by a round or a ReadIndex request. */
  INDEX(ReadMode.INDEX),
  /** The same, and every voter has the index. */
  ALL(ReadMode.ALL),
  /**
   * A ReadIndex request, since the replica's state is too old even for a read that is normally
   * served without one.
   */
  CATCH_UP(ReadMode.INDEX),
  /** Nothing. */
  LOCAL(ReadMode.LOCAL);

  private static final ReadKind[] ALL_KINDS = values();

  /** More than there are kinds: a ticket's remainder by this is its kind. */
  public static final int TICKETS = 8;

  private final ReadMode mode;

  ReadKind(ReadMode mode) {
    this.mode = mode;
  }

  /** The mode of the read in the Raft core. */
  public ReadMode mode() {
    return mode;
  }

  /** The name in metric labels. */
  public String word() {
    return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
  }

  /** The kind of a ticket; null when it is not from a {@link ReadQueue}. */
  public static ReadKind of(long ticket) {
    int digit = (int) (ticket % TICKETS);
    return digit < ALL_KINDS.length ? ALL_KINDS[digit] : null;
  }
}
