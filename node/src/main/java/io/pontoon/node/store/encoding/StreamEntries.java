package io.pontoon.node.store.encoding;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.codec.Varint;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.ReusedBuffers;
import java.util.Arrays;

/**
 * Entries of a stream one after another, as they lie in its key's cell or in a page, ordered by id.
 * The entry read last is told by the methods of this class.
 *
 * <pre>
 * a part    milliseconds and sequence from which its ids count (varints), names, entries
 * names     how many (varint), each as a string
 * an entry  milliseconds since the part's * 4 + 2 if a sequence follows + 1 if names follow (varint),
 *           sequence if it is not 0 or, in the part's own millisecond, not the part's (varint),
 *           names if they are not the part's, values as strings
 * a string  0 to 127: that number in digits; 128 to 239: so many bytes less 128 follow; 240 to 247:
 *           a number in so many bytes less 239, the lowest first; 255: a length (varint) follows
 * </pre>
 *
 * <p>Entries that have the names of the part's first one, as most have, do without them. None is
 * changed by the removal of another.
 */
public final class StreamEntries {
  private static final int STRINGS = 128;
  private static final int INTEGERS = 240;
  private static final int LONG = 255;

  private static final int OWN_NAMES = 1;
  private static final int SEQUENCE = 2;

  /** No part holds ids that are so many milliseconds apart. */
  private static final long SPAN = 1L << 60;

  private static final int FIRST_BYTES = 1024;
  private static final int FIRST_STRINGS = 16;

  /** Where strings begin in the part. */
  private final class Strings {
    private int[] starts = new int[FIRST_STRINGS];
    private int count;

    void add(int start) {
      if (count == starts.length) {
        buffers.count((long) Integer.BYTES * count);
        starts = Arrays.copyOf(starts, 2 * count);
      }
      starts[count++] = start;
    }

    void shrink() {
      buffers.count((long) Integer.BYTES * (FIRST_STRINGS - starts.length));
      starts = new int[FIRST_STRINGS];
    }
  }

  private final ReusedBuffers buffers;
  private byte[] part = new byte[FIRST_BYTES];
  private int end;
  private int at;
  private long firstMillis;
  private long firstSequence;
  private int namesAt;
  private int namesEnd;
  private final Strings common = new Strings();
  private final Strings own = new Strings();
  private final Strings values = new Strings();
  private final byte[] digits = new byte[Numbers.DIGITS_MAX];

  // The entry read last.
  private int start;
  private long millis;
  private long sequence;
  private Strings names = common;

  // The entry to be added.
  private final PackedBuffer newNames;
  private final PackedBuffer newValues;
  private int given;

  public StreamEntries(ReusedBuffers buffers) {
    this.buffers = buffers;
    this.newNames = new PackedBuffer(buffers);
    this.newValues = new PackedBuffer(buffers);
    buffers.add(this::shrink);
  }

  private void shrink() {
    part = buffers.replace(part, new byte[FIRST_BYTES]);
    common.shrink();
    own.shrink();
    values.shrink();
  }

  public StreamId id() {
    return new StreamId(millis, sequence);
  }

  /** Whether its id is after this one. */
  public boolean isAfter(StreamId other) {
    return millis != other.millis()
        ? Long.compareUnsigned(millis, other.millis()) > 0
        : Long.compareUnsigned(sequence, other.sequence()) > 0;
  }

  /** Whether its id is before this one. */
  public boolean isBefore(StreamId other) {
    return millis != other.millis()
        ? Long.compareUnsigned(millis, other.millis()) < 0
        : Long.compareUnsigned(sequence, other.sequence()) < 0;
  }

  /** The number of fields. */
  public int fields() {
    return values.count;
  }

  /** The length of string {@code i}: names and values take turns. */
  public int length(int i) {
    int string = start(i);
    int first = part[string] & 0xff;
    if (first >= STRINGS && first < INTEGERS) {
      return first - STRINGS;
    }
    return first == LONG
        ? (int) Varint.read(part, string + 1, end)
        : Numbers.write(number(string), digits, 0);
  }

  /** Copies string {@code i}. */
  public void read(int i, byte[] to, int offset) {
    int string = start(i);
    int first = part[string] & 0xff;
    if (first >= STRINGS && first < INTEGERS) {
      System.arraycopy(part, string + 1, to, offset, first - STRINGS);
    } else if (first == LONG) {
      int length = (int) Varint.read(part, string + 1, end);
      System.arraycopy(part, string + 1 + Varint.size(length), to, offset, length);
    } else {
      int length = Numbers.write(number(string), digits, 0);
      System.arraycopy(digits, 0, to, offset, length);
    }
  }

  /** The bytes that string {@code i} takes in a listpack of Redis. */
  int listpackBytes(int i) {
    int string = start(i);
    int first = part[string] & 0xff;
    return first == LONG || (first >= STRINGS && first < INTEGERS)
        ? StreamNodes.stringBytes(length(i))
        : StreamNodes.integerBytes(number(string));
  }

  /** A hash of the names of the fields, in their order. */
  long namesHash() {
    int from = names.count == 0 ? 0 : names.starts[0];
    int to = names.count == 0 ? 0 : behind(names.starts[names.count - 1]);
    long hash = 0;
    for (int i = from; i < to; i++) {
      hash = hash * 1_000_003 + part[i];
    }
    return hash;
  }

  private int start(int i) {
    return i % 2 == 0 ? names.starts[i / 2] : values.starts[i / 2];
  }

  private long number(int string) {
    int first = part[string] & 0xff;
    if (first < STRINGS) {
      return first;
    }
    int count = first - INTEGERS + 1;
    long number = 0;
    for (int i = count; i > 0; i--) {
      number = number << 8 | part[string + i] & 0xff;
    }
    int unused = Long.SIZE - 8 * count;
    return number << unused >> unused;
  }

  // How a part is read.

  /** Takes a copy of a part; {@link #next} reads its first entry. */
  public void take(long address, int count) {
    fit(count);
    NativeMemory.copyOut(address, part, 0, count);
    open(count);
  }

  public void take(byte[] from, int offset, int count) {
    fit(count);
    System.arraycopy(from, offset, part, 0, count);
    open(count);
  }

  private void fit(int count) {
    if (count > part.length || part.length > 64 << 10) {
      part = buffers.replace(part, new byte[Math.max(FIRST_BYTES, count)]);
    }
  }

  private void open(int count) {
    end = count;
    at = 0;
    if (count > 0) {
      firstMillis = Varint.read(part, 0, end);
      at = Varint.size(firstMillis);
      firstSequence = Varint.read(part, at, end);
      at += Varint.size(firstSequence);
      namesAt = at;
      at = readNames(common);
      namesEnd = at;
    }
  }

  /** Whether the part that was just taken has no entry. */
  public boolean isEmpty() {
    return at >= end;
  }

  /** Reads the next entry; false when there is none. */
  public boolean next() {
    if (at >= end) {
      return false;
    }
    start = at;
    long head = Varint.read(part, at, end);
    at += Varint.size(head);
    long since = head >>> 2;
    millis = firstMillis + since;
    sequence = since == 0 ? firstSequence : 0;
    if ((head & SEQUENCE) != 0) {
      sequence = Varint.read(part, at, end);
      at += Varint.size(sequence);
    }
    names = common;
    if ((head & OWN_NAMES) != 0) {
      names = own;
      at = readNames(own);
    }
    at = readStrings(values, names.count, at);
    return true;
  }

  /** Goes back to an entry that began there. */
  public void seek(int to) {
    at = to;
  }

  /** Where the entry read last begins. */
  public int start() {
    return start;
  }

  /** Where it ends. */
  public int end() {
    return at;
  }

  private int readNames(Strings into) {
    int count = (int) Varint.read(part, at, end);
    return readStrings(into, count, at + Varint.size(count));
  }

  private int readStrings(Strings into, int count, int from) {
    into.count = 0;
    int next = from;
    // The array is reused, so what lies behind the end differs between replicas.
    while (into.count < count && next < end) {
      into.add(next);
      next = behind(next);
    }
    require(into.count == count && next <= end, "an entry is cut off");
    return next;
  }

  private int behind(int string) {
    int first = part[string] & 0xff;
    if (first < STRINGS) {
      return string + 1;
    }
    if (first < INTEGERS) {
      return string + 1 + first - STRINGS;
    }
    if (first == LONG) {
      int length = Varint.readLength(part, string + 1, end);
      return string + 1 + Varint.size(length) + length;
    }
    return string + 2 + first - INTEGERS;
  }

  // How an entry is added.

  /** Begins an entry to be added. */
  public void begin(int fields) {
    newNames.clear();
    newNames.addVarint(fields);
    newValues.clear();
    given = 0;
  }

  /** Adds the next string of the entry begun: names and values take turns. */
  public void give(byte[] from, int offset, int length) {
    PackedBuffer to = given++ % 2 == 0 ? newNames : newValues;
    long number = Numbers.parse(from, offset, length);
    if (number != Numbers.NOT_A_NUMBER && number >= 0 && number < STRINGS) {
      to.addNumber(number, 1);
    } else if (number != Numbers.NOT_A_NUMBER) {
      int bytes = (Long.SIZE - Long.numberOfLeadingZeros(number ^ number >> 63) + 8) / 8;
      to.addNumber(INTEGERS + bytes - 1, 1);
      to.addNumber(number, bytes);
    } else if (length < INTEGERS - STRINGS) {
      to.addNumber(STRINGS + length, 1);
      to.addRaw(from, offset, length);
    } else {
      to.addNumber(LONG, 1);
      to.addVarint(length);
      to.addRaw(from, offset, length);
    }
  }

  /**
   * Writes the entry begun as it is to stand behind the part taken; false when it must stand in
   * another one.
   */
  public boolean write(StreamId id, PackedBuffer to) {
    to.clear();
    if (end == 0) {
      firstMillis = id.millis();
      firstSequence = id.sequence();
      to.addVarint(firstMillis);
      to.addVarint(firstSequence);
      to.addRaw(newNames.array(), 0, newNames.length());
    }
    long since = id.millis() - firstMillis;
    if (since < 0 || since >= SPAN) {
      return false;
    }
    boolean named = end > 0 && !hasCommonNames();
    boolean numbered = id.sequence() != (since == 0 ? firstSequence : 0);
    to.addVarint(since << 2 | (numbered ? SEQUENCE : 0) | (named ? OWN_NAMES : 0));
    if (numbered) {
      to.addVarint(id.sequence());
    }
    if (named) {
      to.addRaw(newNames.array(), 0, newNames.length());
    }
    to.addRaw(newValues.array(), 0, newValues.length());
    return true;
  }

  private boolean hasCommonNames() {
    return Arrays.equals(part, namesAt, namesEnd, newNames.array(), 0, newNames.length());
  }

  /** What was needed for the entry added is not kept. */
  public void added() {
    newNames.clear();
    newValues.clear();
  }
}
