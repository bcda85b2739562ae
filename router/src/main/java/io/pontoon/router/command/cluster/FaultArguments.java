package io.pontoon.router.command.cluster;

import io.pontoon.common.protocol.LinkFault;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import org.jspecify.annotations.NullMarked;

/** Parses {@code FAULT DELAY}, {@code DROP} and {@code PARTITION}. */
@NullMarked
final class FaultArguments {
  private static final int DEFAULT_SECONDS = 60;
  private static final int SECONDS_MAX = LinkFault.LIFE_MILLIS_MAX / 1000;

  private FaultArguments() {}

  /**
   * Parses a fault. {@code args} are the subcommand and at least one more argument.
   *
   * @throws IllegalArgumentException with the cause and the remedy
   */
  static LinkFault parse(LinkFault.Type type, Args args, ClusterMap map) {
    int count = args.count();
    int seconds = DEFAULT_SECONDS;
    if (count >= 4 && args.is(count - 2, "FOR")) {
      seconds = number(args.text(count - 1), 1, SECONDS_MAX, "FOR takes seconds");
      count -= 2;
    }
    if (count > (type == LinkFault.Type.DELAY ? 3 : 2)) {
      throw new IllegalArgumentException("syntax error; see FAULT HELP");
    }
    int life = seconds * 1000;
    String value = args.text(1);
    return switch (type) {
      case DELAY -> {
        int delay = number(value, 0, LinkFault.DELAY_MILLIS_MAX, "the delay is in milliseconds");
        String jitter = count == 3 ? args.text(2) : "0";
        int extra = number(jitter, 0, LinkFault.DELAY_MILLIS_MAX, "the jitter is in milliseconds");
        yield new LinkFault(type, 0, delay, extra, 0, life);
      }
      case DROP -> new LinkFault(type, 0, 0, 0, perMillion(value), life);
      case PARTITION -> {
        int node = NodeNames.parse(value);
        if (map.node(node) == null) {
          throw new IllegalArgumentException("no such node; NODES lists them");
        }
        yield new LinkFault(type, node, 0, 0, 0, life);
      }
    };
  }

  private static int number(String text, int min, int max, String what) {
    int number = NodeNames.number(text);
    if (number < min || number > max) {
      throw new IllegalArgumentException(what + ": give a whole number from " + min + " to " + max);
    }
    return number;
  }

  /** A number up to 1 is a fraction; a larger one, or one with a percent sign, a percentage. */
  private static int perMillion(String text) {
    boolean valid = text.matches("([0-9]{1,3}(\\.[0-9]{1,9})?|\\.[0-9]{1,9})%?");
    double number = valid ? Double.parseDouble(text.replace("%", "")) : 0;
    if (!valid || number > 100) {
      throw new IllegalArgumentException(
          "the share of frames to drop is a percentage up to 100, or a fraction up to 1");
    }
    double fraction = number > 1 || text.endsWith("%") ? number / 100 : number;
    return (int) Math.round(fraction * LinkFault.MILLION);
  }
}
