package io.pontoon.node.search.document;

import io.pontoon.common.search.Field;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A hash or JSON document in a keyspace, valid until the keyspace changes. A path is the name of a
 * hash field, or a JSONPath. All methods throw a {@code SearchException} if the reader's limits are
 * exceeded.
 */
@NullMarked
public interface StoredDocument {
  /**
   * The values to index for a field; null if the document lacks it. They are Doubles for a numeric
   * field and byte strings for the others. A value of the wrong type causes an exception.
   */
  @Nullable List<Object> values(Field field);

  /** The first value at a path: a Double for a JSON number or boolean, otherwise a byte string. */
  @Nullable Object first(String path);

  /**
   * Passes the text at a path to {@code to} under {@code name}, if there is any.
   *
   * @param allMatches whether JSON comes as the array of all matches, as from dialect 3 on
   */
  void load(String name, String path, boolean allMatches, BiConsumer<String, @Nullable String> to);

  void loadAll(boolean allMatches, BiConsumer<String, String> to);

  /** The last millisecond in which the key and the fields read so far exist. */
  long lastsUntil();
}
