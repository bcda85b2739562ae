package io.pontoon.router.sentinel;

import io.pontoon.router.sentinel.SentinelView.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The messages that Redis's Sentinel publishes for a change. Libraries differ in which they heed:
 * node-redis, for one, asks again after {@code +sdown} and {@code +slave} only.
 */
@NullMarked
final class SentinelEvents {
  static final String SWITCH_MASTER = "+switch-master";

  record Event(String channel, String message) {}

  private SentinelEvents() {}

  /** The events between two views. {@code before} may be any earlier view. */
  static List<Event> between(SentinelView before, SentinelView after) {
    List<Event> events = new ArrayList<>();
    Candidate old = before.master().router();
    String oldMaster = "master " + before.name() + " " + old.address();
    boolean switches = !old.clients().equals(after.master().router().clients());
    boolean isOldDown =
        switches
            ? after.replicas().stream().noneMatch(new Watched(old, false)::equals)
            : after.master().isDown();
    if (isOldDown && !before.master().isDown()) {
      events.add(new Event("+sdown", oldMaster));
      events.add(new Event("+odown", oldMaster + " #quorum 1/1"));
    } else if (!isOldDown && before.master().isDown()) {
      events.add(new Event("-sdown", oldMaster));
      events.add(new Event("-odown", oldMaster));
    }
    String master = after.master().router().address();
    if (switches) {
      events.add(new Event("+new-epoch", Long.toString(after.epoch())));
      events.add(new Event(SWITCH_MASTER, after.name() + " " + old.address() + " " + master));
    }
    String ofMaster = " @ " + after.name() + " " + master;
    compare(
        "+slave",
        switches ? List.of() : before.replicas(),
        after.replicas(),
        router -> "slave " + router.clients() + " " + router.address() + ofMaster,
        events);
    compare(
        "+sentinel",
        before.sentinels(),
        after.sentinels(),
        router ->
            "sentinel %s %s %d%s"
                .formatted(
                    router.id(), router.sentinel().host(), router.sentinel().port(), ofMaster),
        events);
    return events;
  }

  private static void compare(
      String added,
      List<Watched> before,
      List<Watched> after,
      Function<Candidate, String> describe,
      List<Event> events) {
    for (Watched now : after) {
      String text = describe.apply(now.router());
      Watched was =
          before.stream()
              .filter(each -> describe.apply(each.router()).equals(text))
              .findFirst()
              .orElse(null);
      if (was == null) {
        events.add(new Event(added, text));
      }
      if (now.isDown() != (was != null && was.isDown())) {
        events.add(new Event(now.isDown() ? "+sdown" : "-sdown", text));
      }
    }
  }
}
