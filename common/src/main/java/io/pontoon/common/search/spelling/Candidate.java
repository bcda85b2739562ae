package io.pontoon.common.search.spelling;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.SearchException;
import org.jspecify.annotations.NullMarked;

/**
 * A word of one group's index that is near a checked word, or equal to it. A group's answer to
 * FT.SPELLCHECK is its number of documents, then its candidates.
 *
 * @param term the position of the checked word in the query
 * @param documents how many documents have the word, in any field
 * @param isInFields whether a document has it in a field that the query names
 */
@NullMarked
public record Candidate(int term, String word, long documents, boolean isInFields) {
  public static SearchException tooMany(long maxBytes) {
    return new SearchException(
        "The suggestions need more than " + maxBytes + " bytes; use a smaller DISTANCE");
  }

  public void write(ByteWriter out) {
    out.putVarint(term);
    out.putText(word);
    out.putVarint(documents);
    out.putByte(isInFields ? 1 : 0);
  }

  static Candidate read(ByteReader in) {
    return new Candidate((int) in.nextVarint(), in.nextText(), in.nextVarint(), in.nextByte() != 0);
  }

  Candidate plus(Candidate other) {
    return new Candidate(term, word, documents + other.documents, isInFields || other.isInFields);
  }
}
