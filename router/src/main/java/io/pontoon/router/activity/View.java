package io.pontoon.router.activity;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The kinds of reports that a router can request from the others. The constants are encoded in
 * requests between routers, so add new ones at the end.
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
   * The command that shows this view's data for a single router. A user may see the view only if it
   * may run that command.
   */
  public String counterpart() {
    return counterpart;
  }
}
