package io.pontoon.tests.bench.cost;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Prepares a server for one case after another. Each fixture is built once, and then copied. */
@NullMarked
final class Stage {
  private static final String DUMP = "dump:@";
  private static final String ORIGINAL = ":original";

  /** A server or a store. Each character of a word or reply is one byte. */
  interface Server {
    /** Executes the commands in order, and throws if one fails. */
    void executeAll(List<List<String>> commands);

    String dump(String key);
  }

  private final Server server;
  private final int size;
  private final Set<String> built = new LinkedHashSet<>();
  private final Set<String> intact = new LinkedHashSet<>();

  Stage(Server server, int size) {
    this.server = server;
    this.size = size;
  }

  /** Returns a stage with the same input size that sends its commands to {@code other}. */
  Stage on(Server other) {
    return new Stage(other, size);
  }

  /** Creates the case's data, and returns the commands to measure. */
  List<List<String>> prepare(ExpensiveInput input) {
    if (input.needsOwnDatabase()) {
      flush();
    }
    input.fixtures().forEach(this::provide);
    execute(input.setup());
    List<List<String>> commands = Template.expand(input.measured(), size);
    for (List<String> command : commands) {
      command.replaceAll(word ->
          word.startsWith(DUMP) ? server.dump(Template.TAG + word.substring(DUMP.length())) : word);
    }
    return commands;
  }

  private void provide(String fixture) {
    String key = Template.TAG + fixture.substring(1);
    if (built.add(fixture)) {
      execute(ExpensiveInput.FIXTURES.getOrDefault(fixture, ""));
      server.executeAll(List.of(List.of("COPY", key, key + ORIGINAL)));
    } else if (!intact.contains(fixture)) {
      server.executeAll(List.of(List.of("COPY", key + ORIGINAL, key, "REPLACE")));
    }
    intact.add(fixture);
  }

  /** Removes what a case has left. {@code wrote} is true if its measured commands are writes. */
  void cleanUp(ExpensiveInput input, boolean wrote) {
    if (input.needsOwnDatabase()) {
      flush();
    } else if (wrote || !input.setup().isEmpty()) {
      input.fixtures().forEach(intact::remove);
      List<String> keys = new ArrayList<>(List.of("@k", "@d"));
      keys.addAll(input.toString().contains("@long") ? List.of("@long") : List.of());
      execute("DEL " + String.join(" ", keys) + " ; DEL other-slot");
    }
  }

  private void flush() {
    execute("FLUSHALL");
    built.clear();
    intact.clear();
  }

  private void execute(String template) {
    server.executeAll(Template.expand(template, size));
  }
}
