package io.pontoon.node.command.hash;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.HashCheck;
import io.pontoon.node.store.check.StoredValue;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link DataType} for hashes. Those with expiring fields are dumped in the format of Redis
 * 7.4.
 */
@NullMarked
public final class HashType implements DataType {
  @Override
  public String name() {
    return "hash";
  }

  @Override
  public String encoding(Execution x, long entry) {
    Hashes hashes = x.keyspace.hashes();
    if (!hashes.isListpack(entry)) {
      return "hashtable";
    }
    return hashes.hasExpiry(entry) ? "listpackex" : "listpack";
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    ValueWriter writer = to.writer();
    Hashes hashes = to.keyspace().hashes();
    boolean expiring = hashes.hasExpiry(entry);
    if (expiring) {
      writer.beginExpiringHash();
    } else {
      writer.begin(ValueForm.HASH);
    }
    writer.count(hashes.size(entry));
    boolean[] whole = {true};
    hashes.visit(entry, field -> whole[0] = field(field, expiring, to));
    return whole[0];
  }

  private static boolean field(Hashes field, boolean expiring, DumpOutput to) {
    ValueWriter writer = to.writer();
    if (!to.fits(field.nameLength() + field.valueLength())) {
      return false;
    }
    long expireAt =
        !expiring || field.expireAt() == Keyspace.NO_EXPIRY
            ? -1
            : field.expireAt() + to.unixAhead();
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

  @Override
  public void check(StoredValue value) {
    HashCheck.hash(value);
  }
}
