package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.MirrorConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.ops.monitoring.GrafanaFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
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

  private static final Pattern LINK =
      Pattern.compile("(?:\\]\\(|src=\")([^)#\"]*)(?:#([^)]*))?[)\"]");

  /** A reference that is read only during an upgrade. */
  private static final String OLD_VERSIONS = "versions.md";

  private static final String GENERATED =
      "<!-- made from the code: mvn verify -Dtest=DocsTest -Dpontoon.docs.write=true -->\n\n";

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
  void linksAndTheirAnchorsExist() throws IOException {
    Set<String> broken = new TreeSet<>();
    int links = 0;
    for (Path page : Pages.all()) {
      for (Matcher link = LINK.matcher(Sources.read(page)); link.find(); links++) {
        if (!link.group(1).contains("://") && !exists(page, link.group(1), link.group(2))) {
          broken.add(Sources.relative(page) + ": " + link.group());
        }
      }
    }
    assertEquals(Set.of(), broken);
    assertTrue(links > 200, "only " + links + " links: the pattern no longer fits the text");
  }

  private static boolean exists(Path page, String path, String anchor) {
    Path target = path.isEmpty() ? page : page.resolveSibling(path);
    return Files.exists(target) && (anchor == null || Pages.anchors(target).contains(anchor));
  }

  @Test
  void theReadmeLinksEveryPageOfTheManual() throws IOException {
    String readme = Sources.read(Sources.root().resolve("README.md"));
    assertEquals(
        List.of(),
        names("ops/docs").stream()
            .filter(name -> name.endsWith(".md") && !readme.contains("(ops/docs/" + name + ")"))
            .toList());
  }

  /** A manual that nobody can read to the end hides its important pages. Cut topics to fit. */
  @Test
  void theWrittenPagesStayShort() throws IOException {
    int words =
        names("ops/docs").stream()
            .filter(name -> name.endsWith(".md") && !name.equals(OLD_VERSIONS))
            .map(name -> read("ops/docs/" + name))
            .filter(text -> !text.contains(GENERATED))
            .mapToInt(DocsTest::words)
            .sum();
    assertTrue(words <= 42_000, "the written pages of the manual have " + words + " words");
    int map = words(read("ARCHITECTURE.md"));
    assertTrue(map <= 2_000, "ARCHITECTURE.md has " + map + " words");
  }

  /** Counts as {@code wc -w} does. */
  private static int words(String text) {
    return text.strip().split("\\s+", -1).length;
  }

  private static String read(String file) {
    return Sources.read(Sources.root().resolve(file));
  }

  @Test
  void theTestcontainersRecipeIsTheCodeThatIsTested() {
    String recipe = read("ops/docs/testcontainers.md").split("```(java\n)?", -1)[1];
    String test =
        read("tests/src/test/java/io/pontoon/tests/container/TestcontainersRecipeTest.java");
    assertTrue(recipe.contains("@Test") && test.contains(recipe.replaceAll("(?m)^.", "  $0")));
  }

  @Test
  void oneCommandMeasuresEverySectionOfThePerformancePage() {
    Set<String> sections =
        read("ops/docs/performance.md")
            .lines()
            .filter(line -> line.startsWith("## "))
            .map(line -> line.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-'))
            .collect(Collectors.toCollection(TreeSet::new));
    String script = read("ops/bench/manual.sh");
    String listed = script.replaceFirst("(?s).*\\nsections=\\(([^)]*)\\).*", "$1");
    assertEquals(sections, new TreeSet<>(List.of(listed.split("\\s+", -1))));
    sections.removeIf(section -> script.contains("\n    " + section + ")"));
    assertEquals(Set.of(), sections, "these sections have no command");
  }

  @Test
  void theIndexOfOpsNamesEverything() throws IOException {
    String index = read("ops/README.md");
    Set<String> unnamed = names("ops");
    unnamed.removeAll(List.of("README.md", "pom.xml", "target"));
    unnamed.removeIf(name -> name.startsWith(".") || index.contains("`" + name + "`"));
    assertEquals(Set.of(), unnamed, "add these to ops/README.md");
  }

  @Test
  void pagesNamedInSourcesExist() throws IOException {
    Pattern page = Pattern.compile("[a-z]+/docs/[\\w/-]+\\.md");
    Set<String> missing = new TreeSet<>();
    for (Path file : Sources.java()) {
      Sources.read(file)
          .lines()
          .filter(line -> line.contains("/docs/"))
          .flatMap(line -> page.matcher(line).results())
          .filter(found -> !Files.exists(Sources.root().resolve(found.group())))
          .forEach(found -> missing.add(Sources.relative(file) + ": " + found.group()));
    }
    assertEquals(Set.of(), missing);
  }

  @Test
  void theCommandReferenceIsThatOfTheTable() {
    assertSection("ops/docs/commands.md", CommandReference.markdown(CommandTable.standard()));
  }

  @Test
  void settingsAndMetricsAreThoseOfTheTables() {
    String all =
        SettingReference.markdown(
            NodeConfig.SCHEMA, RouterConfig.SCHEMA, ArchiveConfig.SCHEMA, MirrorConfig.SCHEMA);
    List<String> sections = List.of(all.split("\n(?=## )"));
    String ofNode = sections.get(0) + sections.get(1);
    String ofRouter = sections.get(0) + sections.get(2);
    NodeConfig.SCHEMA
        .settings()
        .forEach(each -> assertTrue(ofNode.contains("| `" + each.name() + "` |"), each.name()));
    RouterConfig.SCHEMA
        .settings()
        .forEach(each -> assertTrue(ofRouter.contains("| `" + each.name() + "` |"), each.name()));
    SettingReference.BASIC.forEach(name -> assertTrue(all.contains("| `" + name + "` |"), name));
    assertSection("ops/docs/settings.md", all);
    assertSection("ops/docs/metrics.md", MetricTable.markdown());
  }

  @Test
  void alertsAndDashboardsAreThoseOfTheMetrics() throws IOException {
    // Helm reads no file outside of the chart.
    for (String file : List.of("ops/prometheus/alerts.yaml", "charts/pontoon/files/alerts.yaml")) {
      assertFile(file, AlertRules.yaml(1));
    }
    for (String folder : List.of("ops/grafana", "charts/pontoon/files/dashboards")) {
      GrafanaFiles.json(Sources.root())
          .forEach((name, text) -> assertFile(folder + "/" + name, text));
      assertEquals(GrafanaFiles.json(Sources.root()).keySet(), names(folder));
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
                    || RouterConfig.SCHEMA.find(setting) != null
                    || ArchiveConfig.SCHEMA.find(setting) != null
                    || MirrorConfig.SCHEMA.find(setting) != null;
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
    int at = text.indexOf(GENERATED);
    assertTrue(at >= 0, file + " has lost its mark");
    assertFile(file, text.substring(0, at) + GENERATED + table);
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
        file + " is out of date; run mvn verify -Dtest=DocsTest -Dpontoon.docs.write=true");
  }
}
