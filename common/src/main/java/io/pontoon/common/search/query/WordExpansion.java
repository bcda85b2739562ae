package io.pontoon.common.search.query;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.query.Operator.Origin;
import io.pontoon.common.search.query.Operator.Term;
import io.pontoon.common.search.text.Tokenizer;
import io.pontoon.common.search.text.WordForms;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each word of a query by the union of itself, its synonyms, its stem and its phonetic
 * code.
 */
@NullMarked
final class WordExpansion {
  /**
   * The value of EXPANDER that adds synonyms, stems and phonetic codes. Each other value adds one
   * of these, and an unknown value adds none.
   */
  static final String ALL = "DEFAULT";

  private static final int ADDED_MAX = 20_000;

  private final WordForms forms = new WordForms();
  private final BitSet stemmed = new BitSet();
  private final BitSet sounded = new BitSet();
  private final IndexDefinition definition;
  private final Language language;
  private final Map<String, Set<String>> synonyms;
  private final String expander;
  private int added;

  WordExpansion(
      IndexDefinition definition,
      Language language,
      Map<String, Set<String>> synonyms,
      String expander) {
    this.expander = expander;
    this.synonyms = synonyms;
    this.language = language;
    this.definition = definition;
    for (Field field : definition.fields()) {
      stemmed.set(field.number(), field.type() == FieldType.TEXT && !field.has(Field.Flag.NOSTEM));
      sounded.set(field.number(), !field.phonetic().isEmpty());
    }
  }

  /** Expands a subtree; {@code phonetic} is the nearest $phonetic attribute above it. */
  void expand(Clause clause, @Nullable Boolean phonetic) {
    Boolean nearest = clause.phonetic == null ? phonetic : clause.phonetic;
    if (clause.operator instanceof Term term) {
      if (term.origin() == Origin.WORD && !term.text().isEmpty()) {
        expandWord(clause, term, nearest);
      }
    } else {
      clause.children.forEach(child -> expand(child, nearest));
    }
  }

  private void expandWord(Clause clause, Term term, @Nullable Boolean phonetic) {
    BitSet fields = clause.fields;
    List<Clause> variants = new ArrayList<>();
    // A word is among its own synonyms, so an exact match scores twice and ranks first, as in
    // Redis.
    if (uses("SYNONYM")) {
      Set<String> others = synonyms.getOrDefault(term.text(), Set.of());
      variants.addAll(added(others, fields));
      if (language == Language.CHINESE) {
        others.forEach(other -> addParts(other, fields, variants));
      }
    }
    boolean canSound = fields == null ? !sounded.isEmpty() : fields.intersects(sounded);
    if (phonetic != null && !canSound) {
      throw new SearchException("field does not support phonetics");
    }
    String sound = canSound && (phonetic == null || phonetic) ? forms.sound(term.text()) : null;
    if (sound != null && uses("PHONETIC")) {
      variants.add(variant(sound, fields));
    }
    BitSet stemFields = fields == null ? null : stemmedAmong(fields);
    if (uses("SBSTEM") && language == Language.CHINESE) {
      addParts(term.text(), fields, variants);
    } else if (uses("SBSTEM")
        && language.hasStemmer()
        && !(stemFields == null ? stemmed : stemFields).isEmpty()) {
      String stem = forms.stem(term.text(), language);
      variants.add(variant(WordForms.STEM_MARK + stem, stemFields));
      if (!stem.equals(term.text())) {
        variants.add(variant(stem, stemFields));
      }
    }
    if (!variants.isEmpty()) {
      // As in Redis, a word's weight does not apply to its synonyms, stem or phonetic code.
      Clause word = new Clause(term);
      word.fields = fields;
      word.weight = clause.weight;
      variants.addFirst(word);
      clause.operator = Logic.OR;
      clause.children = variants;
      clause.weight = 1;
    }
  }

  /**
   * Makes a word with an escaped leading plus sign also match the stem that follows the sign.
   * FT.EXPLAIN prints stems with a leading plus sign, so a client can use a printed stem in a
   * query.
   */
  static void addWrittenStem(Clause clause) {
    if (clause.operator instanceof Term term
        && term.tagField() == null
        && term.text().matches("\\+\\D+")) {
      addAlternative(clause, WordForms.STEM_MARK + term.text().substring(1));
    }
  }

  /**
   * Lets a word also match its normalized form, which is what the index stores. Used for words that
   * are not split into parts.
   */
  static void addNormalized(Clause clause, Language language) {
    if (clause.operator instanceof Term term && term.origin() == Origin.WORD) {
      String normalized = Tokenizer.normalized(term.text(), language);
      if (!normalized.equals(term.text())) {
        addAlternative(clause, normalized);
      }
    }
  }

  private static void addAlternative(Clause clause, String text) {
    Clause word = new Clause(clause.operator);
    word.fields = clause.fields;
    clause.operator = Logic.OR;
    clause.children = List.of(word, variant(text, clause.fields));
  }

  /**
   * Adds an alternative that matches all the words within {@code text}, because Chinese has no
   * spaces between words.
   */
  private void addParts(String text, @Nullable BitSet fields, List<Clause> variants) {
    List<String> parts = new ArrayList<>();
    for (Tokenizer words = new Tokenizer(text, language);
        parts.size() <= ADDED_MAX && words.next(); ) {
      if (!definition.isStopWord(words.word())) {
        parts.add(words.word());
      }
    }
    if (!parts.isEmpty() && !parts.equals(List.of(text)) && text.chars().anyMatch(c -> c >= 0x80)) {
      variants.add(new Clause(Logic.AND, added(parts, fields)));
    }
  }

  private boolean uses(String kind) {
    return uses(expander, kind);
  }

  static boolean uses(String expander, String kind) {
    return expander.equals(ALL) || expander.equals(kind);
  }

  private List<Clause> added(Collection<String> texts, @Nullable BitSet fields) {
    added += texts.size();
    Operands.limit(added, ADDED_MAX, "synonyms and parts of Chinese words");
    return texts.stream().map(text -> variant(text, fields)).toList();
  }

  private BitSet stemmedAmong(BitSet fields) {
    BitSet both = (BitSet) fields.clone();
    both.and(stemmed);
    return both.equals(fields) ? fields : both;
  }

  private static Clause variant(String text, @Nullable BitSet fields) {
    Clause variant = new Clause(new Term(null, text, Origin.EXPANSION));
    variant.fields = fields;
    return variant;
  }
}
