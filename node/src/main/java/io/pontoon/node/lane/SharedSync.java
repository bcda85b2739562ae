package io.pontoon.node.lane;

import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a lane polls its sockets again before it syncs its leaders' entries. A pipeline
 * over several groups reaches all nodes at once, so their entries for this lane's followers are
 * about to arrive. One sync can then cover both kinds. Owned by the lane.
 */
@NullMarked
final class SharedSync {
  static final int POLLS_MAX = 3;

  /** About the time of one sync: a longer wait cannot pay. */
  static final long WAIT_NANOS = 300_000;

  /** A lane whose followers have written nothing for so long expects no entries. */
  static final long EXPECTED_NANOS = 20_000_000;

  private boolean hasLeaderWrite;
  private boolean hasFollowerWrite;
  private boolean hasFollowed;
  private long followedAt;
  private long firstPollAt;
  private int polls;

  void leaderWrote() {
    hasLeaderWrite = true;
  }

  void followerWrote(long now) {
    hasFollowerWrite = true;
    hasFollowed = true;
    followedAt = now;
  }

  /** Returns true to poll once more. After false the lane must sync. */
  boolean pollsFirst(long now) {
    firstPollAt = polls == 0 ? now : firstPollAt;
    if (hasLeaderWrite
        && !hasFollowerWrite
        && hasFollowed
        && now - followedAt < EXPECTED_NANOS
        && now - firstPollAt < WAIT_NANOS
        && polls < POLLS_MAX) {
      polls++;
      return true;
    }
    polls = 0;
    hasLeaderWrite = false;
    hasFollowerWrite = false;
    return false;
  }
}
