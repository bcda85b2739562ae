package io.pontoon.common.command;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands of Redis's query engine that Pontoon lacks. */
@NullMarked
final class OmittedSearch {
  private OmittedSearch() {}

  /**
   * Describes what an omitted command is for, and what to use instead; null if the name is not that
   * of an omitted command.
   */
  static @Nullable String feature(String name) {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "FT.SYNADD" -> "numbered synonym groups of RediSearch 1; use FT.SYNUPDATE";
      case "FT.ADD", "FT.SAFEADD" -> "document insertion of RediSearch 1; use HSET";
      default -> null;
    };
  }
}
