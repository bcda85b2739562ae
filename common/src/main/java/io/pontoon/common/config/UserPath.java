package io.pontoon.common.config;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Paths as users write them. No shell expands {@code ~} in a file or after {@code --flag=}. */
@NullMarked
public final class UserPath {
  private UserPath() {}

  /**
   * Expands a leading {@code ~/}, unless the path exists as written: earlier releases stored data
   * in a directory named {@code ~}.
   */
  public static Path of(String text) {
    Path literal = Path.of(text);
    boolean expands = (text.equals("~") || text.startsWith("~/")) && !Files.exists(literal);
    return expands ? Path.of(home().toString(), text.substring(1)) : literal;
  }

  /** The user's home directory. */
  public static Path home() {
    String variable = System.getenv("HOME");
    return Path.of(
        variable == null || variable.isEmpty() ? System.getProperty("user.home") : variable);
  }
}
