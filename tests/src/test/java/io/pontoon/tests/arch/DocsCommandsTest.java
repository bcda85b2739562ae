package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.ops.cli.CommandTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.ParameterException;

/**
 * The commands and names in the docs are valid. Nothing is executed here; the package {@code
 * manual} runs the examples on real clusters.
 */
class DocsCommandsTest {
  private static final boolean CODE = true;
  private static final boolean PROSE = false;

  /** A command's arguments: up to a comment, a pipe, a redirection or the next command. */
  private static final String ARGUMENTS = "(.+?)(?=\\s+(?:#|&&|\\||<|> )|;|$)";

  private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|'[^']*'|\\S+");

  @Test
  void pontoonCommandLinesParse() throws IOException {
    String program = "(?:^|\\$ |&& |-- )(?:\\S*/)?pontoon ";
    assertAllValid(CODE, program + ARGUMENTS, 15, DocsCommandsTest::parses);
    assertFalse(parses("cluster start --no-such-flag"));
  }

  @Test
  void redisCommandsHaveValidArguments() throws IOException {
    String prompt = "^(?:[\\w.:]+> |(?:\\$ )?redis-cli (?:-[hpan] \\S+ |--cacert \\S+ |-\\S+ )*)";
    assertAllValid(CODE, prompt + "(?=[A-Z])" + ARGUMENTS, 30, DocsCommandsTest::isAccepted);
    assertFalse(isAccepted("SHARDS ADD"));
    assertFalse(isAccepted("FAULT NONSENSE"));
  }

  @Test
  void settingsAndPackagesExist() throws IOException {
    Set<String> sections =
        NodeConfig.SCHEMA.settings().stream()
            .map(setting -> setting.name().replaceFirst("\\..*", ""))
            .collect(Collectors.toCollection(TreeSet::new));
    sections.addAll(List.of("router", "common", "ops", "tests"));
    assertAllValid(
        PROSE,
        "`((?:" + String.join("|", sections) + ")(?:\\.[a-z-]+)+)[`:=]",
        100,
        name ->
            NodeConfig.SCHEMA.find(name) != null
                || RouterConfig.SCHEMA.find(name) != null
                || isPackage(name));
  }

  private static boolean isPackage(String name) {
    Path module = Sources.root().resolve(name.substring(0, name.indexOf('.')));
    return Stream.of("main", "test")
        .map(set -> module.resolve("src/" + set + "/java/io/pontoon/" + name.replace('.', '/')))
        .anyMatch(Files::isDirectory);
  }

  @Test
  void metricsExist() throws IOException {
    String table = MetricTable.markdown();
    assertAllValid(
        PROSE,
        "`(pontoon_\\w+_\\w*[a-z])[`{]",
        20,
        name -> table.contains("`" + name.replaceFirst("_(bucket|sum|count)$", "")));
  }

  @Test
  void testClassesAndScriptsExist() throws IOException {
    Set<String> files =
        Sources.java().stream()
            .map(file -> file.getFileName().toString())
            .collect(Collectors.toSet());
    assertAllValid(
        PROSE, "\\b([A-Z]\\w+(?:Test|Variants))\\b", 20, name -> files.contains(name + ".java"));
    assertAllValid(
        PROSE,
        "`((?:ops|tests)/(?!target)[\\w./-]+)[` ]",
        10,
        path -> Files.exists(Sources.root().resolve(path)));
  }

  /**
   * Checks the first capture group of each match in the docs, and that there are at least {@code
   * atLeast} matches.
   */
  private static void assertAllValid(
      boolean code, String regex, int atLeast, Predicate<String> isValid) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    Set<String> invalid = new TreeSet<>();
    int found = 0;
    for (Path page : Pages.all()) {
      // These pages name chart values and INFO fields, which look like settings or metrics.
      if (!code && (page.endsWith("info.md") || page.getParent().endsWith("charts/pontoon"))) {
        continue;
      }
      for (String line : Pages.lines(page, code)) {
        for (Matcher match = pattern.matcher(line.strip()); match.find(); found++) {
          if (!isValid.test(match.group(1))) {
            invalid.add(Sources.relative(page) + ": " + match.group(1));
          }
        }
      }
    }
    assertEquals(Set.of(), invalid);
    assertTrue(found >= atLeast, "only " + found + " matches of " + regex);
  }

  private static boolean parses(String arguments) {
    try {
      CommandTree.parse(words(arguments).toArray(String[]::new));
      return true;
    } catch (ParameterException invalid) {
      return false;
    }
  }

  private static boolean isAccepted(String line) {
    // Routers remove the level from "GET key level" before they check the arity.
    String command = line.replaceFirst("^(GET \\S+) (STRONG|QUORUM|ALL|SESSION|ANY)$", "$1");
    List<String> words = words(command.toLowerCase(Locale.ROOT));
    CommandSpec row = CommandTable.standard().find(words.getFirst());
    if (row != null && row.hasSubcommands() && words.size() > 1) {
      row = CommandTable.standard().find(row.name() + "|" + words.get(1));
    }
    return row != null && row.accepts(words.size() - 1);
  }

  private static List<String> words(String line) {
    return WORD.matcher(line).results().map(MatchResult::group).toList();
  }
}
