package io.pontoon.node.command.dump;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.Keyspace.NO_EXPIRY;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Deadlines;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.array.ArrayType;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes of a dumped value one that no key holds yet, so that a damaged one leaves no trace. What is
 * there twice, where it must not be, counts as damage.
 */
final class ValueBuilder implements ValueVisitor {
  /**
   * What an element counts beside its bytes. Packed, millions of short ones are few bytes, and each
   * takes its time: no more than a million at once.
   */
  private static final int ELEMENT = 64;

  private final Execution x;
  private ValueType type;
  private long draft = ABSENT;
  private byte[] string;
  private long bytes;
  private StreamBuilder stream;

  /** Stores a value of a module type; null for other types. */
  private Runnable storeModuleValue;

  /** Fields that expire, in the order in which they came. */
  private final List<Expiring> expiring = new ArrayList<>();

  private record Expiring(byte[] name, long expireAt) {}

  /** For the key that argument 0 names. */
  ValueBuilder(Execution x) {
    this.x = x;
  }

  /**
   * The value has been told; returns whether there is anything: no key holds an empty collection.
   */
  boolean end() {
    if (stream != null) {
      stream.end();
      draft = x.keyspace.streams().handle();
    }
    return type != null || storeModuleValue != null;
  }

  /** Gives the key the value, whatever it held. */
  void give() {
    Args args = x.args;
    if (type == ValueType.STRING) {
      x.changes.put(0, string, 0, string.length, NO_EXPIRY);
    } else if (storeModuleValue != null) {
      x.keyspace.remove(args.array(), args.offset(0), args.length(0));
      storeModuleValue.run();
      x.changes.changed(0);
    } else {
      x.keyspace.give(draft, type, args.array(), args.offset(0), args.length(0));
      x.changes.changed(0);
      expiring.forEach(this::expire);
    }
  }

  /** The value is the key's already: one whose last field goes takes its key along. */
  private void expire(Expiring field) {
    Hashes hashes = x.keyspace.hashes();
    long hash = x.find(0);
    byte[] name = field.name();
    if (field.expireAt() <= x.keyspace.expiry().expiryTime(x.now)) {
      hashes.remove(hash, name, 0, name.length);
    } else if (hashes.find(hash, name, 0, name.length)) {
      hashes.expire(hash, name, 0, name.length, field.expireAt(), x.seed);
    }
  }

  void discard() {
    if (stream != null) {
      draft = x.keyspace.streams().handle();
    }
    if (draft != ABSENT) {
      x.keyspace.discard(draft, type);
    }
  }

  /** Whether something begins; counts what it holds. */
  private boolean begins(ValueType its, int length) {
    boolean begins = type == null;
    type = its;
    count(length);
    return begins;
  }

  private void count(int length) {
    bytes += length + ELEMENT;
    if (bytes > x.limits.stringMax()) {
      throw new TooLongException();
    }
  }

  /** The value is longer than a value may grow by one command. */
  static final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLongException() {
      super(null, null, false, false);
    }
  }

  private static void checkIsNew(boolean found) {
    if (found) {
      throw new RdbException("something is there twice");
    }
  }

  @Override
  public void string(byte[] value) {
    type = ValueType.STRING;
    string = value;
  }

  @Override
  public void element(byte[] element) {
    Lists lists = x.keyspace.lists();
    if (begins(ValueType.LIST, element.length)) {
      draft = lists.draft(x.args.array(), x.args.offset(0), x.args.length(0), x.seed);
    }
    draft = lists.insert(draft, lists.size(draft), element, 0, element.length, x.seed);
  }

  @Override
  public void member(byte[] member) {
    Sets sets = x.keyspace.sets();
    if (begins(ValueType.SET, member.length)) {
      draft = sets.draft(x.args.array(), x.args.offset(0), x.args.length(0), x.seed);
    }
    draft = sets.add(draft, member, 0, member.length, x.seed);
    checkIsNew(sets.found());
  }

  @Override
  public void field(byte[] name, byte[] value) {
    Hashes hashes = x.keyspace.hashes();
    if (begins(ValueType.HASH, name.length + value.length)) {
      draft = hashes.draft(x.args.array(), x.args.offset(0), x.args.length(0), x.seed);
    }
    draft = hashes.put(draft, name, 0, name.length, value, 0, value.length, x.seed);
    checkIsNew(hashes.found());
  }

  @Override
  public void field(byte[] name, byte[] value, long unix) {
    long expireAt = unix < 0 ? unix : x.fromUnix(unix);
    if (expireAt < 0 || expireAt > Deadlines.FIELD_LATEST) {
      throw new RdbException("a field expires when no field can");
    }
    field(name, value);
    expiring.add(new Expiring(name, expireAt));
  }

  @Override
  public void scored(byte[] member, double score) {
    SortedSets sets = x.keyspace.sortedSets();
    if (begins(ValueType.SORTED_SET, member.length + ELEMENT)) {
      draft = sets.draft(x.args.array(), x.args.offset(0), x.args.length(0), x.seed);
    }
    draft = sets.put(draft, score, member, 0, member.length, x.seed);
    checkIsNew(sets.found());
  }

  @Override
  public void array(long cursor) {
    type = ValueType.ARRAY;
    draft = ArrayType.draft(x, cursor);
  }

  @Override
  public void indexed(long index, byte[] value) {
    count(value.length);
    draft = ArrayType.set(x, draft, index, value);
  }

  @Override
  public StreamVisitor stream() {
    type = ValueType.STREAM;
    stream = new StreamBuilder(x, this::count);
    return stream;
  }

  @Override
  public void module(ModuleType module, ModuleInput fields) {
    storeModuleValue = DataTypes.of(module).restore(x, fields);
    fields.expect(ModuleInput.Field.END);
  }
}
