package io.pontoon.node.command.sketch;

import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.SparsePages;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/**
 * One stored sketch, for the duration of a command. Its cell holds the kind and a few numeric
 * fields. Its body is an array of bytes in {@link SparsePages}, so creating a sketch takes the same
 * time at any size. Numbers in the body are aligned, and so never cross a page.
 */
@NullMarked
final class SketchValue {
  static final int PAGE = SparsePages.PAGE_BYTES;

  /** The cost in steps of accessing a random position in the body. */
  static final int STEPS_OF_PROBE = 25;

  static final int FIELDS = Pages.HEAD + 1;
  private static final int DUMP_PIECE = 16 * PAGE;

  private final Keyspace keyspace;
  private final long entry;
  private final ByteBuffer cell;
  private final SparsePages pages;

  SketchValue(Keyspace keyspace, long entry) {
    this.keyspace = keyspace;
    this.entry = entry;
    cell = ByteBuffer.allocate(keyspace.valueLength(entry)).order(ByteOrder.nativeOrder());
    keyspace.readValue(entry, 0, cell.array(), 0, cell.capacity());
    pages = new SparsePages(keyspace, keyspace.writer().slotOf(entry), cell.getLong(Pages.ID));
  }

  /** Replaces the key in argument 0 by a sketch without an expiry, whose body has only zeros. */
  static SketchValue create(Execution x, SketchKind type, long bodyBytes, long... fields) {
    Args args = x.args;
    ByteBuffer cell = ByteBuffer.allocate(FIELDS + fields.length * Long.BYTES);
    Pages.writeHead(cell.array(), SparsePages.reserve(x, PAGE), pagesOf(bodyBytes));
    cell.order(ByteOrder.nativeOrder())
        .position(Pages.HEAD)
        .put((byte) type.code)
        .asLongBuffer()
        .put(fields);
    x.keyspace.putEntry(
        ValueType.SKETCH,
        args.array(),
        args.offset(0),
        args.length(0),
        cell.array(),
        0,
        cell.capacity(),
        Keyspace.NO_EXPIRY);
    return new SketchValue(x.keyspace, x.find(0));
  }

  private static int pagesOf(long bytes) {
    return (int) Math.ceilDiv(bytes, PAGE);
  }

  Effort effort() {
    return keyspace.effort();
  }

  long field(int field) {
    return cell.getLong(FIELDS + field * Long.BYTES);
  }

  double doubleField(int field) {
    return Double.longBitsToDouble(field(field));
  }

  void setField(int field, long number) {
    cell.putLong(FIELDS + field * Long.BYTES, number);
  }

  void addToField(int field, long more) {
    setField(field, field(field) + more);
  }

  /** Sets the body's length, and frees the pages beyond it. */
  void resize(long bodyBytes) {
    for (int page = pagesOf(bodyBytes); page < cell.getInt(Pages.BOUND); page++) {
      effort().spend(Work.STEPS_OF_ELEMENT);
      pages.remove(page);
    }
    cell.putInt(Pages.BOUND, pagesOf(bodyBytes));
  }

  /** Stores the fields and the body's length. Call it once, after the command's last change. */
  void save() {
    keyspace.writeValue(entry, 0, cell.array(), 0, cell.capacity());
  }

  /**
   * Prepares for {@code probes} random accesses to the body. If there are more accesses than pages,
   * all page addresses are cached to save lookups.
   */
  void expect(long probes) {
    int count = cell.getInt(Pages.BOUND);
    if (count > 1 && probes > count) {
      pages.rememberAll(count, false);
    }
  }

  /**
   * Whether the page that holds byte {@code at} of the body exists. A missing page reads as zeros.
   */
  boolean hasPage(int at) {
    return pages.address(at / PAGE, PAGE) != SparsePages.NONE;
  }

  int getByte(int at) {
    long page = pages.address(at / PAGE, PAGE);
    return page == SparsePages.NONE ? 0 : NativeMemory.getByte(page + at % PAGE);
  }

  int getInt(int at) {
    long page = pages.address(at / PAGE, PAGE);
    return page == SparsePages.NONE ? 0 : NativeMemory.getInt(page + at % PAGE);
  }

  long getUnsigned(int at) {
    return Integer.toUnsignedLong(getInt(at));
  }

  long getLong(int at) {
    long page = pages.address(at / PAGE, PAGE);
    return page == SparsePages.NONE ? 0 : NativeMemory.getLong(page + at % PAGE);
  }

  void putByte(int at, int number) {
    NativeMemory.putByte(writable(at), number);
  }

  void putInt(int at, int number) {
    NativeMemory.putInt(writable(at), number);
  }

  void putLong(int at, long number) {
    NativeMemory.putLong(writable(at), number);
  }

  private long writable(int at) {
    return pages.writableAddress(at / PAGE, PAGE) + at % PAGE;
  }

  void read(int at, byte[] to, int offset, int count) {
    pages.read(0, Long.MAX_VALUE, at, to, offset, count);
  }

  void write(int at, byte[] from, int offset, int count) {
    pages.write(0, Long.MAX_VALUE, at, from, offset, count);
  }

  /** Dumps a part of the body as a string. Returns false if it does not fit. */
  boolean dump(int start, int length, ModuleOutput out, DumpOutput to) {
    if (!to.fits(length)) {
      return false;
    }
    out.beginString(length);
    byte[] piece = new byte[Math.min(DUMP_PIECE, length)];
    for (int at = 0; at < length; at += piece.length) {
      int count = Math.min(piece.length, length - at);
      to.drain().run();
      read(start + at, piece, 0, count);
      out.append(piece, 0, count);
    }
    return true;
  }
}
