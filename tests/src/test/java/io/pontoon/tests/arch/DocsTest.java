package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.metrics.MetricTable;
import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.ops.monitoring.GrafanaFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The documents speak of what is there. */
class DocsTest {
  /** A class in a code span: {@code Wal}, {@code RaftCore.step}, {@code store.Keyspace}. */
  private static final Pattern CLASS =
      Pattern.compile(
          "`(?:[a-z][a-z.]*\\.)?([A-Z][a-z]+[A-Za-z0-9]*)(?:\\.[a-z]\\w*)?(?:\\([^`]*\\))?`");

  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#]+)(?:#[^)]*)?\\)");

  @Test
  void theArchitectureNamesClassesThatExist() throws IOException {
    Set<String> classes =
        Sources.java().stream()
            .map(file -> file.getFileName().toString().replace(".java", ""))
            .collect(Collectors.toSet());
    Matcher matcher = CLASS.matcher(Sources.read(Sources.root().resolve("ARCHITECTURE.md")));
    Set<String> missing = new TreeSet<>();
    int named = 0;
    while (matcher.find()) {
      named++;
      if (!classes.contains(matcher.group(1))) {
        missing.add(matcher.group(1));
      }
    }
    assertEquals(Set.of(), missing);
    assertTrue(
        named > 20, "only " + named + " classes are named: the pattern no longer fits the text");
  }

  @Test
  void linksLeadSomewhere() throws IOException {
    Set<String> broken = new TreeSet<>();
    for (Path document : documents()) {
      Matcher matcher = LINK.matcher(Sources.read(document));
      while (matcher.find()) {
        String target = matcher.group(1);
        if (!target.contains("://") && !Files.exists(document.resolveSibling(target))) {
          broken.add(Sources.relative(document) + ": " + target);
        }
      }
    }
    assertEquals(Set.of(), broken);
  }

  @Test
  void everyDecisionStandsInTheIndex() throws IOException {
    Path folder = Sources.root().resolve("common/docs/decisions");
    String index = Sources.read(folder.resolve("README.md"));
    try (Stream<Path> files = Files.list(folder)) {
      for (String name :
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> !name.equals("README.md"))
              .toList()) {
        assertTrue(
            index.contains("(" + name + ")"),
            name + " is missing in " + folder.resolve("README.md"));
      }
    }
  }

  @Test
  void settingsAndMetricsAreThoseOfTheTables() {
    assertSection(
        "ops/docs/settings.md",
        NodeConfig.SCHEMA.markdown() + "\n" + RouterConfig.SCHEMA.markdown());
    assertSection("ops/docs/metrics.md", MetricTable.markdown());
  }

  @Test
  void alertsAndDashboardsAreThoseOfTheMetrics() throws IOException {
    // Helm reads no file outside of the chart.
    for (String file : List.of("ops/prometheus/alerts.yaml", "charts/pontoon/files/alerts.yaml")) {
      assertFile(file, AlertRules.yaml(1));
    }
    for (String folder : List.of("ops/grafana", "charts/pontoon/files/dashboards")) {
      GrafanaFiles.json().forEach((name, text) -> assertFile(folder + "/" + name, text));
      assertEquals(GrafanaFiles.json().keySet(), names(folder));
    }
  }

  @Test
  void eachAlertHasARunbookInFourParts() throws IOException {
    Set<String> runbooks = new TreeSet<>();
    for (String runbook : AlertRules.runbooks()) {
      runbooks.add(Path.of(runbook).getFileName().toString());
      assertEquals(
          List.of(
              "## What users notice", "## How to be sure", "## What to do", "## What not to do"),
          Sources.read(Sources.root().resolve(runbook))
              .lines()
              .filter(line -> line.startsWith("## "))
              .toList(),
          runbook);
    }
    assertEquals(runbooks, names("ops/docs/runbooks"));
  }

  /**
   * {@code SHARDS ADD}, {@code raft.lease-drift}: at night nobody wants to look for another name.
   */
  @Test
  void runbooksNameCommandsAndSettingsThatExist() throws IOException {
    Pattern span = Pattern.compile("`(?:([A-Z]+) ([A-Z]{2,})[^`]*|([a-z]+(?:\\.[a-z-]+)+)[^`]*)`");
    Set<String> unknown = new TreeSet<>();
    int named = 0;
    for (String name : names("ops/docs/runbooks")) {
      String text = Sources.read(Sources.root().resolve("ops/docs/runbooks").resolve(name));
      for (Matcher found = span.matcher(text); found.find(); named++) {
        String setting = found.group(3);
        boolean known =
            setting == null
                ? isCommand(found.group(1), found.group(2))
                : NodeConfig.SCHEMA.find(setting) != null
                    || RouterConfig.SCHEMA.find(setting) != null;
        if (!known) {
          unknown.add(name + ": " + found.group());
        }
      }
    }
    assertEquals(Set.of(), unknown);
    assertTrue(named > 15, "only " + named + " are named: the pattern no longer fits the text");
  }

  private static boolean isCommand(String word, String second) {
    CommandSpec command = CommandTable.standard().find(word);
    return command != null
        && (!command.hasSubcommands() || CommandTable.standard().find(word + "|" + second) != null);
  }

  private static Set<String> names(String folder) throws IOException {
    try (Stream<Path> files = Files.list(Sources.root().resolve(folder))) {
      return files
          .map(file -> file.getFileName().toString())
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /**
   * When {@code -Dpontoon.docs.write=true} is given, the file is written anew in place of being
   * compared.
   */
  private static void assertSection(String file, String table) {
    Path path = Sources.root().resolve(file);
    String text = Sources.read(path);
    String mark =
        "<!-- made from the code: mvn verify -Dtest=DocsTest -Dpontoon.docs.write=true"
            + " -->\n\n";
    int at = text.indexOf(mark);
    assertTrue(at >= 0, file + " has lost its mark");
    assertFile(file, text.substring(0, at) + mark + table);
  }

  private static void assertFile(String file, String wanted) {
    Path path = Sources.root().resolve(file);
    if (Boolean.getBoolean("pontoon.docs.write")) {
      try {
        Files.writeString(path, wanted);
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
      return;
    }
    assertEquals(
        wanted,
        Sources.read(path),
        file
            + " is no longer what the code says; the head of ops/docs/metrics.md tells how to"
            + " write it anew");
  }

  private static Set<Path> documents() throws IOException {
    Set<Path> documents = new TreeSet<>();
    documents.add(Sources.root().resolve("README.md"));
    documents.add(Sources.root().resolve("ARCHITECTURE.md"));
    for (String module : Sources.MODULES) {
      Path docs = Sources.root().resolve(module).resolve("docs");
      if (Files.isDirectory(docs)) {
        try (Stream<Path> files = Files.walk(docs)) {
          files.filter(file -> file.toString().endsWith(".md")).forEach(documents::add);
        }
      }
    }
    return documents;
  }
}
