package io.pontoon.node.search.match;

import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A word, stem or phonetic code of a query that occurs in a document.
 *
 * @param fields the text fields in which it counts; null for all
 */
@NullMarked
public record MatchedTerm(String text, @Nullable BitSet fields, double idf) {}
