package io.pontoon.common.config.choice;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** In which order the pipelined commands of a connection take effect. */
@NullMarked
public enum CommandOrder {
  /** In the order sent, as on one Redis. */
  CONNECTION,
  /** In the order sent within each group only, which is cheaper. For bulk loads. */
  GROUP;

  /** The name in settings and commands. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
