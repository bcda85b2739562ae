package io.pontoon.tests.check.serial;

/**
 * What no serial execution of the transactions explains.
 *
 * @param why the transactions that prove it
 */
public record Anomaly(Kind kind, String why) {
  /**
   * By the names of the field (Adya, Liskov and O'Neil 2000), gravest first. A cycle is one of
   * dependencies: who appended behind whom, who read whose element, who read a list before another
   * one appended to it, and who began when another one had its answer.
   */
  public enum Kind {
    /** An element is read that nobody appended to this list. */
    INVENTED,
    /** G1a: an element is read whose transaction was refused with the promise of no effect. */
    ABORTED_READ,
    /** The element of an answered transaction is missing in all that is read later. */
    LOST_APPEND,
    /** An element is twice in a list. */
    DOUBLED,
    /** Two answers cannot come of one list to which elements are only appended. */
    INCOMPATIBLE_ORDER,
    /** A transaction does not see what it did itself, or saw before. */
    INTERNAL,
    /** G1b: a transaction is seen half-way. */
    INTERMEDIATE_READ,
    /** A cycle of appends alone. */
    G0("G0"),
    /** A cycle of appends and of reads of what was appended. */
    G1C("G1c"),
    /** A cycle in which one transaction alone read too early: a stale read, or a lost update. */
    G_SINGLE("G-single"),
    /** A cycle in which several did. */
    G2("G2"),
    /** A cycle that needs the order in which one connection sent its commands. */
    CONNECTION_ORDER;

    private final String word;

    Kind() {
      this.word = name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }

    Kind(String word) {
      this.word = word;
    }

    @Override
    public String toString() {
      return word;
    }
  }

  @Override
  public String toString() {
    return kind + ": " + why;
  }
}
