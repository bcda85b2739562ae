package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.SortPattern;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.index.ValueType;

/** Reads the values to which a {@link SortPattern} leads. */
final class KeyPattern {
  private final Execution x;

  private final SortPattern pattern;

  KeyPattern(Execution x, int argument) {
    this.x = x;
    this.pattern = new SortPattern(x.args, argument);
  }

  boolean hasStar() {
    return pattern.hasStar();
  }

  /** What belongs to an element, or null. */
  byte[] read(byte[] element) {
    if (!pattern.hasStar()) {
      return pattern.isElement() ? element : null;
    }
    byte[] key = pattern.key(element);
    byte[] field = pattern.field();
    x.spend(Work.of(2L * key.length + (field == null ? 0 : field.length), 1));
    long entry = x.findOther(key);
    if (entry != ABSENT) {
      x.keyspace.use().touch(entry, x.now, key);
    }
    if (entry == ABSENT
        || x.keyspace.type(entry) != (field == null ? ValueType.STRING : ValueType.HASH)) {
      return null;
    }
    if (field == null) {
      // Of a string that is too long to be sorted, only as much as makes the caller say so.
      byte[] value = new byte[Math.min(x.keyspace.valueLength(entry), x.limits.transientMax() + 1)];
      x.keyspace.readValue(entry, 0, value, 0, value.length);
      return value;
    }
    Hashes hashes = x.keyspace.hashes();
    if (!hashes.find(entry, field, 0, field.length)) {
      return null;
    }
    byte[] value = new byte[hashes.valueLength()];
    hashes.readValue(value, 0);
    return value;
  }
}
