package io.pontoon.tests.bench.harness;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A named benchmark.
 *
 * @param options its options with their defaults, as in {@code keys=1000 rows=}; a comma separates
 *     the numbers of a list
 * @param method what it measures and how, for {@code --help}; the first line is for {@code --list}
 */
@NullMarked
public record Workload(String name, String options, String method, Body body) {
  public interface Body {
    void run(Run run) throws Exception;
  }

  public Map<String, String> defaults() {
    Map<String, String> defaults = new LinkedHashMap<>();
    for (String option : options.isEmpty() ? new String[0] : options.split(" ", -1)) {
      String[] parts = option.split("=", 2);
      defaults.put(parts[0], parts[1].replace(',', ' '));
    }
    return defaults;
  }

  public String summary() {
    return method.lines().findFirst().orElseThrow();
  }
}
