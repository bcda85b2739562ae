package io.pontoon.tests.bench.cost;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The workload {@code lane-waits}. */
@NullMarked
public final class LaneWaits {
  public static final Workload WORKLOAD =
      new Workload(
          "lane-waits",
          "elements=1000000 only= redis=redis-server",
          """
          the longest wait of another client while the most expensive inputs run, beside Redis
          Three nodes and a router with default settings execute the cases of expensive-inputs.txt
          that are marked for a cluster, or those that the regular expression --only selects. Another
          client sends a SET and a GET to the same group every 5 ms, until half a second after the
          reply. An error of either client, or an election that is no transfer of leadership, fails
          the run. --redis names the server to compare with, which runs without persistence, or
          is "none".
          """,
          LaneWaits::measure);

  private static final String TRANSFER = "transferring leadership";
  private static final int NODES = 3;
  private static final int PIPELINE = 1_000;
  private static final int PAUSE_MILLIS = 5;
  private static final int AFTER_MILLIS = 500;
  private static final int SHOWN_MAX = 100;

  /** Times are in seconds. {@code failure} is the first error of either client, or empty. */
  private record Result(double took, double longestWait, String failure) {}

  /** Sends the commands of cases over one connection. */
  private record Client(RespConnection connection) implements Stage.Server {
    @Override
    public void executeAll(List<List<String>> commands) {
      for (int from = 0; from < commands.size(); from += PIPELINE) {
        List<List<String>> part =
            commands.subList(from, Math.min(commands.size(), from + PIPELINE));
        connection.send(encode(part));
        part.forEach(command -> connection.expect(command.getFirst()));
      }
    }

    @Override
    public String dump(String key) {
      return connection.ask("DUMP", key).text();
    }
  }

  private LaneWaits() {}

  private static void measure(Run run) throws Exception {
    Pattern only = Pattern.compile(run.text("only"));
    List<ExpensiveInput> inputs =
        ExpensiveInput.ALL.stream()
            .filter(each ->
                run.text("only").isEmpty()
                    ? each.runsOnClusterByDefault()
                    : only.matcher(each.toString()).find())
            .toList();
    Map<ExpensiveInput, Result> ofRedis = onRedis(run, inputs);
    run.print("%8s %8s %8s %8s %9s".formatted("ms", "wait", "Redis", "wait", "elections"));
    try (Cluster cluster = new Cluster(run, "", "--nodes", "" + NODES);
        RespConnection connection = RespConnection.open(cluster.port)) {
      Stage stage = new Stage(new Client(connection), run.number("elements"));
      connection.ask("SET", Template.TAG + "other", "1");
      Run.pause(3_000);
      long elections = elections(cluster);
      for (ExpensiveInput input : inputs) {
        Result result = execute(cluster.port, connection, stage, input);
        long more = elections(cluster) - elections;
        elections += more;
        print(run, input, result, ofRedis.getOrDefault(input, new Result(0, 0, "not run")), more);
      }
    }
  }

  /**
   * Counts the cluster's elections. Leadership transfers are not counted, because a new cluster
   * uses them in its first minute to gather its leaders on few nodes.
   */
  private static long elections(Cluster cluster) throws IOException {
    long elections = cluster.sum(NODES, "raft_elections_total");
    for (int node = 1; node <= NODES; node++) {
      elections -=
          cluster.log("node" + node).lines().filter(line -> line.contains(TRANSFER)).count();
    }
    return elections;
  }

  private static Map<ExpensiveInput, Result> onRedis(Run run, List<ExpensiveInput> inputs)
      throws Exception {
    Map<ExpensiveInput, Result> results = new LinkedHashMap<>();
    if (run.text("redis").equals("none")) {
      return results;
    }
    try (RedisServer redis = new RedisServer(run, Path.of(run.text("redis")));
        RespConnection connection = RespConnection.open(redis.port)) {
      Stage stage = new Stage(new Client(connection), run.number("elements"));
      for (ExpensiveInput input : inputs) {
        if (!input.needsModule()) {
          results.put(input, execute(redis.port, connection, stage, input));
        }
      }
    }
    return results;
  }

  private static void print(
      Run run, ExpensiveInput input, Result own, Result redis, long elections) {
    String name = input.toString();
    run.print(
        "%8.0f %8.0f %17s %9d  %s"
            .formatted(
                own.took * 1e3,
                own.longestWait * 1e3,
                redis.took == 0
                    ? ""
                    : "%8.0f %8.0f".formatted(redis.took * 1e3, redis.longestWait * 1e3),
                elections,
                name.substring(0, Math.min(name.length(), SHOWN_MAX))));
    if (elections > 0 || !own.failure.isEmpty()) {
      run.fail("FAILED: " + (own.failure.isEmpty() ? "an election" : own.failure));
    }
  }

  private static Result execute(
      int port, RespConnection connection, Stage stage, ExpensiveInput input) throws Exception {
    try (RespConnection subscriber = RespConnection.open(port);
        RespConnection other = RespConnection.open(port)) {
      // A connection that subscribes can send nothing else.
      boolean subscribes = input.setup().startsWith("PSUBSCRIBE");
      List<List<String>> commands =
          subscribes ? stage.on(new Client(subscriber)).prepare(input) : stage.prepare(input);
      String key = Template.TAG + "other";
      // Followers execute the setup after the leader, and a write waits until they have done so.
      other.ask("SET", key, "1");
      FutureTask<Result> task = new FutureTask<>(sender(connection, commands));
      Thread.ofPlatform().daemon().start(task);
      double longest = 0;
      String failure = "";
      for (int i = 0; !task.isDone(); i++) {
        double sent = Run.seconds();
        Reply reply = i % 2 == 0 ? other.call("SET", key, "1") : other.call("GET", key);
        longest = Math.max(longest, Run.seconds() - sent);
        failure =
            reply.isError() && failure.isEmpty() ? "the other client: " + reply.utf8() : failure;
        Run.pause(PAUSE_MILLIS);
      }
      Result own = task.get();
      stage.cleanUp(input, true);
      return new Result(own.took, longest, failure.isEmpty() ? own.failure : failure);
    }
  }

  private static Callable<Result> sender(RespConnection connection, List<List<String>> commands) {
    List<List<String>> all = new ArrayList<>(commands);
    if (commands.size() > 1) {
      all.addFirst(List.of("MULTI"));
      all.add(List.of("EXEC"));
    }
    byte[] bytes = encode(all);
    return () -> {
      double began = Run.seconds();
      connection.send(bytes);
      String failure = "";
      for (int i = 0; i < all.size(); i++) {
        byte[] reply = connection.readRaw();
        failure = reply[0] == '-' ? new String(reply, StandardCharsets.UTF_8).strip() : failure;
      }
      double took = Run.seconds() - began;
      Run.pause(AFTER_MILLIS);
      return new Result(took, 0, failure);
    };
  }

  private static byte[] encode(List<List<String>> commands) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    commands.forEach(command -> bytes.writeBytes(RespConnection.encode(command)));
    return bytes.toByteArray();
  }
}
