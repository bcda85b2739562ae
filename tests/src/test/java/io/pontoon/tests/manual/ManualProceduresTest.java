package io.pontoon.tests.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The pages of the manual that have commands for a shell, each on a new cluster. */
@Tag("long")
@ResourceLock(Terminal.PORTS)
class ManualProceduresTest {
  private static final String DEPLOY = "ops/docs/deploy.md";
  private static final String BACKUP = "ops/docs/backup.md";
  private static final String DEV = "ops/pontoon dev";

  /** The runbooks and the page on backups use the cluster of the page on deployment. */
  @Test
  void theClusterItsBackupsAndTheRunbooks() {
    List<String> deploy = lines(Example.of(DEPLOY).stream());
    int stop = deploy.indexOf("ops/pontoon cluster stop --dir /tmp/c");
    assertTrue(stop > 0, () -> "the page has changed: " + deploy);
    List<String> runbooks =
        lines(
            Example.pagesIn("ops/docs/runbooks").stream()
                .flatMap(page -> Example.of(page).stream()));
    assertTrue(runbooks.size() > 8, () -> "hardly a command is in the runbooks: " + runbooks);
    List<String> backup = lines(Example.of(BACKUP).stream().filter(each -> !each.startsWith(DEV)));
    String recover = backup.removeLast();
    assertTrue(recover.startsWith("ops/pontoon recover"), recover);

    try (Terminal terminal = new Terminal()) {
      deploy.subList(0, stop).forEach(terminal::type);
      // This cluster has no certificate to inspect.
      runbooks.stream()
          .distinct()
          .filter(line -> !line.startsWith("openssl "))
          .forEach(terminal::type);
      backup.forEach(terminal::type);
      deploy.subList(stop, deploy.size()).forEach(terminal::type);
      terminal.type(recover);
    }
  }

  private static List<String> lines(Stream<Example> examples) {
    return new ArrayList<>(examples.flatMap(example -> example.lines().stream()).toList());
  }

  static Stream<Example> examplesThatStartACluster() {
    return Example.pages().stream()
        .flatMap(page -> Example.of(page).stream())
        .filter(example -> example.startsWith(DEV));
  }

  @ParameterizedTest
  @MethodSource("examplesThatStartACluster")
  void anExampleThatStartsACluster(Example example) {
    try (Terminal terminal = new Terminal()) {
      terminal.type(example);
    }
  }

  static Stream<String> otherPages() {
    return Example.pages().stream()
        .filter(page -> !ManualExamplesTest.runs(page))
        .filter(page ->
            !List.of(DEPLOY, BACKUP, ProductionPageTest.PAGE, MirrorPageTest.PAGE).contains(page));
  }

  /**
   * Runs a page against {@code pontoon dev}. If a comment on the page gives that command with
   * options, they are used.
   */
  @ParameterizedTest
  @MethodSource("otherPages")
  void aPageBesideADevelopmentCluster(String page) {
    Matcher named = Pattern.compile("# (pontoon dev .*)").matcher(Example.text(page));
    try (Terminal terminal = new Terminal()) {
      terminal.type(named.find() ? named.group(1) : DEV);
      Example.of(page).stream().filter(each -> !each.startsWith(DEV)).forEach(terminal::type);
    }
  }
}
