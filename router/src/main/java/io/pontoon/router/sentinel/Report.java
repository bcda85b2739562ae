package io.pontoon.router.sentinel;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What a router tells the other routers about itself, in one line. It does not travel by gossip,
 * because gossip goes through the nodes, and ends when a router is cut off from them.
 *
 * @param epoch the highest that it knows; for a master, that of its claim
 * @param reached how many nodes it reaches
 */
@NullMarked
record Report(String id, Role role, long epoch, int reached) {
  enum Role {
    MASTER,
    REPLICA,
    /** The router is cut off from the nodes, or is stopping. */
    DOWN
  }

  /** The first byte on a Sentinel port that asks for reports. No command or TLS begins with it. */
  static final byte REQUEST = 0;

  static final int LENGTH_MAX = 256;

  /** The format of a report. Later releases may add fields. */
  private static final Pattern LINE =
      Pattern.compile("(\\w{40}) (MASTER|REPLICA|DOWN) (\\d{1,18}) (\\d{1,9})( .*)?");

  static Optional<Report> parse(String line) {
    Matcher fields = LINE.matcher(line);
    return fields.matches()
        ? Optional.of(
            new Report(
                fields.group(1),
                Role.valueOf(fields.group(2)),
                Long.parseLong(fields.group(3)),
                Integer.parseInt(fields.group(4))))
        : Optional.empty();
  }

  String line() {
    return id + " " + role + " " + epoch + " " + reached + "\n";
  }
}
