package io.pontoon.router.status;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One session of {@code HOTKEYS}: the keys whose commands take the most time and traffic at this
 * router. Thread-safe.
 */
@NullMarked
public final class HotKeys {
  /**
   * The arguments of {@code HOTKEYS START}.
   *
   * @param count how many keys are reported
   * @param nanos how long the session lasts
   * @param sampleRatio every n-th command is counted
   */
  public record Options(boolean byTime, boolean byBytes, int count, long nanos, long sampleRatio) {}

  /** A command that is counted when its reply is complete. */
  public final class Sample {
    private final List<ByteBuffer> keys;
    private final long requestBytes;

    private Sample(List<ByteBuffer> keys, long requestBytes) {
      this.keys = keys;
      this.requestBytes = requestBytes;
    }

    public void complete(long nanos, int replyBytes) {
      add(keys, nanos / 1000, requestBytes + replyBytes);
    }
  }

  private final Options options;
  private final long startedNanos;
  private final long startedMillis;
  private final AtomicLong commands = new AtomicLong();
  private final HeaviestKeys microsByKey = new HeaviestKeys();
  private final HeaviestKeys bytesByKey = new HeaviestKeys();
  private volatile long nanosMax;
  private volatile boolean stopped;
  private final AtomicLong micros = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /** {@code now} is in monotonic nanoseconds, as in all methods. */
  public HotKeys(Options options, long now, long wallMillis) {
    this.options = options;
    this.startedNanos = now;
    this.startedMillis = wallMillis;
    this.nanosMax = options.nanos;
  }

  public boolean isActive(long now) {
    return !stopped && now - startedNanos < nanosMax;
  }

  public void stop(long now) {
    nanosMax = Math.clamp(now - startedNanos, 0, options.nanos);
    stopped = true;
  }

  /** Null when the command is not counted. */
  public @Nullable Sample sample(CommandSpec spec, Args args, long now) {
    if (!isActive(now)) {
      return null;
    }
    List<ByteBuffer> keys = new ArrayList<>();
    if (spec.hasKeys() && isSampled()) {
      KeyCursor cursor = new KeyCursor();
      for (cursor.reset(spec, args); cursor.next(); ) {
        int from = args.offset(cursor.index());
        int length = Math.min(args.length(cursor.index()), HeaviestKeys.KEY_BYTES_MAX);
        keys.add(ByteBuffer.wrap(Arrays.copyOfRange(args.array(), from, from + length)));
      }
    }
    long size = header(args.count() + 1) + bulk(CommandExcerpt.name(spec, false).length());
    for (int i = 0; i < args.count(); i++) {
      size += bulk(args.length(i));
    }
    return new Sample(keys, size);
  }

  private boolean isSampled() {
    return new SplittableRandom(commands.incrementAndGet()).nextLong(options.sampleRatio) == 0;
  }

  private static int header(int number) {
    return Integer.toString(number).length() + 3;
  }

  private static long bulk(int length) {
    return header(length) + length + 2L;
  }

  /** Counts one command. Its time and bytes are divided equally among its keys. */
  private void add(List<ByteBuffer> keys, long itsMicros, long itsBytes) {
    micros.addAndGet(itsMicros);
    bytes.addAndGet(itsBytes);
    for (ByteBuffer key : keys) {
      microsByKey.add(key, itsMicros / keys.size());
      bytesByKey.add(key, itsBytes / keys.size());
    }
  }

  /** Adds the fields of {@code HOTKEYS GET}. */
  public void report(long now, Map<String, Object> to) {
    to.put("tracking-active", isActive(now) ? 1L : 0L);
    to.put("sample-ratio", options.sampleRatio);
    to.put("selected-slots", List.of(List.of(0L, Slots.COUNT - 1L)));
    to.put("all-commands-all-slots-us", micros.get());
    to.put("net-bytes-all-commands-all-slots", bytes.get());
    to.put("collection-start-time-unix-ms", startedMillis);
    to.put("collection-duration-ms", Math.clamp(now - startedNanos, 0, nanosMax) / 1_000_000);
    if (options.byBytes) {
      to.put("total-net-bytes", bytes.get());
    }
    if (options.byTime) {
      to.put("by-cpu-time-us", top(microsByKey));
    }
    if (options.byBytes) {
      to.put("by-net-bytes", top(bytesByKey));
    }
  }

  @SuppressWarnings("ByteBufferBackingArray") // each key wraps a whole array
  private List<Object> top(HeaviestKeys table) {
    List<Object> pairs = new ArrayList<>();
    table.heaviestFirst().stream()
        .limit(options.count)
        .forEach(each -> pairs.addAll(List.of(each.getKey().array(), each.getValue())));
    return pairs;
  }
}
