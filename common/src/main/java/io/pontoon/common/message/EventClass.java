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
  MISS('m'),
  ARRAY('a'),
  OVERWRITTEN('o'),
  TYPE_CHANGED('c'),
  /** Events with hash fields are published on {@code __subkeyspace@<db>__:<key>}. */
  SUBKEYSPACE('S'),
  /** They are published on {@code __subkeyevent@<db>__:<event>}. */
  SUBKEYEVENT('T'),
  /** They are published on {@code __subkeyspaceitem@<db>__:<key>\n<field>}. */
  SUBKEYSPACE_ITEM('I'),
  /** They are published on {@code __subkeyspaceevent@<db>__:<event>|<key>}. */
  SUBKEYSPACE_EVENT('V');

  /** The channels that name hash fields. */
  public static final int FIELD_CHANNELS =
      SUBKEYSPACE.bit() | SUBKEYEVENT.bit() | SUBKEYSPACE_ITEM.bit() | SUBKEYSPACE_EVENT.bit();

  /** The classes that cluster version 9 adds to the events of older commands. */
  public static final int OF_REDIS_8 = OVERWRITTEN.bit() | TYPE_CHANGED.bit() | FIELD_CHANNELS;

  /** Without one of these nothing is published. */
  public static final int CHANNELS = KEYSPACE.bit() | KEYEVENT.bit() | FIELD_CHANNELS;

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
    String all = settings.text("notify-keyspace-events").replace("A", "g$lshzxetda");
    int classes = 0;
    for (EventClass each : values()) {
      classes |= all.indexOf(each.letter) < 0 ? 0 : each.bit();
    }
    return (classes & CHANNELS) == 0 ? 0 : classes;
  }
}
