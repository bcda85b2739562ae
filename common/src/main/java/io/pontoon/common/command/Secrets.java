package io.pontoon.common.command;

import io.pontoon.common.command.option.ConfigOption;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Hides the passwords in a command that is shown, as the traits of its row say. */
@NullMarked
public final class Secrets {
  private static final String REDACTED = "(redacted)";

  private Secrets() {}

  /** Replaces the secrets among the words of a command, of which the first is its name. */
  public static void redact(CommandSpec spec, List<String> words) {
    if (spec.has(Trait.WRAPS_COMMAND)) {
      redactWrapped(words);
    }
    for (int i = words.size() - 1; i > 0; i--) {
      if (isSecret(spec, words, i)) {
        words.set(i, REDACTED);
      }
    }
  }

  /**
   * Looks for the inner command at every position, because wrappers can be nested or malformed. The
   * first command that has secrets decides for the remaining words.
   */
  private static void redactWrapped(List<String> words) {
    for (int i = 1; i < words.size(); i++) {
      List<String> rest = words.subList(i, words.size());
      CommandSpec inner = rowWithSecrets(rest);
      if (inner != null) {
        redact(inner, rest);
        return;
      }
    }
  }

  private static @Nullable CommandSpec rowWithSecrets(List<String> words) {
    byte[] name = words.getFirst().getBytes(StandardCharsets.ISO_8859_1);
    CommandSpec row = CommandTable.standard().find(name, 0, name.length);
    if (row != null && row.hasSubcommands() && words.size() > 1) {
      byte[] word = words.get(1).getBytes(StandardCharsets.ISO_8859_1);
      CommandSpec named = row.subcommand(word, 0, word.length);
      // A misspelt subcommand may have been meant as one with secrets.
      row =
          named != null
              ? named
              : row.subcommands().stream().filter(Secrets::hasSecrets).findFirst().orElse(null);
    }
    return row != null && hasSecrets(row) ? row : null;
  }

  /** Whether some arguments of this row itself are secret. */
  public static boolean hasSecrets(CommandSpec spec) {
    return spec.has(Trait.SECRET_ARGUMENTS)
        || spec.has(Trait.SECRET_RULES)
        || spec.has(Trait.SECRET_AUTH_OPTION)
        || spec.has(Trait.SECRET_SETTINGS);
  }

  private static boolean isSecret(CommandSpec spec, List<String> words, int i) {
    String before = words.get(i - 1);
    if (spec.has(Trait.SECRET_AUTH_OPTION)) {
      return before.equalsIgnoreCase("auth")
          || (i > 1 && words.get(i - 2).equalsIgnoreCase("auth"));
    }
    if (spec.has(Trait.SECRET_SETTINGS)) {
      ConfigOption option = ConfigOption.find(before);
      return option != null && option.scope() == ConfigOption.Scope.SECURITY;
    }
    return spec.has(Trait.SECRET_ARGUMENTS) || (spec.has(Trait.SECRET_RULES) && i > 1);
  }
}
