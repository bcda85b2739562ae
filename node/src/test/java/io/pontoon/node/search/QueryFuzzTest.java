package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Explanation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Malformed queries, options and definitions get a reply or a short error, and never an exception.
 */
@Tag("integration")
class QueryFuzzTest {
  private static final int INPUTS = Integer.getInteger("hostile.inputs", 4000);
  private static final List<String> PIECES =
      List.of(
          ("( ) { } [ ] | - ~ * % \" ' \\ : ; => @ $ $q $w @n @tags @title @v @at w' 1e999 -inf (1"
               + " =>{$weight:1e308} ismissing KNN AS $weight $slop VECTOR_RANGE == != < > , . \0"
               + " \u00ff the km")
              .split(" "));
  private static final List<String> OPTIONS =
      List.of(
          ("LIMIT 0 1 2 -1 99999999999 SORTBY n v at tags DESC RETURN AS $.title $..* $[ HIGHLIGHT"
               + " SUMMARIZE FIELDS TAGS FRAGS LEN title WITHSCORES EXPLAINSCORE SLOP INORDER"
               + " INKEYS INFIELDS FILTER GEOFILTER NOCONTENT WITHSORTKEYS WITHPAYLOADS VERBATIM")
              .split(" "));

  private final SplittableRandom random = new SplittableRandom(Long.getLong("search.seed", 1));
  private final RandomCorpus corpus = new RandomCorpus(random, 40);

  @Test
  void damagedQueries() {
    int answered = 0;
    try (IndexedGroups groups = new IndexedGroups(2, "ON JSON " + RandomCorpus.SCHEMA)) {
      for (int i = 0; i < 30; i++) {
        groups.write("JSON.SET", "k" + i, "$", corpus.document("k" + i).json());
      }
      for (int i = 0; i < INPUTS; i++) {
        List<String> words = request();
        try {
          Explanation.of(words, groups.definition, 1);
          groups.isStrict = !groups.isStrict;
          groups.search(words);
          answered++;
        } catch (SearchException refused) {
          assertTrue(refused.reply().length() < 600, refused.reply());
        } catch (RuntimeException e) {
          throw new AssertionError(words.toString(), e);
        }
      }
    }
    assertTrue(answered > INPUTS / 20, "too few inputs reach the index: " + answered);
  }

  @Test
  void damagedDefinitions() {
    List<String> valid =
        List.of(
            ("i ON JSON PREFIX 1 p FILTER @n>1 STOPWORDS 1 x NOHL " + RandomCorpus.SCHEMA)
                .split(" "));
    for (int i = 0; i < INPUTS / 4; i++) {
      List<String> words = new ArrayList<>(valid);
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        words.remove(random.nextInt(words.size()));
        words.add(random.nextInt(words.size()), pick(random.nextBoolean() ? valid : OPTIONS));
      }
      try {
        IndexDefinition definition =
            IndexDefinition.parse(words.subList(0, random.nextInt(words.size() + 1)));
        assertEquals(definition.words(), IndexDefinition.parse(definition.words()).words());
        SearchIndex.check(definition);
      } catch (SearchException refused) {
        assertTrue(refused.reply().length() < 600, refused.reply());
      }
    }
  }

  @Test
  void hugeQueriesAreAnsweredOrRefused() {
    try (IndexedGroups groups = new IndexedGroups(1, "ON JSON " + RandomCorpus.SCHEMA)) {
      groups.write("JSON.SET", "k", "$", corpus.document("k").json());
      for (String piece :
          List.of(
              "(", "-", "~", "@title:", "x|", "xy* ", "\\'", "w", "'\\", "the ", "@n>1 ", "*", "1e",
              "|")) {
        for (String dialect : List.of("1", "2")) {
          String reply =
              groups.show(piece.repeat((1 << 20) / piece.length()), "DIALECT " + dialect);
          assertTrue(reply.startsWith("[") || reply.startsWith("Syntax error"), piece + reply);
        }
      }
      String deepest = "(x -".repeat(63) + "y" + ")".repeat(63);
      assertEquals("[0]", groups.show(deepest, "DIALECT 2 SLOP 1"));
    }
  }

  private List<String> request() {
    StringBuilder query = new StringBuilder(corpus.condition(random.nextInt(3)).text());
    if (random.nextInt(5) == 0) {
      query.append("=>[KNN 3 @v $q AS d]");
    }
    for (int changes = random.nextInt(3); changes > 0; changes--) {
      int at = random.nextInt(query.length() + 1);
      query.replace(at, at + random.nextInt(3), pick(PIECES));
    }
    List<String> words =
        new ArrayList<>(List.of(query.toString(), "DIALECT", "" + random.nextInt(1, 4)));
    words.addAll(List.of("PARAMS", "4", "q", IndexedGroups.blob(0, 1), "w", pick(PIECES)));
    for (int options = random.nextBoolean() ? 0 : random.nextInt(5); options > 0; options--) {
      words.add(pick(OPTIONS));
    }
    return words;
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
