package io.pontoon.tests.verify;

import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Prints the demo's explanations and its rates. The rates of many seconds share a line, so that the
 * explanations stay on the screen. It needs no control characters, and so suits files too.
 * Thread-safe.
 */
@NullMarked
final class DemoOutput {
  private static final String RATES = "      writes/s:";
  private static final int WIDTH = 100;

  private final PrintWriter out;
  private int column;

  DemoOutput(PrintWriter out) {
    this.out = out;
  }

  synchronized void line(String text) {
    endRates();
    out.println(text);
    out.flush();
  }

  /** Adds one second's acknowledged writes and errors to the current line of rates. */
  synchronized void rate(long writes, long errors) {
    String text = String.format(Locale.ROOT, " %3d", writes);
    if (errors > 0) {
      text += " (" + errors + (errors == 1 ? " error)" : " errors)");
    }
    if (column + text.length() > WIDTH) {
      endRates();
    }
    String added = column == 0 ? RATES + text : text;
    column += added.length();
    out.print(added);
    out.flush();
  }

  synchronized void endRates() {
    if (column > 0) {
      column = 0;
      out.println();
      out.flush();
    }
  }
}
