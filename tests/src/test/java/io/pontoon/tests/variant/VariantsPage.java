package io.pontoon.tests.variant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The page that tells of the variants, as the tests have seen them. */
final class VariantsPage {
  private static final int SEEN_MAX = 150;

  private static final String HEAD =
      """
      # What the simulations catch

      A check that has never failed proves nothing. So each of the variants below is the real code
      with one thing wrong in it: the test `VariantsTest` compiles one file of it anew, in memory,
      and runs a simulation with that, from seed 1 on, until it notices. It must notice within the
      number of seeds stated, and for a reason that fits the fault. That number is at least seven
      times the mean of what it takes: a seed draws other histories whenever the code changes, and
      so not one build in a thousand misses a fault by chance. All other code, and the simulation,
      is as it is; and with nothing wrong in it, it is not caught.

      `mvn verify` runs one in 24; the build's seed decides which. `-Plong` runs all.

      Where faults are named, only these may happen, for so many simulated seconds: what is wrong
      shows sooner than among all faults. Where none are, the simulation chooses.

      The test writes this page: `mvn verify -Dtest=VariantsTest -Dpontoon.docs.write=true`, or
      `-Dtest=VariantsTest#ofScriptsAreCaught` for one table. A mean is taken over up to eight catches
      (`-Dvariants.catches`).
      """;

  private VariantsPage() {}

  /** Replaces the tables that have results, and keeps the others. */
  static void write(List<String> titles, Map<String, List<Hunt.Result>> results) {
    Path page = Build.root().resolve("tests/docs/variants.md");
    try {
      String before = Files.readString(page);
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
