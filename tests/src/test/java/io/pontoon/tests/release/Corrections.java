package io.pontoon.tests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The table {@code corrections.txt}, which lists every accepted difference from a release. */
final class Corrections {
  private static final Set<String> FIELDS =
      Set.of("reason", "releases", "from", "command", "was", "now");

  /** One accepted difference. {@code from} is the lowest cluster version at which it occurs. */
  record Entry(
      String reason, List<String> releases, int from, Pattern command, Pattern was, Pattern now) {
    boolean explains(Difference difference) {
      return command.matcher(difference.command()).lookingAt()
          && was.matcher(difference.was()).lookingAt()
          && now.matcher(difference.now()).lookingAt();
    }
  }

  private Corrections() {}

  static List<Entry> read() throws Exception {
    String table =
        Files.readString(Path.of(Corrections.class.getResource("/corrections.txt").toURI()));
    List<Entry> entries = new ArrayList<>();
    for (String block : table.replaceAll("(?m)^#.*\n", "").strip().split("\n\n+", -1)) {
      Map<String, String> fields = new TreeMap<>();
      block
          .lines()
          .map(line -> line.split(": +", 2))
          .forEach(field -> fields.put(field[0], field[1]));
      assertTrue(FIELDS.containsAll(fields.keySet()), block);
      assertTrue(fields.keySet().containsAll(List.of("reason", "releases", "command")), block);
      entries.add(
          new Entry(
              fields.get("reason"),
              List.of(fields.get("releases").split(" ", -1)),
              Integer.parseInt(fields.getOrDefault("from", "0")),
              Pattern.compile(fields.get("command"), Pattern.CASE_INSENSITIVE | Pattern.DOTALL),
              Pattern.compile(fields.getOrDefault("was", ""), Pattern.DOTALL),
              Pattern.compile(fields.getOrDefault("now", ""), Pattern.DOTALL)));
    }
    return entries;
  }

  /**
   * Fails for a difference that is not listed, and for an entry whose difference does not occur.
   */
  static void check(
      List<Entry> table, String release, int clusterVersion, List<Difference> differences) {
    List<Entry> entries =
        table.stream()
            .filter(each -> each.releases.contains(release) && each.from <= clusterVersion)
            .toList();
    String where = "release " + release + " at cluster version " + clusterVersion;
    List<Difference> unlisted =
        differences.stream()
            .filter(each -> entries.stream().noneMatch(entry -> entry.explains(each)))
            .toList();
    assertTrue(
        unlisted.isEmpty(),
        () ->
            "%d replies differ from %s. Fix the code, or list a corrected wrong result in corrections.txt: %s"
                .formatted(unlisted.size(), where, unlisted.stream().limit(20).toList()));
    assertEquals(
        List.of(),
        entries.stream()
            .filter(entry -> differences.stream().noneMatch(entry::explains))
            .map(Entry::reason)
            .toList(),
        "corrections.txt lists differences that do not occur for " + where);
  }
}
