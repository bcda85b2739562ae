package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The parts in {@code tests/long-parts.txt} cover all that {@code -Plong} adds to a build. */
final class LongPartsTest {
  private static final Path ROOT = Places.launcher().getParent().getParent();
  private static final String WHOLE = "whole";
  private static final Pattern LONG_TAG = Pattern.compile("@([a-z.]*\\.)?Tag\\(\"long\"\\)");

  /**
   * Matches the system properties that {@code -Plong} raises. A test that reads one of them covers
   * more cases in that profile.
   */
  private static final Pattern DEPTH =
      Pattern.compile(
          "getInteger\\(\"(variants\\.turns|sim\\.cluster\\.worlds|sim\\.raft\\.worlds)\"");

  /** For each part of {@code long-parts.txt}, by name, the words that define it. */
  private static final Map<String, List<String>> PARTS = new LinkedHashMap<>();

  private static final List<TestClass> CLASSES = new ArrayList<>();

  /** A test class; {@code path} is its source file without the suffix. */
  private record TestClass(String path, boolean hasLongTests, boolean searchesFurther) {
    boolean isSelectedBy(String word) {
      return path.endsWith(word.startsWith("*") ? word.substring(1) : "/" + word);
    }

    List<String> parts() {
      return PARTS.keySet().stream()
          .filter(part -> PARTS.get(part).stream().anyMatch(this::isSelectedBy))
          .toList();
    }
  }

  @BeforeAll
  static void readParts() throws IOException {
    List<String> words = new ArrayList<>();
    for (String line : Files.readAllLines(ROOT.resolve("tests/long-parts.txt"))) {
      if (line.matches("[a-z].*")) {
        words = new ArrayList<>();
        String name = line.substring(0, line.indexOf(':'));
        assertFalse(PARTS.containsKey(name), "two parts are named " + name);
        PARTS.put(name, words);
      } else if (line.startsWith(" ")) {
        words.addAll(List.of(line.strip().split(" +", -1)));
      }
    }
  }

  @BeforeAll
  static void readClasses() throws IOException {
    for (String module : List.of("common", "node", "router", "ops", "tests")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
        for (Path file : files.filter(f -> f.toString().endsWith(".java")).toList()) {
          String path = ROOT.relativize(file).toString().replaceFirst("\\.java$", "");
          String source = Files.readString(file);
          boolean further = path.endsWith("Properties") || DEPTH.matcher(source).find();
          CLASSES.add(new TestClass(path, LONG_TAG.matcher(source).find(), further));
        }
      }
    }
  }

  @Test
  void everyLongTestIsInExactlyOnePart() {
    assertTrue(CLASSES.stream().anyMatch(TestClass::hasLongTests));
    Map<String, List<String>> misplaced = new TreeMap<>();
    for (TestClass test : CLASSES) {
      if ((test.hasLongTests() || test.searchesFurther()) && test.parts().size() != turns(test)) {
        misplaced.put(test.path(), test.parts());
      }
    }
    assertEquals(Map.of(), misplaced, "list each of these in one part of tests/long-parts.txt");
  }

  /**
   * The number of shares into which a test's mutation variants are divided ({@code
   * -Dvariants.turns}). Each part of the long tests runs one share.
   */
  private static int turns(TestClass test) {
    String option = "-Dvariants.turns=";
    return test.parts().stream()
        .flatMap(part -> PARTS.get(part).stream())
        .filter(word -> word.startsWith(option))
        .mapToInt(word -> Integer.parseInt(word.substring(option.length())))
        .max()
        .orElse(1);
  }

  @Test
  void testsThatSearchFurtherRunWhole() {
    for (TestClass test : CLASSES.stream().filter(TestClass::searchesFurther).toList()) {
      for (String part : test.parts()) {
        assertTrue(PARTS.get(part).contains(WHOLE), test.path() + " needs a part with " + WHOLE);
      }
    }
  }

  @Test
  void everyListedClassHasTestsToRun() {
    PARTS.forEach((part, words) -> {
      boolean whole = words.contains(WHOLE);
      for (String word : words) {
        assertTrue(
            word.equals(WHOLE)
                || word.startsWith("-D")
                || CLASSES.stream()
                    .anyMatch(test -> test.isSelectedBy(word) && (whole || test.hasLongTests())),
            word + " selects no test of part " + part);
      }
    });
  }

  @Test
  void theIndexOfTestsNamesEveryPart() throws IOException {
    String index = Files.readString(ROOT.resolve("tests/README.md"));
    for (String part : PARTS.keySet()) {
      assertTrue(index.contains("| `" + part + "` |"), "tests/README.md lacks the part " + part);
    }
  }
}
