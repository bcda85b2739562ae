package io.pontoon.tests.variant;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/**
 * Runs a simulation by seed, in the form of a variant, until it notices. A simulation is a public
 * class with {@code public static String run(long seed)}: null when all promises held, else the
 * first line of what was seen. One that can be told which faults to bring about, and for how many
 * seconds, has {@code run(long seed, String faults, int seconds)} too.
 */
final class Hunt {
  private Hunt() {}

  /** A bound of so many times the mean is missed once in a thousand builds (e to the -7). */
  private static final int MEANS_IN_A_BOUND = 7;

  /**
   * What came of it.
   *
   * @param seed the first that caught the variant for its reason; 0 when none did
   * @param seen what was said then, or for whatever other reason it was caught; null when nothing
   *     was
   * @param mean number of seeds that it takes, over all catches that were asked for
   */
  record Result(Variant variant, long seed, String seen, double mean, long millis) {
    boolean caught() {
      return seed > 0;
    }

    /** Whether it is missed only once in a thousand builds, each of which draws new histories. */
    boolean isBoundWide() {
      return variant.seeds() >= MEANS_IN_A_BOUND * mean;
    }

    /** One line of a table. */
    String told() {
      return String.format(
          "%-58s %5s of %5d  %6.1f  %6d ms  %s",
          variant.name(), caught() ? seed : "-", variant.seeds(), mean, millis, seen);
    }
  }

  static Result hunt(String entry, Variant variant) throws ReflectiveOperationException {
    return hunt(entry, variant, 1);
  }

  /**
   * Goes on until so many seeds have caught it for its reason, or as many have run as it may take.
   * What is wrong may do other harm before: a world that ends with that says nothing.
   */
  static Result hunt(String entry, Variant variant, int catches)
      throws ReflectiveOperationException {
    long start = System.nanoTime();
    Map<String, byte[]> classes = Build.classes(variant);
    OwnClasses loader = new OwnClasses(classes, Hunt.class.getClassLoader());
    Method simulation = entryOf(entry, variant, loader);
    long first = 0;
    String firstSeen = null;
    int caught = 0;
    long seed = 0;
    while (caught < catches && seed < variant.seeds()) {
      String seen = run(simulation, variant, ++seed);
      boolean forItsReason = seen != null && variant.reason().matcher(seen).find();
      if (forItsReason && caught++ == 0) {
        first = seed;
        firstSeen = seen;
      } else if (firstSeen == null) {
        firstSeen = seen;
      }
    }
    if (caught == 0 && !loader.hasUsedTheVariant()) {
      throw new IllegalStateException(
          "the variant '" + variant.name() + "' was never loaded: " + entry + " does not use it");
    }
    return new Result(
        variant, first, firstSeen, (double) seed / Math.max(1, caught), millisSince(start));
  }

  /** What is seen in every world, from seed 1 on, in which anything is; by seed. */
  static SortedMap<Long, String> all(String entry, Variant variant)
      throws ReflectiveOperationException {
    OwnClasses loader = new OwnClasses(Build.classes(variant), Hunt.class.getClassLoader());
    Method simulation = entryOf(entry, variant, loader);
    SortedMap<Long, String> seen = new ConcurrentSkipListMap<>();
    LongStream.rangeClosed(1, variant.seeds())
        .parallel()
        .forEach(seed -> {
          String failure = run(simulation, variant, seed);
          if (failure != null) {
            seen.put(seed, failure);
          }
        });
    return seen;
  }

  private static Method entryOf(String entry, Variant variant, ClassLoader loader)
      throws ReflectiveOperationException {
    Class<?> simulation = Class.forName(entry, true, loader);
    return variant.faults().isEmpty()
        ? simulation.getMethod("run", long.class)
        : simulation.getMethod("run", long.class, String.class, int.class);
  }

  private static String run(Method simulation, Variant variant, long seed) {
    try {
      return (String)
          (variant.faults().isEmpty()
              ? simulation.invoke(null, seed)
              : simulation.invoke(null, seed, variant.faults(), variant.seconds()));
    } catch (InvocationTargetException broken) {
      throw new IllegalStateException(
          "the simulation itself breaks at seed " + seed + ": " + broken.getCause(),
          broken.getCause());
    } catch (IllegalAccessException notPublic) {
      throw new IllegalStateException(notPublic);
    }
  }

  private static long millisSince(long start) {
    return (System.nanoTime() - start) / 1_000_000;
  }
}
