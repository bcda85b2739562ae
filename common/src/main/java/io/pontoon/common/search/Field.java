package io.pontoon.common.search;

import io.pontoon.common.resp.DoubleText;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One attribute of an index's schema.
 *
 * @param number its position in the schema
 * @param identifier the hash field or JSONPath that holds its values
 * @param name what queries call it
 * @param separator the byte between tags, or empty if values are not split
 * @param phonetic the phonetic matcher, or empty
 */
@NullMarked
public record Field(
    int number,
    String identifier,
    String name,
    FieldType type,
    Set<Flag> flags,
    double weight,
    String separator,
    String phonetic,
    @Nullable VectorOptions vectorOptions) {

  /** The options without a value, in the order in which FT.INFO lists them. */
  public enum Flag {
    /** The coordinates of shapes are Cartesian, and not longitudes and latitudes. */
    FLAT,
    CASESENSITIVE,
    SORTABLE,
    UNF,
    NOSTEM,
    NOINDEX,
    WITHSUFFIXTRIE,
    INDEXEMPTY,
    INDEXMISSING
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** The options of a vector field. */
  public VectorOptions vector() {
    return Objects.requireNonNull(vectorOptions);
  }

  /** Appends the arguments of FT.CREATE that declare this field. */
  void addWords(List<String> words) {
    words.addAll(List.of(identifier, "AS", name, type.name()));
    if (type == FieldType.TEXT) {
      words.addAll(List.of("WEIGHT", DoubleText.of(weight)));
    }
    if (!separator.isEmpty()) {
      words.addAll(List.of("SEPARATOR", separator));
    }
    if (!phonetic.isEmpty()) {
      words.addAll(List.of("PHONETIC", phonetic));
    }
    if (vectorOptions != null) {
      vectorOptions.addWords(words);
    }
    // Redis expects the options of a type before those for sorting.
    List<Flag> last = List.of(Flag.SORTABLE, Flag.UNF, Flag.NOINDEX);
    flags.stream().filter(flag -> !last.contains(flag)).forEach(flag -> words.add(flag.name()));
    last.stream().filter(this::has).forEach(flag -> words.add(flag.name()));
  }
}
