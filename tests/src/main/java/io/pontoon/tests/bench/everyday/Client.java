package io.pontoon.tests.bench.everyday;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/** One connection of Jedis. An error in any reply is thrown. */
@NullMarked
final class Client implements AutoCloseable {
  private static final int PIPELINE_STEPS = 1_000;
  private static final int TIMEOUT_MILLIS = 600_000;

  private final Jedis jedis;
  private final Pipeline pipeline;

  Client(int port) {
    jedis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS);
    pipeline = jedis.pipelined();
  }

  /** Queues a command for which Jedis has no method. */
  static void send(Pipeline to, String command, String... arguments) {
    to.sendCommand(() -> command.getBytes(StandardCharsets.US_ASCII), arguments);
  }

  /** Calls {@code step} {@code steps} times, and sends the commands that it queues in pipelines. */
  void pipelined(int steps, ObjIntConsumer<Pipeline> step) {
    for (int i = 0; i < steps; i++) {
      step.accept(pipeline, i);
      if ((i + 1) % PIPELINE_STEPS == 0 || i + 1 == steps) {
        check(pipeline.syncAndReturnAll());
      }
    }
  }

  /**
   * Calls {@code step} {@code steps} times, and waits for the replies to its commands after each
   * call.
   */
  void oneByOne(int steps, ObjIntConsumer<Pipeline> step) {
    for (int i = 0; i < steps; i++) {
      step.accept(pipeline, i);
      check(pipeline.syncAndReturnAll());
    }
  }

  void call(Consumer<Pipeline> commands) {
    oneByOne(1, (to, _) -> commands.accept(to));
  }

  void flush() {
    call(to -> send(to, "FLUSHALL"));
  }

  private static void check(@Nullable Object reply) {
    if (reply instanceof RuntimeException error) {
      throw error;
    } else if (reply instanceof List<?> parts) {
      parts.forEach(Client::check);
    }
  }

  @Override
  public void close() {
    jedis.close();
  }
}
