package io.pontoon.router.request.state;

import io.pontoon.common.protocol.BatchTimes.Calls;
import io.pontoon.common.protocol.SlowCall;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that one transaction or script has executed. Over several groups, a command may be
 * tried in a read and then executed in the log. It is reported once, by the log if possible.
 */
@NullMarked
final class InnerCalls {
  private static final int SLOW_MAX = 1024;

  private static final class Tally {
    final List<Calls> calls = new ArrayList<>(0);
    final List<SlowCall> slow = new ArrayList<>(0);

    void add(List<Calls> more, List<SlowCall> moreSlow) {
      more.forEach(this::add);
      slow.addAll(moreSlow.subList(0, Math.min(moreSlow.size(), SLOW_MAX - slow.size())));
    }

    private void add(Calls more) {
      for (int i = 0; i < calls.size(); i++) {
        if (calls.get(i).command() == more.command()) {
          calls.set(i, calls.get(i).plus(more));
          return;
        }
      }
      calls.add(more);
    }
  }

  private final Tally read = new Tally();
  private final Tally logged = new Tally();

  /**
   * The calls that the router has executed itself, as opposed to those that groups have executed in
   * the log or in a read.
   */
  private final Tally own = new Tally();

  void add(boolean isLogged, List<Calls> calls, List<SlowCall> slow) {
    (isLogged ? logged : read).add(calls, slow);
  }

  void addOwn(Calls call, List<SlowCall> slow) {
    own.add(List.of(call), slow);
  }

  List<Calls> calls() {
    return join(logged.calls.isEmpty() ? read.calls : logged.calls, own.calls);
  }

  List<SlowCall> slow() {
    return join(logged.slow.isEmpty() ? read.slow : logged.slow, own.slow);
  }

  private static <T> List<T> join(List<T> first, List<T> second) {
    return second.isEmpty() ? first : Stream.concat(first.stream(), second.stream()).toList();
  }
}
