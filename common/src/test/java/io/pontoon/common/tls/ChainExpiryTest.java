package io.pontoon.common.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.StartupException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** "mid" and "oldmid" both issue "leaf". "oldmid" and the cross-signed root end in January 2027. */
class ChainExpiryTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir private Path dir;

  private PemFile file(String... names) throws Exception {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String name : names) {
      try (InputStream in = getClass().getResourceAsStream("/chains/" + name + ".crt")) {
        in.transferTo(all);
      }
    }
    return PemFile.read("cert", Files.write(dir.resolve("chain"), all.toByteArray()));
  }

  private static String refusal(PemFile file, Instant now) {
    return assertThrows(
            StartupException.class, () -> ChainExpiry.withoutExpired(file, List.of(), now))
        .getMessage();
  }

  @Test
  void expiredCertificatesThatAreNotNeededAreLeftOut() throws Exception {
    assertEquals(
        file("leaf", "mid").certificates(),
        ChainExpiry.withoutExpired(file("leaf", "oldmid", "mid", "cross"), List.of(), NOW));
    assertEquals(
        file("leaf").certificates(),
        ChainExpiry.withoutExpired(file("leaf", "oldmid"), file("mid").certificates(), NOW));
  }

  @Test
  void anExpiredCertificateThatIsNeededIsNamed() throws Exception {
    assertTrue(refusal(file("leaf", "oldmid"), NOW).contains("certificate 2 (CN=mid) expired"));
    assertTrue(
        refusal(file("leaf", "mid"), Instant.parse("2040-01-01T00:00:00Z")).contains("CN=leaf"));
  }
}
