package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.local.TestAuthority;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TlsConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files are taken, at the start and when they change. */
@Tag("integration")
class CertificateFilesTest {
  @TempDir private Path dir;

  private static void assertRefused(String why, Object... settings) {
    StartupException refused =
        assertThrows(StartupException.class, () -> Pki.open(Pki.settings(settings)));
    assertTrue(refused.getMessage().contains(why), refused.getMessage());
    assertEquals(78, refused.exitCode());
  }

  @Test
  void whatCannotWorkIsRefusedAtTheStart() {
    assertRefused("needs tls.peers.ca-file", "tls.peers.ca-file", "");
    assertRefused("needs tls.clients.cert-file", "tls.clients.cert-file", "");
    assertRefused("needs tls.clients.ca-file", "tls.clients.auth", "yes");
    assertRefused("needs tls.clients.auth", "tls.clients.user", "cn");
    assertRefused("no such file", "tls.clients.key-file", dir.resolve("missing"));
    assertRefused("not the key of", "tls.clients.key-file", Pki.OURS.key("peer"));
    assertRefused("no certificate", "tls.clients.cert-file", Pki.OURS.key("server"));
    assertRefused("not among its DNS names", "tls.peers.name", "another");
    assertRefused("must be signed by", "tls.peers.ca-file", Pki.OTHER.certificate("ca"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional 2048",
        "ecparam -genkey -name prime256v1",
        "ecparam -genkey -name secp384r1",
        "ecparam -genkey -name secp521r1",
        "genpkey -algorithm ed25519"
      })
  void keysAsOpenSslWritesThem(String how) throws Exception {
    Path key = Files.writeString(dir.resolve("key"), openssl(how));
    Path certificate =
        Files.writeString(dir.resolve("crt"), openssl("req -x509 -subj /CN=x -key " + key));
    Tls tls =
        Pki.open(Pki.settings("tls.clients.cert-file", certificate, "tls.clients.key-file", key));
    assertEquals("nobody", WhoAmI.ask(tls, tls.clients().self()));
  }

  @Test
  void anAuthorityWithAnEdDsaKey() throws Exception {
    Path signer = Files.writeString(dir.resolve("ca.key"), openssl("genpkey -algorithm ed25519"));
    Path authority =
        Files.writeString(dir.resolve("ca.crt"), openssl("req -x509 -subj /CN=ca -key " + signer));
    Path key = Pki.OURS.key("client");
    Path certificate =
        Files.writeString(
            dir.resolve("crt"),
            openssl(
                "req -x509 -subj /CN=bob -key %s -CA %s -CAkey %s"
                    .formatted(key, authority, signer)));
    Tls tls =
        Pki.open(
            Pki.settings(
                "tls.clients.ca-file",
                authority,
                "tls.clients.auth",
                "yes",
                "tls.clients.user",
                "cn"));
    Identity bob = new Identity(PemFile.read("cert", certificate), PemFile.read("key", key));
    assertEquals("bob", WhoAmI.ask(tls, Pki.client(bob, null)));
  }

  @Test
  void aCertificateWhoseKeyIsNotMeantForSigning() throws Exception {
    Path key = Pki.OURS.key("server");
    Path certificate =
        Files.writeString(
            dir.resolve("crt"),
            openssl("req -x509 -subj /CN=x -addext keyUsage=keyAgreement -key " + key));
    Tls tls = Pki.open(Pki.settings("tls.clients.cert-file", certificate));
    assertEquals("nobody", WhoAmI.ask(tls, tls.clients().self()));
  }

  private static String openssl(String words) {
    List<String> line = List.of((Places.tool("openssl") + " " + words).split(" "));
    Processes.Ended ended = Processes.run(Await.PATIENCE, Map.of(), new byte[0], line);
    assertEquals(0, ended.exit(), ended.text());
    return ended.out();
  }

  /** As Kubernetes changes a Secret: a new directory, and one link is swapped. */
  private void mount(TestAuthority signer, TestAuthority... trusted) throws IOException {
    Path next = Files.createTempDirectory(dir, "version");
    Files.copy(signer.certificate("peer"), next.resolve("tls.crt"));
    Files.copy(signer.key("peer"), next.resolve("tls.key"));
    StringBuilder authorities = new StringBuilder();
    for (TestAuthority authority : trusted) {
      authorities.append(Files.readString(authority.certificate("ca")));
    }
    Files.writeString(next.resolve("ca.crt"), authorities);
    Path link = Files.createSymbolicLink(dir.resolve("link"), next);
    Files.move(link, dir.resolve("data"), StandardCopyOption.ATOMIC_MOVE);
  }

  private Map<String, String> mounted() {
    Path data = dir.resolve("data");
    return Pki.settings(
        "tls.clients.cert-file", data.resolve("tls.crt"),
        "tls.clients.key-file", data.resolve("tls.key"),
        "tls.peers.cert-file", data.resolve("tls.crt"),
        "tls.peers.key-file", data.resolve("tls.key"),
        "tls.peers.ca-file", data.resolve("ca.crt"));
  }

  /** Counts on one connection that stays, and on one new connection after the other. */
  private static long count(int port, TlsClient tls, AtomicBoolean goesOn) {
    long count = 0;
    try (TlsConnection lasting = TlsConnection.open(port, tls)) {
      do {
        try (TlsConnection brief = TlsConnection.open(port, tls)) {
          assertEquals(":" + ++count, brief.call("INCR n"));
          assertEquals(":" + ++count, lasting.call("INCR n"));
        }
      } while (goesOn.get());
    }
    return count;
  }

  @Test
  void certificatesAndTheirAuthorityAreReplacedWhileClientsWork() throws Exception {
    mount(Pki.OURS, Pki.OURS);
    TlsClient client = Pki.client(null, Pki.PEER);
    AtomicBoolean goesOn = new AtomicBoolean(true);
    try (OneNode cluster = new OneNode(mounted());
        Router router = cluster.readyRouter(cluster.tls)) {
      CompletableFuture<Long> load =
          CompletableFuture.supplyAsync(() -> count(router.port(), client, goesOn));
      Runnable reloadAndWork = () -> reloadAndWork(cluster.tls, load);
      reloadAndWork.run();
      mount(Pki.OURS, Pki.OURS, Pki.OTHER);
      reloadAndWork.run();
      mount(Pki.OTHER, Pki.OURS, Pki.OTHER);
      reloadAndWork.run();
      mount(Pki.OTHER, Pki.OTHER);
      reloadAndWork.run();
      Path file = dir.resolve("data/tls.crt");
      Files.writeString(file, Files.readString(file).substring(0, 300));
      reloadAndWork.run();
      reloadAndWork.run();
      goesOn.set(false);
      assertTrue(load.join() > 0);

      X509Certificate renewed = Pki.identity(Pki.OTHER, "peer").certificate();
      try (Router late = cluster.readyRouter(Pki.open(Pki.otherPeer()));
          TlsConnection fresh = TlsConnection.open(router.port(), client)) {
        assertTrue(late.isReady(), "by the new authority alone");
        assertEquals(renewed, fresh.shown());
      }
      assertEquals(3, Pki.measured(cluster.tls, MetricName.CERTIFICATE_RELOADS, "peers,ok"));
      assertEquals(1, Pki.measured(cluster.tls, MetricName.CERTIFICATE_RELOADS, "peers,failed"));
      assertEquals(
          renewed.getNotAfter().toInstant().getEpochSecond(),
          Pki.measured(cluster.tls, MetricName.CERTIFICATE_EXPIRY, "clients"));
    }
  }

  private static void reloadAndWork(Tls tls, CompletableFuture<Long> load) {
    tls.reload();
    long before = Pki.measured(tls, MetricName.TLS_HANDSHAKES, "clients,ok");
    Await.until(
        "new clients have come",
        Await.PATIENCE,
        () ->
            load.isDone()
                || Pki.measured(tls, MetricName.TLS_HANDSHAKES, "clients,ok") > before + 1);
  }
}
