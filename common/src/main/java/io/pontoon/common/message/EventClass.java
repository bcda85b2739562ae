package io.pontoon.common.message;

import io.pontoon.common.command.option.ClusterSettings;

/**
 * The letters of {@code notify-keyspace-events}; a set of them is an int with a bit for each. The
 * order is that of the log. See
 * https://redis.io/docs/latest/develop/pubsub/keyspace-notifications/.
 */
public enum EventClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  SORTED_SET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  MODULE('d'),
  NEW('n'),
  /** Events are published on {@code __keyspace@<db>__:<key>}. */
  KEYSPACE('K'),
  /** Events are published on {@code __keyevent@<db>__:<event>}. */
  KEYEVENT('E'),
  MISS('m');

  /** Without one of these nothing is published. */
  public static final int CHANNELS = KEYSPACE.bit() | KEYEVENT.bit();

  private final char letter;

  EventClass(char letter) {
    this.letter = letter;
  }

  /** The set of this class alone. */
  public int bit() {
    return 1 << ordinal();
  }

  /** Whether the set has this class. */
  public boolean isIn(int classes) {
    return (classes & bit()) != 0;
  }

  /** The classes that are turned on; none when no channel is. */
  public static int of(ClusterSettings settings) {
    String all = settings.text("notify-keyspace-events").replace("A", "g$lshzxetd");
    int classes = 0;
    for (EventClass each : values()) {
      classes |= all.indexOf(each.letter) < 0 ? 0 : each.bit();
    }
    return (classes & CHANNELS) == 0 ? 0 : classes;
  }
}
