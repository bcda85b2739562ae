package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.query.Query;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The counts that scores depend on, and the terms that patterns expand to. All counts are integers,
 * so their sum over the groups does not depend on the order.
 *
 * <p>A pattern can expand to 100,000 terms, so {@link #merge} decodes the terms a slice at a time.
 * A method that needs them earlier decodes all the remaining ones itself.
 */
@NullMarked
public final class TextStatistics {
  /** The budget of one {@link #merge}, about a millisecond of work. */
  public static final long SLICE = 100_000;

  /** The work of reading one term, in units of about 10 ns. */
  private static final int UNITS_OF_TERM = 50;

  private final Map<String, Long> frequencies = new LinkedHashMap<>();
  private final List<NavigableSet<String>> expansions = new ArrayList<>();
  private long documents;
  private long length;

  /** The most terms of one pattern that {@link #add} keeps. */
  private long listedMax = Long.MAX_VALUE;

  /** The groups' encoded statistics whose terms have not all been read yet. */
  private final Deque<ByteReader> unread = new ArrayDeque<>(0);

  /**
   * How many sections of the first element of {@link #unread} have been started. The first section
   * has the term frequencies, and each later one the terms of a pattern.
   */
  private int sections;

  private long leftInSection;

  public TextStatistics() {}

  /** Begins the sum of the groups' statistics for a query. */
  public TextStatistics(Query query) {
    listedMax = query.expansionsListed();
  }

  /** The warnings for a reply in RESP3. */
  public List<String> warnings(Query query) {
    merge(Long.MAX_VALUE);
    return expansions.stream().anyMatch(terms -> terms.size() > query.expansionsMax())
        ? List.of("Max prefix expansions limit was reached")
        : List.of();
  }

  public static TextStatistics decode(byte[] bytes) {
    TextStatistics statistics = new TextStatistics();
    statistics.add(bytes);
    return statistics;
  }

  public byte[] encode() {
    merge(Long.MAX_VALUE);
    ByteWriter out = new ByteWriter(64);
    out.putVarint(documents);
    out.putVarint(length);
    out.putVarint(frequencies.size());
    frequencies.forEach((term, count) -> {
      ByteStrings.write(term, out);
      out.putVarint(count);
    });
    for (NavigableSet<String> terms : expansions) {
      out.putVarint(terms.size());
      terms.forEach(term -> ByteStrings.write(term, out));
    }
    return out.toBytes();
  }

  /** Adds the encoded statistics of other slots. */
  public void add(byte[] encoded) {
    ByteReader in = new ByteReader(encoded, 0, encoded.length);
    addDocuments(in.nextVarint(), in.nextVarint());
    unread.add(in);
  }

  /**
   * Reads added terms for up to {@code units} units of work of about 10 ns each, and returns
   * whether all are read.
   */
  public boolean merge(long units) {
    for (long left = units; left > 0 && !unread.isEmpty(); left -= UNITS_OF_TERM) {
      ByteReader in = unread.getFirst();
      if (leftInSection > 0) {
        leftInSection--;
        readTerm(in);
      } else if (in.hasMore()) {
        sections++;
        leftInSection = in.nextVarint();
      } else {
        unread.removeFirst();
        sections = 0;
      }
    }
    return unread.isEmpty();
  }

  /**
   * Reads one term. Truncating each group's list of terms loses nothing: a term that is among the
   * first n overall is also among the first n of every group that has it.
   */
  private void readTerm(ByteReader in) {
    String term = ByteStrings.read(in);
    if (sections == 1) {
      frequencies.merge(term, in.nextVarint(), Long::sum);
      return;
    }
    NavigableSet<String> terms = termsOf(sections - 2);
    if (terms.add(term) && terms.size() > listedMax) {
      terms.pollLast();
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
    merge(Long.MAX_VALUE);
    return frequencies.getOrDefault(key(tagField, term), 0L);
  }

  public void setFrequency(@Nullable Field tagField, String term, long count) {
    frequencies.put(key(tagField, term), count);
  }

  /** The terms of the pattern with this number, in byte order. The caller may add to them. */
  public NavigableSet<String> expansions(int pattern) {
    merge(Long.MAX_VALUE);
    return termsOf(pattern);
  }

  private NavigableSet<String> termsOf(int pattern) {
    while (expansions.size() <= pattern) {
      expansions.add(new TreeSet<>());
    }
    return expansions.get(pattern);
  }

  private static String key(@Nullable Field tagField, String term) {
    return (tagField == null ? "" : Integer.toString(tagField.number())) + ":" + term;
  }
}
