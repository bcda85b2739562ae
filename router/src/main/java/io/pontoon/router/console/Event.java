package io.pontoon.router.console;

import io.pontoon.common.acl.Permissions;
import org.jspecify.annotations.NullMarked;

/**
 * One change in the cluster.
 *
 * @param text the description for every user of the console
 * @param command the command that shows what {@code detailed} adds; empty if it adds nothing
 * @param detailed the description for users who may run that command
 */
@NullMarked
record Event(String text, String command, String detailed) {
  Event(String text) {
    this(text, "", text);
  }

  String shownTo(Permissions user) {
    return command.isEmpty() || user.allows(command) ? detailed : text;
  }
}
