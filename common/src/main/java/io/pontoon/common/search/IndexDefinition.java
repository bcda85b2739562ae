package io.pontoon.common.search;

import io.pontoon.common.resp.DoubleText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What FT.CREATE declares: the keys of an index and its schema. Immutable. */
@NullMarked
public final class IndexDefinition {
  public static final int FIELDS_MAX = 1024;

  private static final int WORD_MAX = 4096;
  private static final int LIST_MAX = 1024;
  private static final int NARROW_TEXT_FIELDS_MAX = 32;
  private static final int STRICT_TEXT_FIELDS_MAX = 128;
  private static final int STEMMED_MIN = SearchSetting.MINSTEMLEN.number(Map.of());
  private static final int SOUNDED_MIN = SearchSetting.MIN_PHONETIC_TERM_LEN.number(Map.of());
  private static final List<Option> SCAN_OPTIONS =
      List.of(Option.SKIPINITIALSCAN, Option._ALTERED_WITHOUT_SCAN);
  private static final Set<String> DEFAULT_STOP_WORDS =
      Set.of(
          ("a an and are as at be but by for if in into is it no not of on or such that the their"
                  + " then there these they this to was will with")
              .split(" "));

  /** The options without a value. */
  public enum Option {
    NOFREQS,
    NOFIELDS,
    NOOFFSETS,
    NOHL,
    MAXTEXTFIELDS,
    SKIPINITIALSCAN,
    /**
     * FT.CREATE and every FT.ALTER had SKIPINITIALSCAN, so keys that existed earlier stay out of
     * the index.
     */
    _ALTERED_WITHOUT_SCAN,
    /**
     * As in Redis, a JSON field with several values is rejected if one of them is a boolean or an
     * array.
     */
    _STRICT_ARRAYS
  }

  private final String name;
  private final Set<Option> options = EnumSet.noneOf(Option.class);
  private final Map<String, Field> fieldsByName;
  private final List<Field> fields;
  private boolean json;
  private List<String> prefixes = List.of("");
  private Language language = Language.ENGLISH;
  private double score = 1;
  private boolean indexesAll;
  private long idleSeconds;
  private int stemmedMin = STEMMED_MIN;
  private int soundedMin = SOUNDED_MIN;
  private @Nullable String filter;
  private @Nullable String languageField;
  private @Nullable String scoreField;
  private @Nullable String payloadField;
  private @Nullable Set<String> stopWords;

  private IndexDefinition(Words words, boolean isStrict, Consumer<String> filterCheck) {
    name = bounded(words.next("FT.CREATE"), "An index's name");
    while (!words.accept("SCHEMA")) {
      if (!words.hasNext()) {
        throw new SearchException("No schema found");
      }
      if (!readKeyOption(words, filterCheck) && !readIndexOption(words)) {
        throw new SearchException(
            "Unknown argument `" + SearchException.excerpt(words.next()) + "`");
      }
    }

    fieldsByName = SchemaParser.parse(words, json, List.of(), isStrict);
    fields = List.copyOf(fieldsByName.values());
    if (isStrict && json) {
      options.add(Option._STRICT_ARRAYS);
    }
  }

  /** Parses the arguments of FT.CREATE, which begin with the index's name. */
  public static IndexDefinition parse(List<String> words) {
    return new IndexDefinition(new Words(words), false, _ -> {});
  }

  /**
   * Parses the definition of a new index. The current values of the settings that affect indexing
   * are stored in the definition. Replicas that build the index at different times therefore use
   * the same values.
   *
   * @param isStrict whether to refuse the definitions that Redis refuses but release 0.5.0
   *     accepted. A definition in the canonical form of {@link #words} is exempt, so that every
   *     backup can be restored unchanged
   * @param filterCheck throws for a malformed FILTER
   */
  public static IndexDefinition parse(
      List<String> words,
      Map<String, String> settings,
      boolean isStrict,
      Consumer<String> filterCheck) {
    List<String> all = new ArrayList<>(words);
    for (SearchSetting setting :
        List.of(SearchSetting.MINSTEMLEN, SearchSetting.MIN_PHONETIC_TERM_LEN)) {
      all.addAll(1, List.of("_" + setting.name(), setting.value(settings)));
    }
    if (!isStrict || isCanonical(words)) {
      return parse(all);
    }
    IndexDefinition definition = new IndexDefinition(new Words(all), true, filterCheck);
    SearchException.refuse(
        definition.has(Option.NOFIELDS) && definition.has(Option.MAXTEXTFIELDS),
        "MAXTEXTFIELDS cannot be used with NOFIELDS");
    definition.limitTextFields();
    return definition;
  }

  private static boolean isCanonical(List<String> words) {
    try {
      return parse(words).words().equals(words);
    } catch (SearchException malformed) {
      return false;
    }
  }

  private long textFields() {
    return fields.stream()
        .filter(field -> field.type() == FieldType.TEXT && !field.has(Field.Flag.NOINDEX))
        .count();
  }

  private void limitTextFields() {
    SearchException.refuse(
        textFields() > STRICT_TEXT_FIELDS_MAX,
        "Schema is limited to " + STRICT_TEXT_FIELDS_MAX + " TEXT fields");
  }

  /** Whether the index has the option MAXTEXTFIELDS, or so many text fields that it is implied. */
  boolean isWide() {
    return has(Option.MAXTEXTFIELDS) || textFields() > NARROW_TEXT_FIELDS_MAX;
  }

  /** Whether nodes and routers of cluster version 8 can read this definition. */
  public boolean fitsVersion8() {
    return idleSeconds == 0
        && !has(Option._STRICT_ARRAYS)
        && !has(Option._ALTERED_WITHOUT_SCAN)
        && language.hasStemmer()
        && fields.stream()
            .allMatch(field ->
                field.type() == FieldType.VECTOR
                    ? field.vector().fitsVersion8()
                    : field.type() != FieldType.GEOSHAPE)
        && stemmedMin == STEMMED_MIN
        && soundedMin == SOUNDED_MIN;
  }

  /** Applies the arguments of FT.ALTER that follow the index's name. */
  public IndexDefinition alter(List<String> arguments, boolean isStrict) {
    Words words = new Words(arguments);
    boolean skipsScan = words.accept("SKIPINITIALSCAN") && has(Option.SKIPINITIALSCAN);
    if (!words.accept("SCHEMA")) {
      throw new SearchException("ALTER must be followed by SCHEMA");
    }
    if (!words.accept("ADD")) {
      throw new SearchException("Unknown action passed to ALTER SCHEMA");
    }
    if (!words.hasNext()) {
      throw new SearchException("No fields provided");
    }
    IndexDefinition altered =
        parse(words(name, prefixes, SchemaParser.parse(words, json, fields, isStrict).values()));
    if (isStrict && altered.textFields() > textFields()) {
      altered.limitTextFields();
      SearchException.refuse(
          altered.isWide() && !isWide() && !has(Option.NOFIELDS),
          "Cannot add more fields. Declare index with wide fields (MAXTEXTFIELDS)");
    }
    if (isStrict && skipsScan) {
      altered.options.add(Option._ALTERED_WITHOUT_SCAN);
    } else if (isStrict || has(Option._ALTERED_WITHOUT_SCAN)) {
      altered.options.removeAll(SCAN_OPTIONS);
    }
    return altered;
  }

  /** Whether this definition equals {@code earlier} except for added fields. */
  public boolean extendsSchemaOf(IndexDefinition earlier) {
    int count = earlier.fields.size();
    if (fields.size() <= count) {
      return false;
    }
    IndexDefinition cut = parse(words(name, prefixes, fields.subList(0, count)));
    cut.options.removeAll(SCAN_OPTIONS);
    SCAN_OPTIONS.stream().filter(earlier::has).forEach(cut.options::add);
    return cut.equals(earlier);
  }

  /** A copy of this definition with another name and other key prefixes. */
  public IndexDefinition renamed(String newName, List<String> newPrefixes) {
    return parse(words(newName, newPrefixes, fields));
  }

  /** The canonical arguments of FT.CREATE, from which {@link #parse} makes an equal definition. */
  public List<String> words() {
    return words(name, prefixes, fields);
  }

  private List<String> words(String name, List<String> prefixes, Iterable<Field> fields) {
    List<String> words = new ArrayList<>(List.of(name, "ON", json ? "JSON" : "HASH"));
    words.addAll(List.of("PREFIX", Integer.toString(prefixes.size())));
    words.addAll(prefixes);
    words.addAll(List.of("LANGUAGE", language.word(), "SCORE", DoubleText.of(score)));
    addIfPresent(words, "FILTER", filter);
    addIfPresent(words, "LANGUAGE_FIELD", languageField);
    addIfPresent(words, "SCORE_FIELD", scoreField);
    addIfPresent(words, "PAYLOAD_FIELD", payloadField);
    addIfPresent(words, "INDEXALL", indexesAll ? "ENABLE" : null);
    addIfPresent(words, "TEMPORARY", idleSeconds == 0 ? null : Long.toString(idleSeconds));
    addIfPresent(
        words, "_MINSTEMLEN", stemmedMin == STEMMED_MIN ? null : Integer.toString(stemmedMin));
    addIfPresent(
        words,
        "_MIN_PHONETIC_TERM_LEN",
        soundedMin == SOUNDED_MIN ? null : Integer.toString(soundedMin));
    options.forEach(option -> words.add(option.name()));
    if (stopWords != null) {
      words.addAll(List.of("STOPWORDS", Integer.toString(stopWords.size())));
      words.addAll(stopWords);
    }
    words.add("SCHEMA");
    fields.forEach(field -> field.addWords(words));
    return words;
  }

  public String name() {
    return name;
  }

  /** Whether the index covers JSON documents; otherwise it covers hashes. */
  public boolean json() {
    return json;
  }

  /** The prefixes of the indexed keys. An index over all keys has the empty prefix. */
  public List<String> prefixes() {
    return prefixes;
  }

  /** Whether a key begins with one of the prefixes. */
  public boolean covers(byte[] key) {
    for (String prefix : prefixes) {
      int same = 0;
      int most = Math.min(prefix.length(), key.length);
      while (same < most && prefix.charAt(same) == (key[same] & 0xff)) {
        same++;
      }
      if (same == prefix.length()) {
        return true;
      }
    }
    return false;
  }

  public List<Field> fields() {
    return fields;
  }

  /** The field that queries call by this name. */
  public @Nullable Field field(String fieldName) {
    return fieldsByName.get(fieldName);
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /** The expression that a key must satisfy to be indexed. */
  public @Nullable String filter() {
    return filter;
  }

  /** For how long a TEMPORARY index may be unused; 0 for a permanent one. */
  public long idleSeconds() {
    return idleSeconds;
  }

  /** The length in bytes of the shortest word whose stem is stored. */
  public int stemmedMin() {
    return stemmedMin;
  }

  /** The length in bytes of the shortest word whose phonetic code is stored. */
  public int soundedMin() {
    return soundedMin;
  }

  /**
   * Whether the definition has INDEXALL. Only FT.INFO reads it, because every index here lists all
   * its documents anyway.
   */
  boolean indexesAll() {
    return indexesAll;
  }

  public Language language() {
    return language;
  }

  public @Nullable String languageField() {
    return languageField;
  }

  /** The score of a document that has none in its {@link #scoreField}. */
  public double score() {
    return score;
  }

  public @Nullable String scoreField() {
    return scoreField;
  }

  public @Nullable String payloadField() {
    return payloadField;
  }

  /** The sorted words of the STOPWORDS option; null if the default list applies. */
  public @Nullable Set<String> customStopWords() {
    return stopWords;
  }

  public boolean isStopWord(String lowerCaseWord) {
    return (stopWords == null ? DEFAULT_STOP_WORDS : stopWords).contains(lowerCaseWord);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof IndexDefinition definition && words().equals(definition.words());
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return String.join(" ", words());
  }

  static String bounded(String word, String what) {
    if (word.length() > WORD_MAX) {
      throw new SearchException(what + " is limited to " + WORD_MAX + " bytes");
    }
    return word;
  }

  private boolean readKeyOption(Words words, Consumer<String> filterCheck) {
    if (words.accept("ON")) {
      json = words.accept("JSON");
      if (!json && !words.accept("HASH")) {
        throw new SearchException("Invalid rule type: ON takes HASH or JSON");
      }
    } else if (words.accept("PREFIX")) {
      List<String> given = list(words, "PREFIX");
      prefixes = given.isEmpty() ? List.of("") : given;
    } else if (words.accept("FILTER")) {
      filter = value(words, "FILTER");
      filterCheck.accept(filter);
    } else if (words.accept("LANGUAGE")) {
      language = Language.parse(words.next("LANGUAGE"), "Invalid language");
    } else if (words.accept("LANGUAGE_FIELD")) {
      languageField = value(words, "LANGUAGE_FIELD");
    } else if (words.accept("SCORE")) {
      // Redis ignores letters after the number.
      score = ByteStrings.number(value(words, "SCORE").replaceFirst("(?<=\\d)\\p{Alpha}++$", ""));
      SearchException.refuse(
          !(score >= 0 && score <= 1), "Invalid score: it must be between 0 and 1");

    } else if (words.accept("SCORE_FIELD")) {
      scoreField = value(words, "SCORE_FIELD");
    } else if (words.accept("PAYLOAD_FIELD")) {
      payloadField = value(words, "PAYLOAD_FIELD");
    } else if (words.accept("TEMPORARY")) {
      long seconds = words.nextLong("TEMPORARY", -1, Long.MAX_VALUE);
      idleSeconds = seconds < 0 ? 0 : Math.clamp(seconds, 1, Integer.MAX_VALUE);
    } else if (words.accept("_MINSTEMLEN")) {
      stemmedMin = words.nextInt("MINSTEMLEN", 1, Integer.MAX_VALUE);
    } else if (words.accept("_MIN_PHONETIC_TERM_LEN")) {
      soundedMin = words.nextInt("MIN_PHONETIC_TERM_LEN", 1, Integer.MAX_VALUE);
    } else {
      return false;
    }
    return true;
  }

  private boolean readIndexOption(Words words) {
    if (words.accept("STOPWORDS")) {
      Set<String> sorted = new TreeSet<>();
      // Redis ignores the stop words beyond its limit.
      words.counted("STOPWORDS").stream()
          .limit(LIST_MAX)
          .forEach(
              word -> sorted.add(ByteStrings.lowerCase(bounded(word, "A value of STOPWORDS"))));
      stopWords = Collections.unmodifiableSet(sorted);
      return true;
    }
    if (words.accept("INDEXALL")) {
      indexesAll = words.accept("ENABLE");
      if (!indexesAll && !words.accept("DISABLE")) {
        throw new SearchException("Invalid argument for `INDEXALL`, use ENABLE/DISABLE");
      }
      return true;
    }
    if (words.accept("NOSCOREIDX") || words.accept("ASYNC")) {
      return true; // Redis accepts these old options without effect.
    }
    for (Option option : Option.values()) {
      if (words.accept(option.name())) {
        options.add(option);
        return true;
      }
    }
    return false;
  }

  private static String value(Words words, String option) {
    return bounded(words.next(option), option);
  }

  private static List<String> list(Words words, String option) {
    List<String> list = words.counted(option);
    if (list.size() > LIST_MAX) {
      throw Words.bad(option, "at most " + LIST_MAX + " values are allowed");
    }
    list.forEach(word -> bounded(word, "A value of " + option));
    return List.copyOf(list);
  }

  private static void addIfPresent(List<String> words, String option, @Nullable String value) {
    if (value != null) {
      words.addAll(List.of(option, value));
    }
  }
}
