package io.pontoon.tests.arch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The project's Markdown pages. */
final class Pages {
  private Pages() {}

  /** The top-level pages, the indexes, the chart's page, the manual and the runbooks. */
  static List<Path> all() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (String folder :
        List.of("", "ops", "tests", "charts/pontoon", "ops/docs", "ops/docs/runbooks")) {
      try (Stream<Path> files = Files.list(Sources.root().resolve(folder))) {
        files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
      }
    }
    return pages;
  }

  /** The anchors that GitHub derives from the page's headings. */
  static Set<String> anchors(Path page) {
    return lines(page, false).stream()
        .filter(line -> line.startsWith("#"))
        .map(line -> line.replaceFirst("#+ *", "").toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .collect(Collectors.toSet());
  }

  /** The lines inside code blocks, or those outside. */
  static List<String> lines(Path page, boolean code) {
    List<String> lines = new ArrayList<>();
    boolean inside = false;
    for (String line : Sources.read(page).replace("\\\n", " ").lines().toList()) {
      if (line.strip().startsWith("```")) {
        inside = !inside;
      } else if (inside == code) {
        lines.add(line);
      }
    }
    return lines;
  }
}
