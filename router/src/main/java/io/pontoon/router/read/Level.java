package io.pontoon.router.read;

/** Consistency level of reads; their guarantees are in {@code ops/docs/consistency.md}. */
public enum Level {
  STRONG("linearizable while clock rates stay within raft.lease-drift; answered by the leader"),
  QUORUM("linearizable regardless of clocks; any replica answers once a majority has confirmed"),
  ALL("linearizable, and no later ANY read anywhere is older; fails while a voter is down"),
  SESSION("never older than what this session has seen or written; any replica answers"),
  ANY("committed, but possibly stale; the nearest replica answers");

  private static final Level[] LEVELS = values();

  private final String promise;

  Level(String promise) {
    this.promise = promise;
  }

  /** The level's guarantee, in one line. */
  public String promise() {
    return promise;
  }

  /**
   * The level of this name, in upper or lower case; {@code ONE} means ANY. Null when there is none.
   */
  public static Level named(byte[] word, int offset, int length) {
    for (Level level : LEVELS) {
      if (is(level.name(), word, offset, length)) {
        return level;
      }
    }
    return is("ONE", word, offset, length) ? ANY : null;
  }

  private static boolean is(String name, byte[] word, int offset, int length) {
    if (name.length() != length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if ((word[offset + i] & 0xdf) != name.charAt(i)) {
        return false;
      }
    }
    return true;
  }
}
