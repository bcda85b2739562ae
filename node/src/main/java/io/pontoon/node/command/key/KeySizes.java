package io.pontoon.node.command.key;

import io.pontoon.common.command.wire.SizeClass;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.encoding.DamagedValueException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts one scan page of keys by {@link SizeClass}. The counts are computed on demand, so that
 * writes need not maintain them.
 */
@NullMarked
final class KeySizes {
  private static final int PAGE = 2048;

  private KeySizes() {}

  static void count(Execution x) {
    if (!x.parser.integer(0)) {
      return;
    }
    Map<Integer, Integer> counts = new TreeMap<>();
    long next =
        x.keyspace
            .walk()
            .scan(
                x.parser.number,
                PAGE,
                entry -> {
                  SizeClass size = classOf(x.keyspace, entry);
                  if (size != null && size.database() < Database.COUNT) {
                    counts.merge(size.code(), 1, Integer::sum);
                  }
                });
    x.reply.array(1 + 2 * counts.size());
    x.reply.integer(next);
    counts.forEach((code, count) -> {
      x.reply.integer(code);
      x.reply.integer(count);
    });
  }

  private static @Nullable SizeClass classOf(Keyspace keys, long entry) {
    int database = keys.databases().of(entry);
    return switch (keys.type(entry)) {
      case STRING -> SizeClass.of(database, SizeClass.Kind.STRINGS_SIZES, keys.valueLength(entry));
      case LIST -> SizeClass.of(database, SizeClass.Kind.LISTS_ITEMS, keys.lists().size(entry));
      case SET -> SizeClass.of(database, SizeClass.Kind.SETS_ITEMS, keys.sets().size(entry));
      case SORTED_SET ->
          SizeClass.of(database, SizeClass.Kind.ZSETS_ITEMS, keys.sortedSets().size(entry));
      case HASH -> ofHash(keys, database, entry);
      default -> null;
    };
  }

  private static @Nullable SizeClass ofHash(Keyspace keys, int database, long hash) {
    try {
      return SizeClass.of(database, SizeClass.Kind.HASHES_ITEMS, keys.hashes().size(hash));
    } catch (DamagedValueException damaged) {
      return null; // One damaged key must not fail INFO.
    }
  }
}
