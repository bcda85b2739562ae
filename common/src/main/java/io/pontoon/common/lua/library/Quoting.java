package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Meter;
import java.util.function.IntFunction;

/** Writes strings between double quotes, a long one in several pieces. */
final class Quoting {
  private static final int BYTES_PER_PIECE = 4096;

  private final Meter meter;
  private final TextBuffer out;
  private final IntFunction<String> escapes;
  private String text;
  private int at;

  /** {@code escapes} gives null for a character that stands for itself. */
  Quoting(Meter meter, TextBuffer out, IntFunction<String> escapes) {
    this.meter = meter;
    this.out = out;
    this.escapes = escapes;
  }

  void begin(String string) {
    text = string;
    at = 0;
    out.add('"');
  }

  /** Writes one piece, if a string was begun; returns whether nothing is left. */
  boolean advance() {
    if (text == null) {
      return true;
    }
    int end = Math.min(text.length(), at + BYTES_PER_PIECE);
    meter.chargeScan(end - at);
    int plain = at;
    for (; at < end; at++) {
      String escape = escapes.apply(text.charAt(at));
      if (escape != null) {
        meter.charge(1);
        out.add(text, plain, at).add(escape);
        plain = at + 1;
      }
    }
    out.add(text, plain, end);
    if (end == text.length()) {
      out.add('"');
      text = null;
    }
    return text == null;
  }
}
