package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.queue.QueueHistory.Taken;
import io.pontoon.tests.check.queue.QueueHistory.Wanted;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A random blocking command, and what it means to the checker. */
@NullMarked
record BlockingCall(List<String> words, Wanted wanted) {
  private static final long MILLI = 1_000_000;

  /** The families of blocking commands. */
  enum Kind {
    POP,
    MOVE,
    SORTED_POP,
    GROUP_READ
  }

  static BlockingCall draw(Kind kind, SimRandom random) {
    long millis = random.chance(0.35) ? 0 : random.magnitude(5, 3_000);
    return switch (kind) {
      case POP -> {
        List<String> from = new ArrayList<>(QueueKeys.LISTS);
        from.addAll(random.chance(0.3) ? QueueKeys.DESTINATIONS : List.of());
        yield pop(random, some(from, random), millis, "BLMPOP", "BLPOP LEFT", "BRPOP RIGHT");
      }
      case SORTED_POP -> {
        List<String> from = some(QueueKeys.SORTED_SETS, random);
        yield pop(random, from, millis, "BZMPOP", "BZPOPMIN MIN", "BZPOPMAX MAX");
      }
      case MOVE -> move(random, millis);
      case GROUP_READ -> groupRead(random, millis);
    };
  }

  /** One key, or up to three in a random order. */
  private static List<String> some(List<String> keys, SimRandom random) {
    List<String> left = new ArrayList<>(keys);
    List<String> chosen = new ArrayList<>();
    for (int i = random.chance(0.5) ? 1 : 2 + random.below(2); i > 0; i--) {
      chosen.add(left.remove(random.below(left.size())));
    }
    return chosen;
  }

  /**
   * Generates a blocking pop. Each of {@code ends} names a pop command and the end that it pops
   * from, such as {@code "BLPOP LEFT"}.
   */
  private static BlockingCall pop(
      SimRandom random, List<String> keys, long millis, String withCount, String... ends) {
    String end = random.pick(List.of(ends));
    int space = end.indexOf(' ');
    String from = String.join(" ", keys);
    if (random.chance(0.7)) {
      Wanted wanted = new Wanted(keys, Map.of(), 1, millis * MILLI);
      return of(wanted, end.substring(0, space), from, millis / 1e3);
    }
    int count = 1 + random.below(3);
    Wanted wanted = new Wanted(keys, Map.of(), count, millis * MILLI);
    String side = end.substring(space + 1);
    return of(wanted, withCount, millis / 1e3, keys.size(), from, side, "COUNT", count);
  }

  private static BlockingCall move(SimRandom random, long millis) {
    String from = random.pick(QueueKeys.LISTS);
    String to = random.pick(QueueKeys.DESTINATIONS);
    Wanted wanted = new Wanted(List.of(from), Map.of(from, to), 1, millis * MILLI);
    List<String> sides = List.of("LEFT", "RIGHT");
    return random.chance(0.4)
        ? of(wanted, "BRPOPLPUSH", from, to, millis / 1e3)
        : of(wanted, "BLMOVE", from, to, random.pick(sides), random.pick(sides), millis / 1e3);
  }

  private static BlockingCall groupRead(SimRandom random, long millis) {
    List<String> keys = some(QueueKeys.STREAMS, random);
    Map<String, String> pending = new HashMap<>();
    keys.forEach(key -> pending.put(key, QueueKeys.pending(key)));
    int count = 1 + random.below(3);
    Wanted wanted = new Wanted(keys, pending, count, millis * MILLI);
    String streams = String.join(" ", keys) + " >".repeat(keys.size());
    return of(wanted, "XREADGROUP GROUP g c COUNT", count, "BLOCK", millis, "STREAMS", streams);
  }

  private static BlockingCall of(Wanted wanted, Object... parts) {
    return new BlockingCall(
        Stream.of(parts).flatMap(part -> Stream.of(part.toString().split(" "))).toList(), wanted);
  }

  /** The elements of a reply that is not an error; none if it is nil. */
  List<Taken> taken(Reply reply) {
    List<Taken> taken = new ArrayList<>();
    String key = wanted.keys().getFirst(); // the reply of a move names no key
    for (String text : QueueKeys.strings(reply).toList()) {
      if (QueueKeys.ALL.contains(text)) {
        key = text;
      } else if (text.startsWith(QueueKeys.ELEMENT)) {
        taken.add(new Taken(key, text));
      }
    }
    if (taken.isEmpty() && QueueKeys.strings(reply).findAny().isPresent()) {
      throw new SimFailure("unexpected reply", words + " got " + reply);
    }
    return taken;
  }
}
