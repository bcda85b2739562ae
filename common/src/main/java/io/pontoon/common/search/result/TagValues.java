package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Merges the groups' answers to FT.TAGVALS. An answer is a sequence of sized strings. */
@NullMarked
public final class TagValues {
  private static final int ENTRY_BYTES = 80;

  private final Set<String> tags = new TreeSet<>();
  private final long maxBytes;
  private long bytes;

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
    ByteReader in = new ByteReader(answer, 0, answer.length);
    while (in.hasMore()) {
      String tag = ByteStrings.read(in);
      bytes += tags.add(tag) ? ENTRY_BYTES + tag.length() : 0;
      if (bytes > maxBytes) {
        throw tooMany(maxBytes);
      }
    }
  }

  public void reply(RespWriter out) {
    out.set(tags.size());
    tags.forEach(out::bulk);
  }
}
