package io.pontoon.tests.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.TlsConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The REST API uses the client port's TLS settings, while health probes on the HTTP port stay
 * unencrypted.
 */
@Tag("integration")
final class HttpsTest {
  private static final String GET = "GET /api/v1/get/k HTTP/1.0\r\n\r\n";

  @Test
  void theApiRequiresTlsAndLogsInByCertificate() throws Exception {
    Map<String, String> settings =
        Pki.settings(
            "tls.clients.ca-file", Pki.OURS.certificate("ca"),
            "tls.clients.auth", "optional",
            "tls.clients.user", "cn");
    Map<String, String> users = Map.of("requirepass", "secret", "user", "alice on ~* +@all");
    try (OneNode one = new OneNode(settings);
        Router router = one.startRouter(Pki.open(settings), users);
        MetricsServer server =
            MetricsServer.start(
                "127.0.0.1", 0, List.of(), () -> null, (_, _) -> true, router.http())) {
      int port = server.port();
      TlsClient alice = Pki.client(Pki.identity(Pki.OURS, "client"), null);
      Await.until("alice is served", Await.PATIENCE, () -> secure(port, alice).contains("404"));
      assertEquals("HTTP/1.1 401 Unauthorized", secure(port, Pki.client(null, null)));
      assertTrue(plain(port, GET).contains("use https://"));
      assertTrue(plain(port, "GET /health HTTP/1.0\r\n\r\n").startsWith("HTTP/1.1 200"));
    }
  }

  private static String secure(int port, TlsClient tls) {
    try (TlsConnection connection = TlsConnection.open(port, tls)) {
      connection.send(GET);
      return connection.line();
    }
  }

  private static String plain(int port, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }
}
