package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Traceable;
import java.util.ArrayList;
import java.util.List;

/**
 * A string under construction whose bytes are counted before they are taken. A long one is kept in
 * blocks, so that growing never copies all of it.
 */
final class TextBuffer extends Traceable {
  private static final int BLOCK = 64 << 10;

  private final Meter meter;
  private final List<String> blocks = new ArrayList<>();
  private final StringBuilder tail = new StringBuilder();
  private int length;

  TextBuffer(Meter meter) {
    this.meter = meter;
    meter.allocateString(0);
  }

  int length() {
    return length;
  }

  /** Appends the low eight bits. */
  TextBuffer add(int value) {
    reserve(1);
    tail.append((char) (value & 0xff));
    return this;
  }

  TextBuffer add(String part) {
    return add(part, 0, part.length());
  }

  TextBuffer add(String whole, int from, int to) {
    reserve(to - from);
    if (to - from > BLOCK) {
      blocks.add(whole.substring(from, to));
    } else {
      tail.append(whole, from, to);
    }
    return this;
  }

  /** Appends nothing when {@code count} is negative. */
  TextBuffer pad(char filler, int count) {
    if (count > 0) {
      reserve(count);
      tail.repeat(filler, count);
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

  private void reserve(int count) {
    meter.allocate(count);
    length += count;
    if (tail.length() + count > BLOCK) {
      closeBlock();
    }
  }

  private void closeBlock() {
    blocks.add(tail.toString());
    tail.setLength(0);
  }

  @Override
  public String toString() {
    if (blocks.isEmpty()) {
      return tail.toString();
    }
    closeBlock();
    return String.join("", blocks);
  }

  @Override
  protected void trace(Census census) {
    census.addBytes(length);
  }
}
