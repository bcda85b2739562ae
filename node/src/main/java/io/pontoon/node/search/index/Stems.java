package io.pontoon.node.search.index;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.text.WordForms;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the term of a word's stem. The result is cached, because stemming costs more than the rest
 * of indexing a word. The cache is safe only if all documents with the word give it the same stem.
 * Otherwise the stem's term ID could be freed while the word's cache entry still refers to it.
 */
@NullMarked
final class Stems {
  /** What {@link #intern} returns for a word that is its own stem. */
  static final int NONE = -1;

  /** Added to a cached result, so that 0 means unknown. */
  private static final int BIAS = 2;

  private final Terms terms;
  private final WordForms forms;
  private final Column known;
  private final boolean remembers;

  Stems(TableMemory memory, IndexDefinition definition, Terms terms, WordForms forms) {
    this.terms = terms;
    this.forms = forms;
    known = memory.ints();
    remembers =
        definition.languageField() == null
            && definition.fields().stream()
                .noneMatch(field -> field.type() == FieldType.TEXT && field.has(Field.Flag.NOSTEM));
  }

  /** Interns the stem of a word that has just been interned as {@code id}. */
  int intern(int id, String word, Language language) {
    fit();
    // Do not trust the cache for a term without documents: it is new, and may have reused the ID of
    // another word.
    if (remembers && terms.postings().size(id) > 0 && known.getInt(id) != 0) {
      return known.getInt(id) - BIAS;
    }
    String stem = forms.stem(word, language);
    int result = stem.equals(word) ? NONE : terms.intern(WordForms.STEM_MARK + stem);
    if (remembers) {
      known.setInt(id, result + BIAS);
    }
    return result;
  }

  void fit() {
    known.fit(remembers ? terms.end() : 0);
  }
}
