package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.node.search.document.StoredDocument;
import io.pontoon.node.search.shape.Shapes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Geometry;

/**
 * A document's validated values. All validation happens here, before the index changes.
 *
 * @param fields the values by field number; empty for a document that is being removed
 */
@NullMarked
record ParsedDocument(List<Values> fields, Language language, float score, List<Object> payload) {
  /**
   * The most indexed bytes in a document, which bounds the heap and the pause that indexing it
   * takes.
   */
  static final int BYTES_MAX = 8 << 20;

  private static final int TAGS_MAX = 1 << 17;
  private static final long[] NO_CODES = {};

  /** One field's values: as they were read, and as tags or codes if its type has them. */
  static final class Values {
    static final Values NONE = new Values(List.of(), false);

    final List<Object> read;
    final boolean missing;
    List<String> tags = List.of();
    long[] codes = NO_CODES;
    @Nullable Geometry shape;

    Values(List<Object> read, boolean missing) {
      this.read = read;
      this.missing = missing;
    }
  }

  /** Reads a document; throws a {@link SearchException} if it cannot be indexed. */
  static ParsedDocument of(
      IndexDefinition definition, StoredDocument stored, BiConsumer<Field, SearchException> blame) {
    List<Values> fields = new ArrayList<>(definition.fields().size());
    int tags = 0;
    int points = 0;
    for (Field field : definition.fields()) {
      boolean unused = field.has(Field.Flag.NOINDEX) && !field.has(Field.Flag.SORTABLE);
      try {
        fields.add(unused ? Values.NONE : convert(field, stored));
      } catch (SearchException e) {
        blame.accept(field, e);
        throw e;
      }
      tags += fields.getLast().tags.size();
      checkCount(tags);
      Geometry shape = fields.getLast().shape;
      points += shape == null ? 0 : shape.getNumPoints();
      if (points > Shapes.POINTS_MAX) {
        throw new SearchException(
            "The shapes of a document are limited to " + Shapes.POINTS_MAX + " points");
      }
    }
    Object name = optional(stored, definition.languageField());
    Language language = name instanceof String text ? Language.find(text) : null;
    Object given = optional(stored, definition.scoreField());
    double score = given instanceof Double number ? number : Double.NaN;
    score = given instanceof String text ? ByteStrings.number(text) : score;
    return new ParsedDocument(
        fields,
        language == null ? definition.language() : language,
        (float) (Float.isFinite((float) score) ? score : definition.score()),
        payload(definition, stored));
  }

  private static List<Object> payload(IndexDefinition definition, StoredDocument stored) {
    try {
      return optional(stored, definition.payloadField()) instanceof String text
          ? List.of(text)
          : List.of();
    } catch (SearchException tooLarge) {
      return List.of(); // only the scorer HAMMING needs it, so index the document anyway
    }
  }

  static SearchException tooLarge() {
    return new SearchException(
        "The document's indexed fields exceed %d bytes or %d tags; split the document"
            .formatted(BYTES_MAX, TAGS_MAX));
  }

  static void checkCount(int tags) {
    if (tags > TAGS_MAX) {
      throw tooLarge();
    }
  }

  /** The work spent on parsing the document's shapes. */
  long shapeWork() {
    long points = 0;
    for (Values values : fields) {
      points += values.shape == null ? 0 : 10 + values.shape.getNumPoints();
    }
    return points * Shapes.UNITS_OF_POINT;
  }

  Values of(Field field) {
    return fields.isEmpty() ? Values.NONE : fields.get(field.number());
  }

  private static @Nullable Object optional(StoredDocument stored, @Nullable String path) {
    return path == null ? null : stored.first(path);
  }

  private static Values convert(Field field, StoredDocument stored) {
    List<Object> read = stored.values(field);
    if (read == null) {
      return new Values(List.of(), true);
    }
    Values values = new Values(read, false);
    switch (field.type()) {
      case TAG -> values.tags = TagIndex.split(field, read);
      case NUMERIC, GEO -> {
        values.codes = new long[read.size()];
        for (int i = 0; i < read.size(); i++) {
          values.codes[i] =
              read.get(i) instanceof Double number
                  ? NumberIndex.code(number)
                  : GeoPoints.parse((String) read.get(i));
        }
      }
      case VECTOR -> read.forEach(blob -> checkBlob(field, ((String) blob).length()));
      case GEOSHAPE -> {
        if (read.size() > 1) {
          throw new SearchException("A GEOSHAPE field takes one shape, but its path has several");
        }
        if (!read.isEmpty()) {
          values.shape = Shapes.parse((String) read.getFirst(), field, "Error indexing geoshape");
        }
      }
      case TEXT -> {}
    }
    return values;
  }

  private static void checkBlob(Field field, int length) {
    if (length != field.vector().blobBytes()) {
      throw new SearchException(
          "Could not add vector with blob size %d (expected size %d)"
              .formatted(length, field.vector().blobBytes()));
    }
  }
}
