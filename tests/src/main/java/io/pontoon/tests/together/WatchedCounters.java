package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Counters that clients watch, read and set to the next number, two at a time. No update is lost:
 * each counter takes each step once.
 */
final class WatchedCounters implements SharedTask {
  private static final int COUNTERS = 4;

  private final Spread spread;
  private final Map<Integer, Watched> watches = new HashMap<>();

  /** The numbers to which each counter was set. */
  private final Map<String, Set<Long>> steps = new TreeMap<>();

  private final Map<String, Integer> perhaps = new TreeMap<>();

  WatchedCounters(Spread spread) {
    this.spread = spread;
    for (int i = 0; i < COUNTERS; i++) {
      steps.put(counter(i), new TreeSet<>());
      perhaps.put(counter(i), 0);
    }
  }

  private String counter(int number) {
    return spread.key("counter" + number);
  }

  @Override
  public List<Request> next(Asker client) {
    Watched watched = watches.remove(client.number());
    if (watched != null && watched.isWhole(client)) {
      List<String[]> sets = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        sets.add(new String[] {"SET", watched.key(i), Long.toString(watched.value(i) + 1)});
      }
      return new Step(watched).transaction(sets);
    }
    int first = client.below(COUNTERS);
    int second = (first + 1 + client.below(COUNTERS - 1)) % COUNTERS;
    Watched begun = new Watched(client, List.of(counter(first), counter(second)));
    watches.put(client.number(), begun);
    return begun.commands();
  }

  private final class Step extends Deed {
    private final Watched from;

    Step(Watched from) {
      this.from = from;
    }

    @Override
    boolean mayBeWatched() {
      return true;
    }

    @Override
    void done(List<Reply> replies) {
      for (int i = 0; i < 2; i++) {
        long number = from.value(i) + 1;
        if (!steps.get(from.key(i)).add(number)) {
          throw new BrokenPromise(
              "a lost update", from.key(i) + " was set to " + number + " twice, though watched");
        }
      }
    }

    @Override
    void unknown() {
      perhaps.merge(from.key(0), 1, Integer::sum);
      perhaps.merge(from.key(1), 1, Integer::sum);
    }
  }

  @Override
  public List<String[]> last() {
    return steps.keySet().stream().map(key -> new String[] {"GET", key}).toList();
  }

  @Override
  public void judge(List<Reply> ends) {
    int i = 0;
    for (Map.Entry<String, Set<Long>> counter : steps.entrySet()) {
      long end = Watched.number(ends.get(i++));
      int surely = counter.getValue().size();
      int most = surely + perhaps.get(counter.getKey());
      if (end < surely || end > most) {
        throw new BrokenPromise(
            "a lost update",
            counter.getKey() + " is " + end + " after " + surely + " to " + most + " steps");
      }
    }
  }
}
