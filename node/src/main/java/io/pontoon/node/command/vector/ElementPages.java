package io.pontoon.node.command.vector;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.VectorGraphs;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a vector set, by consecutive element numbers. They are found by page ID and not
 * by key, so the set's graph can read them too. An instance is valid until the set is changed
 * through another instance.
 *
 * <pre>
 * page 0:      format (16), EF (4), elements (4), those with attributes (4), additions (8), digest (8)
 * page 2n + 2: stored vector, length of the name (4), name, attributes
 * </pre>
 */
@NullMarked
public final class ElementPages {
  /**
   * The number of elements from which a vector set has a search graph. Smaller sets are searched
   * exactly.
   */
  public static final int GRAPH_FROM = 1024;

  private static final int HEADER_BYTES = 44;
  private static final String MALFORMED = "an element is malformed";

  private final Keyspace keyspace;
  private final Pages pages;
  private final int slot;
  private final long id;
  private final SetFormat format;
  private final int efConstruction;
  private int size;
  private int withAttributes;
  private long additions;
  private long digest;

  /** Begins a set without elements. */
  ElementPages(Keyspace keyspace, int slot, long id, SetFormat format, int efConstruction) {
    this.keyspace = keyspace;
    this.pages = keyspace.writer().pages();
    this.slot = slot;
    this.id = id;
    this.format = format;
    this.efConstruction = efConstruction;
  }

  /** The page ID of the vector set that is stored in a key's entry. */
  public static long idOf(Keyspace keyspace, long entry) {
    return NativeMemory.getLong(keyspace.valueAddress(entry) + Pages.ID);
  }

  /** Opens the elements that are stored under this page ID; null if those pages no longer exist. */
  public static @Nullable ElementPages find(Keyspace keyspace, int slot, long id) {
    long page = keyspace.writer().pages().find(slot, id, 0);
    if (page == ABSENT || keyspace.valueLength(page) != HEADER_BYTES) {
      return null;
    }
    return parse(keyspace, slot, id, copy(keyspace.valueAddress(page), HEADER_BYTES));
  }

  static DamagedValueException noHeader() {
    return new DamagedValueException("its page 0 is missing or malformed");
  }

  /** Returns null unless the bytes are a valid page 0. */
  static @Nullable ElementPages parse(Keyspace keyspace, int slot, long id, byte[] bytes) {
    if (bytes.length != HEADER_BYTES) {
      return null;
    }
    ByteBuffer header = ByteBuffer.wrap(bytes);
    SetFormat format =
        new SetFormat(
            Quantization.ofCode(header.getInt()),
            header.getInt(),
            header.getInt(),
            header.getInt());
    ElementPages found = new ElementPages(keyspace, slot, id, format, header.getInt());
    found.size = header.getInt();
    found.withAttributes = header.getInt();
    found.additions = header.getLong();
    found.digest = header.getLong();
    return format.isValid() && found.size > 0 ? found : null;
  }

  void save() {
    byte[] header = new byte[HEADER_BYTES];
    ByteBuffer.wrap(header)
        .putInt(format.quantization().code)
        .putInt(format.dimension())
        .putInt(format.inputDimension())
        .putInt(format.m())
        .putInt(efConstruction)
        .putInt(size)
        .putInt(withAttributes)
        .putLong(additions)
        .putLong(digest);
    pages.put(slot, id, 0, header, header.length);
  }

  public int slot() {
    return slot;
  }

  public long id() {
    return id;
  }

  public SetFormat format() {
    return format;
  }

  public int efConstruction() {
    return efConstruction;
  }

  public int size() {
    return size;
  }

  int withAttributes() {
    return withAttributes;
  }

  long additions() {
    return additions;
  }

  void countAddition() {
    additions++;
  }

  /** The sum of each vector's {@link #hash}. A graph with the same sum has the same vectors. */
  public long digest() {
    return digest;
  }

  public static long hash(int number, byte[] components) {
    return KeyHash.of(components, 0, components.length, KeyHash.mix(number + 1L));
  }

  int pageBound() {
    return 2 * size + 1;
  }

  private long page(int number) {
    long page = pages.existing(slot, id, 2 * number + 2);
    int texts = keyspace.valueLength(page) - format.storedBytes() - Integer.BYTES;
    require(texts >= 0, MALFORMED);
    return page;
  }

  /** The address of an element's stored vector. */
  long vector(int number) {
    return keyspace.valueAddress(page(number));
  }

  /** An element's quantized components; null if there is no such element. */
  public byte @Nullable [] components(int number) {
    long page = pages.find(slot, id, 2 * number + 2);
    return page == ABSENT || keyspace.valueLength(page) < format.storedBytes()
        ? null
        : copy(keyspace.valueAddress(page), format.vectorBytes());
  }

  byte[] name(int number) {
    long page = page(number);
    return copy(
        keyspace.valueAddress(page) + format.storedBytes() + Integer.BYTES, nameLength(page));
  }

  private int nameLength(long page) {
    int length = NativeMemory.getInt(keyspace.valueAddress(page) + format.storedBytes());
    int texts = keyspace.valueLength(page) - format.storedBytes() - Integer.BYTES;
    require(length >= 0 && length <= texts, MALFORMED);
    return length;
  }

  byte[] attributes(int number) {
    long page = page(number);
    int from = attributesOffset(page);
    return copy(keyspace.valueAddress(page) + from, keyspace.valueLength(page) - from);
  }

  void loadAttributes(int number, TextCursor into) {
    long page = page(number);
    int from = attributesOffset(page);
    into.load(keyspace.valueAddress(page) + from, keyspace.valueLength(page) - from);
  }

  private int attributesOffset(long page) {
    return format.storedBytes() + Integer.BYTES + nameLength(page);
  }

  VectorElement get(int number) {
    return new VectorElement(
        name(number), copy(vector(number), format.storedBytes()), attributes(number));
  }

  /** Replaces an element, or adds one with the next number. */
  void put(int number, VectorElement element) {
    if (number < size) {
      count(number, get(number), -1);
    }
    byte[] page = new byte[element.bytes() + Integer.BYTES];
    ByteBuffer.wrap(page)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(element.stored())
        .putInt(element.name().length)
        .put(element.name())
        .put(element.attributes());
    pages.put(slot, id, 2 * number + 2, page, page.length);
    count(number, element, 1);
  }

  VectorElement removeLast() {
    VectorElement last = get(size - 1);
    keyspace.removeEntry(page(size - 1));
    count(size - 1, last, -1);
    return last;
  }

  private void count(int number, VectorElement element, int sign) {
    size += sign;
    withAttributes += element.attributes().length > 0 ? sign : 0;
    digest += sign * hash(number, Arrays.copyOf(element.stored(), format.vectorBytes()));
    SetKeeper graphs = keeper();
    if (graphs != null && size >= GRAPH_FROM) {
      graphs.changed(slot, id, number);
    } else if (graphs != null && size == GRAPH_FROM - 1) {
      graphs.replaced(id); // the graph has missed the small set's changes
    }
  }

  /**
   * The object that maintains the graphs of this keyspace's vector sets; null until a replica
   * provides one.
   */
  @Nullable SetKeeper keeper() {
    VectorGraphs graphs = VectorGraphs.of(keyspace);
    return graphs == null ? null : (SetKeeper) graphs.keeper();
  }

  private static byte[] copy(long address, int length) {
    byte[] bytes = new byte[length];
    NativeMemory.copyOut(address, bytes, 0, length);
    return bytes;
  }
}
