package io.pontoon.tests.bench.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Expands the notation of {@code expensive-inputs.txt} to commands, for one size. */
@NullMarked
final class Template {
  /** All keys have this tag, so that they are in one group. */
  static final String TAG = "{c}";

  private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");
  private static final Pattern REPEATED = Pattern.compile("\\{\\{([^|]*)\\|([0-9.]+r?)}}");
  private static final Pattern KEY = Pattern.compile("@[a-z-]+");
  private static final int LONG_KEY_FACTOR = 12;
  private static final int RANDOM_BOUND = 80;

  private final int size;
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<List<String>> commands = new ArrayList<>();
  private List<String> command = new ArrayList<>();

  private Template(int size) {
    this.size = size;
  }

  static List<List<String>> expand(String text, int size) {
    Template template = new Template(size);
    List<String> words = WORD.matcher(text).results().map(MatchResult::group).toList();
    int group = -1;
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (word.equals("<<")) {
        group = i + 1;
      } else if (word.startsWith(">>")) {
        template.repeat(words.subList(group, i), template.times(word.substring(2)));
        group = -1;
      } else if (group < 0) {
        template.add(template.word(word));
      }
    }
    template.add(";");
    return template.commands;
  }

  private int times(String factor) {
    double base = factor.endsWith("r") ? Math.sqrt(size) : size;
    return (int) Math.max(1, Math.round(base * Double.parseDouble(factor.replace("r", ""))));
  }

  private void repeat(List<String> words, int times) {
    List<String> expanded = words.stream().map(this::word).toList();
    for (int i = 1; i <= times; i++) {
      for (String word : expanded) {
        add(numbered(word, i));
      }
    }
  }

  private String numbered(String text, int number) {
    String result = text.indexOf('#') < 0 ? text : text.replace("#", Integer.toString(number));
    return result.indexOf('%') < 0
        ? result
        : result.replace("%", Integer.toString(random.nextInt(RANDOM_BOUND)));
  }

  private String word(String word) {
    if (word.equals("@long")) {
      return TAG + "k".repeat(LONG_KEY_FACTOR * size);
    }
    if (KEY.matcher(word).matches()) {
      return TAG + word.substring(1);
    }
    String text = word.startsWith("'") ? word.substring(1, word.length() - 1) : word;
    StringBuilder result = new StringBuilder();
    int end = 0;
    for (Matcher found = REPEATED.matcher(text); found.find(); end = found.end()) {
      String piece = found.group(1);
      int times = times(found.group(2));
      result.append(text, end, found.start());
      if (piece.isEmpty()) {
        result.append(times);
      } else if (piece.contains("#") || piece.contains("%")) {
        for (int i = 1; i <= times; i++) {
          result.append(numbered(piece, i));
        }
      } else {
        result.repeat(piece, times);
      }
    }
    return result.append(text, end, text.length()).toString().replace('`', '\'');
  }

  private void add(String word) {
    if (!word.equals(";")) {
      command.add(word);
    } else if (!command.isEmpty()) {
      commands.add(command);
      command = new ArrayList<>();
    }
  }
}
