package io.pontoon.common.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.local.TestAuthority;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class CredentialsWatchTest implements Clock {
  private long wallMillis;

  @Override
  public long monotonicNanos() {
    return 0;
  }

  @Override
  public long wallMillis() {
    return wallMillis;
  }

  @Test
  void aRenewedCertificateIsLoadedOnlyWhenItIsValid(@TempDir Path dir) throws Exception {
    TestAuthority authority = TestAuthority.in(dir);
    authority.server(TestAuthority.LOOPBACK, 30);
    TlsConfig config =
        RouterConfig.read(
                null,
                Map.of(),
                Map.of(
                    "tls.clients.cert-file", authority.certificate("server").toString(),
                    "tls.clients.key-file", authority.key("server").toString()))
            .tls();
    // A certificate that is not valid yet does not stop the start.
    CredentialsWatch watch = new CredentialsWatch(config, Use.CLIENTS, this);
    X509Certificate first = watch.current().identity().certificate();
    wallMillis = first.getNotBefore().toInstant().toEpochMilli();

    do { // Certificate validity has a resolution of one second.
      authority.server(TestAuthority.LOOPBACK, 30);
    } while (start(authority) == wallMillis);
    watch.reload();
    assertEquals(first, watch.current().identity().certificate());
    assertEquals(1, watch.refused());

    wallMillis = start(authority);
    watch.reload();
    assertNotEquals(first, watch.current().identity().certificate());
  }

  private static long start(TestAuthority authority) throws Exception {
    PemFile file = PemFile.read("cert", authority.certificate("server"));
    return file.certificates().getFirst().getNotBefore().toInstant().toEpochMilli();
  }
}
