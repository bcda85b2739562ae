package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.search.RandomCorpus.Condition;
import io.pontoon.node.search.RandomCorpus.Document;
import io.pontoon.node.search.index.DocumentTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the results of random queries with a scan of all documents, and makes random writes
 * between the queries. The documents are stored twice: in a single group, and spread over five
 * groups on two lanes. Both setups must give the same replies, including the scores.
 */
@Tag("integration")
class SearchModelTest {
  private static final int ROUNDS = Integer.getInteger("search.rounds", 12);
  private static final long SEED = Long.getLong("search.seed", 1);
  private static final List<String> SCORERS = List.of("BM25STD", "BM25", "TFIDF", "DISMAX");

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final IndexedGroups one = new IndexedGroups(1, "ON JSON " + RandomCorpus.SCHEMA);
  private final IndexedGroups five = new IndexedGroups(5, 3, "ON JSON " + RandomCorpus.SCHEMA);
  private final Map<String, Document> model = new TreeMap<>();
  private final List<String> expiring = new ArrayList<>();

  @AfterEach
  void close() {
    one.close();
    five.close();
  }

  @Test
  void smallIndexesInTinySlices() {
    RandomCorpus corpus = new RandomCorpus(random, 40);
    for (int round = 0; round < ROUNDS; round++) {
      write(corpus, 300, 600, round % 4 == 3 ? 80 : 15);
      for (int query = 0; query < 40; query++) {
        five.slice = 1L + random.nextInt(300);
        five.expectsOneGroup = random.nextInt(5) == 0;
        check(corpus.condition(random.nextInt(4)));
      }
    }
    removeAllAndCheckMemory();
  }

  @Test
  void indexesOfSeveralWindows() {
    RandomCorpus corpus = new RandomCorpus(random, 20_000);
    for (int round = 0; round < Math.max(2, ROUNDS / 20); round++) {
      write(corpus, 25_000, 60_000, round % 2 == 0 ? 0 : 60);
      for (int query = 0; query < 25; query++) {
        one.slice = 1L + random.nextInt(20_000);
        check(corpus.condition(random.nextInt(3)));
      }
    }
    removeAllAndCheckMemory();
  }

  @Test
  void documentsThatAreRenumberedAfterDeletions() {
    RandomCorpus corpus = new RandomCorpus(random, 200);
    write(corpus, 3_000, 30_000, 0);
    for (String key : List.copyOf(model.keySet())) {
      if (random.nextInt(5) > 0) {
        run("DEL", key);
        model.remove(key);
      }
    }
    for (String key : List.copyOf(model.keySet())) {
      model.put(key, random.nextBoolean() ? model.get(key) : corpus.document(key));
      run("JSON.SET", key, "$", model.get(key).json());
    }
    DocumentTable documents = one.groups.getFirst().index.documents();
    assertTrue(documents.end() <= documents.denseEnd());
    for (int query = 0; query < 60; query++) {
      check(corpus.condition(random.nextInt(3)));
    }
    removeAllAndCheckMemory();
  }

  private void write(RandomCorpus corpus, int count, int keys, int percentDeleted) {
    for (int i = 0; i < count; i++) {
      String key = "document:" + random.nextInt(keys);
      expiring.remove(key);
      run("DEL", key);
      model.remove(key);
      if (random.nextInt(100) < percentDeleted) {
        continue;
      }
      // Sometimes write a first value that is then overwritten, so that the index sees updates too.
      if (random.nextInt(4) == 0) {
        run("JSON.SET", key, "$", corpus.document(key).json());
      }
      model.put(key, corpus.document(key));
      run("JSON.SET", key, "$", model.get(key).json());
      if (random.nextInt(count) < 10) {
        run("PEXPIRE", key, "5");
        expiring.add(key);
      }
      if (random.nextInt(20) == 0) {
        // A copy in a group that does not own the slot, as during a migration, must not count.
        five.groups.get(random.nextInt(5)).write("JSON.SET", key, "$", model.get(key).json());
      }
    }
    one.advance(10);
    five.groups.forEach(group -> group.store.now += 10);
    expiring.forEach(model::remove);
    expiring.clear();
  }

  private void run(String... command) {
    one.write(command);
    five.write(command);
  }

  private void check(Condition condition) {
    List<Document> matches = model.values().stream().filter(condition.test()).toList();
    String query = condition.text();
    if (random.nextInt(4) == 0) {
      int k = random.nextInt(30);
      query = "(" + query + ")=>[KNN " + k + " @v $q]";
      matches =
          matches.stream().sorted(Comparator.comparingInt(Document::distance)).limit(k).toList();
      checkPage(query, "SORTBY __v_score", matches);
    }
    boolean descending = random.nextBoolean();
    Comparator<Integer> numbers =
        descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
    Comparator<Document> byNumber =
        Comparator.comparing(
            d -> d.numbers().isEmpty() ? null : d.numbers().getFirst(),
            Comparator.nullsLast(numbers));
    byNumber =
        descending ? byNumber.thenComparing(Document::key, Comparator.reverseOrder()) : byNumber;
    checkPage(query, descending ? "SORTBY n DESC" : "SORTBY n", sorted(matches, byNumber));
    boolean sortable = random.nextBoolean();
    IdentityHashMap<Document, String> texts = new IdentityHashMap<>();
    matches.forEach(
        d -> texts.put(d, sortable ? String.join(" ", d.title()) : String.join(", ", d.body())));
    Comparator<Document> byText = Comparator.comparing(texts::get);
    checkPage(query, sortable ? "SORTBY title" : "SORTBY body", sorted(matches, byText));
    String page = " LIMIT " + random.nextInt(150) + " " + random.nextInt(30);
    String scorer = "WITHSCORES SCORER " + SCORERS.get(random.nextInt(SCORERS.size()));
    for (String options : List.of(scorer + page, "HIGHLIGHT RETURN 2 body n" + page)) {
      List<?> reply = one.search(words(query, options));
      assertEquals(Integer.toString(matches.size()), reply.getFirst(), query);
      assertEquals(reply, five.search(words(query, options)), query + " " + options);
    }
  }

  private static List<Document> sorted(List<Document> documents, Comparator<Document> order) {
    return documents.stream().sorted(order.thenComparing(Document::key)).toList();
  }

  private void checkPage(String query, String order, List<Document> all) {
    int offset = random.nextBoolean() ? 0 : random.nextInt(20);
    int count = random.nextInt(random.nextBoolean() ? 12 : 400);
    List<String> expected =
        Stream.concat(
                Stream.of(Integer.toString(all.size())),
                all.stream().skip(offset).limit(count).map(Document::key))
            .toList();
    String options = ("NOCONTENT LIMIT " + offset + " " + count + " " + order).strip();
    assertEquals(expected, one.search(words(query, options)), query + " " + options);
    assertEquals(expected, five.search(words(query, options)), query + " " + options);
  }

  private static List<String> words(String query, String options) {
    List<String> words = new ArrayList<>(List.of(query, "DIALECT", "2"));
    words.addAll(List.of("PARAMS", "2", "q", IndexedGroups.blob(0, 0)));
    words.addAll(List.of(options.split(" ")));
    return words;
  }

  private void removeAllAndCheckMemory() {
    SearchIndex index = one.groups.getFirst().index;
    assertEquals(model.size(), index.size());
    assertTrue(index.figures().invertedBytes() > 0);
    model.keySet().forEach(key -> one.write("DEL", key));
    assertEquals(0, index.figures().records());
    assertEquals(0, index.figures().terms());
    assertEquals(0, index.figures().invertedBytes());
  }
}
