package io.pontoon.common.search.query;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A node of a query's syntax tree. It does not change once the query is parsed. */
@NullMarked
public final class Clause {
  /** The SLOP value that allows any distance between the terms of an intersection. */
  public static final int ANY_SLOP = -1;

  Operator operator;
  List<Clause> children;
  @Nullable BitSet fields;
  double weight = 1;
  int slop = ANY_SLOP;
  @Nullable Boolean inOrder;
  @Nullable Boolean phonetic;

  /** Where the clause begins in the query. */
  int offset;

  /** The words of a tag as the query has them, for FT.EXPLAIN. */
  List<String> written = List.of();

  Clause(Operator operator) {
    this.operator = operator;
    this.children = List.of();
  }

  Clause(Operator operator, List<Clause> children) {
    this.operator = operator;
    this.children = new ArrayList<>(children);
  }

  public Operator operator() {
    return operator;
  }

  public List<Clause> children() {
    return children;
  }

  /** The numbers of the text fields in which the clause's terms may match; null for all fields. */
  public @Nullable BitSet fields() {
    return fields;
  }

  public double weight() {
    return weight;
  }

  /** The most words that may occur between the children of an intersection. */
  public int slop() {
    return slop;
  }

  public boolean inOrder() {
    return inOrder != null && inOrder;
  }

  /** This clause and all below it, each before its children. */
  public List<Clause> subtree() {
    List<Clause> all = new ArrayList<>();
    visit(all::add);
    return all;
  }

  /** Visits this clause and then all below it. */
  void visit(Consumer<Clause> visitor) {
    visitor.accept(this);
    children.forEach(child -> child.visit(visitor));
  }

  /** Restricts this clause and all below it to text fields. */
  void restrict(BitSet allowed) {
    BitSet[] last = {allowed, allowed};
    visit(clause -> {
      // Siblings share one set of fields, so that a long query does not copy it for each term.
      BitSet before = clause.fields;
      if (before != null && !before.equals(last[0])) {
        last[0] = before;
        last[1] = (BitSet) before.clone();
        last[1].and(allowed);
      }
      clause.fields = before == null ? allowed : last[1];
    });
  }

  /**
   * Removes the clause's restriction to fields, unless it was restricted to fields that do not
   * exist.
   */
  void unrestrict() {
    if (fields != null && !fields.isEmpty()) {
      fields = null;
    }
  }

  /** Whether this clause or one below it asks for a ranking: it is optional or has a weight. */
  boolean boosts() {
    return weight != 1
        || operator == Operator.Logic.OPTIONAL
        || children.stream().anyMatch(Clause::boosts);
  }

  /**
   * Whether the clause accepts any one of several tags. Matching documents can then score
   * differently, because some match more tags or rarer tags than others.
   */
  boolean hasAlternativeTags(boolean inUnion) {
    if (operator instanceof Operator.Tags) {
      return inUnion || children.size() > 1;
    }
    return operator != Operator.Logic.NOT
        && children.stream()
            .anyMatch(child -> child.hasAlternativeTags(inUnion || operator == Operator.Logic.OR));
  }

  boolean hasAttributes() {
    return weight != 1 || slop != ANY_SLOP || inOrder != null || phonetic != null;
  }
}
