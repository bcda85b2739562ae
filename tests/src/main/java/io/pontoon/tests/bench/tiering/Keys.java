package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** The numbered keys with values of 1 KiB, and the requests for them. The first ones are hot. */
@NullMarked
final class Keys {
  static final int VALUE_BYTES = 1024;

  private static final int CHECKED_KEYS = 100;
  private static final byte[] NOISE = new byte[1 << 20];

  static {
    new SplittableRandom(0).nextBytes(NOISE);
  }

  private Keys() {}

  static int in(long bytes) {
    return Math.toIntExact(bytes / VALUE_BYTES);
  }

  static int all(Run run) {
    return in(run.number("data") * MB);
  }

  static int hot(Run run) {
    return in(run.number("memory") * MB / 4);
  }

  /**
   * Writes the keys from {@code from} up to {@code to}, and returns the seconds that it took. It
   * then reads some back, because a load counts a missing value as a success.
   */
  static double load(Run run, int port, int from, int to) {
    double began = Run.seconds();
    Writer writer = Writer.extend(run, port, from, to, VALUE_BYTES).complete();
    double seconds = Run.seconds() - began;
    try (RespConnection connection = RespConnection.open(port)) {
      for (int key = from; key < to; key += Math.ceilDiv(to - from, CHECKED_KEYS)) {
        if (!Arrays.equals(writer.value(key), connection.ask("GET", Writer.key(key)).bytes())) {
          throw new IllegalStateException(Writer.key(key) + " has a wrong value");
        }
      }
    }
    return seconds;
  }

  /** Pipelines of {@code depth} GETs of random keys from {@code from} up to {@code to}. */
  static Load.Source gets(int from, int to, int depth) {
    // Every load seeds its connections alike, so a later round would find its keys cached.
    int shift = Math.floorMod(System.nanoTime(), to - from);
    return request -> {
      for (int i = 0; i < depth; i++) {
        int key = from + (shift + request.random.nextInt(to - from)) % (to - from);
        request.add("GET", Writer.key(key));
      }
    };
  }

  /** Pipelines of {@code depth} SETs of random keys below {@code to}. */
  static Load.Source sets(int to, int depth) {
    return request -> {
      for (int i = 0; i < depth; i++) {
        set(request, Writer.key(request.random.nextInt(to)), VALUE_BYTES);
      }
    };
  }

  /** Adds a SET of an incompressible value. */
  static void set(Load.Request request, String key, int bytes) {
    int offset = request.random.nextInt(NOISE.length - bytes);
    request.begin(3).add("SET").add(key).add(NOISE, offset, bytes);
  }

  /** Stops a load, and throws if it had an error. */
  static Load complete(Load load) {
    if (load.stop().errors() > 0) {
      throw new IllegalStateException(load.errors() + " errors" + load.firstError());
    }
    return load;
  }
}
