package io.pontoon.router.status;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * How often this router's commands have named the busiest keys in the last 10 to 20 seconds,
 * estimated from the samples of all loops. Thread-safe.
 */
@NullMarked
public final class KeyRates {
  public static final int KEY_BYTES_MAX = HeaviestKeys.KEY_BYTES_MAX;
  private static final long WINDOW_NANOS = 10_000_000_000L;
  private static final double SECOND_NANOS = 1e9;

  /**
   * The commands per second on one key.
   *
   * @param name as nodes know the key, with the prefixes of its database and keyspace
   */
  @SuppressWarnings("ArrayRecordComponent") // a message, which nothing compares
  public record Rate(byte[] name, long commands, long writes) {}

  private record Window(long since, HeaviestKeys commands, HeaviestKeys writes, LongAdder total) {
    Window(long since) {
      this(since, new HeaviestKeys(), new HeaviestKeys(), new LongAdder());
    }
  }

  private record Windows(Window previous, Window current) {
    long perSecond(long count, long now) {
      return Math.round(
          count * SECOND_NANOS / Math.max(SECOND_NANOS, (double) (now - previous.since)));
    }
  }

  private final AtomicReference<Windows> windows;

  /** {@code now} is in monotonic nanoseconds, as in all methods. */
  public KeyRates(long now) {
    windows = new AtomicReference<>(new Windows(new Window(now), new Window(now)));
  }

  /** Begins a new window if that is due, and returns the start of the current one. */
  public long advance(long now) {
    Windows next =
        windows.updateAndGet(old ->
            now - old.current.since < WINDOW_NANOS
                ? old
                : new Windows(old.current, new Window(now)));
    return next.current.since;
  }

  /** Adds a sample that represents {@code weight} commands on these keys. */
  public void add(List<byte[]> names, boolean isWrite, long weight) {
    Window window = windows.get().current;
    window.total.add(weight);
    for (ByteBuffer name : names.stream().map(ByteBuffer::wrap).distinct().toList()) {
      window.commands.add(name, weight);
      if (isWrite) {
        window.writes.add(name, weight);
      }
    }
  }

  /** The rate per second of all commands with keys. */
  public long total(long now) {
    Windows both = windows.get();
    return both.perSecond(both.previous.total.sum() + both.current.total.sum(), now);
  }

  /** The busiest keys first, without those that get less than one command in two seconds. */
  @SuppressWarnings("ByteBufferBackingArray") // each key wraps a whole array
  public List<Rate> busiest(int count, long now) {
    Windows both = windows.get();
    Window previous = both.previous;
    Window current = both.current;
    return Stream.of(previous, current)
        .flatMap(window -> window.commands.heaviestFirst().stream().limit(2L * count))
        .map(each -> each.getKey())
        .distinct()
        .map(key ->
            new Rate(
                key.array(),
                both.perSecond(previous.commands.of(key) + current.commands.of(key), now),
                both.perSecond(previous.writes.of(key) + current.writes.of(key), now)))
        .filter(rate -> rate.commands > 0)
        .sorted(Comparator.comparingLong(Rate::commands).reversed())
        .limit(count)
        .toList();
  }
}
