package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.index.ValueType;
import java.util.Arrays;

/**
 * Where SORT's BY and GET look for what belongs to an element: {@code {users}name_*} or {@code
 * {users}*->name}, the element's bytes standing in place of the star.
 */
final class KeyPattern {
  private final Execution x;

  /** That of the sorted key. */
  private final int database;

  /** Whether it is {@code #}: the element itself. */
  final boolean isElement;

  /** Whether it has a star; if not it leads to nothing. */
  final boolean hasStar;

  private final byte[] before;
  private final byte[] behind;

  /** Null when the key holds a string. */
  private final byte[] field;

  KeyPattern(Execution x, int argument) {
    this.x = x;
    Args args = x.args;
    database = Database.of(args.array(), args.offset(0), args.length(0));
    byte[] text = args.bytes(argument);
    int star = indexOf(text, 0, '*');
    isElement = text.length == 1 && text[0] == '#';
    hasStar = star < text.length;
    int arrow = star;
    do {
      arrow = indexOf(text, arrow + 1, '-');
    } while (arrow < text.length - 1 && text[arrow + 1] != '>');
    boolean hasField = arrow < text.length - 2;
    before = Arrays.copyOf(text, star);
    behind = hasStar ? Arrays.copyOfRange(text, star + 1, hasField ? arrow : text.length) : before;
    field = hasField ? Arrays.copyOfRange(text, arrow + 2, text.length) : null;
  }

  private static int indexOf(byte[] text, int from, char wanted) {
    int at = from;
    while (at < text.length && text[at] != wanted) {
      at++;
    }
    return Math.min(at, text.length);
  }

  /** What belongs to an element, or null. */
  byte[] read(byte[] element) {
    if (isElement || !hasStar) {
      return isElement ? element : null;
    }
    byte[] key = Arrays.copyOf(before, before.length + element.length + behind.length);
    System.arraycopy(element, 0, key, before.length, element.length);
    System.arraycopy(behind, 0, key, before.length + element.length, behind.length);
    key = Database.named(database, key);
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
