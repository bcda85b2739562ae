package io.pontoon.tests.sim.oracle;

import io.pontoon.common.ring.Database;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Assigns databases to rounds. A round that lists, flushes or swaps databases gets databases of its
 * own, which no earlier write with an unknown outcome can still reach.
 */
@NullMarked
final class Databases {
  /**
   * The databases that the simulation's other workloads use. They keep their keys in database 0,
   * and flush or swap the rest.
   */
  private static final Set<Integer> OF_OTHERS = Set.of(0, 5, 6, 13);

  /**
   * How long a database stays unused after a write with an unknown outcome. This far exceeds the
   * time for which a router resends a command or a fault delays one.
   */
  private static final long QUARANTINE_NANOS = 30_000_000_000L;

  private static final int SHARED = 3;

  private final SimRandom random;
  private final List<Integer> shared = new ArrayList<>();
  private final List<Integer> exclusive = new ArrayList<>();
  private final long[] usableAt = new long[Database.COUNT];

  /** {@code isAlone} is true if the world has no other clients. */
  Databases(SimRandom random, boolean isAlone) {
    this.random = random;
    IntStream.range(0, Database.COUNT)
        .filter(database -> isAlone || !OF_OTHERS.contains(database))
        .forEach(exclusive::add);
    exclusive.remove(Integer.valueOf(0));
    shared.add(0);
    while (shared.size() < SHARED) {
      shared.add(exclusive.remove(/* index */ random.below(exclusive.size())));
    }
  }

  /** Two databases for a round; none if fewer are usable. */
  List<Integer> draw(boolean isExclusive, long now) {
    List<Integer> usable = new ArrayList<>(isExclusive ? exclusive : shared);
    usable.removeIf(database -> usableAt[database] > now);
    if (usable.size() < 2) {
      return List.of();
    }
    int first = usable.remove(/* index */ random.below(usable.size()));
    return List.of(first, random.pick(usable));
  }

  void quarantine(List<Integer> databases, long now) {
    databases.forEach(database -> usableAt[database] = now + QUARANTINE_NANOS);
  }

  void quarantineAll(long now) {
    Arrays.fill(usableAt, now + QUARANTINE_NANOS);
  }
}
