package io.pontoon.tests.transfer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.LiveImport;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** A live import in this process. */
final class RunningImport implements AutoCloseable {
  /**
   * A script that writes, for each type, some short values and one that is too long for the import
   * to send in one piece.
   */
  static final String FILL =
      """
      local long = string.rep('x', 60)
      for i = 1, 4000 do
        redis.call('HSET', '{0}hash', i, long)
        redis.call('RPUSH', '{0}list', i .. long)
        redis.call('SADD', '{0}set', long .. i)
        redis.call('ZADD', '{0}zset', i / 8, long .. i)
        redis.call('XADD', '{0}stream', i .. '-1', 'field', long)
      end
      redis.call('HSET', '{0}small', 'field', 'value')
      redis.call('SET', '{0}string', string.rep('y', 100000))
      redis.call('PEXPIREAT', '{0}hash', 4102444800000)
      redis.pcall('HPEXPIREAT', '{0}hash', 4102444000000, 'FIELDS', 3, 1, 2000, 4000)
      redis.call('XGROUP', 'CREATE', '{0}stream', 'group', '100-1')
      """;

  private final TransferReport report = new TransferReport();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final LiveImport running;
  private final CompletableFuture<Void> ended;

  RunningImport(int source, Target pontoon, Flag... flags) {
    this(at(source), pontoon.port(), flags);
  }

  RunningImport(Endpoint source, int pontoon, Flag... flags) {
    this(SentinelLookup.none(source), pontoon, flags);
  }

  RunningImport(SentinelLookup source, int pontoon, Flag... flags) {
    this(source, at(pontoon), flags);
  }

  RunningImport(SentinelLookup source, Endpoint pontoon, Flag... flags) {
    this(source, pontoon, ImportOptions.of(flags));
  }

  RunningImport(SentinelLookup source, Endpoint pontoon, ImportOptions options) {
    running = new LiveImport(source, options, report, lines::add);
    ended =
        CompletableFuture.runAsync(
            () -> running.run(new Destination(pontoon, 2)),
            work -> Thread.ofPlatform().daemon().start(work));
  }

  static Endpoint at(int port) {
    return new Endpoint(new HostPort("127.0.0.1", port), Access.OPEN);
  }

  /** Runs {@link #FILL}, and leaves a pending entry that is deleted from its stream. */
  static void fill(Target server) {
    try (RespConnection source = server.connect()) {
      source.ask("EVAL", FILL, "1", "{0}hash");
      source.ask("XREADGROUP", "GROUP", "group", "one", "COUNT", "5", "STREAMS", "{0}stream", ">");
      source.ask("XDEL", "{0}stream", "102-1");
    }
  }

  static String shown(TransferReport report) {
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString();
  }

  String output() {
    return String.join("\n", lines) + "\n" + shown(report);
  }

  /** Waits until a line with this text has been printed. */
  void await(String text) {
    await(0, text);
  }

  /** Waits for a further line with this text. */
  void awaitNext(String text) {
    await(lines.size(), text);
  }

  private void await(int from, String text) {
    Await.until(
        () -> text + "\n" + output(),
        Await.PATIENCE,
        () -> {
          boolean hasEnded = ended.isDone();
          boolean isFound = lines.stream().skip(from).anyMatch(line -> line.contains(text));
          if (!isFound && (hasEnded || !report.isWhole())) {
            ended.getNow(null);
            throw new AssertionError("no line with '" + text + "' in\n" + output());
          }
          return isFound;
        });
  }

  /** Waits until the import ends by itself; returns whether it reports success. */
  boolean succeeds() {
    Await.until(this::output, Await.PATIENCE, ended::isDone);
    ended.join();
    return report.isWhole();
  }

  /** Waits until the import fails by itself, and returns all that it has said. */
  String failure() {
    try {
      assertFalse(succeeds(), this::output);
      return output();
    } catch (CompletionException failed) {
      return output() + failed.getMessage();
    }
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  /** Stops the import as Ctrl-C does, and returns whether it reports success. */
  boolean stop() {
    running.stop();
    return succeeds();
  }

  /** Stops the import, and asserts that it reports success and that the data is equal. */
  void assertSwitches(List<Integer> masters, Target pontoon) {
    assertTrue(stop(), this::output);
    try {
      Contents.assertEqual(masters, pontoon);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + output(), e);
    }
  }

  @Override
  public void close() {
    running.stop();
    Await.until(this::output, Await.PATIENCE, ended::isDone);
  }
}
