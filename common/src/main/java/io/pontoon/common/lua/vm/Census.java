package io.pontoon.common.lua.vm;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Adds up the memory that a run can still reach: the marking of a garbage collector, without the
 * sweep. The program stands still meanwhile, so the walk can be spread over several slices.
 */
public final class Census {
  /** A string up to this length is counted at each reference; a longer one once. */
  private static final int SHORT_STRING = 128;

  private static final int STEPS_PER_OBJECT = 8;

  private final Meter meter;
  private final int number;
  private final ArrayDeque<Traceable> waiting = new ArrayDeque<>();

  /** Only asked, never iterated: identity hashes cannot show. */
  private final Set<Object> longStrings = Collections.newSetFromMap(new IdentityHashMap<>());

  private long bytes;

  Census(Meter meter, int number) {
    this.meter = meter;
    this.number = number;
  }

  public void addBytes(long count) {
    bytes += count;
  }

  /** Counts a value, an array of values, or a {@link Traceable}. */
  public void add(Object held) {
    meter.charge(1);
    if (held instanceof String text) {
      if (text.length() <= SHORT_STRING || longStrings.add(text)) {
        bytes += Meter.OBJECT + text.length();
      }
    } else if (held instanceof Object[] values) {
      bytes += (long) values.length * Meter.SLOT;
      for (Object value : values) {
        add(value);
      }
    } else if (held instanceof LuaObject object) {
      if (object.mark(number)) {
        waiting.push(object);
      }
    } else if (held instanceof Traceable part) {
      waiting.push(part);
    }
  }

  /** Walks on until the meter says to pause; returns whether the census has ended. */
  boolean advance() {
    while (!waiting.isEmpty()) {
      if (meter.mustPause()) {
        return false;
      }
      meter.charge(STEPS_PER_OBJECT);
      bytes += Meter.OBJECT;
      waiting.pop().trace(this);
    }
    meter.endCensus(bytes);
    return true;
  }
}
