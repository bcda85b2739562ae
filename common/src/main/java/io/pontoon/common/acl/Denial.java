package io.pontoon.common.acl;

import java.util.Locale;

/**
 * Why a user may not run a command.
 *
 * @param object the name of the command, or the key or channel, a character for each byte
 * @param position of the key or channel among the arguments
 */
public record Denial(Reason reason, String object, int position) {
  /** Ascending by how far a check has come. */
  public enum Reason {
    COMMAND,
    KEY,
    CHANNEL;

    /** As {@code ACL LOG} writes it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Redis's words for the client that was refused. */
  public String message(String user) {
    return reason == Reason.COMMAND
        ? explanation(user)
        : "No permissions to access a " + reason.word();
  }

  /** Redis's words for {@code ACL DRYRUN}. */
  public String explanation(String user) {
    String verb = reason == Reason.COMMAND ? "run" : "access";
    return "User %s has no permissions to %s the '%s' %s"
        .formatted(user, verb, object, reason.word());
  }

  /** Of the denials of several selectors, that of the one that came furthest is told. */
  boolean isFurtherThan(Denial other) {
    return reason != other.reason ? reason.compareTo(other.reason) > 0 : position > other.position;
  }
}
