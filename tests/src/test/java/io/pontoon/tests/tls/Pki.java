package io.pontoon.tests.tls;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.local.TestAuthority;
import io.pontoon.tests.harness.Places;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Two authorities, made once for all tests: each certificate costs the start of a JVM. */
final class Pki {
  static final String PEER = "pontoon-peer";

  /** Has signed a server, a peer, and the client alice. */
  static final TestAuthority OURS;

  /** Has signed a peer. */
  static final TestAuthority OTHER;

  static {
    Path dir = Places.newDirectory("pki");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> Places.delete(dir)));
    CompletableFuture<TestAuthority> other = CompletableFuture.supplyAsync(new Signing(dir)::other);
    OURS = new Signing(dir).ours();
    OTHER = other.join();
  }

  /** A class of its own: another thread cannot run code of one that is being initialized. */
  private record Signing(Path dir) {
    TestAuthority ours() {
      try {
        TestAuthority authority = TestAuthority.in(dir.resolve("ours"));
        authority.server(TestAuthority.LOOPBACK, 30);
        authority.peer(PEER, 30);
        authority.client("alice", 30);
        return authority;
      } catch (StartupException e) {
        throw new AssertionError(e);
      }
    }

    TestAuthority other() {
      try {
        TestAuthority authority = TestAuthority.in(dir.resolve("other"));
        authority.peer(PEER, 60);
        return authority;
      } catch (StartupException e) {
        throw new AssertionError(e);
      }
    }
  }

  private Pki() {}

  /** TLS for clients and peers by {@link #OURS}, and these names and values. */
  static Map<String, String> settings(Object... more) {
    Map<String, String> settings = new TreeMap<>(OURS.settings());
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i].toString(), more[i + 1].toString());
    }
    return settings;
  }

  /** As {@link #settings}, but a peer by {@link #OTHER}, which trusts that one alone. */
  static Map<String, String> otherPeer() {
    return settings(
        "tls.peers.cert-file", OTHER.certificate("peer"),
        "tls.peers.key-file", OTHER.key("peer"),
        "tls.peers.ca-file", OTHER.certificate("ca"));
  }

  static Tls open(Map<String, String> settings) throws StartupException {
    return Tls.open(RouterConfig.read(null, Map.of(), settings).tls());
  }

  static Identity identity(TestAuthority by, String name) throws StartupException {
    return new Identity(PemFile.read(name, by.certificate(name)), PemFile.read(name, by.key(name)));
  }

  /** Trusts both authorities. {@code own} and {@code serverName} may be null. */
  static TlsClient client(Identity own, String serverName) throws StartupException {
    List<X509Certificate> trusted = new ArrayList<>();
    for (TestAuthority authority : List.of(OURS, OTHER)) {
      trusted.addAll(PemFile.read("ca", authority.certificate("ca")).certificates());
    }
    return TlsClient.of(trusted, own, serverName);
  }

  static long measured(Tls tls, MetricName name, String label) {
    Metrics metrics = new Metrics(MetricName.Of.PROCESS, "test");
    tls.measure(metrics);
    return ((Number) metrics.registry().getGauges().get(name.text() + "." + label).getValue())
        .longValue();
  }
}
