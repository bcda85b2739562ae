package io.pontoon.node.search.index;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.text.Tokenizer;
import io.pontoon.common.search.text.WordForms;
import io.pontoon.node.search.task.Budget;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Analyzes the texts of one document into the occurrences of its terms, in order of position. */
@NullMarked
final class Occurrences {

  private static final float STEM_WEIGHT = 0.2f;
  private static final int WEIGHT_MAX = 1 << 20;

  /**
   * The position gap between the elements of an array, which keeps a phrase from spanning two
   * elements.
   */
  private static final int VALUE_GAP = 99;

  private final IndexDefinition definition;
  private final Terms terms;
  private final WordForms forms;
  private final Stems stems;
  private final Language language;

  /**
   * Each key has a term's ID in its high half, and the occurrence's index in the other arrays in
   * its low half.
   */
  private long[] keys = new long[32];

  private int[] positions = new int[32];
  private int[] weights = new int[32];
  private char[] fields = new char[32];
  private @Nullable MergeSort sort;
  private int count;
  private int position;
  private long length;

  Occurrences(
      IndexDefinition definition, Terms terms, WordForms forms, Stems stems, Language language) {
    this.stems = stems;
    this.definition = definition;
    this.terms = terms;
    this.forms = forms;
    this.language = language;
  }

  /** The work that analyzes a field's texts. */
  Work add(Field field, List<Object> texts) {
    return new Work() {
      private Tokenizer tokenizer = new Tokenizer("");
      private int next;

      @Override
      public boolean step(Budget budget) {
        for (; !budget.isSpent(); budget.spend(RECORD)) {
          if (tokenizer.next()) {
            String word = tokenizer.word();
            if (!definition.isStopWord(word)) {
              addWord(field, word);
            }
          } else if (next == texts.size()) {
            return true;
          } else {
            position += next > 0 ? VALUE_GAP : 0;
            String text = (String) texts.get(next++);
            if (text.isEmpty() && field.has(Field.Flag.INDEXEMPTY)) {
              addWord(field, text);
            }
            tokenizer = new Tokenizer(text, language);
          }
        }
        return false;
      }
    };
  }

  /** Orders the occurrences by term, and those of one term by position; true when it is done. */
  boolean sort(Budget budget) {
    sort = sort == null ? new MergeSort(keys, count) : sort;
    boolean isSorted = sort.step(budget);
    keys = sort.result();
    return isSorted;
  }

  int count() {
    return count;
  }

  /** The document's length: the sum of its words' weights. */
  int length() {
    return (int) Math.min(length, Integer.MAX_VALUE);
  }

  int term(int index) {
    return (int) (keys[index] >>> 32);
  }

  int position(int index) {
    return positions[(int) keys[index]];
  }

  int field(int index) {
    return fields[(int) keys[index]];
  }

  int weight(int index) {
    return weights[(int) keys[index]];
  }

  private void addWord(Field field, String word) {
    position++;
    float weight = (float) field.weight();
    int id = terms.intern(word);
    length += addTerm(field, id, weight);
    if (word.length() >= definition.stemmedMin() && !field.has(Field.Flag.NOSTEM)) {
      int stem = stems.intern(id, word, language);
      if (stem != Stems.NONE) {
        addTerm(field, stem, weight * STEM_WEIGHT);
      }
    }
    String sound =
        word.length() < definition.soundedMin() || field.phonetic().isEmpty()
            ? null
            : forms.sound(word);
    if (sound != null) {
      addTerm(field, terms.intern(sound), weight);
    }
  }

  /**
   * Records an occurrence of a term, and returns what it adds to the term's frequency. That is an
   * integer, as in Redis.
   */
  private int addTerm(Field field, int term, float weight) {
    if (count == keys.length) {
      keys = Arrays.copyOf(keys, 2 * count);
      positions = Arrays.copyOf(positions, 2 * count);
      weights = Arrays.copyOf(weights, 2 * count);
      fields = Arrays.copyOf(fields, 2 * count);
    }
    keys[count] = ((long) term << 32) | count;
    positions[count] = position;
    fields[count] = (char) field.number();
    weights[count] = Math.clamp((int) weight, 1, WEIGHT_MAX);
    return weights[count++];
  }
}
