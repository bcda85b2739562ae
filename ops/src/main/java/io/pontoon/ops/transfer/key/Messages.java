package io.pontoon.ops.transfer.key;

import io.pontoon.ops.source.Timer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Prints an import's progress for the user. Thread-safe. */
@NullMarked
public final class Messages {
  private static final int PROGRESS_MILLIS = 1_000;

  private final Consumer<String> out;
  private final TransferReport report;
  private final Timer sinceProgress = new Timer();

  public Messages(Consumer<String> out, TransferReport report) {
    this.out = out;
    this.report = report;
  }

  public void say(String line) {
    out.accept(line);
  }

  /** A progress line, followed by what has gone wrong so far. */
  public void progress(String line) {
    sinceProgress.reset();
    out.accept(line + report.problems());
  }

  /** Prints a progress line at most once per second. */
  public void progressIfDue(Supplier<String> line) {
    if (isProgressDue()) {
      progress(line.get());
    }
  }

  public boolean isProgressDue() {
    return sinceProgress.millis() >= PROGRESS_MILLIS;
  }
}
