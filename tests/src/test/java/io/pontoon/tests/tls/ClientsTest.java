package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PeerSecret;
import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TlsConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/** Clients over TLS: as they are without, and those that are not let in. */
@Tag("integration")
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
class ClientsTest {
  private static OneNode cluster;
  private static Router router;
  private static TlsClient anonymous;
  private static Path authority;

  @BeforeAll
  static void start() throws StartupException {
    cluster = new OneNode(Pki.settings());
    router = cluster.readyRouter(cluster.tls);
    anonymous = TlsConnection.trusting(Pki.OURS);
    authority = Pki.OURS.certificate("ca");
  }

  @AfterAll
  static void stop() {
    router.close();
    cluster.close();
  }

  @Test
  void redisCli() {
    List<String> line =
        List.of(
            Places.tool("redis-cli"),
            "--tls",
            "--cacert",
            authority.toString(),
            "-p",
            Integer.toString(router.port()),
            "incr",
            "cli");
    assertEquals("1\n", Processes.run(Await.PATIENCE, Map.of(), new byte[0], line).text());
  }

  @Test
  void jedisWithAValueOfManyRecords() throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", PemFile.read("ca", authority).certificates().getFirst());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLSv1.2");
    context.init(null, trust.getTrustManagers(), null);
    var config =
        DefaultJedisClientConfig.builder()
            .ssl(true)
            .sslSocketFactory(context.getSocketFactory())
            .timeoutMillis(RespConnection.ANSWER_WITHIN_MILLIS);
    try (Jedis jedis = new Jedis("127.0.0.1", router.port(), config.build())) {
      String large = "0123456789".repeat(30_000);
      jedis.set("jedis", large);
      assertEquals(large, jedis.get("jedis"));
    }
  }

  @Test
  void lettuce() {
    try (RedisClient client = RedisClient.create("rediss://localhost:" + router.port())) {
      var tls = io.lettuce.core.SslOptions.builder().trustManager(authority.toFile()).build();
      client.setOptions(ClientOptions.builder().sslOptions(tls).build());
      assertEquals(1, client.connect().sync().incr("lettuce"));
    }
  }

  /** The commands arrive with the handshake's last message, and the end right behind them. */
  @ParameterizedTest
  @ValueSource(strings = {"auto", "jdk"})
  void whoHasClosedItsOutputGetsAllReplies(String engine) throws Exception {
    int commands = 8_000;
    try (Router own = cluster.readyRouter(Pki.open(Pki.settings("tls.engine", engine)));
        TlsConnection client = TlsConnection.open(own.port(), anonymous)) {
      client.send(("INCR " + engine + "\r\n").repeat(commands));
      client.socket().shutdownOutput();
      for (int i = 1; i <= commands; i++) {
        assertEquals(":" + i, client.line());
      }
      assertNull(client.line());
    }
  }

  /** As Python's asyncio ends: it leaves the socket open until the server's close_notify comes. */
  @Test
  void aCloseNotifyAloneEndsTheInput() throws IOException {
    Socket leftOpen =
        new Socket("127.0.0.1", router.port()) {
          @Override
          public void shutdownOutput() {}
        };
    leftOpen.setSoTimeout(RespConnection.ANSWER_WITHIN_MILLIS);
    try (SSLSocket client = anonymous.secure(leftOpen, "127.0.0.1")) {
      client.getOutputStream().write("INCR last\r\n".getBytes(StandardCharsets.US_ASCII));
      client.shutdownOutput();
      assertEquals(
          ":1\r\n", new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
    }
  }

  /** OpenSSL 3 takes an end without close_notify for an error. */
  @Test
  void quitEndsWithCloseNotify() {
    List<String> line =
        List.of(
            Places.tool("openssl"),
            "s_client",
            "-quiet",
            "-msg",
            "-connect",
            "127.0.0.1:" + router.port());
    String said =
        Processes.run(
                Await.PATIENCE, Map.of(), "QUIT\r\n".getBytes(StandardCharsets.US_ASCII), line)
            .text();
    assertTrue(said.contains("+OK"), said);
    assertTrue(said.lines().anyMatch(one -> one.matches("<<<.*close_notify")), said);
  }

  @Test
  void aClientWithoutTlsIsToldSoAndNothingIsDone() {
    try (RespConnection plain = RespConnection.open(router.port());
        TlsConnection client = TlsConnection.open(router.port(), anonymous)) {
      plain.send("SET", "plain", "1");
      assertTrue(plain.readToEnd().startsWith("-ERR this port takes TLS only"));
      assertEquals(":0", client.call("EXISTS plain"));
    }
  }

  @Test
  void whileTlsIsOptionalOnePortServesBoth() throws StartupException {
    Tls tls = Pki.open(Pki.settings("tls.clients.mode", "optional"));
    try (Router both = cluster.readyRouter(tls);
        RespConnection plain = RespConnection.open(both.port());
        TlsConnection client = TlsConnection.open(both.port(), anonymous)) {
      assertEquals("1", plain.call("INCR", "both").text());
      assertEquals(":2", client.call("INCR both"));
      assertEquals(1, Pki.measured(tls, MetricName.TLS_HANDSHAKES, "clients,plain"));
    }
  }

  @Test
  void whileTlsIsOptionalOnlyABegunHandshakeTimesOut() throws Exception {
    Tls tls =
        Pki.open(Pki.settings("tls.clients.mode", "optional", "tls.handshake-timeout", "100ms"));
    try (Router both =
            cluster.startRouter(
                new Tls(tls.clients(), cluster.tls.peers(), PeerSecret.NONE), Map.of());
        RespConnection silent = RespConnection.open(both.port());
        RespConnection stalled = RespConnection.open(both.port())) {
      stalled.send(new byte[] {22, 3, 1, 2});
      stalled.readToEnd();
      assertEquals("served", silent.call("ECHO", "served").text());
      assertEquals(1, Pki.measured(tls, MetricName.TLS_HANDSHAKES, "clients,timeout"));
    }
  }

  @Test
  void whileTlsIsOptionalASilentClientTooManyIsRefused() throws Exception {
    Tls tls = Pki.open(Pki.settings("tls.clients.mode", "optional"));
    try (Router small = cluster.startRouter(tls, Map.of("maxclients", "1"));
        RespConnection first = RespConnection.open(small.port())) {
      assertEquals("served", first.call("ECHO", "served").text());
      try (RespConnection second = RespConnection.open(small.port())) {
        assertEquals("-ERR max number of clients reached\r\n", second.readToEnd());
      }
    }
  }

  @Test
  void aHandshakeThatStallsLosesItsPlace() throws Exception {
    Tls tls = Pki.open(Pki.settings("tls.handshake-timeout", "100ms"));
    try (Router impatient =
            cluster.startRouter(new Tls(tls.clients(), null, PeerSecret.NONE), Map.of());
        Socket stalled = new Socket("127.0.0.1", impatient.port())) {
      stalled.getOutputStream().write(new byte[] {22, 3, 1, 2});
      Await.until(
          "it is given up",
          Await.PATIENCE,
          () ->
              Pki.measured(tls, MetricName.TLS_HANDSHAKES, "clients,timeout") == 1
                  && impatient.clients() == 0);
    }
  }

  @Test
  void oneClientTooManyIsToldSoOverTls() throws StartupException {
    try (Router small = cluster.startRouter(cluster.tls, Map.of("maxclients", "1"));
        TlsConnection _ = TlsConnection.open(small.port(), anonymous);
        TlsConnection second = TlsConnection.open(small.port(), anonymous)) {
      assertEquals("-ERR max number of clients reached", second.line());
    }
  }

  /** As whom a client with this certificate is taken; "refused" when not at all. */
  private static String takenAs(String auth, String user, Identity shown) throws StartupException {
    Tls tls =
        Pki.open(
            Pki.settings(
                "tls.clients.ca-file",
                authority,
                "tls-auth-clients",
                auth,
                "tls-auth-clients-user",
                user));
    return WhoAmI.ask(tls, Pki.client(shown, null));
  }

  @Test
  void certificatesOfClients() throws StartupException {
    Identity alice = Pki.identity(Pki.OURS, "client");
    assertEquals("alice", takenAs("yes", "CN", alice));
    assertEquals("nobody", takenAs("yes", "off", alice));
    assertEquals("refused", takenAs("yes", "CN", null));
    assertEquals("nobody", takenAs("optional", "CN", null));
    assertEquals("refused", takenAs("optional", "CN", Pki.identity(Pki.OTHER, "peer")));
    assertEquals("nobody", takenAs("yes", "CN", Pki.identity(Pki.OURS, "server")), "itself");
  }

  @Test
  void aCertificateLogsItsUserInAlsoAfterReset() throws StartupException {
    Tls tls =
        Pki.open(
            Pki.settings(
                "tls.clients.ca-file",
                authority,
                "tls.clients.auth",
                "yes",
                "tls.clients.user",
                "cn"));
    try (Router own = cluster.startRouter(tls, Map.of("user", "alice on +ping"))) {
      Await.until("the router is ready", Await.PATIENCE, own::isReady);
      try (TlsConnection alice =
          TlsConnection.open(own.port(), Pki.client(Pki.identity(Pki.OURS, "client"), null))) {
        assertEquals("+PONG", alice.call("PING"));
        assertEquals("+RESET", alice.call("RESET"));
        assertEquals(
            "-NOPERM User alice has no permissions to run the 'time' command", alice.call("TIME"));
      }
    }
  }

  @Test
  void aToolRefusesAServerOfAnotherNameOrAuthority() throws StartupException {
    for (TlsClient wary :
        List.of(Pki.client(null, "elsewhere.example"), TlsConnection.trusting(Pki.OTHER))) {
      assertThrows(UncheckedIOException.class, () -> TlsConnection.open(router.port(), wary));
    }
  }
}
