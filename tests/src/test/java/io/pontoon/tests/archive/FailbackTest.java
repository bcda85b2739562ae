package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two clusters take turns as the standby, by the manual, while its tools are killed. */
@Tag("integration")
@Tag("long")
final class FailbackTest {
  private static final String FILL =
      "for i = 1, 20000 do redis.call('RPUSH', '{' .. ARGV[1] .. '}' .. i % 5000, i) end";

  private final int mirrorPort = Places.freePort();
  private final String from = "--from=127.0.0.1:" + mirrorPort;
  private ArchiveTools tools;

  @Test
  void failoverFailbackAndFailoverAgainKeepTheDataEqual() throws IOException {
    try (ArchiveTools opened = new ArchiveTools();
        DevServer first = new DevServer(2, "router.deadline=5s");
        DevServer second = new DevServer(3, "router.deadline=5s")) {
      tools = opened;
      switchOver(first, second, "a", "one");
      switchOver(second, first, "b", "two");
      switchOver(first, second, "a", "three");
      assertEquals(15_003, ask(second, "DBSIZE").number());
    }
  }

  private static Reply ask(Target server, String... words) {
    try (RespConnection client = server.connect()) {
      return client.ask(words);
    }
  }

  private Process startMirror(String archive) {
    Process mirror =
        tools.start(
            "mirror",
            "mirror",
            tools.s3.url(archive),
            "--port=" + mirrorPort,
            "--data-dir=" + tools.file("mirror-" + archive));
    await("mirror", () -> RedisServer.answersPing(mirrorPort));
    return mirror;
  }

  private void await(String log, BooleanSupplier condition) {
    Await.until(() -> tools.log(log), Await.PATIENCE, condition);
  }

  private String[] feed(Target standby, String... more) {
    return Stream.concat(
            Stream.of(
                "import",
                from,
                ArchiveTools.server(standby),
                "--flush",
                "--skip-compare",
                "--read-only"),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private static boolean isIn(Target standby, String state) {
    return ask(standby, "INFO", "standby").utf8().contains("standby_state:" + state);
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }

  private void switchOver(DevServer source, DevServer standby, String archive, String round) {
    ask(source, "EVAL", FILL, "0", round);
    Process archiver =
        tools.start(
            "archiver", "archive", "run", tools.s3.url(archive), ArchiveTools.server(source));
    tools.awaitArchived(source);
    Process mirror = startMirror(archive);
    tools.run(1, "this same cluster", feed(source));
    String[] feed = feed(standby);
    if (isIn(standby, "promoted")) {
      Process refused = tools.start(round, feed);
      assertEquals(1, refused.onExit().join().exitValue());
      feed =
          feed(
              standby,
              "--accept-source=" + ArchiveTools.find("--accept-source (\\w+)", tools.log(round)));
    }
    Process importer = tools.start("import", feed);
    await("import", () -> isIn(standby, "loading") || isIn(standby, "following"));
    kill(importer);
    tools.run(1, "--force", "promote", ArchiveTools.server(standby), "--wait-seconds=1");
    importer = tools.start(round + "-import", feed);
    await(round + "-import", () -> tools.log(round + "-import").contains(" bytes behind"));
    kill(mirror);
    mirror = startMirror(archive);
    ask(source, "SET", round, "last");
    tools.run(
        0,
        "promoted, with",
        "promote",
        from,
        ArchiveTools.server(standby),
        "--cluster=127.0.0.1:" + source.port());
    assertEquals(0, importer.onExit().join().exitValue(), () -> tools.log(round + "-import"));
    tools.run(
        0,
        "all alike",
        "import",
        "--from=127.0.0.1:" + source.port(),
        ArchiveTools.server(standby),
        "--compare-only");
    kill(mirror);
    tools.run(0, "", "archive", "stop", ArchiveTools.server(source));
    assertTrue(archiver.onExit().join().exitValue() == 0, () -> tools.log("archiver"));
  }

  @Test
  void aRedisThatDiffersStaysAReplica() throws IOException {
    try (ArchiveTools opened = new ArchiveTools();
        DevServer source = new DevServer(1);
        RedisServer redis = new RedisServer("--replica-read-only", "no")) {
      tools = opened;
      ask(source, "SET", "kept", "1");
      tools.startArchiver(source);
      tools.awaitArchived(source);
      startMirror("prod");
      ask(redis, "REPLICAOF", "127.0.0.1", Integer.toString(mirrorPort));
      await("mirror", () -> ask(redis, "INFO", "replication").utf8().contains("link_status:up"));
      ask(redis, "SET", "extra", "1");
      String[] promote = {
        "promote", from, ArchiveTools.server(redis), "--cluster=127.0.0.1:" + source.port()
      };
      tools.run(1, "keys that only the follower has", promote);
      ask(redis, "DEL", "extra");
      tools.run(0, "promoted, with", promote);
      assertEquals(List.of("kept"), ask(redis, "KEYS", "*").texts());
      assertEquals("master", ask(redis, "ROLE").parts().getFirst().utf8());
    }
  }
}
