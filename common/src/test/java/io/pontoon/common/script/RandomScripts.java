package io.pontoon.common.script;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes scripts from {@code grammar.txt}, which explains its notation. */
final class RandomScripts {
  private static final Pattern SYMBOL = Pattern.compile("«([a-z0-9-]+)([*,]?)»");
  private static final int DEPTH_MAX = 9;
  private static final int REPEATS_MAX = 4;

  private final Map<String, List<String>> rules = new HashMap<>();

  RandomScripts() {
    List<String> alternatives = null;
    for (String line : Scripts.lines("grammar.txt")) {
      if (line.startsWith(" ")) {
        alternatives.addAll(List.of(line.substring(2).split(" ¦ ")));
      } else {
        alternatives = new ArrayList<>();
        rules.put(line, alternatives);
      }
    }
  }

  /** The script of this seed; it needs {@code prelude.lua} in front. */
  String script(long seed) {
    return expand("script", new SplittableRandom(seed), 0);
  }

  private String expand(String rule, SplittableRandom random, int depth) {
    List<String> alternatives = rules.get(rule);
    String chosen = alternatives.get(depth > DEPTH_MAX ? 0 : random.nextInt(alternatives.size()));
    return SYMBOL
        .matcher(chosen)
        .replaceAll(symbol -> {
          StringJoiner text = new StringJoiner(symbol.group(2).equals(",") ? ", " : "");
          int times = symbol.group(2).isEmpty() ? 1 : random.nextInt(REPEATS_MAX + 1);
          for (int i = 0; i < times; i++) {
            text.add(expand(symbol.group(1), random, depth + 1));
          }
          return Matcher.quoteReplacement(text.toString());
        });
  }
}
