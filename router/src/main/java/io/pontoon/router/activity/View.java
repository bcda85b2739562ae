package io.pontoon.router.activity;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The kinds of reports that a router can request from the others. Requests name these, so add new
 * ones at the end.
 */
@NullMarked
public enum View {
  SLOWLOG("slowlog|get"),
  SLOWREPLIES("slowlog|get"),
  HOTKEYS("hotkeys|get"),
  CLIENTS("client|list");

  private final String counterpart;

  View(String counterpart) {
    this.counterpart = counterpart;
  }

  /** Its name in commands and JSON. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * The command that shows the same data for one router. A user needs its permission for this view.
   */
  public String counterpart() {
    return counterpart;
  }
}
