package io.pontoon.common.search;

import io.pontoon.common.search.Field.Flag;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads the fields of FT.CREATE and FT.ALTER. */
@NullMarked
final class SchemaParser {
  private static final List<String> MATCHERS = List.of("dm:en", "dm:fr", "dm:pt", "dm:es");

  private static final List<String> VALUED_OPTIONS = List.of("WEIGHT", "PHONETIC", "SEPARATOR");

  private final Words words;
  private final boolean json;
  private final boolean isStrict;
  private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
  private double weight = 1;
  private String separator = "";
  private String phonetic = "";

  private SchemaParser(Words words, boolean json, boolean isStrict) {
    this.isStrict = isStrict;
    this.words = words;
    this.json = json;
  }

  /** Returns the existing fields and those in the remaining words, by name. */
  static Map<String, Field> parse(
      Words words, boolean json, List<Field> existing, boolean isStrict) {
    if (!words.hasNext()) {
      throw new SearchException("Fields arguments are missing");
    }
    Map<String, Field> fields = new LinkedHashMap<>();
    existing.forEach(field -> fields.put(field.name(), field));
    while (words.hasNext()) {
      if (fields.size() == IndexDefinition.FIELDS_MAX) {
        throw new SearchException("Schema is limited to " + fields.size() + " fields");
      }
      Field field = new SchemaParser(words, json, isStrict).field(fields.size());
      if (fields.put(field.name(), field) != null) {
        throw new SearchException("Duplicate field in schema - " + field.name());
      }
    }
    return fields;
  }

  private Field field(int number) {
    String identifier = IndexDefinition.bounded(words.next(), "A field's identifier");
    String name =
        words.accept("AS")
            ? IndexDefinition.bounded(words.next("AS"), "A field's name")
            : identifier;
    FieldType type = type(name);
    VectorOptions vector = type == FieldType.VECTOR ? new VectorParser(words).parse() : null;
    if (type == FieldType.TAG && !json) {
      separator = ",";
    }
    if (type == FieldType.GEOSHAPE && !beginsField() && !flag(Flag.FLAT)) {
      words.accept("SPHERICAL");
    }
    boolean more = true;
    while (more) {
      more = !beginsField() && option(type);
    }
    if (flags.contains(Flag.NOINDEX) && flags.contains(Flag.INDEXMISSING)) {
      throw new SearchException(
          "Field cannot be defined with both `NOINDEX` and `INDEXMISSING` `" + name + "`",
          "Field `" + name + "` cannot be defined with both `NOINDEX` and `INDEXMISSING`");
    }
    if (flags.contains(Flag.SORTABLE)
        && (json || type == FieldType.NUMERIC || flags.contains(Flag.CASESENSITIVE))) {
      flags.add(Flag.UNF);
    }
    Set<Flag> fixed = Collections.unmodifiableSet(flags);
    return new Field(number, identifier, name, type, fixed, weight, separator, phonetic, vector);
  }

  private FieldType type(String name) {
    if (!words.hasNext()) {
      throw new SearchException("Field `" + name + "` does not have a type");
    }
    for (FieldType type : FieldType.values()) {
      if (words.accept(type.name())) {
        return type;
      }
    }
    throw new SearchException("Invalid field type for field `" + name + "`");
  }

  /** Whether the next word names a field, although it may be the keyword of an option. */
  private boolean beginsField() {
    if (words.peek(1).equalsIgnoreCase("AS")) {
      return isType(words.peek(3));
    }
    // No option takes a type as its value, so an option's keyword before a type is a field's name.
    // This does not hold for a flag: the word after it may be a field that is named like a type.
    return VALUED_OPTIONS.contains(words.peek(0).toUpperCase(Locale.ROOT)) && isType(words.peek(1));
  }

  private static boolean isType(String word) {
    return Arrays.stream(FieldType.values()).anyMatch(type -> type.name().equalsIgnoreCase(word));
  }

  private boolean option(FieldType type) {
    if (flag(Flag.INDEXMISSING)) {
      return true;
    }
    if (type == FieldType.VECTOR) {
      return false;
    }
    if (flag(Flag.SORTABLE)) {
      flag(Flag.UNF);
      return true;
    }
    if (flag(Flag.NOINDEX)) {
      return true;
    }
    boolean isFound =
        (type == FieldType.TEXT && textOption()) || (type == FieldType.TAG && tagOption());
    SearchException.refuse(
        isStrict && isFound && (flags.contains(Flag.SORTABLE) || flags.contains(Flag.NOINDEX)),
        "Invalid field type: SORTABLE and NOINDEX must be the last options of a field");
    return isFound;
  }

  private boolean textOption() {
    if (words.accept("WEIGHT")) {
      weight = words.nextDouble("weight");
      if (weight < 0 || Double.isInfinite(weight)) {
        throw Words.bad("weight", "the value must be finite and not negative");
      }
      return true;
    }
    if (words.accept("PHONETIC")) {
      phonetic = words.next("PHONETIC").toLowerCase(Locale.ROOT);
      if (!MATCHERS.contains(phonetic)) {
        throw new SearchException(
            "Matcher Format: the phonetic matcher must be one of " + String.join(", ", MATCHERS));
      }
      return true;
    }
    return flag(Flag.NOSTEM) || flag(Flag.WITHSUFFIXTRIE) || flag(Flag.INDEXEMPTY);
  }

  private boolean tagOption() {
    if (words.accept("SEPARATOR")) {
      separator = words.next("SEPARATOR");
      if (separator.length() != 1) {
        throw new SearchException(
            "Tag separator must be a single character. Got `"
                + SearchException.excerpt(separator)
                + "`");
      }
      return true;
    }
    return flag(Flag.CASESENSITIVE) || flag(Flag.WITHSUFFIXTRIE) || flag(Flag.INDEXEMPTY);
  }

  private boolean flag(Flag flag) {
    boolean found = words.accept(flag.name());
    if (found) {
      flags.add(flag);
    }
    return found;
  }
}
