package io.pontoon.ops.monitoring;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The colours of a panel's values, and the values that are shown as words.
 *
 * @param steps the thresholds in ascending order; each sets the colour up to the next threshold
 */
@NullMarked
record Scale(List<Step> steps, List<Word> words) {
  static final Scale NONE = new Scale(List.of(), List.of());

  /** What a status query returns for a cluster that does not report the value. */
  static final int NO_DATA = -1;

  /**
   * What a status query returns where the value does not apply, such as latency without traffic.
   */
  static final int NOT_APPLICABLE = -2;

  enum Color {
    GREEN,
    BLUE,
    ORANGE,
    RED;

    String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  record Step(double from, Color color) {}

  record Word(int value, String text, Color color) {}

  Scale {
    steps = List.copyOf(steps);
    words = List.copyOf(words);
  }

  /** A scale whose first colour, which applies from zero upwards, is the given one. */
  static Scale of(Color color) {
    return NONE.from(0, color);
  }

  Scale from(double value, Color color) {
    List<Step> more = new ArrayList<>(steps);
    more.add(new Step(value, color));
    return new Scale(more, words);
  }

  Scale word(int value, String text, Color color) {
    List<Word> more = new ArrayList<>(words);
    more.add(new Word(value, text, color));
    return new Scale(steps, more);
  }
}
