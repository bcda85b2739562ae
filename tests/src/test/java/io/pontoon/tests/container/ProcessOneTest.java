package io.pontoon.tests.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** As process 1 of a container, the launcher ends at a signal in every phase of the start. */
@Tag("integration")
final class ProcessOneTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final String name = "pontoon-test-" + UUID.randomUUID();

  @BeforeAll
  static void requireImage() {
    Containers.requireImage();
  }

  @AfterEach
  void remove() {
    docker("rm", "--force", "--volumes", name);
  }

  private static Processes.Ended docker(String... words) {
    List<String> command = Stream.concat(Stream.of("docker"), Stream.of(words)).toList();
    return Processes.run(PATIENCE, Map.of(), "PING\n".getBytes(UTF_8), command);
  }

  private void start(String variable, String... args) {
    Stream<String> run =
        Stream.of("run", "-d", "--name", name, "-m", "512m", "-e", variable, Containers.IMAGE);
    Processes.Ended ended = docker(Stream.concat(run, Stream.of(args)).toArray(String[]::new));
    assertEquals(0, ended.exit(), ended.text());
  }

  private void awaitOutput(String command, String text) {
    Await.until(text, PATIENCE, () -> docker(command, name).text().contains(text));
  }

  private String exitCodeAfter(String signal) {
    docker("kill", "--signal", signal, name);
    return docker("wait", name).out().strip();
  }

  /** An exported function replaces a program that the launcher calls. */
  @Test
  void beforeTheJvmStarts() {
    start("BASH_FUNC_nproc%%=() { sleep 10; echo 2; }", "node");
    awaitOutput("top", "sleep 10");
    assertEquals("143", exitCodeAfter("TERM"));
  }

  @ParameterizedTest
  @CsvSource({"node, TERM, 143", "router, INT, 130", "mirror, TERM, 143", "health, TERM, 143"})
  void beforeTheJvmHasItsHandlers(String verb, String signal, String code) {
    start("PONTOON_JAVA_OPTS=-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup", verb, "--help");
    awaitOutput("top", "PauseAtStartup");
    assertEquals(code, exitCodeAfter(signal));
  }

  @Test
  void aRunningNodeStopsInOrder() {
    start("HOSTNAME=nodes-0", "node", "--stateful-set");
    awaitOutput("logs", "metrics: http");
    assertEquals("0", exitCodeAfter("TERM"));
    awaitOutput("logs", "stopped");
  }

  @Test
  @Tag("long")
  void aPodThatHangsIsKilledWhenItShouldStop() {
    start("HOSTNAME=nodes-0", "node", "--stateful-set");
    awaitOutput("logs", "metrics: http");
    docker("exec", name, "bash", "-c", "kill -STOP -1");
    assertEquals("137", exitCodeAfter("TERM"));
    awaitOutput("logs", "has not answered /health");
  }

  @Test
  void theJvmReadsTheStandardInput() {
    start("PONTOON_LOG_LEVEL=info");
    awaitOutput("logs", "ready: ");
    String network = "--network=container:" + name;
    Processes.Ended ended = docker("run", "--rm", "-i", network, Containers.IMAGE, "cli");
    assertTrue(ended.out().contains("PONG"), ended.text());
  }
}
