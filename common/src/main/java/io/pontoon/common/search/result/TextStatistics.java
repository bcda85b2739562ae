package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.query.Query;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The counts that scores depend on, and the terms that patterns stand for. All counts are integers,
 * so their sum over the groups does not depend on the order.
 */
@NullMarked
public final class TextStatistics {
  private final Map<String, Long> frequencies = new LinkedHashMap<>();
  private final List<NavigableSet<String>> expansions = new ArrayList<>();
  private long documents;
  private long length;

  /** The most terms of one pattern that {@link #add} keeps. */
  private long listedMax = Long.MAX_VALUE;

  public TextStatistics() {}

  /** Begins the sum of the groups' statistics for a query. */
  public TextStatistics(Query query) {
    listedMax = query.expansionsListed();
  }

  /** What a reply in RESP3 warns of. */
  public List<String> warnings(Query query) {
    return expansions.stream().anyMatch(terms -> terms.size() > query.expansionsMax())
        ? List.of("Max prefix expansions limit was reached")
        : List.of();
  }

  public static TextStatistics decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    TextStatistics statistics = new TextStatistics();
    statistics.addDocuments(in.nextVarint(), in.nextVarint());
    for (long terms = in.nextVarint(); terms > 0; terms--) {
      statistics.frequencies.put(ByteStrings.read(in), in.nextVarint());
    }
    for (int pattern = 0; in.hasMore(); pattern++) {
      for (long terms = in.nextVarint(); terms > 0; terms--) {
        statistics.expansions(pattern).add(ByteStrings.read(in));
      }
    }
    return statistics;
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(64);
    out.putVarint(documents);
    out.putVarint(length);
    out.putVarint(frequencies.size());
    frequencies.forEach(
        (term, count) -> {
          ByteStrings.write(term, out);
          out.putVarint(count);
        });
    for (NavigableSet<String> terms : expansions) {
      out.putVarint(terms.size());
      terms.forEach(term -> ByteStrings.write(term, out));
    }
    return out.toBytes();
  }

  /**
   * Adds the statistics of other slots. A term among the first of all groups is among the first of
   * each group that has it, so the cut expansions and their counts are exact.
   */
  public void add(TextStatistics other) {
    addDocuments(other.documents, other.length);
    other.frequencies.forEach((term, count) -> frequencies.merge(term, count, Long::sum));
    for (int pattern = 0; pattern < other.expansions.size(); pattern++) {
      NavigableSet<String> terms = expansions(pattern);
      terms.addAll(other.expansions.get(pattern));
      while (terms.size() > listedMax) {
        terms.pollLast();
      }
    }
  }

  public void addDocuments(long count, long totalLength) {
    documents += count;
    length += totalLength;
  }

  public long documents() {
    return documents;
  }

  /** The mean of the documents' weighted word counts. */
  public double averageLength() {
    return documents == 0 ? 0 : (double) length / documents;
  }

  /** The number of documents with a word, or with a tag in {@code tagField}. */
  public long frequency(@Nullable Field tagField, String term) {
    return frequencies.getOrDefault(key(tagField, term), 0L);
  }

  public void setFrequency(@Nullable Field tagField, String term, long count) {
    frequencies.put(key(tagField, term), count);
  }

  /** The terms of the pattern with this number, in byte order. The caller may add to them. */
  public NavigableSet<String> expansions(int pattern) {
    while (expansions.size() <= pattern) {
      expansions.add(new TreeSet<>());
    }
    return expansions.get(pattern);
  }

  private static String key(@Nullable Field tagField, String term) {
    return (tagField == null ? "" : Integer.toString(tagField.number())) + ":" + term;
  }
}
