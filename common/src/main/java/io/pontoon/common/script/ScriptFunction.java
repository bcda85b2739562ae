package io.pontoon.common.script;

import java.util.List;

/**
 * What can be called of a script.
 *
 * @param name empty for the body of an EVAL script
 * @param description null when it has none
 * @param flags Redis's words in Redis's order, each once
 * @param hasFlags false for an EVAL script without a shebang, for which Redis keeps its older rules
 */
public record ScriptFunction(
    String name, String description, List<String> flags, boolean hasFlags) {
  static final List<String> FLAGS =
      List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  public ScriptFunction {
    flags = FLAGS.stream().filter(flags::contains).toList();
  }
}
