package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;

/** Six libraries that find their router by Sentinel, and send commands until they are closed. */
@NullMarked
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
final class SentinelClients implements AutoCloseable {
  private static final String NAME = "mymaster";
  private static final List<String> OF_MASTER =
      List.of(
          "ioredis", "ioredis-detector", "node-redis", "redis-py", "redis-rb", "lettuce", "jedis");
  private static final List<String> OF_REPLICAS =
      List.of("ioredis-replica", "node-redis-replica", "redis-py-replica", "redis-rb-replica");

  /** Debian's python3-redis is installed for this interpreter. */
  private static final String PYTHON = System.getProperty("sentinel.python", "/usr/bin/python3");

  private final Path dir;

  /** For each client, the address that answered its last command, or the failure. */
  private final Map<String, String> results = new ConcurrentHashMap<>();

  private final List<Process> processes = new ArrayList<>();
  private final List<Runnable> closers = new ArrayList<>();
  private volatile boolean isClosed;

  /** Installs the libraries of Node.js in {@code dir}, and skips the test if another is missing. */
  SentinelClients(Path dir) throws IOException {
    this.dir = dir;
    assumeTrue(Files.isExecutable(Path.of(PYTHON)), "needs " + PYTHON);
    assumeTrue(run(PYTHON, "-c", "import redis").exit() == 0, "needs python3-redis");
    assumeTrue(run(Places.tool("ruby"), "-e", "require 'redis'").exit() == 0, "needs ruby-redis");
    for (String file : List.of("package.json", "sentinel.mjs")) {
      Files.copy(Path.of("src/test/js", file), dir.resolve(file));
    }
    Processes.Ended npm =
        run(Places.tool("npm"), "install", "--ignore-scripts", "--no-audit", "--prefix", "" + dir);
    assertEquals(0, npm.exit(), npm::text);
  }

  private static Processes.Ended run(String... command) {
    return Processes.run(Await.PATIENCE, Map.of(), new byte[0], List.of(command));
  }

  void start(List<Integer> sentinels) throws IOException {
    start(Places.tool("node"), dir.resolve("sentinel.mjs").toString(), sentinels);
    start(PYTHON, "src/test/sentinel/clients.py", sentinels);
    start(Places.tool("ruby"), "src/test/sentinel/clients.rb", sentinels);
    startLettuce(sentinels);
    startJedis(sentinels);
  }

  private void start(String program, String script, List<Integer> sentinels) throws IOException {
    List<String> command =
        Stream.concat(Stream.of(program, script), sentinels.stream().map(String::valueOf)).toList();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    processes.add(process);
    Thread.ofPlatform()
        .daemon()
        .start(() ->
            process
                .inputReader(StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> results.put(words[0], words[words.length - 1])));
  }

  /**
   * Starts the Lettuce client. It uses a MasterReplica connection, because a plain one stays
   * connected to a server that hangs, even with Redis's own Sentinel.
   */
  private void startLettuce(List<Integer> sentinels) {
    RedisURI.Builder uri =
        RedisURI.builder().withSentinelMasterId(NAME).withTimeout(Duration.ofSeconds(10));
    sentinels.forEach(port -> uri.withSentinel("127.0.0.1", port));
    RedisClient client = RedisClient.create();
    closers.add(client::close);
    var connection = MasterReplica.connect(client, StringCodec.UTF8, uri.build());
    connection.setReadFrom(ReadFrom.UPSTREAM);
    RedisCommands<String, String> commands = connection.sync();
    repeat(
        "lettuce",
        () -> {
          commands.incr("lettuce");
          return commands.clientInfo();
        });
  }

  private void startJedis(List<Integer> sentinels) {
    Set<String> addresses =
        sentinels.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.toSet());
    JedisSentinelPool pool = new JedisSentinelPool(NAME, addresses);
    closers.add(pool::close);
    repeat(
        "jedis",
        () -> {
          try (Jedis jedis = pool.getResource()) {
            jedis.incr("jedis");
            return jedis.clientInfo();
          }
        });
  }

  private void repeat(String client, Supplier<String> command) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!isClosed) {
            try {
              results.put(client, command.get().replaceAll("(?s).* (laddr=\\S+).*", "$1"));
            } catch (RuntimeException failed) {
              results.put(client, "failed: " + failed);
            }
            Await.elapse(Duration.ofMillis(200));
          }
        });
  }

  /**
   * Waits until every client is served by the right router. A client that asks Sentinel for the
   * master must reach the port {@code master}. A client that asks for a replica must reach one of
   * the ports {@code serving}. It may also be on the master, because it keeps its connection when
   * its replica is promoted.
   */
  void awaitServed(String state, int master, List<Integer> serving) {
    results.clear();
    List<String> addresses = serving.stream().map(SentinelClients::address).toList();
    Await.until(
        () ->
            state
                + ": the master is "
                + master
                + ", and the clients have "
                + new TreeMap<>(results),
        Await.PATIENCE,
        () ->
            OF_MASTER.stream().allMatch(client -> address(master).equals(results.get(client)))
                && OF_REPLICAS.stream()
                    .allMatch(client -> addresses.contains(results.getOrDefault(client, ""))));
  }

  private static String address(int port) {
    return "laddr=127.0.0.1:" + port;
  }

  @Override
  public void close() {
    isClosed = true;
    processes.forEach(Process::destroyForcibly);
    closers.forEach(Runnable::run);
  }
}
