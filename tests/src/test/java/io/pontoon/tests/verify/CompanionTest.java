package io.pontoon.tests.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompanionTest {
  @Test
  void restartsOnlyAfterTheExpectedExit(@TempDir Path home) throws Exception {
    String script = "[ $(wc -l <$0) -lt 2 ] && echo giving up && exit 1; echo crash; exit 7";
    List<String> command = List.of("sh", "-c", script, home.resolve("log").toString());
    try (Companion companion = new Companion(home, command)) {
      companion.restartAfter("giving up");
      Await.until("two restarts", Await.PATIENCE, () -> companion.restarts() >= 2);
      IOException exit = assertThrows(IOException.class, () -> companion.awaitAnswers(0, 50));
      assertTrue(exit.getMessage().contains("exit code 7"), exit.getMessage());
      assertEquals(2, companion.restarts());
    }
  }
}
