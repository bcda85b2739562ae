package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command line where TLS, certificates and passwords are wanted. */
@Tag("integration")
class ToolsTest {
  private static String done(Launcher launcher, String line) {
    Processes.Ended ended = launcher.run(line.split(" +"));
    assertEquals(0, ended.exit(), () -> line + ": " + ended.text());
    return ended.out();
  }

  /** {@code prefix}: of the options. */
  private static String certificates(String prefix, Path dir) {
    return String.format(
        " %1$scacert %2$s/ca.crt %1$scert %2$s/client.crt %1$skey %2$s/client.key ", prefix, dir);
  }

  private static RedisServer redis(int tlsPort, Path dir, String more) {
    String settings =
        String.format(
            "--tls-port %1$d --tls-cert-file %2$s/server.crt --tls-key-file %2$s/server.key"
                + " --tls-ca-cert-file %2$s/ca.crt %3$s",
            tlsPort, dir, more);
    return new RedisServer(settings.split(" "));
  }

  /** Redis knows no UPGRADE, but says so only to who has logged in. */
  @Test
  @Tag("long")
  void aToolLogsInAtARedisOverTls() throws IOException {
    Path pki = Pki.OURS.certificate("ca").getParent();
    int port = Places.freePort();
    try (Launcher launcher = new Launcher("tools");
        RedisServer redis = redis(port, pki, "--user alice on >sesame ~* +@all");
        RespConnection admin = RespConnection.open(redis.port())) {
      Path password = Files.writeString(launcher.dir().resolve("password"), "sesame\n");
      String[] line =
          ("upgrade status --port "
                  + port
                  + certificates("--", pki)
                  + "--user alice --password-file "
                  + password)
              .split(" +");
      assertTrue(launcher.run(line).text().contains("unknown command"));
      admin.call("ACL", "SETUSER", "alice", "resetpass", ">another");
      String refused = launcher.run(line).text();
      assertTrue(refused.contains("WRONGPASS"), refused);
      assertFalse(refused.contains("sesame"), refused);
    }
  }

  @Test
  @Tag("long")
  void allToolsAtAClusterThatWantsCertificates() throws IOException {
    int port = Places.freePort();
    int source = Places.freePort();
    try (Launcher launcher = new Launcher("tools")) {
      Path pki = launcher.dir().resolve("cluster/tls");
      String dir = " --dir " + pki.getParent();
      String at = "127.0.0.1:" + port + certificates("--", pki);
      String cli = "-p " + port + " --tls" + certificates("--", pki);
      done(launcher, "certs " + pki);
      done(
          launcher,
          "cluster start --tls --shards 2 --port "
              + port
              + dir
              + " --set tls.clients.auth=yes --set tls.clients.ca-file="
              + pki.resolve("ca.crt")
              + " --set backup.dir="
              + launcher.dir());
      try (RedisServer redis = redis(source, pki, "--repl-diskless-sync-delay 0");
          RespConnection writer = RespConnection.open(redis.port())) {
        writer.call("SET", "greeting", "hello");
        done(
            launcher,
            "import --until-caught-up --compare --from 127.0.0.1:"
                + source
                + certificates("--from-", pki)
                + "--to "
                + at);
      }
      Path backup = launcher.dir().resolve("backup.rdb");
      done(launcher, "backup " + backup + " --from " + at);
      assertTrue(redisCli(cli + "backup path own.rdb").contains("1 keys"));
      redisCli(cli + "flushall");
      done(launcher, "certs " + pki);
      done(launcher, "cluster add" + dir);
      done(launcher, "restore " + backup + " --to " + at);
      done(launcher, "health --router " + at);
      done(launcher, "upgrade status --port " + port + certificates("--", pki));
      assertTrue(done(launcher, "cluster status" + dir).contains("ALIVE"));
      String door = done(launcher, "cluster start" + dir).lines().findFirst().get();
      String ofNode = door.substring(door.indexOf("-c ")) + certificates("--", pki);
      assertEquals("hello\n", redisCli(ofNode + "get greeting"));
      done(launcher, "cluster stop" + dir);
    }
  }

  private static String redisCli(String words) {
    List<String> line = List.of((Places.tool("redis-cli") + " " + words).split(" +"));
    return Processes.run(Await.PATIENCE, Map.of(), new byte[0], line).text();
  }
}
