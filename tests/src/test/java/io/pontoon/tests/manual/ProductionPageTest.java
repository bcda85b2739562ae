package io.pontoon.tests.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.tests.harness.Places;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Follows the page from three machines to production, with the tarball. Each machine is a directory
 * and a loopback address. The script {@code machines.sh} stands in for systemd, scp and the
 * commands that need root, so the units' command lines are tested, but not their other options.
 */
@Tag("long")
@ResourceLock(Terminal.PORTS)
class ProductionPageTest {
  static final String PAGE = "ops/docs/production.md";

  private static final List<Integer> MACHINES = List.of(1, 2, 3);
  private static final Pattern SYSTEM_PATH = Pattern.compile("/(opt|etc|var)/");
  private static final String PROMETHEUS = "http://127.0.0.1:7382";

  @Test
  void theClusterIsSecuredBackedUpAndMonitored() {
    assumeTrue(System.getProperty("os.name").equals("Linux"), "needs several loopback addresses");
    List.of("openssl", "prometheus", "promtool").forEach(Places::tool);
    List<Example> examples = Example.of(PAGE);
    assertEquals(8, examples.size(), "the page has changed");
    try (Terminal terminal = new Terminal()) {
      terminal.define(". '" + Example.HOME.resolve("tests/src/test/resources/machines.sh") + "'");
      terminal.type("create_machines");
      for (Example example : examples) {
        follow(terminal, example);
        if (example.lines().getLast().startsWith("promtool")) {
          assertPrometheusScrapesAll(terminal);
          assertStrangersAreRefused(terminal);
        }
      }
    }
  }

  /** Runs an example on the machine that its first line names. */
  private static void follow(Terminal terminal, Example example) {
    String place = example.lines().getFirst();
    List<String> statements = statements(example.lines().subList(1, example.lines().size()));
    if (place.equals("# On your computer")) {
      statements.forEach(statement -> terminal.type(onLoopback(statement)));
      return;
    }
    List<Integer> machines =
        MACHINES.stream()
            .filter(id -> place.equals("# On each machine") || place.equals("# On db" + id))
            .toList();
    assertFalse(machines.isEmpty(), place);
    for (int id : machines) {
      statements.forEach(statement -> terminal.type(onLoopback(onMachine(id, statement))));
    }
  }

  /**
   * Splits lines into statements: one for each line, except that a here-document belongs to its
   * command.
   */
  private static List<String> statements(List<String> lines) {
    List<String> statements = new ArrayList<>();
    boolean inDocument = false;
    for (String line : lines) {
      statements.add(inDocument ? statements.removeLast() + "\n" + line : line);
      inDocument = inDocument ? !line.equals("END") : line.endsWith("<<END");
    }
    return statements;
  }

  private static String onMachine(int id, String statement) {
    if (Terminal.isAssignment(statement)) {
      return statement.replace("1", Integer.toString(id));
    }
    String root = "/tmp/db" + id;
    String moved = SYSTEM_PATH.matcher(statement).replaceAll(root + "$0");
    return "cd " + root + "\n" + moved.replace("0.0.0.0", "db" + id);
  }

  /** Replaces the machines' names, and the ports that {@link Terminal#PORTS} does not cover. */
  private static String onLoopback(String statement) {
    return statement
        .replaceAll("db([123])", "127.0.0.1$1")
        .replace("7001", "7380")
        .replace("8081", "7381")
        .replace("/mnt/backup", "/tmp/backup");
  }

  private static void assertPrometheusScrapesAll(Terminal terminal) {
    terminal.type(
        "prometheus --config.file=monitoring/prometheus.yml --web.listen-address=127.0.0.1:7382"
            + "  # in a terminal of its own");
    terminal.type("promtool query instant " + PROMETHEUS + " 'sum(up)'  # shows \"=> 6 \"");
    terminal.type("curl -s " + PROMETHEUS + "/api/v1/rules  # shows \"PontoonNodeDown\"");
  }

  private static void assertStrangersAreRefused(Terminal terminal) {
    String cli = "redis-cli -h db1 --tls --cacert keys/ca.crt ";
    List.of(
            cli + "GET greeting  # NOAUTH",
            cli + "--user app --pass $(cat keys/app.password) FLUSHALL  # NOPERM",
            "redis-cli -h db1 PING  # shows \"takes TLS only\"",
            "curl -s -o /dev/null -w '%{http_code}' http://db1:8081/metrics  # \"401\"")
        .forEach(line -> terminal.type(onLoopback(line)));
  }
}
