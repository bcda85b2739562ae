package io.pontoon.router.sentinel;

import io.pontoon.common.command.Glob;
import io.pontoon.common.resp.RespWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The channels and patterns of one connection. Used on its event loop. */
@NullMarked
final class Subscribed {
  private static final int NAMES_MAX = 128;

  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> patterns = new LinkedHashSet<>();

  int count() {
    return channels.size() + patterns.size();
  }

  boolean hasPattern(String pattern) {
    return patterns.contains(pattern);
  }

  /**
   * Executes {@code command}, which is SUBSCRIBE, PSUBSCRIBE or one of their opposites, in lower
   * case.
   */
  void change(String command, List<String> names, RespWriter to) {
    Set<String> held = command.startsWith("p") ? patterns : channels;
    boolean adds = !command.contains("un");
    if (adds && count() + names.size() > NAMES_MAX) {
      to.error("ERR a Sentinel connection has at most " + NAMES_MAX + " subscriptions");
      return;
    }
    if (names.isEmpty() && held.isEmpty()) {
      to.push(3);
      to.bulk(command);
      to.nil();
      to.integer(count());
    }
    for (String name : names.isEmpty() ? List.copyOf(held) : names) {
      var _ = adds ? held.add(name) : held.remove(name);
      to.push(3);
      to.bulk(command);
      to.bulk(name);
      to.integer(count());
    }
  }

  /** Writes the message once for each subscription that it matches. */
  void deliver(String channel, String message, RespWriter to) {
    if (channels.contains(channel)) {
      to.push(3);
      List.of("message", channel, message).forEach(to::bulk);
    }
    for (String pattern : patterns) {
      if (Glob.matches(pattern, channel)) {
        to.push(4);
        List.of("pmessage", pattern, channel, message).forEach(to::bulk);
      }
    }
  }
}
