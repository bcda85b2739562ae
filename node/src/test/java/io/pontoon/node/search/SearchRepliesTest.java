package io.pontoon.node.search;

import static io.pontoon.node.search.IndexedGroups.blob;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.result.TagValues;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the replies of FT.SEARCH for each kind of field and option, with the keys in three groups.
 */
class SearchRepliesTest {
  private static final String VECTOR = " VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

  private IndexedGroups index;

  @AfterEach
  void close() {
    index.close();
  }

  @Test
  void wordsAreStemmedAndStopWordsSkipped() {
    create("SCHEMA t TEXT raw TEXT NOSTEM name TEXT PHONETIC dm:en");
    index.write("HSET", "a", "t", "The cats were running", "name", "Jon");
    index.write("HSET", "b", "t", "a cat runs in\nthe dark", "name", "John");
    index.write("HSET", "c", "raw", "running foo\\-bar " + ByteStrings.encode("ÉCOLE"));
    assertKeys("[2, a, b]", "run cat");
    assertKeys("[1, b]", "cat", "VERBATIM");
    assertKeys("[1, b]", "\"runs in the dark\"");
    assertKeys("[0]", "@raw:run");
    assertKeys("[1, c]", "foo\\-bar " + ByteStrings.encode("école"));
    assertKeys("[0]", "the");
    assertKeys("[2, a, b]", "@name:jon");
    assertKeys("[1, a]", "@name:(jon=>{$phonetic: false})");
    assertKeys("[1, c]", "running", "INFIELDS 1 raw");
    assertKeys("[1, b]", "cat", "INKEYS 2 b c");
    assertKeys("[1, b]", "dark cat", "SLOP 1");
    assertKeys("[0]", "dark cat", "SLOP 1 INORDER");
  }

  @Test
  void aRememberedStemEndsWithItsWord() {
    index = new IndexedGroups(1, "SCHEMA t TEXT");
    index.write("HSET", "a", "t", "walking talking");
    index.write("HSET", "a", "t", "talking");
    index.write("HSET", "b", "t", "jumping talking");
    index.write("HSET", "c", "t", "jumping");
    index.write("DEL", "a");
    assertKeys("[0]", "walked");
    assertKeys("[1, b]", "talked");
    assertKeys("[2, b, c]", "jumped");
  }

  @Test
  void circlesReachAcrossTheDateLineAndThePole() {
    create("SCHEMA g GEO");
    index.write("HSET", "a", "g", "179.9,0");
    index.write("HSET", "b", "g", "-170,85");
    assertKeys("[1, a]", "@g:[-179.9 0 23 km]");
    assertKeys("[0]", "@g:[-179.9 0 22 km]");
    assertKeys("[1, b]", "@g:[10 85 1120 km]");
    assertKeys("[2, a, b]", "@g:[0 0 30000 km]");
  }

  @Test
  void eachDocumentMayHaveItsLanguageAndScore() {
    create("LANGUAGE_FIELD lang SCORE_FIELD rank FILTER @n>1 SCHEMA t TEXT n NUMERIC");
    index.write("HSET", "a", "t", "kindern", "lang", "german", "n", "2", "rank", "0.25");
    index.write("HSET", "b", "t", "kindern", "n", "3");
    index.write("HSET", "c", "t", "kind", "n", "1");
    assertKeys("[1, a]", "kinder", "LANGUAGE german");
    assertEquals("[2, b, 1, a, 0.25]", index.show("*", "WITHSCORES NOCONTENT SCORER DOCSCORE"));
  }

  @Test
  void dialectOneBindsSignsAndFieldsToMore() {
    create("SCHEMA t TEXT u TEXT");
    index.write("HSET", "a", "t", "red", "u", "apple");
    index.write("HSET", "b", "t", "green apple");
    assertKeys("[1, b]", "-red apple", "DIALECT 2");
    assertKeys("[2, a, b]", "-red green");
    assertKeys("[0]", "@t:red apple");
    assertKeys("[1, a]", "@t:red apple", "DIALECT 2");
    assertKeys("[0]", "@unknown:{red}");
    assertEquals("Unknown field at offset 0 near unknown", index.show("@unknown:red", "DIALECT 2"));
  }

  @Test
  void tagsAreSplitTrimmedAndFolded() {
    create("SCHEMA t TAG INDEXEMPTY INDEXMISSING exact TAG SEPARATOR ; CASESENSITIVE");
    index.write("HSET", "a", "t", "New York , a@b.c", "exact", "One,Two;three");
    index.write("HSET", "b", "t", "");
    index.write("HSET", "c", "other", "1");
    assertKeys("[1, a]", "@t:{ new YORK }");
    assertKeys("[1, a]", "@t:{a\\@b\\.c}");
    assertKeys("[1, a]", "@t:{$mail}", "DIALECT 2 PARAMS 2 mail A@b.c");
    assertKeys("[1, a]", "@t:{*\\ yo*}");
    assertKeys("[1, a]", "@exact:{\"One,Two\"}", "DIALECT 2");
    assertKeys("[0]", "@exact:{THREE}");
    assertKeys("[1, b]", "@t:{\"\"}", "DIALECT 2");
    assertKeys("[1, c]", "ismissing(@t)", "DIALECT 2");
    TagValues values = new TagValues(1000);
    for (IndexedGroups.Group group : index.groups) {
      values.accept(index.run(group.index.tagValues(index.definition.field("t"), group.scope())));
    }
    RespWriter out = new RespWriter(16);
    index.finish(() -> values.reply(out));
    assertEquals(List.of("", "a@b.c", "new york"), IndexedGroups.parse(out));
  }

  @Test
  void scoresFollowTheFormulas() {
    create("SCHEMA title TEXT WEIGHT 10 body TEXT");
    index.write("HSET", "a", "title", "hello world", "body", "lorem ist ipsum");
    index.write("HSET", "b", "title", "hello space world", "body", "lorem ist ipsum lorem lorem");
    double idf = Math.log(1 + 0.5 / 2.5);
    assertScore(2 * idf * 10 * 2.2 / (10 + 1.2 * (0.25 + 0.75 * 23 / 29)), "BM25STD", "a");
    assertScore(2 * 10 / (10 + 1.2 * (0.5 + 0.5 * 29)) / 2, "BM25", "b");
    assertScore(2, "TFIDF", "a");
    assertScore(1, "TFIDF", "b");
    assertScore(20.0 / 23, "TFIDF.DOCNORM", "a");
    assertScore(20, "DISMAX", "b");
    assertEquals(
        "[1, b, [10, DISMAX 10.00 = Weight 1.00 * Frequency 10]]",
        index.show("space", "VERBATIM NOCONTENT WITHSCORES EXPLAINSCORE SCORER DISMAX"));
  }

  @Test
  void jsonRowsHaveTheDistanceTheSortFieldAndTheDocument() {
    create("ON JSON SCHEMA $.n AS n NUMERIC $.ok AS ok TAG $.v AS v" + VECTOR);
    index.write("JSON.SET", "a", "$", "{\"n\":2.0,\"ok\":true,\"v\":[0.1,0],\"l\":[\"x\",null]}");
    index.write("JSON.SET", "b", "$", "{\"n\":1,\"v\":[3,4]}");
    String knn = "PARAMS 2 q " + blob(0, 0) + " DIALECT 2 ";
    assertEquals(
        "[2, b, [__v_score, 25, n, 1, $, {\"n\":1,\"v\":[3,4]}]]",
        index.show("*=>[KNN 5 @v $q]", knn + "SORTBY n LIMIT 0 1"));
    assertEquals(
        "[1, a, [d, 0.0100000007078, n, 2]]",
        index.show("(*)=>[KNN 1 @v $q]=>{$yield_distance_as: d}", knn + "RETURN 2 n d"));
    assertEquals(
        "[1, a, [ok, 1, first, x, $.l[1], nil]]",
        index.show("@ok:{true}", "RETURN 6 ok $.l[0] AS first $.l[1] nothing"));
    assertEquals(
        "[1, a, [$.l[*], [\"x\",null]]]", index.show("@n==2", "RETURN 1 $.l[*] DIALECT 3"));
    index.resp3 = true;
    assertEquals(
        "[attributes, [], format, STRING, results, [[id, b, score, 0, sortkey, #1,"
            + " extra_attributes, [n, 1], values, []]], total_results, 1, warning, []]",
        index.show("@n:[-inf (2]", "WITHSCORES WITHSORTKEYS SORTBY n RETURN 1 n"));
  }

  @Test
  void matchesAreHighlightedAndSummarized() {
    create("SCHEMA play TEXT txt TEXT");
    String filler = " one two three four five six seven eight nine ten ";
    index.write(
        "HSET", "a", "play", "Henry IV", "txt", "Kings" + filler + "of  Henry, lord" + filler);
    assertEquals(
        "[1, a, [play, <b>Henry</b> IV]]", index.show("henry king", "HIGHLIGHT RETURN 1 play"));
    assertEquals(
        "[1, a, [play, Henry ... , txt, [Kings] one two... ten of [Henry], lord one... ]]",
        index.show("henry king", "HIGHLIGHT FIELDS 1 txt TAGS [ ] SUMMARIZE LEN 4"));
    assertEquals(
        "[1, a, [txt, Kings one two]]",
        index.show("@play:henry", "RETURN 1 txt SUMMARIZE FRAGS 1 LEN 2"));
  }

  @Test
  void documentsThatCannotBeIndexedAreLeftOutAndCounted() {
    index = new IndexedGroups(1, "SCHEMA n NUMERIC g GEO v" + VECTOR);
    index.write("HSET", "a", "n", "1", "g", "13.4 52.5");
    assertKeys("[1, a]", "*", "FILTER n 1 (2 GEOFILTER g 13.4 52.5 1 m");
    index.write("HSET", "a", "n", "one");
    index.write("HSET", "b", "g", "200,0");
    index.write("HSET", "c", "v", "short");
    index.write("SET", "d", "a string is no failure");
    assertKeys("[0]", "*");
    var figures = index.groups.getFirst().index.figures();
    assertEquals(List.of(3L, "c"), List.of(figures.failures(), figures.lastErrorKey()));
    assertTrue(figures.lastError().contains("blob size 5 (expected size 8)"));
  }

  @Test
  void expiredFieldsDoNotMatch() {
    create("SCHEMA t TAG n NUMERIC");
    index.write("HSET", "a", "t", "x", "n", "1");
    index.write("HPEXPIRE", "a", "5", "FIELDS", "1", "t");
    index.write("HSET", "b", "other", "x");
    index.write("HPEXPIRE", "b", "5", "FIELDS", "1", "other");
    index.advance(5);
    assertKeys("[2, a, b]", "*");
    index.groups.forEach(group -> group.store.now++);
    assertKeys("[0]", "@t:{x}");
    index.advance(0);
    assertKeys("[0]", "@t:{x}");
    assertEquals("[1, a, [n, 1]]", index.show("*", ""));
  }

  private void create(String arguments) {
    index = new IndexedGroups(3, arguments);
  }

  private void assertKeys(String expected, String query) {
    assertKeys(expected, query, "");
  }

  private void assertKeys(String expected, String query, String options) {
    List<?> reply =
        index.search(List.of((query + "\0NOCONTENT\0" + options.replace(' ', '\0')).split("\0")));
    assertEquals(
        expected, reply.stream().map(Object::toString).sorted().toList().toString(), query);
  }

  private void assertScore(double expected, String scorer, String key) {
    List<?> reply = index.search(List.of("hello world", "WITHSCORES", "SCORER", scorer));
    assertEquals(expected, Double.parseDouble((String) reply.get(reply.indexOf(key) + 1)), 1e-6);
  }

  @Test
  void aPassageIsNotCutAtALineBreak() {
    index = new IndexedGroups(1, "SCHEMA t TEXT");
    index.write("HSET", "a", "t", "one\ntwo old raft sank here\nthen");
    assertEquals("[1, a, [t, old raft sank... ]]", index.show("raft", "SUMMARIZE"));
  }
}
