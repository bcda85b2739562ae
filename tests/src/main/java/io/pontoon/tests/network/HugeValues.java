package io.pontoon.tests.network;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Writes values of 15 MB, each of which fills a link between regions for over a second. */
@NullMarked
public final class HugeValues {
  /** The link between regions. */
  public static final Link LONG_LINK = Link.of(Duration.ofMillis(70)).limitedTo(100);

  public static final String KEY = "huge";

  private static final int BYTES = 15_000_000;
  private static final Duration INTERVAL = Duration.ofSeconds(6);

  private HugeValues() {}

  /** The incompressible value of the write with this number. */
  public static String value(int number) {
    byte[] bytes = new byte[BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Sets {@link #KEY} every six seconds, through all routers in turn. Returns the errors. */
  public static List<String> write(ProductionCluster cluster, int count) {
    List<String> errors = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      long next = System.nanoTime() + INTERVAL.toNanos();
      int router = cluster.routers().get(number % cluster.routers().size());
      try (RespConnection connection = cluster.connect(router)) {
        Reply reply = connection.call("SET", KEY, value(number));
        if (reply.isError()) {
          errors.add("router" + router + ": " + reply.text());
        }
      }
      while (System.nanoTime() < next) {
        LockSupport.parkNanos(next - System.nanoTime());
      }
    }
    return errors;
  }
}
