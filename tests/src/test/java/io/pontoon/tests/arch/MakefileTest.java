package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.cli.CommandTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each target of the Makefile is one valid command. */
final class MakefileTest {
  private final Map<String, String> commands =
      Pattern.compile("(?m)^([a-z-]+):\n\t(.+?)( \\$\\(ARGS\\))?$")
          .matcher(Sources.read(Sources.root().resolve("Makefile")))
          .results()
          .collect(Collectors.toMap(rule -> rule.group(1), rule -> rule.group(2)));

  @Test
  void everyTargetCallsMavenOrAScript() {
    String targets = "deps build run create-configs run-cluster stop-cluster test fmt lint clean";
    assertEquals(Set.of(targets.split(" ", -1)), commands.keySet());
    for (String command : commands.values()) {
      String program = command.split(" ", 2)[0];
      assertTrue(
          program.equals("mvn") || Files.isExecutable(Sources.root().resolve(program)), command);
      if (program.equals("ops/pontoon")) {
        CommandTree.parse(arguments(command));
      }
    }
  }

  @Test
  void createConfigsStartsNothing(@TempDir Path dir) {
    String command = commands.get("create-configs") + " --port 0 --dir " + dir;
    assertEquals(0, CommandTree.execute(arguments(command)));
    assertTrue(Files.exists(dir.resolve("node3/config.yaml")));
    assertTrue(Files.notExists(dir.resolve("node1/pid")));
  }

  private static String[] arguments(String command) {
    String[] words = command.split(" ", -1);
    return Arrays.copyOfRange(words, 1, words.length);
  }
}
