package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.TableMemory;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A keyed hash of each document's texts. Analysis is most of the cost of indexing, and a write to
 * another field or to the TTL does not need it again.
 */
@NullMarked
final class TextFingerprints {
  private final TableMemory memory;
  private final List<Field> fields;

  /** Each document's hash; 0 for a document without texts. */
  private final Column hashes;

  TextFingerprints(TableMemory memory, List<Field> fields) {
    this.memory = memory;
    this.fields = fields;
    hashes = memory.longs();
  }

  void fit(int end) {
    hashes.fit(fields.isEmpty() ? 0 : end);
  }

  /** Records a document's texts, and returns whether they differ from its previous ones. */
  boolean changes(int document, ParsedDocument parsed) {
    long hash = 0;
    long seed = memory.seed() + parsed.language().name().hashCode();
    for (Field field : fields) {
      for (Object text : parsed.of(field).read) {
        byte[] bytes = ByteStrings.bytes((String) text);
        hash =
            KeyHash.of(
                    bytes, 0, bytes.length, KeyHash.mix(KeyHash.mix(seed + hash) + field.number()))
                | 1;
      }
    }
    long before = hashes.get(document);
    hashes.set(document, hash);
    return hash != before;
  }
}
