package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import org.jspecify.annotations.NullMarked;

/**
 * The sizes and failures of an index for FT.INFO, of one group or summed over several.
 *
 * @param terms the distinct text terms of each lane, so a sum counts common terms repeatedly
 * @param records the pairs of a document and one of its terms, tags or numbers
 * @param failures how often a document was left out because a field could not be indexed
 * @param lastError the cause of the last failure, or empty
 */
@NullMarked
public record IndexFigures(
    long documents,
    long terms,
    long records,
    long invertedBytes,
    long vectorBytes,
    long failures,
    String lastError,
    String lastErrorKey,
    IndexDetails details) {
  public static final IndexFigures NONE =
      new IndexFigures(0, 0, 0, 0, 0, 0, "", "", IndexDetails.NONE);

  /** The number of entries that {@link #write} and {@link #writeErrors} add to a map. */
  public static final int PAIRS = 21;

  private static final double MEGABYTE = 1 << 20;

  public static IndexFigures decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    return new IndexFigures(
        in.nextVarint(),
        in.nextVarint(),
        in.nextVarint(),
        in.nextVarint(),
        in.nextVarint(),
        in.nextVarint(),
        ByteStrings.read(in),
        ByteStrings.read(in),
        IndexDetails.read(in));
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(64);
    for (long count :
        new long[] {documents, terms, records, invertedBytes, vectorBytes, failures}) {
      out.putVarint(count);
    }
    ByteStrings.write(lastError, out);
    ByteStrings.write(lastErrorKey, out);
    details.write(out);
    return out.toBytes();
  }

  /**
   * Scales a lane's figures down to {@code some} of its documents. A lane has one index for all its
   * replicas, including followers. The followers' documents must be left out, because their leaders
   * report them.
   */
  public IndexFigures shareOf(long some, long theirFailures) {
    double share = (double) some / Math.max(1, documents);
    return new IndexFigures(
        some,
        Math.round(share * terms),
        Math.round(share * records),
        Math.round(share * invertedBytes),
        Math.round(share * vectorBytes),
        theirFailures,
        lastError,
        lastErrorKey,
        details.share(share, (double) theirFailures / Math.max(1, failures)));
  }

  public IndexFigures plus(IndexFigures other) {
    IndexFigures failed = other.failures > 0 ? other : this;
    return new IndexFigures(
        documents + other.documents,
        terms + other.terms,
        records + other.records,
        invertedBytes + other.invertedBytes,
        vectorBytes + other.vectorBytes,
        failures + other.failures,
        failed.lastError,
        failed.lastErrorKey,
        details.plus(other.details));
  }

  /** Writes Redis's entries in Redis's order, because some clients read them by position. */
  public void write(RespWriter out) {
    count("num_docs", documents, out);
    count("max_doc_id", documents, out);
    count("num_terms", terms, out);
    count("num_records", records, out);
    long others = details.bytes().values().stream().mapToLong(Long::longValue).sum();
    ratio("inverted_sz_mb", Math.max(0, invertedBytes - others) / MEGABYTE, out);
    ratio("vector_index_sz_mb", vectorBytes / MEGABYTE, out);
    count("total_inverted_index_blocks", 0, out);
    part(IndexDetails.OFFSETS, out);
    part(IndexDetails.DOCUMENTS, out);
    part(IndexDetails.SORTABLES, out);
    part(IndexDetails.KEYS, out);
    part(IndexDetails.TAGS, out);
    part(IndexDetails.WORDS, out);
    ratio("total_index_memory_sz_mb", (invertedBytes + vectorBytes) / MEGABYTE, out);
    part(IndexDetails.SHAPES, out);
    ratio("records_per_doc_avg", documents == 0 ? 0 : (double) records / documents, out);
    ratio("bytes_per_record_avg", records == 0 ? 0 : (double) invertedBytes / records, out);
    ratio("offsets_per_term_avg", 0, out);
    ratio("offset_bits_per_record_avg", 0, out);
    count("hash_indexing_failures", failures, out);
  }

  public void writeErrors(boolean repliesAsRedis8, RespWriter out) {
    out.simple("Index Errors");
    out.map(repliesAsRedis8 ? 4 : 3);
    new IndexDetails.OfField(0, failures, lastError, lastErrorKey).writeErrors(out);
    if (repliesAsRedis8) {
      // Redis abandons a backfill when memory is short. Pontoon never does, so the status is always
      // OK.
      out.simple("background indexing status");
      out.simple("OK");
    }
  }

  private void part(String name, RespWriter out) {
    ratio(name, details.bytes().getOrDefault(name, 0L) / MEGABYTE, out);
  }

  private static void count(String name, long value, RespWriter out) {
    out.simple(name);
    out.integer(value);
  }

  private static void ratio(String name, double value, RespWriter out) {
    out.simple(name);
    out.number(DoubleText.of(value));
  }
}
