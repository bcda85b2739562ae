package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Traceable;

/** A string under construction whose bytes are counted before they are taken. */
final class TextBuffer extends Traceable {
  private final Meter meter;
  private final StringBuilder text = new StringBuilder();

  TextBuffer(Meter meter) {
    this.meter = meter;
    meter.allocateString(0);
  }

  int length() {
    return text.length();
  }

  /** Appends the low eight bits. */
  TextBuffer add(int value) {
    meter.allocate(1);
    text.append((char) (value & 0xff));
    return this;
  }

  TextBuffer add(String part) {
    meter.allocate(part.length());
    text.append(part);
    return this;
  }

  TextBuffer add(String whole, int from, int to) {
    meter.allocate(to - from);
    text.append(whole, from, to);
    return this;
  }

  /** Appends nothing when {@code count} is negative. */
  TextBuffer pad(char filler, int count) {
    if (count > 0) {
      meter.allocate(count);
      text.repeat(filler, count);
    }
    return this;
  }

  /** Appends an integer of {@code size} bytes; those beyond eight are zero. */
  void addInteger(long value, int size, boolean bigEndian) {
    meter.chargeScan(size);
    for (int i = 0; i < size; i++) {
      int place = bigEndian ? size - 1 - i : i;
      add(place < Long.BYTES ? (int) (value >>> place * Byte.SIZE) : 0);
    }
  }

  @Override
  public String toString() {
    return text.toString();
  }

  @Override
  protected void trace(Census census) {
    census.addBytes(text.length());
  }
}
