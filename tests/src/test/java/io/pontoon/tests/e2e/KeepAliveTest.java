package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Reads the keepalive timer of the server's socket from the kernel. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
final class KeepAliveTest {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String KEEPALIVE_TIMER = "02:";
  private static final long OFF = -1;

  @Test
  void openAndNewClientSocketsFollowTheOption(Target target) {
    assumeTrue(Files.exists(TABLES.getFirst()));
    try (RespConnection open = target.connect()) {
      awaitTimer(target, open, seconds -> seconds > 0 && seconds <= 300);
      try {
        set(open, "2147483647");
        awaitTimer(target, open, seconds -> seconds > 300);
        try (RespConnection later = target.connect()) {
          awaitTimer(target, later, seconds -> seconds > 300);
        }
        set(open, "0");
        awaitTimer(target, open, seconds -> seconds == OFF);
      } finally {
        set(open, "300");
      }
    }
  }

  private static void set(RespConnection client, String seconds) {
    assertEquals("OK", client.call("CONFIG", "SET", "tcp-keepalive", seconds).text());
  }

  private static void awaitTimer(Target target, RespConnection client, LongPredicate wanted) {
    String info = client.call("CLIENT", "INFO").text();
    int port = Integer.parseInt(info.replaceFirst("(?s).* addr=\\S+:(\\d+) .*", "$1"));
    Await.until(
        () -> "the keepalive timer is " + timer(target.port(), port),
        Await.PATIENCE,
        () -> wanted.test(timer(target.port(), port)));
  }

  /** Seconds until the next probe, or {@link #OFF}. */
  private static long timer(int serverPort, int clientPort) {
    try {
      for (Path table : TABLES.stream().filter(Files::exists).toList()) {
        for (String line : Files.readAllLines(table)) {
          String[] columns = line.strip().split(" +", -1);
          if (columns[1].endsWith(":%04X".formatted(serverPort))
              && columns[2].endsWith(":%04X".formatted(clientPort))
              && columns[5].startsWith(KEEPALIVE_TIMER)) {
            return Long.parseLong(columns[5].substring(KEEPALIVE_TIMER.length()), 16) / 100;
          }
        }
      }
      return OFF;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
