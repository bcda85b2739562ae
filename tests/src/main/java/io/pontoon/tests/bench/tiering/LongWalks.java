package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** The row {@code walks}: how long other clients wait while a command walks a cold collection. */
@NullMarked
final class LongWalks {
  private static final long LIST_BYTES = 300 * MB;

  /** A reply must fit a quarter of the node's heap, so commands that return all get less data. */
  private static final long RETURNED_BYTES = 30 * MB;

  private static final int ELEMENT_BYTES = 1_000;
  private static final int ELEMENTS_OF_COMMAND = 100;
  private static final double WAIT_SECONDS_MAX = 1;

  /** All keys have this tag, so the other client needs the same group and lane. */
  private static final String TAG = "{walks}";

  private static final String LIST = TAG + "list";

  private final Run run;
  private final LimitedCluster node;

  private LongWalks(Run run, LimitedCluster node) {
    this.run = run;
    this.node = node;
  }

  static void measure(Run run) throws Exception {
    try (LimitedCluster node =
        LimitedCluster.tiered(run, 1, run.number("memory") * MB, 2 * LIST_BYTES)) {
      LongWalks walks = new LongWalks(run, node);
      walks.fill("HSET", TAG + "hash", RETURNED_BYTES);
      walks.fill("ZADD", TAG + "zset", RETURNED_BYTES);
      walks.fill("LPUSH", LIST, LIST_BYTES);
      walks.compare("", 0);
      // A start writes the cold files in the order of the index, which scatters a value's pages.
      node.restart();
      walks.compare(", after a restart", run.number("rounds"));
    }
  }

  private static String element(long number) {
    return "%010d".formatted(number).repeat(ELEMENT_BYTES / 10);
  }

  private void fill(String command, String key, long bytes) {
    Keys.complete(
        Load.to(node.port)
            .connections(1)
            .requests(bytes / ELEMENT_BYTES / ELEMENTS_OF_COMMAND)
            .start(request -> request.add(words(command, key, request)))
            .join());
  }

  private static String[] words(String command, String key, Load.Request request) {
    List<String> words = new ArrayList<>(List.of(command, key));
    for (int i = 0; i < ELEMENTS_OF_COMMAND; i++) {
      if (!command.equals("LPUSH")) {
        words.add(Long.toString(request.random.nextLong(1L << 50)));
      }
      words.add(element(request.number() * ELEMENTS_OF_COMMAND + i));
    }
    return words.toArray(String[]::new);
  }

  /** {@code removed} is the number of old jobs that earlier calls have removed. */
  private void compare(String state, int removed) throws Exception {
    node.settle();
    String list = " in a cold list of %d MB%s".formatted(LIST_BYTES / MB, state);
    String some = " of %d cold MB%s".formatted(RETURNED_BYTES / MB, state);
    report(
        "LREM of an old job" + list, n -> List.of("LREM", LIST, "1", element(500 + removed + n)));
    report("LREM from the tail" + list, _ -> List.of("LREM", LIST, "-1", "absent"));
    report("LPOS from the tail" + list, _ -> List.of("LPOS", LIST, "absent", "RANK", "-1"));
    report("LINSERT" + list, _ -> List.of("LINSERT", LIST, "AFTER", element(100), "new"));
    String first = Long.toString(-RETURNED_BYTES / ELEMENT_BYTES);
    report("LRANGE" + some, _ -> List.of("LRANGE", LIST, first, "-1"));
    report("HGETALL" + some, _ -> List.of("HGETALL", TAG + "hash"));
    report("ZREVRANGE" + some, _ -> List.of("ZREVRANGE", TAG + "zset", "0", "-1"));
  }

  /** Reports the longest wait of all rounds. */
  private void report(String name, IntFunction<List<String>> command) {
    double longest = 0;
    for (int round = 0; round < run.number("rounds"); round++) {
      try (RespConnection connection = RespConnection.open(node.port);
          Load other =
              Load.to(node.port)
                  .connections(1)
                  .rate(1_000, 1)
                  .start(request -> request.add("GET", TAG + "other"))) {
        Run.pause(200);
        other.take();
        connection.ask(command.apply(round).toArray(String[]::new));
        Run.pause(100);
        double seconds = Keys.complete(other).take().millis(1) / 1e3;
        run.log("%s: %.2f s".formatted(name, seconds));
        longest = Math.max(longest, seconds);
      }
    }
    run.report(
        "Longest wait of another client during " + name,
        "%.2f s".formatted(longest),
        "at most %.0f s".formatted(WAIT_SECONDS_MAX),
        longest <= WAIT_SECONDS_MAX);
  }
}
