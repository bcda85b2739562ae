package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Merges the groups' answers to FT.TAGVALS. An answer is a sequence of length-prefixed strings. */
@NullMarked
public final class TagValues {
  private static final int ENTRY_BYTES = 80;
  private static final int SLICE_TAGS = 2048;

  private final Deque<ByteReader> answers = new ArrayDeque<>();
  private final NavigableSet<String> tags = new TreeSet<>();
  private final long maxBytes;
  private long bytes;
  private boolean replying;

  public TagValues(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** The tag field with this name. */
  public static Field field(IndexDefinition definition, String name) {
    Field field = definition.field(name);
    if (field == null || field.type() != FieldType.TAG) {
      throw new SearchException(field == null ? "No such field" : "Not a tag field");
    }
    return field;
  }

  public static SearchException tooMany(long maxBytes) {
    return new SearchException(
        "The field's tags need more than "
            + maxBytes
            + " bytes; list them in parts with FT.AGGREGATE and a filter");
  }

  public void accept(byte[] answer) {
    answers.add(new ByteReader(answer, 0, answer.length));
  }

  /** Merges a slice of the answers, or writes a slice of the reply; returns true when done. */
  public boolean reply(RespWriter out) {
    for (int left = SLICE_TAGS; left > 0; left--) {
      if (!answers.isEmpty()) {
        mergeOne(answers.getFirst());
      } else if (!replying) {
        replying = true;
        out.set(tags.size());
      } else if (tags.isEmpty()) {
        return true;
      } else {
        out.bulk(tags.removeFirst());
      }
    }
    return false;
  }

  private void mergeOne(ByteReader answer) {
    if (!answer.hasMore()) {
      answers.removeFirst();
      return;
    }
    String tag = ByteStrings.read(answer);
    bytes += tags.add(tag) ? ENTRY_BYTES + tag.length() : 0;
    if (bytes > maxBytes) {
      throw tooMany(maxBytes);
    }
  }
}
