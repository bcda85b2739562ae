package io.pontoon.node.command.vector;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.OrderedRecords;
import io.pontoon.node.store.VectorGraphs;
import io.pontoon.node.store.encoding.OrderedBytes;
import io.pontoon.node.store.index.ValueType;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One stored vector set, for the duration of a command. Its {@link OrderedRecords} map names to the
 * numbers of its {@link ElementPages}.
 */
@NullMarked
final class VectorSet {
  static final int NONE = -1;
  static final int DEFAULT_EF_CONSTRUCTION = 200;

  /** The memory overhead of a graph node in bytes, excluding its vector and links. */
  private static final int NODE_BYTES = 80;

  /** The most links that a graph node has, however large the option M is. */
  private static final int LINKS_MAX = 256;

  final ElementPages elements;
  private final Keyspace keyspace;
  private final OrderedRecords names;
  private long entry;

  VectorSet(Keyspace keyspace, long entry) {
    this.keyspace = keyspace;
    this.names = keyspace.records();
    this.entry = entry;
    ElementPages found =
        ElementPages.find(
            keyspace, keyspace.writer().slotOf(entry), ElementPages.idOf(keyspace, entry));
    if (found == null) {
      throw ElementPages.noHeader();
    }
    require(found.size() == names.size(entry), "its count of elements is wrong");
    elements = found;
  }

  private VectorSet(Execution x, SetFormat format, int efConstruction, VectorElement first) {
    keyspace = x.keyspace;
    names = x.keyspace.records();
    entry = names.create(ValueType.VECTOR_SET, x.args.bytes(0));
    setNumber(x, first.name(), 0);
    entry = names.toPages(entry, x.seed);
    elements =
        new ElementPages(
            x.keyspace,
            x.keyspace.writer().slotOf(entry),
            ElementPages.idOf(x.keyspace, entry),
            format,
            efConstruction);
  }

  /** Creates the key in argument 0. */
  static VectorSet create(Execution x, SetFormat format, int efConstruction, VectorElement first) {
    VectorSet set = new VectorSet(x, format, efConstruction, first);
    set.put(x, 0, first);
    return set;
  }

  /** The set of the key in argument 0; null if there is none. */
  static @Nullable VectorSet open(Execution x) {
    long entry = x.use(0, ValueType.VECTOR_SET);
    Rejection.unless(entry != Execution.WRONG_TYPE);
    return entry == ABSENT ? null : new VectorSet(x.keyspace, entry);
  }

  /** An element's number, or {@link #NONE}. */
  int find(byte[] name) {
    OrderedBytes key = key(name);
    if (!names.find(entry, 0, key.array(), key.length())) {
      return NONE;
    }
    long number = current().skip(key.length()).nextNumber();
    require(number >= 0 && number < elements.size(), "a name has an impossible number");
    return (int) number;
  }

  /** The number of element names that sort before {@code name}. */
  long rank(byte[] name) {
    OrderedBytes key = key(name);
    return names.rank(entry, 0, key.array(), key.length());
  }

  void visitNames(long rank, long count, Consumer<byte[]> visitor) {
    long[] left = {count};
    if (count > 0) {
      names.visit(
          entry,
          rank,
          false,
          () -> {
            visitor.accept(current().nextName());
            return --left[0] > 0;
          });
    }
  }

  /**
   * Adds or replaces an element. {@code number} is what {@link #find} returns for the element's
   * name.
   */
  void put(Execution x, int number, VectorElement element) {
    if (number == NONE) {
      setNumber(x, element.name(), elements.size());
    }
    elements.put(number == NONE ? elements.size() : number, element);
    elements.countAddition();
    save();
  }

  void setAttributes(int number, byte[] attributes) {
    VectorElement old = elements.get(number);
    elements.put(number, new VectorElement(old.name(), old.stored(), attributes));
    save();
  }

  /**
   * Removes an element, and gives its number to the last element. Removing the only element removes
   * the key.
   */
  void remove(Execution x, int number) {
    if (elements.size() == 1) {
      x.keyspace.remove(entry);
      return;
    }
    entry = names.remove(entry, rank(elements.name(number)), 1);
    VectorElement last = elements.removeLast();
    if (number < elements.size()) {
      setNumber(x, last.name(), number);
      elements.put(number, last);
    }
    save();
  }

  private void save() {
    elements.save();
    SetFormat format = elements.format();
    long nodeBytes =
        NODE_BYTES
            + format.vectorBytes()
            + (long) Integer.BYTES * Math.min(2 * format.m(), LINKS_MAX);
    entry = names.includePages(entry, elements.pageBound());
    entry =
        names.setTag(
            entry, elements.size() < ElementPages.GRAPH_FROM ? 0 : elements.size() * nodeBytes);
    VectorGraphs.saved(keyspace, entry);
  }

  private void setNumber(Execution x, byte[] name, int number) {
    OrderedBytes record = key(name);
    int keyLength = record.length();
    record.number(number);
    entry = names.put(entry, 0, record.array(), keyLength, record.length(), x.seed);
  }

  private OrderedBytes current() {
    return new OrderedBytes().take(names.current().memberAt, names.current().memberLength);
  }

  private static OrderedBytes key(byte[] name) {
    return new OrderedBytes().name(name, 0, name.length);
  }
}
