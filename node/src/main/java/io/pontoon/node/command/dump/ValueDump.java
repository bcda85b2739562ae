package io.pontoon.node.command.dump;

import static io.pontoon.node.store.Keyspace.NO_EXPIRY;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.SortedSets;
import java.util.function.IntPredicate;

/**
 * Writes values as Redis 4.0 to 7.2 restore them, and 7.4 those with fields that expire. Redis
 * itself packs short collections and long strings; this form is longer, and holds the same.
 */
public final class ValueDump {
  private final Keyspace keyspace;
  private final ValueWriter writer;
  private final long unixAhead;
  private final IntPredicate fits;

  /**
   * @param unixAhead how far Unix time is ahead of the log's, ms
   * @param fits asked before each string whether so many bytes more may be written; what was
   *     written so far may be taken from the writer then, unless the value is a stream
   */
  public ValueDump(Keyspace keyspace, ValueWriter writer, long unixAhead, IntPredicate fits) {
    this.keyspace = keyspace;
    this.writer = writer;
    this.unixAhead = unixAhead;
    this.fits = fits;
  }

  /** Writes what a key holds; false when it does not fit. */
  public boolean write(long entry) {
    return switch (keyspace.type(entry)) {
      case STRING -> string(entry);
      case HASH -> hash(entry);
      case LIST -> list(entry);
      case SET -> set(entry);
      case SORTED_SET -> sortedSet(entry);
      case STREAM -> StreamDump.write(keyspace.streams().open(entry), writer, unixAhead, fits);
      case PAGE, LAZY_FREE -> throw new IllegalStateException("no key holds this");
    };
  }

  private boolean string(long entry) {
    int length = keyspace.valueLength(entry);
    writer.begin(ValueForm.STRING);
    if (!fits.test(length)) {
      return false;
    }
    int at = writer.space(length);
    keyspace.readValue(entry, 0, writer.array(), at, length);
    writer.shorten(at, length);
    return true;
  }

  private boolean hash(long entry) {
    Hashes hashes = keyspace.hashes();
    boolean expiring = hashes.hasExpiry(entry);
    if (expiring) {
      writer.beginExpiringHash();
    } else {
      writer.begin(ValueForm.HASH);
    }
    writer.count(hashes.size(entry));
    boolean[] whole = {true};
    hashes.visit(entry, field -> whole[0] = field(field, expiring));
    return whole[0];
  }

  private boolean field(Hashes field, boolean expiring) {
    if (!fits.test(field.nameLength() + field.valueLength())) {
      return false;
    }
    long expireAt = !expiring || field.expireAt() == NO_EXPIRY ? -1 : field.expireAt() + unixAhead;
    if (expiring) {
      writer.expireAt(expireAt);
    }
    int name = writer.space(field.nameLength());
    field.readName(writer.array(), name);
    writer.shorten(name, field.nameLength());
    int value = writer.space(field.valueLength());
    field.readValue(writer.array(), value);
    writer.shorten(value, field.valueLength());
    if (expiring) {
      writer.endField(expireAt);
    }
    return true;
  }

  private boolean list(long entry) {
    Lists lists = keyspace.lists();
    writer.begin(ValueForm.LIST);
    writer.count(lists.size(entry));
    boolean[] whole = {true};
    lists.visit(entry, 0, element -> whole[0] = element(element));
    return whole[0];
  }

  private boolean element(Lists element) {
    if (!fits.test(element.length())) {
      return false;
    }
    int at = writer.space(element.length());
    element.read(writer.array(), at);
    writer.shorten(at, element.length());
    return true;
  }

  private boolean set(long entry) {
    Sets sets = keyspace.sets();
    writer.begin(ValueForm.SET);
    writer.count(sets.size(entry));
    boolean[] whole = {true};
    sets.visit(entry, member -> whole[0] = member(member));
    return whole[0];
  }

  private boolean member(Sets member) {
    if (!fits.test(member.length())) {
      return false;
    }
    int at = writer.space(member.length());
    member.read(writer.array(), at);
    writer.shorten(at, member.length());
    return true;
  }

  private boolean sortedSet(long entry) {
    SortedSets sets = keyspace.sortedSets();
    writer.begin(ValueForm.ZSET_2);
    writer.count(sets.size(entry));
    boolean[] whole = {true};
    sets.visit(entry, 0, member -> whole[0] = scored(member));
    return whole[0];
  }

  private boolean scored(SortedSets member) {
    if (!fits.test(member.length() + 8)) {
      return false;
    }
    int at = writer.space(member.length());
    member.read(writer.array(), at);
    writer.shorten(at, member.length());
    writer.score(member.score());
    return true;
  }
}
