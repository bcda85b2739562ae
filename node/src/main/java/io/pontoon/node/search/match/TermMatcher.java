package io.pontoon.node.search.match;

import io.pontoon.common.search.Field;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.index.TextIndex;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.Window;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Matches the documents with one word or tag. */
@NullMarked
final class TermMatcher extends Matcher {
  private static final int UNITS_OF_RECORD = 8;

  private final Terms terms;
  private final @Nullable Field tagField;
  private final String text;

  /** The text fields in which an occurrence counts; null for all, and for a tag. */
  private final @Nullable BitSet fields;

  private int id = Dictionary.ABSENT;
  private double idf;
  private int index;

  TermMatcher(
      Evaluation evaluation,
      double weight,
      Terms terms,
      @Nullable Field tagField,
      String text,
      @Nullable BitSet fields) {
    super(evaluation, weight);
    this.terms = terms;
    this.tagField = tagField;
    this.text = text;
    this.fields = fields;
  }

  /**
   * Looks up the term. This is a separate step, because a query may have too many terms for one
   * slice.
   */
  void resolve() {
    evaluation.budget.spend(30 + text.length() / 16);
    id = terms.find(text);
    idf = id == Dictionary.ABSENT ? 0 : evaluation.scoring.idf(tagField, text);
  }

  /** Whether the term's postings alone decide which documents match. */
  boolean isExact() {
    return fields == null || id == Dictionary.ABSENT;
  }

  /** Sets the bits of the term's documents. */
  void addTo(long[] bits, int window) {
    int read = id == Dictionary.ABSENT ? 0 : terms.postings().addTo(id, window, bits);
    evaluation.budget.spend(2 + read / 8);
  }

  @Override
  boolean narrow(long[] bits, int window) {
    if (!isVerifying()) {
      Arrays.fill(evaluation.scratch, 0);
      addTo(evaluation.scratch, window);
      Window.and(bits, evaluation.scratch);
      evaluation.budget.spend(Evaluation.UNITS_OF_PASS);
    }
    return isExact() || verify(bits, window, this::occursIn);
  }

  @Override
  boolean test(int document) {
    if (id == Dictionary.ABSENT
        || !(tagField == null ? occursIn(document) : terms.postings().contains(id, document))) {
      return false;
    }
    score = evaluation.scoring.term(document, weight, idf, frequency(document));
    return true;
  }

  @Override
  long estimate() {
    return id == Dictionary.ABSENT ? 0 : terms.postings().size(id);
  }

  @Override
  void visitTerms(Consumer<TermMatcher> visitor) {
    if (tagField == null) {
      visitor.accept(this);
    }
  }

  @Override
  boolean addRequired(List<Listable> required) {
    if (id == Dictionary.ABSENT) {
      return false;
    }
    required.add(
        new TermList(
            terms.postings(), id, tagField == null ? null : evaluation.contents.field(tagField)));
    return isExact();
  }

  /** Visits the occurrences in the allowed fields of the document that has just matched. */
  void visitOccurrences(int document, TextIndex.OccurrenceVisitor visitor) {
    evaluation
        .contents
        .text()
        .visit(
            document, index, (position, field) -> !allows(field) || visitor.visit(position, field));
  }

  @Override
  long commonness() {
    return evaluation.scoring.statistics.frequency(tagField, text);
  }

  Terms terms() {
    return terms;
  }

  /** The term's ID, or {@link Dictionary#ABSENT}. */
  int id() {
    return id;
  }

  /** The weighted frequency in the document that has just matched. */
  int frequency(int document) {
    return tagField == null ? evaluation.contents.text().frequency(document, index) : 1;
  }

  String text() {
    return text;
  }

  MatchedTerm describe() {
    return new MatchedTerm(text, fields, idf);
  }

  private boolean occursIn(int document) {
    TextIndex words = evaluation.contents.text();
    evaluation.budget.spend(UNITS_OF_RECORD);
    index = words.find(document, id);
    return index != TextIndex.ABSENT
        && (fields == null || !words.visit(document, index, (_, field) -> isOutside(field)));
  }

  private boolean isOutside(int field) {
    evaluation.budget.spend(1);
    return !allows(field);
  }

  private boolean allows(int field) {
    return fields == null || fields.get(field);
  }
}
