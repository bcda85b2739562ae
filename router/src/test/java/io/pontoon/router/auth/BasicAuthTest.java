package io.pontoon.router.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.acl.User;
import io.pontoon.common.config.AuditConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.router.audit.AuditLog;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class BasicAuthTest {
  private final AuditLog audit =
      new AuditLog(RouterConfig.defaults().with(AuditConfig.STDOUT, Switch.ON), Clock.system());

  @Test
  void aFailedReadinessProbeIsNoDenial() throws Exception {
    assertEquals("not ready", body(null, "/ready", ""));
    assertEquals("not ready", body(user("on", "+@all"), "/ready", ""));
    assertEquals("not ready", body(user("on", "nopass"), "/ready", ""));
    assertEquals("not ready: loading", body(Account.OPEN_DEFAULT, "/ready", ""));
    assertEquals(0, audit.unwritten());
  }

  @Test
  void aRefusedScrapeAndAWrongPasswordAreRecorded() throws Exception {
    Account locked = user("on", "+@all");
    body(locked, "/metrics", "");
    assertEquals(1, audit.unwritten());
    assertEquals("not ready", body(locked, "/ready", "Authorization: Basic YTpi\r\n"));
    assertEquals(2, audit.unwritten());
  }

  private static Account user(String... rules) {
    return new Account(User.stored(User.DEFAULT, List.of(rules)), null);
  }

  /** Sends one request to a process that is not ready, and has only this user. */
  private String body(Account account, String path, String headers) throws Exception {
    BasicAuth readers = new BasicAuth(_ -> account, (_, _) -> {}, audit, Clock.system());
    try (MetricsServer server =
            MetricsServer.start("127.0.0.1", 0, List.of(), () -> "loading", readers);
        Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port())) {
      socket
          .getOutputStream()
          .write(("GET " + path + " HTTP/1.0\r\n" + headers + "\r\n").getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      return response.split("\r\n\r\n", 2)[1].strip();
    }
  }
}
