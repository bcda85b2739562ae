package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.local.TestAuthority;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real servers and their command-line tools follow a mirror. */
@Tag("integration")
class RealFollowersTest {
  @TempDir static Path certificates;
  @TempDir Path directory;

  private static RedisServer server(String release, String... settings) {
    return release.equals("redis-7.0")
        ? new RedisServer(settings)
        : RedisServer.ofRelease(release, settings);
  }

  private static void awaitValue(RespConnection server, String key, String value) {
    MirrorRig.until(() -> value.equals(server.call("GET", key).text()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-7.0", "redis-8.8", "valkey-9.1"})
  void aReplicaFollowsThroughLargeBatchesABrokenLinkAndAReset(String release) throws Exception {
    try (MirrorRig rig = new MirrorRig(directory, Map.of("requirepass", "secret"));
        RedisServer server = server(release, "--masterauth", "secret");
        RespConnection replica = RespConnection.open(server.port())) {
      replica.ask("CONFIG", "SET", "propagation-error-behavior", "panic");
      replica.ask("CONFIG", "SET", "client-query-buffer-limit", "1mb", "proto-max-bulk-len", "1mb");
      if (release.startsWith("valkey")) {
        replica.ask("CONFIG", "SET", "dual-channel-replication-enabled", "yes");
      }
      rig.set("dumped", "1");
      replica.ask("REPLICAOF", "127.0.0.1", Integer.toString(rig.mirror.port()));
      awaitValue(replica, "dumped", "1");
      rig.tick(2);
      rig.set("large", "x".repeat(3 << 20), "after", "1");
      awaitValue(replica, "after", "1");
      assertEquals(3 << 20, replica.ask("STRLEN", "large").number());

      // The replica's link ends after the first command of the batch; it must not run twice.
      rig.state.then(sink -> {
        FakeState.write(sink, "INCR", "count");
        FakeState.write(sink, "SET", "large", "y".repeat(1 << 20));
        breakLinkAfterNextChunk(rig);
        sink.commit();
      });
      MirrorRig.until(() -> "y".equals(replica.call("GETRANGE", "large", "0", "0").text()));
      assertEquals("1", replica.ask("GET", "count").text());
      assertEquals(1, rig.mirror.metrics().getFirst().count(MetricName.MIRROR_SYNCS, "partial"));
      long end = rig.mirror.followers().onLoop(rig.mirror.followers().backlog()::end);
      assertTrue(replica.ask("INFO", "replication").lines().contains("slave_repl_offset:" + end));

      rig.state.then(sink -> sink.reset("a flush"));
      rig.set("reset", "1");
      awaitValue(replica, "reset", "1");
      assertTrue(replica.ask("GET", "count").isNil());
      assertEquals(1, replica.ask("FUNCTION", "LIST").parts().size());
    }
  }

  private static void breakLinkAfterNextChunk(MirrorRig rig) {
    Channel link = rig.mirror.followers().onLoop(rig.mirror.followers()::all).getFirst().channel();
    link.pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(ChannelHandlerContext context, Object chunk, ChannelPromise done) {
                var _ =
                    context.write(chunk, done.unvoid().addListener(ChannelFutureListener.CLOSE));
              }
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-7.0", "redis-8.8", "valkey-9.1"})
  void theToolsWorkWithAPasswordAndTls(String release) throws Exception {
    String program =
        release.equals("redis-7.0")
            ? Places.tool("redis-cli")
            : Places.provided(release, "redis-cli").toString();
    TestAuthority authority = TestAuthority.in(certificates);
    if (!Files.exists(authority.key("server"))) {
      authority.server(TestAuthority.LOOPBACK, 1);
    }
    Map<String, String> flags =
        Map.of(
            "requirepass", "secret",
            "tls.clients.cert-file", authority.certificate("server").toString(),
            "tls.clients.key-file", authority.key("server").toString());
    try (MirrorRig rig = new MirrorRig(directory.resolve("data"), flags);
        RedisServer server = server(release);
        RespConnection target = RespConnection.open(server.port())) {
      String cli =
          "%s --tls --cacert %s --no-auth-warning -a secret -p %d "
              .formatted(program, authority.certificate("ca"), rig.mirror.port());
      rig.set("key", "v".repeat(600_000));
      assertEquals(0, shell(cli + "--rdb all.rdb && " + cli + "--functions-rdb few.rdb").waitFor());
      assertTrue(read("all.rdb").contains("v".repeat(600_000)));
      assertTrue(read("few.rdb").contains(FakeState.LIBRARY) && !read("few.rdb").contains("vvv"));

      byte[] name = new byte[256];
      for (int i = 0; i < name.length; i++) {
        name[i] = (byte) i;
      }
      rig.state.definitions = List.of(List.of("SET".getBytes(US_ASCII), name, new byte[0]));
      String apply = "MIRROR DEFINITIONS | " + program + " -p " + server.port();
      assertEquals(0, shell(cli + apply).waitFor());
      assertEquals(List.of(new String(name, ISO_8859_1)), target.ask("KEYS", "*").texts());

      Process feed = shell("exec " + cli + "--replica");
      try {
        MirrorRig.until(() -> read("out").contains("Logging commands"));
        rig.set("changed", "1");
        MirrorRig.until(() -> read("out").contains("\"SET\",\"changed\",\"1\""));
      } finally {
        feed.destroyForcibly();
      }
      assertEquals(2, rig.state.dumps.get(), "the feed needs no dump");
    }
  }

  private Process shell(String line) throws IOException {
    return new ProcessBuilder("sh", "-c", line)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("out").toFile())
        .start();
  }

  private String read(String file) {
    try {
      return Files.readString(directory.resolve(file), ISO_8859_1);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
