package io.pontoon.tests.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates random texts from rules. Each line names a placeholder and its choices, separated by "
 * ; ".
 */
final class Grammar {
  private static final Pattern PLACEHOLDER = Pattern.compile("<([a-z]+)>");

  private final Map<String, List<String>> choices = new TreeMap<>();
  private final SplittableRandom random;
  private final UnaryOperator<String> others;

  /** {@code others} gives the texts for the placeholders that have no rule. */
  Grammar(String rules, SplittableRandom random, UnaryOperator<String> others) {
    this.random = random;
    this.others = others;
    rules
        .lines()
        .map(line -> line.split(": ", 2))
        .forEach(rule ->
            choices
                .computeIfAbsent(rule[0], _ -> new ArrayList<>())
                .addAll(List.of(rule[1].split(" ; ", -1))));
  }

  String expand(String name) {
    List<String> own = choices.get(name);
    return own == null
        ? others.apply(name)
        : PLACEHOLDER
            .matcher(own.get(random.nextInt(own.size())))
            .replaceAll(found -> Matcher.quoteReplacement(expand(found.group(1))));
  }
}
