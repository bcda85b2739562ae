package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.Field.Flag;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.result.IndexDetails;
import io.pontoon.node.search.shape.ShapeIndex;
import io.pontoon.node.search.vector.Metric;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.search.vector.VectorOptions;
import io.pontoon.node.search.vector.VectorType;
import io.pontoon.node.store.table.Bits;
import io.pontoon.node.store.table.TableMemory;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The structures of one field. Each is null unless the field's type and options need it. The words
 * of text fields are not here, because all of them share one {@link TextIndex}.
 */
@NullMarked
public final class FieldIndex {
  private final @Nullable TagIndex tags;
  private final @Nullable NumberIndex numbers;
  private final @Nullable VectorIndex vectors;
  private final @Nullable SortTexts sortTexts;
  private final @Nullable Bits missing;
  private final @Nullable ShapeIndex shapes;

  FieldIndex(TableMemory memory, Field field) {
    FieldType type = field.type();
    boolean indexed = !field.has(Flag.NOINDEX);
    boolean sortable = field.has(Flag.SORTABLE);
    boolean hasCodes = type == FieldType.NUMERIC ? indexed || sortable : type == FieldType.GEO;
    tags = type == FieldType.TAG && indexed ? new TagIndex(memory) : null;
    numbers = hasCodes ? new NumberIndex(memory) : null;
    vectors = type == FieldType.VECTOR ? new VectorIndex(vectorOptions(field)) : null;
    sortTexts =
        sortable && type != FieldType.NUMERIC ? new SortTexts(memory, !field.has(Flag.UNF)) : null;
    shapes = type == FieldType.GEOSHAPE && indexed ? new ShapeIndex(memory) : null;
    missing = field.has(Flag.INDEXMISSING) ? new Bits(memory) : null;
  }

  public @Nullable Terms tags() {
    return tags == null ? null : tags.terms();
  }

  /**
   * Filters the first {@code count} documents in place to those with this tag, and returns how many
   * remain.
   */
  public int retainTagged(int tag, int[] documents, int count) {
    return tags == null ? 0 : tags.retain(tag, documents, count);
  }

  public @Nullable NumberIndex numbers() {
    return numbers;
  }

  public @Nullable VectorIndex vectors() {
    return vectors;
  }

  public @Nullable SortTexts sortTexts() {
    return sortTexts;
  }

  public @Nullable ShapeIndex shapes() {
    return shapes;
  }

  public @Nullable Bits missing() {
    return missing;
  }

  void addBytes(Map<String, Long> parts) {
    parts.merge(IndexDetails.TAGS, tags == null ? 0 : tags.terms().textBytes(), Long::sum);
    parts.merge(IndexDetails.SORTABLES, sortTexts == null ? 0 : sortTexts.bytes(), Long::sum);
    parts.merge(IndexDetails.SHAPES, shapes == null ? 0 : shapes.bytes(), Long::sum);
  }

  long records() {
    return (tags == null ? 0 : tags.terms().records()) + (numbers == null ? 0 : numbers.records());
  }

  void fit(int end) {
    if (shapes != null) {
      shapes.fit(end);
    }
    if (tags != null) {
      tags.fit(end);
    }
    if (numbers != null) {
      numbers.fit(end);
    }
    if (sortTexts != null) {
      sortTexts.fit(end);
    }
    if (missing != null) {
      missing.fit(end);
    }
  }

  /** Sets a document's values, and puts what remains to be done at the front of {@code todo}. */
  void set(int document, ParsedDocument.Values values, Deque<Work> todo) {
    if (tags != null) {
      tags.set(document, values.tags, todo);
    }
    if (numbers != null) {
      numbers.set(document, values.codes, todo);
    }
    if (shapes != null) {
      shapes.set(document, values.shape);
    }
    if (vectors != null) {
      vectors.put(
          document, values.read.stream().map(blob -> ByteStrings.bytes((String) blob)).toList());
    }
    if (sortTexts != null) {
      sortTexts.set(document, values.read);
    }
    if (missing != null) {
      missing.set(document, values.missing);
    }
  }

  private static VectorOptions vectorOptions(Field field) {
    var given = field.vector();
    return new VectorOptions(
        VectorType.valueOf(given.type()),
        given.dimension(),
        Metric.valueOf(given.metric()),
        given.hnsw(),
        given.m(),
        given.efConstruction(),
        given.efRuntime(),
        given.epsilon());
  }
}
