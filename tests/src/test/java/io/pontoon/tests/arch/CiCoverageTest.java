package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

/**
 * The builds of {@code .ci/run} together run every test exactly once, and every static check. The
 * selections are read from the script and from {@code pom.xml}. {@link LongPartsTest} covers the
 * long tests.
 */
final class CiCoverageTest {
  private static final String DEFAULT = "";
  private static final Set<String> NIGHTLY = Set.of("long", "kubernetes");
  private static final Pattern BUILD =
      Pattern.compile("(?m)^ *mvn -B -ntp verify(?: -P(\\w+))? 2>&1 \\|.*\\|\\| status=\\$\\?$");
  private static final Pattern PROPERTY = Pattern.compile("\\$\\{([^}]+)}");
  private static final Pattern TAG = Pattern.compile("@[a-z.]*(?:Arch)?Tag\\(\"(\\w+)\"\\)");
  private static final Pattern TEST =
      Pattern.compile("@(Test|ParameterizedTest|TestFactory|Property|ArchTest)\\b");
  private static final Pattern ABSTRACT = Pattern.compile("(?m)^(public )?(abstract|@interface) ");

  private static final List<Tests> TESTS = new ArrayList<>();
  private static Document pom;
  private static String script;

  /** The tests of one file that have the same tags. */
  private record Tests(Path file, Set<String> tags) {}

  /** One execution of Surefire. Empty {@code tags} select all tests. */
  private record Selection(List<String> classes, List<String> tags, List<String> excluded) {
    boolean runs(Tests tests) {
      return classes.stream()
              .anyMatch(glob ->
                  FileSystems.getDefault().getPathMatcher("glob:" + glob).matches(tests.file()))
          && (tags.isEmpty() || !Collections.disjoint(tags, tests.tags()))
          && Collections.disjoint(excluded, tests.tags());
    }
  }

  @BeforeAll
  static void read() throws Exception {
    pom =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(Sources.root().resolve("pom.xml").toFile());
    script = Sources.read(Sources.root().resolve(".ci/run"));
    readTests();
  }

  private static void readTests() throws IOException {
    for (Path file : Sources.java()) {
      String source = Sources.relative(file).contains("/src/test/") ? Sources.read(file) : "";
      if (!TEST.matcher(source).find() || ABSTRACT.matcher(source).find()) {
        continue;
      }
      Set<String> ofClass = new TreeSet<>();
      Set<String> ofMethods = new TreeSet<>();
      for (Matcher tag = TAG.matcher(source); tag.find(); ) {
        (source.charAt(tag.start() - 1) == '\n' ? ofClass : ofMethods).add(tag.group(1));
      }
      TESTS.add(new Tests(file, ofClass));
      for (String tag : ofMethods) {
        Set<String> both = new TreeSet<>(ofClass);
        both.add(tag);
        TESTS.add(new Tests(file, both));
      }
    }
  }

  @Test
  void ciRunsEveryTestOnce() {
    List<String> profiles =
        BUILD
            .matcher(script)
            .results()
            .map(m -> m.group(1) == null ? DEFAULT : m.group(1))
            .toList();
    assertEquals(DEFAULT, profiles.getFirst(), "CI begins with the README's command");
    assertEquals(Map.of(), notRunOnce(profiles));
  }

  @Test
  void theFullProfileRunsEveryTestOnce() {
    assertEquals(Map.of(), notRunOnce(List.of("full")));
    assertEquals("false", resolve("${lint.skip}", "full"));
  }

  @Test
  void aMissingOrRepeatedBuildIsNoticed() {
    assertTrue(notRunOnce(List.of(DEFAULT)).containsValue(0L));
    assertTrue(notRunOnce(List.of(DEFAULT, "full")).containsValue(2L));
  }

  @Test
  void ciRunsTheStaticChecksAndFailsWithThem() {
    for (String line :
        List.of(
            "PONTOON_LINT_ALL=1 .*ops/lint \\|\\| failed=1",
            ".*ops/format --check \\|\\| failed=1",
            "static_checks .* &",
            "wait \"\\$static\" \\|\\| status=1")) {
      assertTrue(script.lines().anyMatch(each -> each.strip().matches(line)), line);
    }
  }

  /**
   * The tests that the builds with these profiles do not run exactly once, with their number of
   * runs.
   */
  private static Map<String, Long> notRunOnce(List<String> profiles) {
    List<Selection> selections = profiles.stream().flatMap(CiCoverageTest::selections).toList();
    Map<String, Long> wrong = new TreeMap<>();
    for (Tests tests : TESTS) {
      long runs = selections.stream().filter(selection -> selection.runs(tests)).count();
      if (runs != 1 && Collections.disjoint(NIGHTLY, tests.tags())) {
        wrong.put(tests.file().getFileName() + " " + tests.tags(), runs);
      }
    }
    return wrong;
  }

  private static Stream<Selection> selections(String profile) {
    return Stream.of("default-test", "integration")
        .filter(id -> !setting(id, "skip", profile).equals(List.of("true")))
        .map(id ->
            new Selection(
                setting(id, "includes", profile),
                setting(id, "groups", profile),
                setting(id, "excludedGroups", profile)));
  }

  /**
   * The values of a comma-separated setting in one Surefire execution, or in the plugin's
   * configuration if the execution lacks the setting.
   */
  private static List<String> setting(String execution, String name, String profile) {
    String plugin = "//plugin[artifactId='maven-surefire-plugin']";
    String own = text(plugin + "//execution[id='" + execution + "']/configuration/" + name);
    String value = resolve(own.isEmpty() ? text(plugin + "/configuration/" + name) : own, profile);
    return value.isEmpty() ? List.of() : List.of(value.split(",", -1));
  }

  private static String resolve(String value, String profile) {
    return PROPERTY
        .matcher(value)
        .replaceAll(name -> {
          String own = text("//profile[id='" + profile + "']/properties/" + name.group(1));
          return resolve(
              own.isEmpty() ? text("/project/properties/" + name.group(1)) : own, profile);
        });
  }

  private static String text(String path) {
    try {
      return XPathFactory.newDefaultInstance().newXPath().evaluate(path, pom).strip();
    } catch (XPathExpressionException e) {
      throw new AssertionError(path, e);
    }
  }
}
