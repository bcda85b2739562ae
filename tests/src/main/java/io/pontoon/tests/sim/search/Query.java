package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.search.Document.Version;
import io.pontoon.tests.sim.search.Indexes.Index;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * A random query, and the check of its result against a scan of all documents. A document may be
 * seen in its last version that was acknowledged before the query began, or in any later one.
 */
@NullMarked
final class Query {
  private static final int ROWS_MAX = 10_000;

  private enum Kind {
    /** All matching documents. */
    ROWS,
    /** The first few matching documents, in the order of their numbers. */
    SORTED,
    NEAREST,
    COUNT,
    AGGREGATE
  }

  private final SimWorld world;
  private final SearchWork work;
  private final Index index;
  private final Kind kind;
  private final int limit;
  private final int position;
  private final Filter filter;

  private record Filter(String text, IntPredicate matches) {}

  Query(SimWorld world, SearchWork work, Index index, SimRandom random) {
    this.world = world;
    this.work = work;
    this.index = index;
    this.kind = random.chance(0.4) ? Kind.ROWS : random.pick(List.of(Kind.values()));
    this.limit = kind == Kind.SORTED || kind == Kind.NEAREST ? 1 + random.below(6) : ROWS_MAX;
    this.position = random.below(Fields.POSITIONS);
    this.filter = filter(random, work.lastNumber());
  }

  private static Filter filter(SimRandom random, int lastNumber) {
    String color = random.pick(Fields.COLORS);
    String word = random.pick(Fields.WORDS);
    int least = lastNumber - random.below(60);
    return switch (random.below(6)) {
      case 0 -> new Filter("@color:{" + color + "}", n -> Fields.color(n).equals(color));
      case 1 -> new Filter("@n:[" + least + " +inf]", n -> n >= least);
      case 2 -> new Filter("@body:" + word, n -> Fields.word(n).equals(word));
      case 3 -> new Filter("float -@color:{" + color + "}", n -> !Fields.color(n).equals(color));
      default -> new Filter("*", n -> true);
    };
  }

  String[] words() {
    String rows = " RETURN 2 n color LIMIT 0 " + limit;
    String options =
        switch (kind) {
          case ROWS -> rows.strip();
          case SORTED -> "SORTBY n ASC" + rows;
          case NEAREST -> "SORTBY distance" + rows;
          case COUNT -> "LIMIT 0 0";
          case AGGREGATE -> "GROUPBY 0 REDUCE COUNT 0 AS total";
        };
    String text =
        kind == Kind.NEAREST
            ? "(%s)=>[KNN %d @v $v AS distance]".formatted(filter.text(), limit)
            : filter.text();
    List<String> words = new ArrayList<>();
    words.addAll(List.of(kind == Kind.AGGREGATE ? "FT.AGGREGATE" : "FT.SEARCH", index.name, text));
    words.addAll(List.of((options + " DIALECT 2").split(" ", -1)));
    if (kind == Kind.NEAREST) {
      words.addAll(List.of("PARAMS", "2", "v", Fields.vector(position)));
    }
    return words.toArray(String[]::new);
  }

  /**
   * Checks the reply to this query, which was sent at {@code sent}.
   *
   * @param own versions that its transaction has written
   */
  void check(Reply reply, long sent, List<Version> own) {
    if (reply.isError()) {
      if (!index.mayBeDropped || !reply.text().toLowerCase(Locale.ROOT).contains("no such index")) {
        work.failures.check(toString(), reply, sent);
      }
      return;
    }
    Map<String, List<Version>> visible = new HashMap<>();
    for (Document document : work.documents(index.isJson)) {
      List<Version> versions = document.visible(sent, world.now());
      List<Version> written = versions.stream().filter(own::contains).toList();
      visible.put(document.key(), written.isEmpty() ? versions : written);
    }
    if (kind != Kind.NEAREST) {
      checkTotal(total(reply), visible);
    }
    if (kind != Kind.COUNT && kind != Kind.AGGREGATE) {
      checkComplete(rows(reply.elements(), visible), visible);
    }
    work.checked();
  }

  private boolean matches(Version version) {
    return version.exists() && filter.matches().test(version.number);
  }

  private long total(Reply reply) {
    if (kind != Kind.AGGREGATE) {
      return Long.parseLong(reply.elements().getFirst().text());
    }
    return reply.elements().size() < 2
        ? 0
        : Long.parseLong(SearchWork.valueOf(reply.elements().getLast(), "total"));
  }

  private void checkTotal(long total, Map<String, List<Version>> visible) {
    long least =
        visible.values().stream().filter(all -> all.stream().allMatch(this::matches)).count();
    long most =
        visible.values().stream().filter(all -> all.stream().anyMatch(this::matches)).count();
    if (total < least || total > most) {
      throw failure("a wrong total", "counts %d, not %d to %d".formatted(total, least, most));
    }
  }

  /** Checks the rows of a reply, and returns each row's version number by its key. */
  private Map<String, Integer> rows(List<Reply> reply, Map<String, List<Version>> visible) {
    Map<String, Integer> rows = new HashMap<>();
    for (int i = 1; i < reply.size(); i += 2) {
      String key = reply.get(i).text();
      Reply fields = reply.get(i + 1);
      int number = Integer.parseInt(SearchWork.valueOf(fields, "n"));
      if (rows.put(key, number) != null) {
        throw failure("a repeated document", "returns " + key + " twice");
      }
      List<Version> versions = visible.getOrDefault(key, List.of());
      if (versions.stream().noneMatch(version -> version.number == number && matches(version))
          || !Fields.color(number).equals(SearchWork.valueOf(fields, "color"))) {
        throw failure(
            "a wrong document", "returns " + key + " as " + fields + ", not " + numbers(versions));
      }
    }
    return rows;
  }

  private int rank(int number) {
    return kind == Kind.NEAREST ? Math.abs(Fields.position(number) - position) : number;
  }

  /**
   * Checks that the result omits no document. A document is required if all its visible versions
   * match the query. It may still be omitted if the result has reached its limit and the document
   * ranks after all rows.
   */
  private void checkComplete(Map<String, Integer> rows, Map<String, List<Version>> visible) {
    if (kind == Kind.NEAREST && index.hasGraph) {
      return; // A graph's result is approximate.
    }
    int last = rows.values().stream().mapToInt(this::rank).max().orElse(0);
    visible.forEach((key, versions) -> {
      boolean isDue =
          versions.stream()
              .allMatch(version ->
                  matches(version) && (rows.size() < limit || rank(version.number) < last));
      if (isDue && !rows.containsKey(key)) {
        throw failure(
            "a missed document", "lacks " + key + " " + numbers(versions) + " in " + rows);
      }
    });
  }

  private static List<Integer> numbers(List<Version> versions) {
    return versions.stream().map(version -> version.number).toList();
  }

  private SimFailure failure(String failureKind, String what) {
    return new SimFailure(failureKind, "at %.6f s %s %s".formatted(world.now() / 1e9, this, what));
  }

  @Override
  public String toString() {
    return "%s of %s in %s".formatted(kind, filter.text(), index.name);
  }
}
