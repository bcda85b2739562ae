package io.pontoon.tests.release;

import io.pontoon.ops.shell.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the conversations that cannot be drawn from the command table, such as queries and scripts.
 * The head of {@code conversations.txt} describes its format.
 */
final class ScriptedConversations {
  private final Map<String, List<String>> variables = new LinkedHashMap<>();

  private ScriptedConversations() {}

  static List<Conversation> read(Path file) throws IOException {
    ScriptedConversations script = new ScriptedConversations();
    List<Conversation> all = new ArrayList<>();
    for (String block :
        Files.readString(file).replaceAll("(?m)^#.*\n", "").strip().split("\n\n+", -1)) {
      List<String> lines = block.lines().toList();
      String head = lines.getFirst();
      if (head.startsWith("let ")) {
        script.variables.put(head.substring(4), lines.subList(1, lines.size()));
      } else {
        script.expand(head, block).forEach(text -> all.add(script.conversation(text)));
      }
    }
    return all;
  }

  private Conversation conversation(String block) {
    List<List<String>> commands =
        block
            .lines()
            .skip(1)
            .flatMap(line -> expand(line, line).stream())
            .flatMap(line -> List.of(line.split(" ;; ", -1)).stream())
            .map(Words::split)
            .toList();
    return new Conversation(
        block.lines().findFirst().orElseThrow().replaceAll("[^ -~]", "?"), commands);
  }

  /**
   * Returns the text for each combination of the values of the variables that {@code head} names.
   */
  private List<String> expand(String head, String text) {
    List<String> texts = List.of(text);
    for (Map.Entry<String, List<String>> variable : variables.entrySet()) {
      if (head.contains(variable.getKey())) {
        texts =
            texts.stream()
                .flatMap(each ->
                    variable.getValue().stream()
                        .map(value -> each.replace(variable.getKey(), value)))
                .toList();
      }
    }
    return texts;
  }
}
