package io.pontoon.node.search.match;

import io.pontoon.node.search.index.FieldIndex;
import io.pontoon.node.store.table.Postings;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The documents with one word, or with one tag of a field. */
@NullMarked
record TermList(Postings postings, int term, @Nullable FieldIndex tags) implements Listable {
  @Override
  public long estimate() {
    return postings.size(term);
  }

  @Override
  public Listing list() {
    return new Listing() {
      private int from;

      @Override
      public int read(int[] into) {
        int count = postings.read(term, from, into);
        if (count == 0) {
          return END;
        }
        from = into[count - 1] + 1;
        return count;
      }
    };
  }

  @Override
  public int retain(int[] documents, int count) {
    if (tags != null) {
      return tags.retainTagged(term, documents, count);
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      if (postings.contains(term, documents[i])) {
        documents[kept++] = documents[i];
      }
    }
    return kept;
  }
}
