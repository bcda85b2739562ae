package io.pontoon.node.store;

import io.pontoon.node.store.Hashes.FieldVisitor;
import io.pontoon.node.store.encoding.EncodingLimits;
import io.pontoon.node.store.encoding.Numbers;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;

/**
 * Sets: what can be done with the members of a key of type {@link ValueType#SET}. Whole numbers
 * alone, up to {@link EncodingLimits#intsetEntries} of them, lie in their order in the key's cell:
 *
 * <pre>
 * INTSET  bytes of a number (1: 2, 4 or 8), numbers, lowest byte first
 * </pre>
 *
 * <p>All others lie as the fields of {@link Hashes} do, without values. A member that was found, or
 * is being visited, is read from here until the next change. Owned by one {@link Keyspace}.
 */
public final class Sets {
  public static final int INTSET = 3;

  public static final int WIDTH = 1;
  private static final int HEAD = 2;
  private static final byte[] EMPTY = {INTSET, 2};

  /** Is shown members one by one, by the methods of {@link Sets}; false ends it. */
  @FunctionalInterface
  public interface MemberVisitor {
    boolean visit(Sets member);
  }

  private final Keyspace keyspace;
  private final Hashes members;
  private final PackedBuffer buffer;
  private boolean found;

  // The member found or visited last, when it is a number in an INTSET.
  private boolean inIntset;
  private final byte[] digits = new byte[Numbers.DIGITS_MAX];
  private int digitCount;

  Sets(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.members = new Hashes(keyspace, ValueType.SET);
    this.buffer = new PackedBuffer(keyspace.buffers);
  }

  /** Makes a key an empty set; it must get a member at once. Returns its handle. */
  public long create(byte[] key, int offset, int length) {
    return keyspace.create(ValueType.SET, key, offset, length, EMPTY);
  }

  /**
   * As above for so many members: when they are too many for an intset it may begin as a listpack.
   */
  public long create(byte[] key, int offset, int length, int count) {
    EncodingLimits limits = keyspace.encodings();
    boolean listpack = count > limits.intsetEntries() && count <= limits.set().entries();
    return listpack ? members.create(key, offset, length) : create(key, offset, length);
  }

  /** Begins a set that no key holds yet, see {@link Keyspace#give}. */
  public long draft(byte[] key, int offset, int length, long chance) {
    return keyspace
        .writer()
        .pages()
        .draft(ValueType.SET, keyspace.rules().slot(key, offset, length), chance, EMPTY);
  }

  private boolean isIntset(long set) {
    return NativeMemory.getByte(keyspace.valueAddress(set)) == INTSET;
  }

  /** The number of members. */
  public long size(long set) {
    return isIntset(set) ? numbers(set) : members.size(set);
  }

  private int numbers(long set) {
    int width = NativeMemory.getByte(keyspace.valueAddress(set) + WIDTH);
    return (keyspace.valueLength(set) - HEAD) / width;
  }

  /** What Redis calls the way in which it would keep the set. */
  public String encoding(long set) {
    return isIntset(set) ? "intset" : members.isListpack(set) ? "listpack" : "hashtable";
  }

  /** Of a set in pages: they are numbered from 0. */
  int pages(long set) {
    return members.pages(set);
  }

  // The member found or visited last.

  /** Whether the last call that looked for a member found it. */
  public boolean found() {
    return found;
  }

  public int length() {
    return inIntset ? digitCount : members.nameLength();
  }

  public void read(byte[] to, int at) {
    if (inIntset) {
      System.arraycopy(digits, 0, to, at, digitCount);
    } else {
      members.readName(to, at);
    }
  }

  /** Looks for a member. */
  public boolean find(long set, byte[] member, int offset, int count) {
    inIntset = isIntset(set);
    found =
        inIntset
            ? Numbers.isNumber(member, offset, count)
                && findNumber(set, Numbers.parse(member, offset, count)) >= 0
            : members.find(set, member, offset, count);
    return found;
  }

  /** The place of a number, or that where it belongs less all places there are, less 1. */
  private int findNumber(long set, long number) {
    int low = 0;
    int high = numbers(set) - 1;
    while (low <= high) {
      int middle = low + high >>> 1;
      long there = number(set, middle);
      if (there == number) {
        read(number);
        return middle;
      }
      if (there < number) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  private long number(long set, int place) {
    long value = keyspace.valueAddress(set);
    int width = NativeMemory.getByte(value + WIDTH);
    long at = value + HEAD + (long) place * width;
    return switch (width) {
      case 2 -> (short) NativeMemory.getShort(at);
      case 4 -> NativeMemory.getInt(at);
      default -> NativeMemory.getLong(at);
    };
  }

  private void read(long number) {
    inIntset = true;
    digitCount = Numbers.write(number, digits, 0);
  }

  /**
   * Adds a member; {@link #found} tells then whether it was there. Returns the set's handle, which
   * may be a new one.
   *
   * @param chance from the log's entry, alike on all replicas: for the name of pages
   */
  public long add(long set, byte[] member, int offset, int count, long chance) {
    long changed = set;
    if (isIntset(set)) {
      boolean isNumber = Numbers.isNumber(member, offset, count);
      if (isNumber) {
        long number = Numbers.parse(member, offset, count);
        int place = findNumber(set, number);
        found = place >= 0;
        if (found || numbers(set) < keyspace.encodings().intsetEntries()) {
          return found ? set : insert(set, -place - 1, number);
        }
      }
      changed = toFields(set, !isNumber && fitsListpack(set));
    }
    changed = members.add(changed, member, offset, count, chance);
    found = members.found();
    inIntset = false;
    return changed;
  }

  private static int width(long number) {
    return (short) number == number ? 2 : (int) number == number ? 4 : 8;
  }

  private long insert(long set, int place, long number) {
    int width = NativeMemory.getByte(keyspace.valueAddress(set) + WIDTH);
    long widened = width(number) > width ? widen(set, width(number)) : set;
    int now = Math.max(width, width(number));
    buffer.clear();
    buffer.addNumber(number, now);
    return keyspace.writer().splice(widened, HEAD + place * now, 0, buffer.array(), 0, now);
  }

  private long widen(long set, int width) {
    int length = keyspace.valueLength(set);
    buffer.clear();
    buffer.addNumber(INTSET, 1);
    buffer.addNumber(width, 1);
    for (int i = 0; i < numbers(set); i++) {
      buffer.addNumber(number(set, i), width);
    }
    return keyspace.writer().splice(set, 0, length, buffer.array(), 0, buffer.length());
  }

  /** Whether a listpack would hold these numbers, and one member more. */
  private boolean fitsListpack(long set) {
    int count = numbers(set);
    int longest =
        count == 0
            ? 0
            : Math.max(
                Numbers.write(number(set, 0), digits, 0),
                Numbers.write(number(set, count - 1), digits, 0));
    return keyspace.encodings().set().holds(count + 1, longest, 0);
  }

  /** A set of numbers becomes one as all others. */
  private long toFields(long set, boolean listpack) {
    int count = numbers(set);
    int length = keyspace.valueLength(set);
    buffer.clear();
    buffer.addNumber(listpack ? Hashes.LISTPACK : Hashes.HASHTABLE, 1);
    buffer.addNumber(count, 2);
    for (int i = 0; i < count; i++) {
      read(number(set, i));
      buffer.add(digits, 0, digitCount);
    }
    return keyspace.writer().splice(set, 0, length, buffer.array(), 0, buffer.length());
  }

  /**
   * Removes a member; {@link #found} tells then whether it was there. Returns the set's handle,
   * which may be a new one, or {@link Keyspace#ABSENT} when that was its last member: then the key
   * is gone.
   */
  public long remove(long set, byte[] member, int offset, int count) {
    if (!isIntset(set)) {
      long rest = members.remove(set, member, offset, count);
      found = members.found();
      return rest;
    }
    if (!find(set, member, offset, count)) {
      return set;
    }
    if (numbers(set) == 1) {
      keyspace.remove(set);
      return Keyspace.ABSENT;
    }
    int place = findNumber(set, Numbers.parse(member, offset, count));
    int width = NativeMemory.getByte(keyspace.valueAddress(set) + WIDTH);
    return keyspace.writer().splice(set, HEAD + place * width, width, digits, 0, 0);
  }

  /** Shows all members, or as many as the visitor wants. */
  public void visit(long set, MemberVisitor visitor) {
    if (isIntset(set)) {
      visitNumbers(set, visitor);
    } else {
      members.visit(set, shownBy(visitor));
    }
  }

  private FieldVisitor shownBy(MemberVisitor visitor) {
    return member -> {
      inIntset = false;
      return visitor.visit(this);
    };
  }

  private void visitNumbers(long set, MemberVisitor visitor) {
    boolean more = true;
    int size = numbers(set);
    for (int i = 0; i < size && more; i++) {
      read(number(set, i));
      more = visitor.visit(this);
    }
  }

  /** Shows about {@code count} members from a cursor on, as {@link Hashes#scan} does. */
  public long scan(long set, long cursor, int count, MemberVisitor visitor) {
    if (!isIntset(set)) {
      return members.scan(set, cursor, count, shownBy(visitor));
    }
    visitNumbers(set, visitor);
    return 0;
  }

  /** Finds a member by chance, each as likely. */
  public void pick(long set, long random) {
    if (isIntset(set)) {
      read(number(set, (int) Math.unsignedMultiplyHigh(random, numbers(set))));
    } else {
      members.pick(set, random);
      inIntset = false;
    }
  }
}
