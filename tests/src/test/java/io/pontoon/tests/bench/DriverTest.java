package io.pontoon.tests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DriverTest {
  private static final Path NOWHERE = Path.of("unused");

  private final StringWriter printed = new StringWriter();

  private CommandLine line(String... words) {
    return Driver.commandLine("unused", NOWHERE, List.of(words))
        .setOut(new PrintWriter(printed, true))
        .setErr(new PrintWriter(printed, true));
  }

  private int execute(String... words) {
    printed.getBuffer().setLength(0);
    return line(words).execute(words);
  }

  private Run parse(Workload workload, String... words) {
    CommandLine line = line(words);
    line.parseArgs(words);
    return new Run("unused", NOWHERE, workload, line);
  }

  @Test
  void everyWorkloadIsListedOnceAndHasHelp() {
    assertEquals(0, execute("--list"));
    List<String> listed = printed.toString().lines().map(row -> row.split(" ", 2)[0]).toList();
    assertEquals(Workloads.ALL.stream().map(Workload::name).distinct().toList(), listed);
    for (Workload workload : Workloads.ALL) {
      assertEquals(0, execute(workload.name(), "--help"));
      for (String option : workload.defaults().keySet()) {
        assertTrue(printed.toString().contains("--" + option), printed::toString);
      }
    }
  }

  @Test
  void everyWorkloadFeedsTheManualARecipeOrATest() throws IOException {
    Path root = Places.launcher().getParent().getParent();
    StringBuilder commands = new StringBuilder();
    for (String file : List.of("ops/bench/manual.sh", "tests/README.md", "CONTRIBUTING.md")) {
      commands.append(Files.readString(root.resolve(file)));
    }
    for (Workload workload : Workloads.ALL) {
      String name = workload.name();
      Pattern use = Pattern.compile("ops/bench/(run |size\\.sh [a-z -]*)?" + name + "(?![a-z-])");
      assertTrue(
          ProductionSizeTest.WORKLOADS.contains(name) || use.matcher(commands).find(),
          () -> "nothing uses the workload " + name);
    }
  }

  @Test
  void givenOptionsReplaceTheDefaults() {
    Run failover = parse(Failover.WORKLOAD, "failover", "--kills", "7", "--set", "lanes=2");
    assertEquals(7, failover.number("kills"));
    assertEquals(3, failover.number("nodes"));
    assertEquals(List.of("--set", "lanes=2"), failover.settings);
    assertEquals(List.of(1, 6, 24), parse(Search.WORKLOAD, "search").numbers("groups"));
    assertEquals(
        List.of(2, 3), parse(Search.WORKLOAD, "search", "--groups", "2 3").numbers("groups"));
    assertEquals(5, parse(Workloads.SIZE.getFirst(), "--size", "--scale", "0.5").scaled(10));
  }

  @Test
  void mistakesAreRefusedBeforeAnythingStarts() {
    assertEquals(2, execute());
    assertEquals(2, execute("figures", "nothing"));
    assertEquals(2, execute("figures", "--kills", "1"));
    assertEquals(2, execute("--size", "figures"));
    assertEquals(2, execute("failover", "--kills", "many"));
  }

  @Test
  void percentilesAreByNearestRank() {
    Sample sample = new Sample();
    for (long millis = 200; millis > 0; millis--) {
      sample.add(millis * 1_000_000);
    }
    assertEquals(
        List.of(100.0, 198.0, 200.0),
        List.of(sample.millis(0.5), sample.millis(0.99), sample.millis(1)));
  }

  @Test
  void redisBenchmarksRowIsReadFromItsEnd() throws IOException {
    String head = "WARNING: no CONFIG\n\"test\",\"rps\"\n";
    String row = "\"EVAL return{1,2} 0\",\"900.5\",\"1\",\"2\",\"3\",\"4\",\"5\",\"6\"\n";
    assertEquals(new RedisBenchmark.Result(900.5, 3, 5, 7), RedisBenchmark.parse(head + row, 7));
    assertThrows(IOException.class, () -> RedisBenchmark.parse(head + "Error from server", 7));
  }
}
