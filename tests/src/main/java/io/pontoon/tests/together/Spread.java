package io.pontoon.tests.together;

import java.util.Locale;

/**
 * Whether some clients work on several keys at once, see {@link SeveralKeysWork}, and where these
 * keys lie.
 */
public enum Spread {
  /** There are no such clients. */
  NONE,
  /** The keys have one hash tag: no command needs more than one group. */
  ONE_SLOT,
  /** They lie in all groups. */
  ALL_GROUPS,
  /** Most transactions are scripts. Half of the keys have one hash tag, the others lie anywhere. */
  SCRIPTS;

  /** Whether the client's next transaction is to be a script. */
  boolean drawsScript(Asker client) {
    return this == SCRIPTS && client.percent(70);
  }

  String key(String name) {
    boolean tagged = this == ONE_SLOT || this == SCRIPTS && name.hashCode() % 2 == 0;
    return tagged ? "{together}" + name : name;
  }

  /**
   * @param word as on the command line: {@code one-slot}
   * @throws IllegalArgumentException naming the words there are
   */
  public static Spread parse(String word) {
    for (Spread spread : values()) {
      if (spread.word().equals(word)) {
        return spread;
      }
    }
    throw new IllegalArgumentException(
        "keys are not in '" + word + "'; there are none, one-slot, all-groups, scripts");
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
