package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Addresses are written by {@code HostPort}, which puts an IPv6 address in brackets. */
class AddressTextTest {
  private static final Pattern JOINED_BY_HAND =
      Pattern.compile(
          "(?i)(host|bind)\\w*(\\(\\))?\\)?\\s*\\+\\s*\":\"\\s*\\+|(on|at|//|address=)"
              + " ?(%s:%d|\\{}:\\{})");

  /** Redis writes IPv6 addresses without brackets in these replies, and clients parse them so. */
  private static final Set<String> REDIS_FORMATS =
      Set.of("ClusterMasters.java", "Redirects.java", "SentinelView.java");

  /** These add the brackets themselves. */
  private static final Set<String> BRACKETING = Set.of("AccessOptions.java", "HostPort.java");

  @Test
  void noOtherCodeJoinsAHostAndAPort() throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path file : Sources.java()) {
      String name = Sources.relative(file);
      if (name.contains("/src/main/")
          && !name.startsWith("tests/")
          && JOINED_BY_HAND.matcher(Sources.read(file)).find()) {
        found.add(file.getFileName().toString());
      }
    }
    found.removeAll(BRACKETING);
    assertEquals(new TreeSet<>(REDIS_FORMATS), found, "use HostPort.text");
  }
}
