package io.pontoon.router.message;

import io.pontoon.common.message.Notice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Puts the keyspace events of a transaction over several groups together, and publishes them in the
 * transaction's order once every group has sent its part. Meanwhile later events of the same keys
 * wait behind them. Others pass, since groups may commit unrelated transactions in different
 * orders.
 */
final class EventMerger {
  /**
   * For so long parts are awaited. One never comes when its group has committed without the router.
   */
  private static final long WAIT_NANOS = 1_000_000_000;

  private static final int HELD_MAX = 65_536;

  /** The events of a transaction, or a single one that waits behind such. */
  private static final class Unit {
    final List<Map.Entry<Long, Notice.KeyEvent>> events = new ArrayList<>();
    final Set<String> keys = new LinkedHashSet<>();
    long deadline;
    int missingParts;

    /** For how many of its keys another unit comes first. */
    int behind;
  }

  private final Consumer<Notice.KeyEvent> publisher;

  /** By transaction, the oldest first. */
  private final LinkedHashMap<Long, Unit> incomplete = new LinkedHashMap<>();

  private final Map<String, ArrayDeque<Unit>> byKey = new HashMap<>();
  private int held;

  EventMerger(Consumer<Notice.KeyEvent> publisher) {
    this.publisher = publisher;
  }

  void add(Notice.KeyEvent event, long now) {
    if (byKey.containsKey(event.key())) {
      hold(new Unit(), 0, event);
      expire(now);
    } else {
      publisher.accept(event);
    }
  }

  void add(Notice.PartEvents part, long now) {
    Unit unit = incomplete.computeIfAbsent(part.transaction(), none -> new Unit());
    if (unit.missingParts == 0) {
      unit.missingParts = part.parts();
      unit.deadline = now + WAIT_NANOS;
    }
    part.events().forEach((rank, event) -> hold(unit, rank, event));
    if (--unit.missingParts == 0) {
      incomplete.remove(part.transaction());
      release(unit);
    }
    expire(now);
  }

  private void hold(Unit unit, long rank, Notice.KeyEvent event) {
    held++;
    unit.events.add(Map.entry(rank, event));
    if (unit.keys.add(event.key())) {
      ArrayDeque<Unit> queue = byKey.computeIfAbsent(event.key(), none -> new ArrayDeque<>());
      unit.behind += queue.isEmpty() ? 0 : 1;
      queue.add(unit);
    }
  }

  /** Publishes a complete unit if it is its turn, and then all that have waited only for it. */
  private void release(Unit complete) {
    ArrayDeque<Unit> ready = new ArrayDeque<>();
    for (Unit unit = complete.behind == 0 ? complete : null; unit != null; unit = ready.poll()) {
      held -= unit.events.size();
      unit.events.sort(Map.Entry.comparingByKey());
      unit.events.forEach(event -> publisher.accept(event.getValue()));
      for (String key : unit.keys) {
        ArrayDeque<Unit> queue = byKey.get(key);
        queue.remove();
        Unit next = queue.peek();
        if (next == null) {
          byKey.remove(key);
        } else if (--next.behind == 0 && next.missingParts == 0) {
          ready.add(next);
        }
      }
    }
  }

  /** Goes on without parts that are overdue; {@code now} in monotonic nanoseconds. */
  void expire(long now) {
    while (!incomplete.isEmpty()
        && (held > HELD_MAX || now - incomplete.firstEntry().getValue().deadline >= 0)) {
      Unit unit = incomplete.pollFirstEntry().getValue();
      unit.missingParts = 0;
      release(unit);
    }
  }

  /** Forgets what waits. */
  void clear() {
    incomplete.clear();
    byKey.clear();
    held = 0;
  }
}
