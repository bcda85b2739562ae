package io.pontoon.tests.sim.search;

import static io.pontoon.tests.sim.search.Episode.OK;
import static io.pontoon.tests.sim.search.Episode.texts;

import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.search.Episode.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Creates an index, sends every {@code FT} command that routers execute, and drops the index. The
 * expected replies follow from the numbers of the documents; see {@link Fields}.
 */
@NullMarked
final class IndexEpisode {
  private static final int DOCUMENTS = 7;
  private static final String SORTED = " NOCONTENT SORTBY n";

  private record Drop(String line, boolean keepsDocuments) {}

  private static final List<Drop> DROPS =
      List.of(
          new Drop("FT.DROPINDEX NAME DD", false),
          new Drop("FT.DROP NAME", false),
          new Drop("FT._DROPIFX NAME KEEPDOCS", true),
          new Drop("FT.DROPINDEX NAME", true),
          new Drop("FT._DROPINDEXIFX NAME DD", false));

  private final Episode episode;
  private final SimRandom random;

  /** The keys by their numbers, as they are after the steps so far. */
  private final NavigableMap<Integer, String> documents = new TreeMap<>();

  private String cursor = "0";
  private String explanation = "";

  /**
   * Generates the steps.
   *
   * @param serial a number that differs between the index episodes of a simulation
   * @param doubtfulValues the values of {@code CURSOR_MAX_IDLE} that earlier episodes may still set
   */
  IndexEpisode(Episode episode, int serial, Set<String> doubtfulValues, SimRandom random) {
    this.episode = episode;
    this.random = random;
    create();
    List<Runnable> chapters =
        new ArrayList<>(
            List.of(
                this::aliases,
                this::cursors,
                this::descriptions,
                this::synonyms,
                this::spelling,
                this::hybrid,
                this::singleDocuments,
                this::alterations,
                () -> option(Integer.toString(300_001 + serial), doubtfulValues)));
    while (!chapters.isEmpty()) {
      chapters.remove(/* index */ random.below(chapters.size())).run();
    }
    drop(DROPS.get(serial % DROPS.size()));
  }

  Episode episode() {
    return episode;
  }

  private int anyNumber() {
    return random.pick(List.copyOf(documents.keySet()));
  }

  private List<String> keys(IntPredicate matches) {
    return documents.keySet().stream().filter(matches::test).map(documents::get).toList();
  }

  /**
   * The expected reply to a query with {@link #SORTED} that finds the documents accepted by {@code
   * matches}.
   */
  private String rows(IntPredicate matches) {
    List<String> reply = new ArrayList<>(keys(matches).stream().map("$"::concat).toList());
    reply.addFirst(":" + reply.size());
    return reply.toString();
  }

  private void awaitIndexing() {
    episode.poll(
        "FT.INFO NAME",
        "indexing 0",
        reply ->
            SearchWork.valueOf(reply, "indexing").equals("0") ? Verdict.RIGHT : Verdict.NOT_YET);
  }

  private void create() {
    String definition = " NAME " + Fields.schema("NAMEd:", false, false);
    int first = 1 + random.below(100);
    int existing = random.below(DOCUMENTS);
    for (int i = 0; i < DOCUMENTS; i++) {
      if (i == existing) {
        episode.expect("FT.CREATE" + definition, OK);
      }
      String key = episode.key("d:" + i);
      documents.put(first + i, key);
      episode.expect(List.of(Fields.hash(key, first + i)), ":5");
    }
    episode.expect("FT._CREATEIFNX" + definition, OK);
    awaitIndexing();
    Set<String> colors = documents.keySet().stream().map(Fields::color).collect(Collectors.toSet());
    episode.expect(
        "FT.TAGVALS NAME color",
        new TreeSet<>(colors).toString(),
        reply -> texts(reply).size() == colors.size() && colors.containsAll(texts(reply)));
  }

  private void aliases() {
    episode.expect("FT.ALIASADD NAMEfirst NAME", OK);
    episode.expect("FT._ALIASADDIFNX NAMEfirst NAME", OK);
    episode.expect("FT.ALIASUPDATE NAMEsecond NAME", OK);
    episode.expect("FT.SEARCH NAMEfirst *" + SORTED, rows(_ -> true));
    episode.expect("FT.ALIASDEL NAMEfirst", OK);
    expectNoIndex("NAMEfirst");
    episode.expect("FT.SEARCH NAMEsecond *" + SORTED, rows(_ -> true));
    episode.expect("FT._ALIASDELIFX NAMEsecond", OK);
    expectNoIndex("NAMEsecond");
  }

  private void expectNoIndex(String name) {
    episode.expect(
        "FT.SEARCH " + name + " *",
        "no such index",
        reply -> reply.isError() && reply.text().endsWith("no such index"));
  }

  private void cursors() {
    List<String> rows = documents.keySet().stream().map(n -> "[$n, $" + n + "]").toList();
    episode.expect(
        "FT.AGGREGATE NAME * SORTBY 2 @n ASC WITHCURSOR COUNT 2",
        rows.subList(0, 2).toString(),
        reply -> isPage(reply, rows.subList(0, 2)));
    episode.expect(
        () -> episode.words("FT.CURSOR READ NAME " + cursor),
        rows.subList(2, 4).toString(),
        reply -> isPage(reply, rows.subList(2, 4)));
    episode.expect(
        () -> episode.words("FT.CURSOR DEL NAME " + cursor), OK, reply -> !reply.isError());
  }

  private boolean isPage(Reply reply, List<String> rows) {
    if (reply.isError()) {
      return false;
    }
    cursor = reply.elements().getLast().text();
    return reply.elements().getFirst().elements().stream()
        .skip(1)
        .map(Reply::toString)
        .toList()
        .equals(rows);
  }

  private void descriptions() {
    String color = Fields.color(anyNumber());
    String query = "@color:{" + color + "}";
    String rows = rows(n -> Fields.color(n).equals(color));
    episode.expect("FT._LIST", "the index", reply -> texts(reply).contains(episode.name));
    episode.expect(
        "FT.PROFILE NAME SEARCH QUERY " + query + SORTED,
        rows,
        reply -> reply.toString().startsWith("[" + rows));
    episode.expect(
        "FT.EXPLAIN NAME " + query,
        "the tag",
        reply -> {
          explanation = reply.text();
          return explanation.startsWith("TAG:@color") && explanation.contains(color);
        });
    episode.expect(
        "FT.EXPLAINCLI NAME " + query,
        "the lines of FT.EXPLAIN",
        reply -> String.join("\n", texts(reply)).equals(explanation));
  }

  private void synonyms() {
    String word = Fields.word(anyNumber());
    episode.expect("FT.SEARCH NAME ark" + SORTED, rows(_ -> false));
    episode.expect("FT.SYNUPDATE NAME g ark " + word, OK);
    episode.expect("FT.SYNDUMP NAME", "[$ark, [$g], $" + word + ", [$g]]");
    episode.expect("FT.SEARCH NAME ark" + SORTED, rows(n -> Fields.word(n).equals(word)));
  }

  /** Adds the spelling steps, which rely on every document having the word "floating". */
  private void spelling() {
    episode.expect("FT.DICTADD NAME bloating gloating", ":2");
    episode.expect("FT.DICTDEL NAME gloating", ":1");
    episode.expect("FT.DICTDUMP NAME", "[$bloating]");
    episode.expect(
        "FT.SPELLCHECK NAME cloating TERMS INCLUDE NAME",
        "[[+TERM, $cloating, [[$1, $floating], [$0, $bloating]]]]");
    episode.expect("FT.DICTDEL NAME bloating", ":1");
  }

  /**
   * Adds a hybrid query, whose result is the text's matches and the document with the nearest
   * vector.
   */
  private void hybrid() {
    String color = Fields.color(anyNumber());
    int nearest = anyNumber();
    Set<String> expected = new TreeSet<>(keys(n -> n == nearest || Fields.color(n).equals(color)));
    List<String> words =
        new ArrayList<>(
            episode.words(
                "FT.HYBRID NAME SEARCH @color:{" + color + "} VSIM @v $q KNN 2 K 1 PARAMS 2 q"));
    words.add(Fields.vector(Fields.position(nearest)));
    episode.expect(
        () -> words,
        expected.toString(),
        reply ->
            !reply.isError()
                && reply.elements().get(3).elements().stream()
                    .map(row -> SearchWork.valueOf(row, "__key"))
                    .sorted()
                    .toList()
                    .equals(List.copyOf(expected)));
  }

  private void singleDocuments() {
    int deleted = anyNumber();
    String key = documents.remove(deleted);
    int kept = anyNumber();
    episode.expect("FT.GET NAME " + key, "n " + deleted, reply -> hasNumber(reply, deleted));
    episode.expect("FT.DEL NAME " + key, ":1");
    episode.expect("EXISTS " + key, ":0");
    episode.expect(
        "FT.MGET NAME " + key + " " + documents.get(kept),
        "nil, and n " + kept,
        reply ->
            reply.toString().startsWith("[$null, ") && hasNumber(reply.elements().get(1), kept));
  }

  private static boolean hasNumber(Reply fields, int number) {
    return SearchWork.valueOf(fields, "n").equals(Integer.toString(number));
  }

  private void alterations() {
    int marked = anyNumber();
    episode.expect("HSET " + documents.get(marked) + " mark x", ":1");
    episode.expect("FT.ALTER NAME SCHEMA ADD mark TAG", OK);
    episode.expect("FT._ALTERIFNX NAME SCHEMA ADD mark TAG", OK);
    awaitIndexing();
    episode.expect("FT.SEARCH NAME @mark:{x}" + SORTED, rows(n -> n == marked));
  }

  /**
   * Adds steps that set and read {@code CURSOR_MAX_IDLE}. All values used are longer than any
   * cursor stays idle.
   */
  private void option(String value, Set<String> doubtfulValues) {
    doubtfulValues.add(value);
    episode.expect(
        "FT.CONFIG SET CURSOR_MAX_IDLE " + value,
        OK,
        reply -> !reply.isError() && doubtfulValues.remove(value));
    episode.expect(
        "FT.CONFIG GET CURSOR_MAX_IDLE",
        value,
        reply -> {
          String read = reply.isError() ? "" : texts(reply.elements().getFirst()).getLast();
          return read.equals(value) || doubtfulValues.contains(read);
        });
  }

  private void drop(Drop drop) {
    episode.expect(drop.line, OK);
    expectNoIndex("NAME");
    episode.expect(
        "EXISTS " + String.join(" ", documents.values()),
        ":" + (drop.keepsDocuments ? documents.size() : 0));
  }
}
