package io.pontoon.tests.bench.cost;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * One case of {@code expensive-inputs.txt}, which explains the notation.
 *
 * @param mark the sign before the case, or a space
 */
@NullMarked
record ExpensiveInput(char mark, String setup, String measured) {
  private static final List<String> LINES = lines();

  /** Only the commands of Redis's modules have a dot in their names. */
  private static final Pattern MODULE_COMMAND = Pattern.compile("\\b[A-Z]+\\.[A-Z]+\\b");

  static final List<ExpensiveInput> ALL =
      LINES.stream().filter(line -> !line.startsWith("@")).map(ExpensiveInput::parse).toList();

  /** The commands that create each fixture, by its name with the {@code @}. */
  static final Map<String, String> FIXTURES = readFixtures();

  private static List<String> lines() {
    try (InputStream in = ExpensiveInput.class.getResourceAsStream("expensive-inputs.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("//"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, String> readFixtures() {
    Map<String, String> fixtures = new LinkedHashMap<>();
    for (String line : LINES) {
      if (line.startsWith("@")) {
        fixtures.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
      }
    }
    return fixtures;
  }

  private static ExpensiveInput parse(String line) {
    char mark = "!=?".indexOf(line.charAt(0)) >= 0 ? line.charAt(0) : ' ';
    String[] parts = line.substring(mark == ' ' ? 0 : 2).split(" => ", 2);
    return new ExpensiveInput(mark, parts.length == 1 ? "" : parts[0], parts[parts.length - 1]);
  }

  boolean isConstant() {
    return mark == '=';
  }

  boolean needsCluster() {
    return mark == '?';
  }

  boolean runsOnClusterByDefault() {
    return mark == '!' || needsCluster();
  }

  /** Whether a Redis without modules lacks a command of this case or of its fixtures. */
  boolean needsModule() {
    return MODULE_COMMAND
        .matcher(this + " " + fixtures().stream().map(FIXTURES::get).toList())
        .find();
  }

  /** The fixtures that this case uses. */
  List<String> fixtures() {
    List<String> words = List.of((setup + " " + measured).split("[ :]"));
    return FIXTURES.keySet().stream().filter(words::contains).toList();
  }

  /**
   * Whether this case needs a database without fixtures. It does if it works on all keys, or if it
   * generates its own numbered keys.
   */
  boolean needsOwnDatabase() {
    return needsCluster() || !measured.contains("@");
  }

  @Override
  public String toString() {
    return setup.isEmpty() ? measured : setup + " => " + measured;
  }
}
