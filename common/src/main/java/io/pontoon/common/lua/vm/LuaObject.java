package io.pontoon.common.lua.vm;

import java.util.HexFormat;

/**
 * A value with an identity. Its address is a serial number, the same on every replica.
 *
 * <p>It belongs to one run, or it is <em>shared</em>: immutable, free of charge, and safe for any
 * number of runs and threads.
 */
public abstract class LuaObject extends Traceable {
  private static final long SHARED = 1L << 42;
  private static final long NAMED = 1L << 41;

  private long address;
  private int lastCensus;

  /** An object of one run. */
  LuaObject(Meter meter) {
    address = meter.nextSerial();
  }

  /** A shared object; {@code name} is unique among those that a run can see. */
  LuaObject(String name) {
    address = SHARED | NAMED | Integer.toUnsignedLong(name.hashCode());
  }

  /** As Lua's {@code type} names it. */
  public abstract String type();

  final long address() {
    return address;
  }

  final boolean isShared() {
    return address >= SHARED;
  }

  final void markShared() {
    address |= SHARED;
  }

  /** Returns whether this census has yet to count it. */
  final boolean mark(int census) {
    if (isShared() || lastCensus == census) {
      return false;
    }
    lastCensus = census;
    return true;
  }

  @Override
  public String toString() {
    return type() + ": 0x" + HexFormat.of().toHexDigits(address << 4, 12);
  }
}
