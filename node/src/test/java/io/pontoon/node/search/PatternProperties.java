package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.text.Tokenizer;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A pattern that is cut from a word of a document finds that word, in every language. */
class PatternProperties {
  /** Words whose indexed form differs from the written one, in case, script or width. */
  private static final List<String> WORDS =
      List.of(
          ("Bicycle STRAẞE Ångström ΟΔΥΣΣΕΥΣ İstanbul IŞIK МОСКВА ԵՐԵՎԱՆ ǅungla مكتبة पुस्तकालय"
                  + " 電腦 圖書館 音樂 图书馆 臺灣 ＡＢＣＤ ａｂｃ１２３ ｶﾀｶﾅ 도서관 Ⅻⅳ 𐐀𐐁𐐂")
              .split(" "));

  @Property(tries = 3)
  void aPatternFromAWordFindsIt(@ForAll long seed) {
    Random random = new Random(seed);
    for (Language language : Language.values()) {
      String schema = "LANGUAGE " + language + " STOPWORDS 0 SCHEMA t TEXT g TAG";
      try (IndexedGroups index = new IndexedGroups(1, schema)) {
        for (String word : WORDS) {
          String text = ByteStrings.encode(word);
          index.write("HSET", "a", "t", text, "g", text);
          for (String pattern : patterns(word, random)) {
            assertEquals("[1, a]", find(index, "@g:{" + pattern + "}", "NOCONTENT"), pattern);
          }
          for (String affix : patterns(word, random).subList(0, 3)) {
            assertEquals("[1, a]", find(index, "@t:" + affix, "NOCONTENT"), language + affix);
          }
          for (Tokenizer parts = new Tokenizer(text, language); parts.next(); ) {
            String written = ByteStrings.decode(text.substring(parts.start(), parts.end()));
            for (String pattern : patterns(written, random)) {
              checkMarked(index, pattern, written);
            }
            checkMarked(index, "%" + written + "x%", written);
            checkMarked(index, written, written);
          }
        }
      }
    }
  }

  private static void checkMarked(IndexedGroups index, String query, String word) {
    String reply = find(index, query, "VERBATIM HIGHLIGHT RETURN 1 t");
    assertTrue(
        reply.matches(".*<b>[^<]*" + word + "[^<]*</b>.*"),
        index.definition.language() + ": " + query + " gave " + reply);
  }

  /** A prefix, a suffix, an infix and a wildcard. Redis ignores an affix of one byte. */
  private static List<String> patterns(String word, Random random) {
    int[] letters = word.codePoints().toArray();
    int length = Math.min(letters.length, 2 + random.nextInt(letters.length));
    int from = random.nextInt(letters.length - length + 1);
    String head = new String(letters, 0, length);
    return List.of(
        head + "*",
        "*" + new String(letters, letters.length - length, length),
        "*" + new String(letters, from, length) + "*",
        "w'" + head + (length < letters.length ? "?*'" : "'"));
  }

  private static String find(IndexedGroups index, String query, String options) {
    return ByteStrings.decode(index.show(ByteStrings.encode(query), options + " DIALECT 2"));
  }

  @Example
  void everyPartOfAChineseSentenceFindsIt() {
    String text = "我們在臺北的圖書館用電腦聽音樂";
    try (IndexedGroups index = new IndexedGroups(2, "LANGUAGE chinese SCHEMA t TEXT")) {
      index.write("HSET", "a", "t", ByteStrings.encode(text));
      index.write("HSET", "b", "t", ByteStrings.encode("館長的圖書"));
      for (int from = 0; from < text.length(); from++) {
        for (int to = from + 1; to <= text.length(); to++) {
          String infix = "*" + text.substring(from, to) + "*";
          assertEquals("[1, a]", find(index, infix, "NOCONTENT INKEYS 1 a"), infix);
        }
      }
      assertEquals("[1, a]", find(index, "*書館", "NOCONTENT"));
      assertEquals("[1, a]", find(index, "圖書館*", "NOCONTENT"));
      assertEquals("[0]", find(index, "書館*", "NOCONTENT"));
    }
  }

  @Example
  void aPatternFindsDocumentsOfOtherLanguagesToo() {
    try (IndexedGroups index =
        new IndexedGroups(1, "LANGUAGE chinese LANGUAGE_FIELD l SCHEMA t TEXT")) {
      index.write("HSET", "a", "t", ByteStrings.encode("電腦"));
      index.write("HSET", "b", "t", ByteStrings.encode("電腦"), "l", "english");
      index.write("HSET", "c", "t", ByteStrings.encode("银行"));
      assertEquals("[2]", find(index, "電腦*", "LIMIT 0 0"));
      assertEquals("[0]", find(index, "w'電＊'", "LIMIT 0 0"));
    }
  }
}
