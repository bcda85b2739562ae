package io.pontoon.common.series;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Refuses a time series command before it has changed anything. The message is the reply. */
@NullMarked
public final class SeriesException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SeriesException(String reply) {
    super(reply, null, false, false);
  }

  /** An error with the prefix that most of Redis's time series errors have. */
  public static SeriesException of(String cause) {
    return new SeriesException("ERR TSDB: " + cause);
  }

  public String reply() {
    return Objects.requireNonNull(getMessage());
  }
}
