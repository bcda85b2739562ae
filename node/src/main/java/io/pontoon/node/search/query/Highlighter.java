package io.pontoon.node.search.query;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.text.Tokenizer;
import io.pontoon.common.search.text.WordForms;
import io.pontoon.node.search.match.MatchedTerm;
import io.pontoon.node.search.task.Budget;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the words of one field's text that match a query, in slices. */
@NullMarked
final class Highlighter {
  private static final int UNITS_OF_WORD = 10;
  private static final int UNITS_OF_FORM = 50;

  private final IndexDefinition definition;
  private final Field field;
  private final Language language;
  private final Tokenizer tokenizer;
  private final WordForms forms = new WordForms();
  private final Map<String, MatchedTerm> terms = new LinkedHashMap<>();
  private final Passages passages;
  private final boolean hasDerivedTerms;
  private int position;

  Highlighter(
      IndexDefinition definition,
      Field field,
      Language language,
      List<MatchedTerm> matched,
      Passages passages) {
    this.definition = definition;
    this.field = field;
    this.language = language;
    this.passages = passages;
    tokenizer = new Tokenizer(passages.text(), language);
    for (MatchedTerm term : matched) {
      BitSet fields = term.fields();
      if (!field.has(Field.Flag.NOINDEX) && (fields == null || fields.get(field.number()))) {
        terms.putIfAbsent(term.text(), term);
      }
    }
    hasDerivedTerms = terms.keySet().stream().anyMatch(WordForms::isDerived);
  }

  /** Returns the highlighted or summarized text, or null if the budget ran out before. */
  @Nullable String step(Budget budget) {
    while (!terms.isEmpty() && tokenizer.next()) {
      String word = tokenizer.word();
      budget.spend(UNITS_OF_WORD + word.length() / 4);
      if (!definition.isStopWord(word)) {
        position++;
        MatchedTerm term = find(word, budget);
        if (term != null) {
          passages.add(tokenizer.start(), tokenizer.end(), position, term);
        }
      }
      if (budget.isSpent()) {
        return null;
      }
    }
    MatchedTerm empty = terms.get("");
    if (empty != null && passages.repliesAsRedis8 && passages.text().isEmpty()) {
      passages.add(0, 0, 1, empty);
    }
    String result = passages.render();
    budget.spend(UNITS_OF_WORD + result.length() / 8);
    return result;
  }

  private @Nullable MatchedTerm find(String word, Budget budget) {
    MatchedTerm term = terms.get(word);
    if (term != null || !hasDerivedTerms) {
      return term;
    }
    budget.spend(UNITS_OF_FORM);
    if (!field.has(Field.Flag.NOSTEM)) {
      term = terms.get(WordForms.STEM_MARK + forms.stem(word, language));
    }
    String sound = term != null || field.phonetic().isEmpty() ? null : forms.sound(word);
    return sound == null ? term : terms.get(sound);
  }
}
