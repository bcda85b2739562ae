package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.NestedReply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The breakdown of an index's memory, and the statistics of its fields.
 *
 * @param bytes the sizes by their names in FT.INFO; the remainder is the inverted index
 * @param fields by name; only those with vectors or failures
 */
@NullMarked
public record IndexDetails(Map<String, Long> bytes, Map<String, OfField> fields) {
  public static final String OFFSETS = "offset_vectors_sz_mb";
  public static final String DOCUMENTS = "doc_table_size_mb";
  public static final String SORTABLES = "sortable_values_size_mb";
  public static final String KEYS = "key_table_size_mb";
  public static final String TAGS = "tag_overhead_sz_mb";
  public static final String WORDS = "text_overhead_sz_mb";
  public static final String SHAPES = "geoshapes_sz_mb";
  static final IndexDetails NONE = new IndexDetails(Map.of(), Map.of());

  public record OfField(long vectorBytes, long failures, String lastError, String lastErrorKey) {
    static final OfField NONE = new OfField(0, 0, "", "");

    public OfField plus(OfField other) {
      OfField failed = other.failures > 0 ? other : this;
      return new OfField(
          vectorBytes + other.vectorBytes,
          failures + other.failures,
          failed.lastError,
          failed.lastErrorKey);
    }

    /** Writes the three entries of FT.INFO about the field's indexing failures. */
    void writeErrors(RespWriter out) {
      out.simple("indexing failures");
      out.integer(failures);
      out.simple("last indexing error");
      out.bulk(failures == 0 ? "N/A" : lastError);
      out.simple("last indexing error key");
      out.bulk(failures == 0 ? "N/A" : lastErrorKey);
    }
  }

  /** Reads the details. Nodes of cluster version 8 send none. */
  static IndexDetails read(ByteReader in) {
    IndexDetails details = new IndexDetails(new TreeMap<>(), new TreeMap<>());
    for (long left = in.hasMore() ? in.nextVarint() : 0; left > 0; left--) {
      details.bytes.put(in.nextText(), in.nextVarint());
    }
    while (in.hasMore()) {
      details.fields.put(
          in.nextText(),
          new OfField(in.nextVarint(), in.nextVarint(), in.nextText(), in.nextText()));
    }
    return details;
  }

  void write(ByteWriter out) {
    out.putVarint(bytes.size());
    bytes.forEach((name, size) -> {
      out.putText(name);
      out.putVarint(size);
    });
    fields.forEach((name, field) -> {
      out.putText(name);
      out.putVarint(field.vectorBytes);
      out.putVarint(field.failures);
      out.putText(field.lastError);
      out.putText(field.lastErrorKey);
    });
  }

  IndexDetails plus(IndexDetails other) {
    IndexDetails sum = new IndexDetails(new TreeMap<>(bytes), new TreeMap<>(fields));
    other.bytes.forEach((name, size) -> sum.bytes.merge(name, size, Long::sum));
    other.fields.forEach((name, field) -> sum.fields.merge(name, field, OfField::plus));
    return sum;
  }

  /** Scales the memory and the failures by these fractions. */
  IndexDetails share(double ofBytes, double ofFailures) {
    IndexDetails part = new IndexDetails(new TreeMap<>(bytes), new TreeMap<>(fields));
    part.bytes.replaceAll((_, size) -> Math.round(ofBytes * size));
    part.fields.replaceAll((_, field) ->
        new OfField(
            Math.round(ofBytes * field.vectorBytes),
            Math.round(ofFailures * field.failures),
            field.lastError,
            field.lastErrorKey));
    return part;
  }

  /** Writes the entry of FT.INFO about the fields. */
  public void writeFields(IndexDefinition definition, RespWriter out) {
    out.simple("field statistics");
    out.array(definition.fields().size());
    for (Field field : definition.fields()) {
      OfField figures = fields.getOrDefault(field.name(), OfField.NONE);
      boolean isVector = field.type() == FieldType.VECTOR;
      out.map(isVector ? 4 : 3);
      List.of("identifier", field.identifier(), "attribute", field.name(), "Index Errors")
          .forEach(word -> NestedReply.write(word, out));
      out.map(3);
      figures.writeErrors(out);
      if (isVector) {
        out.simple("memory");
        out.integer(figures.vectorBytes);
      }
    }
  }
}
