package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.ByteStrings;
import org.junit.jupiter.api.Test;

/** Less common queries whose replies programs written for Redis rely on. */
class RedisRepliesTest {
  @Test
  void optionalAndWeightedTagsRankWithoutText() {
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA g TAG")) {
      index.write("HSET", "a", "g", "plain");
      index.write("HSET", "b", "g", "best");
      assertEquals("[2, b, a]", index.show("~@g:{best}", "NOCONTENT"));
      assertEquals(
          "[2, b, a]", index.show("@g:{plain} | @g:{best}=>{$weight:5}", "NOCONTENT DIALECT 2"));
      assertEquals("[2, a, b]", index.show("*", "NOCONTENT FORMAT STRING"));
    }
  }

  @Test
  void theWeightOfKnnScalesTheScore() {
    String schema = "SCHEMA t TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
    try (IndexedGroups index = new IndexedGroups(3, schema)) {
      index.write("HSET", "a", "t", "red", "v", "1234");
      assertEquals(
          "[1, a, 6]",
          index.show(
              "red=>{$weight:2}=>[KNN 1 @v $q]=>{$weight:3}",
              "PARAMS 2 q 1234 DIALECT 2 VERBATIM NOCONTENT WITHSCORES SCORER DISMAX"));
    }
  }

  @Test
  void anEmptyWordNeedsIndexEmptyOnlyInTheFieldsThatItNames() {
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA t TEXT u TEXT INDEXEMPTY")) {
      index.write("HSET", "a", "t", "", "u", "");
      assertTrue(index.show("@t:''", "DIALECT 2").startsWith("Use `INDEXEMPTY`"));
      assertEquals("[1, a]", index.show("@t|u:''", "NOCONTENT DIALECT 2"));
    }
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA t TEXT")) {
      assertEquals("[0]", index.show("''", "DIALECT 2"));
    }
  }

  @Test
  void theElementsOfAnArrayAreAHundredPositionsApart() {
    try (IndexedGroups index = new IndexedGroups(3, "ON JSON SCHEMA $.t AS t TEXT")) {
      index.write("JSON.SET", "a", "$", "{\"t\":[\"red\",\"apple\"]}");
      assertEquals("[0]", index.show("red apple", "NOCONTENT SLOP 98"));
      assertEquals("[1, a]", index.show("red apple", "NOCONTENT SLOP 99"));
    }
  }

  @Test
  void returnCanNameTheKey() {
    try (IndexedGroups index = new IndexedGroups(3, "ON JSON SCHEMA $.n AS n NUMERIC")) {
      index.write("JSON.SET", "a", "$", "{\"n\":1}");
      assertEquals("[1, a, [n, 1, id, a]]", index.show("*", "RETURN 4 n __key AS id"));
    }
  }

  @Test
  void aSummaryKeepsCharactersWhole() {
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA t TEXT")) {
      index.write("HSET", "a", "t", ByteStrings.encode("é数据库数据库"));
      assertEquals(
          ByteStrings.encode("[1, a, [t, é数]]"), index.show("*", "SUMMARIZE LEN 1 FRAGS 1"));
    }
  }

  @Test
  void scoresAreExplainedByTheirFormulas() {
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA t TEXT WEIGHT 10")) {
      index.write("HSET", "a", "t", "hello world");
      String options = "NOCONTENT WITHSCORES EXPLAINSCORE SCORER ";
      String term = "(TFIDF 10.00 = Weight 1.00 * TF 10 * IDF 1.00)";
      assertEquals(
          "[1, a, [2, [Final TFIDF : words TFIDF 20.00 * document score 1.00 / norm 10 / slop 1,"
              + " [[(Weight 1.00 * total children TFIDF 20.00), [%s, %s]]]]]]"
                  .formatted(term, term),
          index.show("hello world", options + "TFIDF"));
      assertEquals(
          "[1, a, [1, Document's score is 1.00]]", index.show("hello", options + "DOCSCORE"));
      String standard = index.show("hello -bye", options + "BM25STD");
      assertTrue(
          standard.endsWith(
              "[Final BM25 : words BM25 0.57 * document score 1.00, [[(Weight 1.00 * children BM25"
                  + " 0.57), [hello: (0.57 = Weight 1.00 * IDF 0.29 * (F 10.00 * (k1 1.2 + 1)) / (F"
                  + " 10.00 + k1 1.2 * (1 - b 0.75 + b 0.75 * Doc Len 20 / Average Doc Len"
                  + " 20.00))), Irrelevant token -> score is 0]]]]]]"),
          standard);
    }
  }

  @Test
  void neighborsWithEqualScoresComeNearestFirst() {
    String schema = "SCHEMA t TEXT v VECTOR FLAT 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2";
    try (IndexedGroups index = new IndexedGroups(3, schema)) {
      index.write("HSET", "a", "t", "red hat", "v", "5");
      index.write("HSET", "b", "t", "red cap", "v", "2");
      index.write("HSET", "c", "t", "red red", "v", "9");
      assertEquals(
          "[3, c, b, a]", index.show("red=>[KNN 3 @v $q]", "PARAMS 2 q 1 DIALECT 2 NOCONTENT"));
    }
  }
}
