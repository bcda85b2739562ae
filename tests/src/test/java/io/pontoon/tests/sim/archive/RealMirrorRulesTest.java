package io.pontoon.tests.sim.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.MirrorRule;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.mirror.FollowerProfile.ServerModule;
import io.pontoon.ops.transfer.key.Words;
import io.pontoon.tests.harness.RedisServer;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules of the column {@code mirror}, with real replicas. The archive's time is in the past, so
 * every key and field with a deadline is overdue there.
 */
@Tag("integration")
final class RealMirrorRulesTest {
  private static final int TIMES = Integer.getInteger("mirror.times", 3);
  private static final int PATIENCE_MILLIS = 120_000;
  private static final Set<String> OF_MODULES =
      Set.of("timeseries", "bf", "cf", "cms", "topk", "tdigest");

  @ParameterizedTest
  @ValueSource(strings = {"redis-7.0", "valkey-9.1"})
  void aServerWithoutTheCommandsOfRedis8StaysEqual(String release) throws IOException {
    Set<String> lacking = new HashSet<>(OF_MODULES);
    lacking.addAll(Set.of("json", "suggestion", "array", "vector-set"));
    try (RedisServer server =
        release.equals("redis-7.0") ? new RedisServer() : RedisServer.ofRelease(release)) {
      prove(server, release, Set.of(), lacking, newerSameRows(lacking));
    }
  }

  /** The rows for which the command reference says that these servers get the whole key. */
  private static Set<String> newerSameRows(Set<String> lacking) {
    return CommandTable.standard().rows().stream()
        .filter(row -> row.isWrite() && row.effects().mirror() == MirrorRule.SAME)
        .filter(row -> !lacking.contains(row.group()) && row.since().compareTo("7.3") > 0)
        .map(CommandSpec::name)
        .filter(name -> !name.matches("xackdel|xdelex"))
        .collect(Collectors.toSet());
  }

  /** A mirror without {@code --for} refuses replicas once it is specific, so only before counts. */
  @Test
  void withoutForTheOldestServerStaysEqualOrIsRefused() throws IOException {
    Set<String> groups =
        Set.of(
            "string",
            "bitmap",
            "hash",
            "list",
            "set",
            "sorted-set",
            "geo",
            "stream",
            "hyperloglog",
            "generic");
    Deque<CommandSpec> rows =
        CommandTable.standard().rows().stream()
            .filter(row -> row.isWrite() && row.hasKeys() && !row.isInternal())
            .filter(row -> groups.contains(row.group()))
            .collect(Collectors.toCollection(ArrayDeque::new));
    Set<String> refused = new TreeSet<>();
    try (RedisServer server = new RedisServer();
        ServerSocket master = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RespConnection client = RespConnection.open(server.port());
        Socket socket = accept(master, client)) {
      Link link = new Link(server, client, socket, FollowerProfile.PONTOON);
      while (!rows.isEmpty()) {
        link.execute(List.of(Words.of("FLUSHALL")));
        try (RuleProof proof = new RuleProof(FollowerProfile.PONTOON, link)) {
          proof.runUntilRefused(rows, groups, TIMES).ifPresent(refused::add);
        }
      }
    }
    assertTrue(refused.containsAll(Set.of("xackdel", "xdelex", "xnack")), refused::toString);
    assertFalse(refused.contains("lpush") || refused.contains("xack"), refused::toString);
  }

  private static Socket accept(ServerSocket master, RespConnection client) throws IOException {
    master.setSoTimeout(PATIENCE_MILLIS);
    client.ask("CONFIG", "SET", "propagation-error-behavior", "panic", "repl-timeout", "600");
    client.ask("REPLICAOF", "127.0.0.1", Integer.toString(master.getLocalPort()));
    return master.accept();
  }

  /** PONTOON_TEST_MODULES may name a directory with redisbloom.so and redistimeseries.so. */
  @Test
  void redis8StaysEqual() throws IOException {
    String directory = System.getenv("PONTOON_TEST_MODULES");
    Set<String> lacking = new HashSet<>(Set.of("json", "suggestion"));
    List<String> settings = new ArrayList<>();
    if (directory == null) {
      lacking.addAll(OF_MODULES);
    } else {
      settings.addAll(List.of("--loadmodule", directory + "/redisbloom.so"));
      settings.addAll(List.of("--loadmodule", directory + "/redistimeseries.so"));
    }
    Set<ServerModule> modules =
        directory == null ? Set.of() : Set.of(ServerModule.BLOOM, ServerModule.TIMESERIES);
    try (RedisServer server = RedisServer.ofRelease("redis-8.8", settings.toArray(String[]::new))) {
      prove(server, "redis-8.8", modules, lacking, Set.of());
    }
  }

  private static void prove(
      RedisServer server,
      String release,
      Set<ServerModule> modules,
      Set<String> lacking,
      Set<String> whole)
      throws IOException {
    FollowerProfile profile = new FollowerProfile(RdbTarget.parse(release), modules, false);
    try (ServerSocket master = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RespConnection client = RespConnection.open(server.port())) {
      try (Socket link = accept(master, client);
          RuleProof proof = new RuleProof(profile, new Link(server, client, link, profile))) {
        proof.run(TIMES, lacking, whole);
      }
    }
  }

  /** The master's end of a replication link. */
  private static final class Link implements RuleProof.Replica {
    private final RedisServer server;
    private final RespConnection client;
    private final Socket socket;
    private final BufferedReader in;
    private long offset;

    Link(RedisServer server, RespConnection client, Socket socket, FollowerProfile profile)
        throws IOException {
      this.server = server;
      this.client = client;
      this.socket = socket;
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.setTcpNoDelay(true);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      while (!read().getFirst().equals("PSYNC")) {
        send("+OK\r\n");
      }
      ByteArrayOutputStream empty = new ByteArrayOutputStream();
      new RdbWriter(empty::write, profile.server()).end();
      send("+FULLRESYNC " + "0".repeat(40) + " 0\r\n$" + empty.size() + "\r\n");
      send(empty.toString(ISO_8859_1));
      read(); // The first acknowledgement follows the load.
    }

    private void send(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private List<String> read() throws IOException {
      String head = "";
      while (!head.startsWith("*")) {
        head = in.readLine();
        assertFalse(head == null, server::logs);
      }
      List<String> words = new ArrayList<>();
      for (int left = Integer.parseInt(head.substring(1)); left > 0; left--) {
        in.readLine();
        words.add(in.readLine());
      }
      return words;
    }

    @Override
    public void execute(List<List<byte[]>> batch) throws IOException {
      List<List<byte[]>> commands = new ArrayList<>(batch);
      commands.addFirst(Words.of("MULTI"));
      commands.add(Words.of("EXEC"));
      RespWriter out = new RespWriter(256);
      for (List<byte[]> words : commands) {
        out.array(words.size());
        words.forEach(out::bulk);
      }
      long end = offset + out.length();
      out.raw(RespConnection.encode(List.of("REPLCONF", "GETACK", "*")));
      offset += out.length();
      socket.getOutputStream().write(out.toBytes());
      for (long acknowledged = -1; acknowledged < end; ) {
        acknowledged = Long.parseLong(read().get(2));
      }
    }

    @Override
    public RdbInput dump() throws IOException {
      client.ask("SAVE");
      byte[] dump = Files.readAllBytes(server.dumpFile());
      return new RdbInput(dump, 0, dump.length, Integer.MAX_VALUE);
    }
  }
}
