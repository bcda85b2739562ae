package io.pontoon.tests.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code pontoon demo} as its user runs it. */
@Tag("integration")
final class DemoTest {
  private final Launcher launcher = new Launcher("demo");
  private final Path output = launcher.dir().resolve("output");

  @AfterEach
  void close() {
    launcher.close();
  }

  @Test
  void itSurvivesEveryStepAndLeavesNothingBehind() throws InterruptedException {
    Path foreign = launcher.dir().resolve("another cluster");
    launcher.environment().put("PONTOON_DATA_DIR", foreign.toString());
    Process demo = launcher.start(output, "demo");
    awaitText("(Adding a fourth node)");
    List<ProcessHandle> processes = demo.children().toList();

    assertEquals(0, exitCode(demo), this::printed);
    assertTrue(printed().contains("node4 has caught up"), this::printed);
    assertTrue(printed().contains("acknowledged writes took effect exactly once"), this::printed);
    assertCleanedUp(processes);
    assertFalse(Files.exists(foreign));
  }

  /**
   * The test sends SIGTERM, which is handled like Ctrl-C, because a background build would ignore
   * SIGINT.
   */
  @Test
  void aSignalStopsItsProcessesAndDeletesItsFiles() throws InterruptedException {
    Process demo = launcher.start(output, "demo");
    Path router = directory().resolve("router1/pid");
    Await.until("the processes start", Await.PATIENCE, () -> Files.exists(router));
    List<ProcessHandle> processes = demo.children().toList();
    demo.destroy();

    assertEquals(143, exitCode(demo), this::printed);
    assertTrue(printed().contains("Interrupted."), this::printed);
    assertCleanedUp(processes);
  }

  @Tag("long")
  @Test
  void itFailsIfAcknowledgedWritesDisappear() throws InterruptedException {
    Process demo = launcher.start(output, "demo");
    awaitText("(has taken over)");
    int port = Integer.parseInt(awaitText("redis-cli -p ([0-9]+)"));
    try (RespConnection router = RespConnection.open(port)) {
      assertEquals("OK", router.call("FLUSHALL").text());
    }
    assertEquals(1, exitCode(demo), this::printed);
    assertTrue(printed().contains("FAILED"), this::printed);
    assertTrue(Files.exists(directory().resolve("history.jsonl")));
    Places.delete(directory());
  }

  @ParameterizedTest
  @CsvSource({"'7,', true, exactly once", ", false, lost 1", "'7,7,', false, duplicated 1"})
  void theVerdictFollowsTheFinalValue(String value, boolean passes, String text)
      throws IOException {
    Path file = launcher.dir().resolve("history.jsonl");
    try (HistoryWriter history = new HistoryWriter(file)) {
      history.invoke(0, "append", "k", "7,");
      history.ok(0, "append", "k", "2");
      history.invoke(1, "get", "k", null);
      history.ok(1, "get", "k", value);
    }
    StringWriter printed = new StringWriter();
    Report report = new Report(Judge.judge(file), List.of(), List.of());
    assertEquals(passes, Demo.conclude(report, 1, new PrintWriter(printed)));
    assertTrue(printed.toString().contains(text), printed::toString);
  }

  private void assertCleanedUp(List<ProcessHandle> processes) {
    assertFalse(Files.exists(directory()));
    assertTrue(processes.size() >= 4, processes::toString);
    Await.until(
        "the killed processes have exited",
        Await.PATIENCE,
        () -> processes.stream().noneMatch(process -> Processes.alive(process.pid())));
  }

  private Path directory() {
    return Path.of(awaitText("Their files are in (.+)\\. Ctrl-C"));
  }

  /** Returns the pattern's first group. */
  private String awaitText(String regex) {
    Matcher match = Pattern.compile(regex).matcher("");
    Await.until(
        () -> regex + " in\n" + printed(), Await.PATIENCE, () -> match.reset(printed()).find());
    return match.group(1);
  }

  private int exitCode(Process demo) throws InterruptedException {
    assertTrue(demo.waitFor(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS), this::printed);
    return demo.exitValue();
  }

  private String printed() {
    return Processes.read(output);
  }
}
