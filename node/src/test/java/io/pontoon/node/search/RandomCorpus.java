package io.pontoon.node.search;

import io.pontoon.common.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates random documents and random queries in query dialect 2. Each query comes with a Java
 * predicate that tells which documents match.
 */
final class RandomCorpus {
  static final String SCHEMA =
      "SCHEMA $.title AS title TEXT NOSTEM WEIGHT 2 SORTABLE $.body AS body TEXT NOSTEM"
          + " $.tags AS tags TAG INDEXMISSING $.n AS n NUMERIC $.at AS at GEO"
          + " $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  /** A generated document. Its vector is (x, y), and the query vector {@code $q} is (0, 0). */
  record Document(
      String key,
      List<String> title,
      List<String> body,
      List<String> tags,
      List<Integer> numbers,
      int x,
      int y) {
    String json() {
      return "{\"title\":\"%s\",\"body\":\"%s\",%s\"n\":%s,\"at\":\"%d,%d\",\"v\":[%d,%d]}"
          .formatted(
              String.join(" ", title),
              String.join(", ", body),
              tags.isEmpty() ? "" : "\"tags\":[\"" + String.join("\",\"", tags) + "\"],",
              numbers.size() == 1 ? numbers.getFirst() : numbers,
              x,
              y,
              x,
              y);
    }

    int distance() {
      return x * x + y * y;
    }

    List<String> words(String field) {
      List<String> words = new ArrayList<>(field.equals("@body:") ? List.of() : title);
      words.addAll(field.equals("@title:") ? List.of() : body);
      return words;
    }
  }

  record Condition(String text, Predicate<Document> test) {}

  private final SplittableRandom random;
  private final int numberRange;

  RandomCorpus(SplittableRandom random, int numberRange) {
    this.random = random;
    this.numberRange = numberRange;
  }

  Document document(String key) {
    int numbers = random.nextInt(10) == 0 ? random.nextInt(4) : 1;
    return new Document(
        key,
        words(random.nextInt(4)),
        words(random.nextInt(9)),
        IntStream.range(0, random.nextInt(3)).mapToObj(_ -> tag()).toList(),
        IntStream.range(0, numbers).mapToObj(_ -> number()).toList(),
        random.nextInt(-20, 20),
        random.nextInt(-20, 20));
  }

  Condition condition(int depth) {
    if (depth == 0) {
      return random.nextBoolean() ? text() : structured();
    }
    Condition one = condition(depth - 1);
    Condition other = condition(random.nextInt(depth));
    String both = "((" + one.text + ")%s(" + other.text + "))";
    return switch (random.nextInt(6)) {
      case 0, 1 -> new Condition(join(both, " "), one.test.and(other.test));
      case 2, 3 -> new Condition(join(both, " | "), one.test.or(other.test));
      case 4 -> new Condition(join(both, " -"), one.test.and(other.test.negate()));
      default -> new Condition(join(both, " ~"), one.test);
    };
  }

  private static String join(String both, String operator) {
    return both.replace(")%s(", ")" + operator + "(");
  }

  private Condition text() {
    String field = List.of("", "@title:", "@body:").get(random.nextInt(3));
    String word = word();
    String other = word();
    return switch (random.nextInt(8)) {
      case 0 -> anyWord(field, word.substring(0, 2) + "*", w -> w.startsWith(word.substring(0, 2)));
      case 1 -> anyWord(field, "*" + word.substring(1), w -> w.endsWith(word.substring(1)));
      case 2 -> anyWord(field, "w'?" + word.charAt(1) + "*'", w -> w.charAt(1) == word.charAt(1));
      case 3 -> anyWord(field, "%" + word + "%", w -> differences(w, word) <= 1);
      case 4 ->
          new Condition(
              field + '"' + word + " " + other + '"',
              d ->
                  (!field.equals("@body:") && hasPhrase(d.title, word, other))
                      || (!field.equals("@title:") && hasPhrase(d.body, word, other)));
      case 5 -> near(word, other, random.nextInt(3), random.nextBoolean());
      default -> anyWord(field, word, word::equals);
    };
  }

  private Condition structured() {
    int low = number();
    int high = low + random.nextInt(random.nextBoolean() ? 4 : numberRange);
    String tag = tag();
    String other = tag();
    int x = random.nextInt(-20, 20);
    return switch (random.nextInt(9)) {
      case 0 -> anyNumber("@n:[" + low + " " + high + "]", n -> n >= low && n <= high);
      case 1 -> anyNumber("@n:[(" + low + " (" + high + "]", n -> n > low && n < high);
      case 2 -> anyNumber("@n>=" + low, n -> n >= low);
      case 3 -> new Condition("@n != " + low, d -> !d.numbers.contains(low));
      case 4 -> new Condition("ismissing(@tags)", d -> d.tags.isEmpty());
      // Neighbors on the equator's grid are 111 km away, and diagonal ones 157 km.
      case 5 ->
          new Condition("@at:[" + x + " 0 130 km]", d -> Math.abs(d.x - x) + Math.abs(d.y) < 2);
      case 6 -> new Condition("@v:[VECTOR_RANGE 100.5 $q]", d -> d.distance() <= 100);
      default ->
          new Condition(
              "@tags:{" + escape(tag) + " | \"" + other + "\"}",
              d -> d.tags.contains(tag) || d.tags.contains(other));
    };
  }

  private static Condition near(String one, String other, int slop, boolean inOrder) {
    return new Condition(
        "(%s %s)=>{$slop: %d; $inorder: %b}".formatted(one, other, slop, inOrder),
        d -> {
          List<String> words = d.words("");
          for (int i = 0; i < words.size(); i++) {
            for (int j = inOrder ? i + 1 : 0; j < words.size(); j++) {
              if (words.get(i).equals(one)
                  && words.get(j).equals(other)
                  && Math.abs(i - j) <= slop + 1) {
                return true;
              }
            }
          }
          return false;
        });
  }

  private static Condition anyWord(String field, String text, Predicate<String> test) {
    return new Condition(field + text, d -> d.words(field).stream().anyMatch(test));
  }

  private static Condition anyNumber(String text, Predicate<Integer> test) {
    return new Condition(text, d -> d.numbers.stream().anyMatch(test));
  }

  private static boolean hasPhrase(List<String> words, String first, String second) {
    return Collections.indexOfSubList(words, List.of(first, second)) >= 0;
  }

  /** For words of equal length, a Levenshtein distance of 1 is one different letter. */
  private static long differences(String one, String other) {
    return IntStream.range(0, one.length()).filter(i -> one.charAt(i) != other.charAt(i)).count();
  }

  private static String escape(String tag) {
    return tag.chars()
        .mapToObj(c -> (Tokenizer.isWordByte((char) c) ? "" : "\\") + (char) c)
        .collect(Collectors.joining());
  }

  private List<String> words(int count) {
    return IntStream.range(0, count).mapToObj(_ -> word()).toList();
  }

  private String word() {
    return "" + letter() + letter() + letter();
  }

  private char letter() {
    return "qxzk".charAt(random.nextInt(1 + random.nextInt(4)));
  }

  private String tag() {
    return "long-tag no." + random.nextInt(1 + random.nextInt(random.nextBoolean() ? 4 : 400));
  }

  private int number() {
    return random.nextInt(numberRange) - numberRange / 2;
  }
}
