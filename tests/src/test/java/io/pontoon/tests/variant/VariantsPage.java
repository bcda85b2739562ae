package io.pontoon.tests.variant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The report of which seeds caught each variant. */
final class VariantsPage {
  private static final int SEEN_MAX = 150;

  private static final String HEAD =
      """
      # Mutation variants

      Each row is one injected bug, the first seed that caught it, and the mean number of seeds
      over up to eight catches (`-Dvariants.catches`). See tests/README.md.
      """;

  private VariantsPage() {}

  /** Replaces the tables that have results, and keeps the others. */
  static void write(List<String> titles, Map<String, List<Hunt.Result>> results) {
    Path page = Build.root().resolve("tests/target/variants.md");
    try {
      String before = Files.exists(page) ? Files.readString(page) : "";
      StringBuilder text = new StringBuilder(HEAD);
      for (String title : titles) {
        int start = before.indexOf("\n## " + title + "\n");
        if (results.containsKey(title)) {
          append(text, title, results.get(title));
        } else if (start >= 0) {
          int end = before.indexOf("\n## ", start + 1);
          text.append(before, start, end < 0 ? before.length() : end);
        }
      }
      Files.writeString(page, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void append(StringBuilder text, String title, List<Hunt.Result> results) {
    text.append("\n## ").append(title).append("\n\n");
    text.append("| what is wrong | where | faults | caught at seed | mean | at most | seen as |\n");
    text.append("| --- | --- | --- | --- | --- | --- | --- |\n");
    for (Hunt.Result result : results) {
      Variant variant = result.variant();
      String source = variant.source();
      text.append("| ").append(variant.name());
      text.append(" | `").append(source, source.lastIndexOf('/') + 1, source.length()).append('`');
      text.append(" | ").append(faults(variant));
      text.append(" | ").append(result.seed());
      text.append(" | ").append(String.format(Locale.ROOT, "%.1f", result.mean()));
      text.append(" | ").append(variant.seeds());
      text.append(" | ").append(seen(result)).append(" |\n");
    }
  }

  private static String faults(Variant variant) {
    String faults = variant.faults().replace(",", ", ");
    return variant.seconds() == 0 ? faults : faults + "; " + variant.seconds() + " s";
  }

  private static String seen(Hunt.Result result) {
    String seen = result.seen().replace("|", "\\|");
    return seen.length() <= SEEN_MAX ? seen : seen.substring(0, SEEN_MAX) + "…";
  }
}
