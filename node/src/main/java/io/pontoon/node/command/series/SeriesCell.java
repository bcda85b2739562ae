package io.pontoon.node.command.series;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.series.Label;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.SeriesOptions;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.SeriesIndex;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The layout of the value in a series' key cell, for the duration of a command. An append changes
 * only the fixed-size fields and the tail, in place.
 *
 * <pre>
 * head of the pages, three sizes, labels, links, fields of a fixed size, encoded tail
 * </pre>
 */
@NullMarked
final class SeriesCell {
  /**
   * The size of the cell's fixed-size fields: the options, the codec's state, and the other fields
   * of {@link Series}.
   */
  static final int FIELD_BYTES =
      SeriesOptions.BYTES + SampleCodec.STATE_BYTES + 4 * Long.BYTES + 3 * Integer.BYTES;

  private final Keyspace keyspace;
  private long entry;
  private int linksAt;
  private int fieldsAt;

  SeriesCell(Keyspace keyspace, long entry) {
    this.keyspace = keyspace;
    open(entry);
  }

  private void open(long stored) {
    entry = stored;
    linksAt = SeriesIndex.LABELS + intAt(SeriesIndex.LABELS_LENGTH);
    fieldsAt = linksAt + intAt(SeriesIndex.LINKS_LENGTH);
  }

  /** Replaces whatever a key holds by a cell whose fields are zero. */
  static long create(Keyspace keyspace, byte[] key, byte[] labels, byte[] links) {
    keyspace.remove(key, 0, key.length);
    byte[] value = join(new byte[Pages.HEAD], labels, links, new byte[FIELD_BYTES]);
    return put(keyspace, key, value, Keyspace.NO_EXPIRY);
  }

  private static byte[] join(byte[] head, byte[] labels, byte[] links, byte[] rest) {
    byte[] value = new byte[SeriesIndex.LABELS + labels.length + links.length + rest.length];
    ByteBuffer out = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
    out.put(head).putInt(links.length).putInt(Label.decode(labels).size());
    out.putInt(labels.length).put(labels).put(links).put(rest);
    return value;
  }

  private static long put(Keyspace keyspace, byte[] key, byte[] value, long due) {
    keyspace.putEntry(ValueType.TIME_SERIES, key, 0, key.length, value, 0, value.length, due);
    return keyspace.findEntry(ValueType.TIME_SERIES, key, 0, key.length);
  }

  long entry() {
    return entry;
  }

  byte[] key() {
    byte[] key = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, key, 0);
    return key;
  }

  byte[] labels() {
    return read(SeriesIndex.LABELS, linksAt);
  }

  List<Label> decodedLabels() {
    keyspace.effort().spend(2L * labelsLength());
    return Label.decode(labels());
  }

  void labels(byte[] labels) {
    replace(labels, read(linksAt, fieldsAt));
  }

  boolean hasLinks() {
    return linksLength() > 0;
  }

  Links links() {
    keyspace.effort().spend(linksLength());
    return Links.decode(read(linksAt, fieldsAt));
  }

  void links(Links links) {
    byte[] encoded = links.encode();
    if (encoded.length == linksLength()) {
      write(linksAt, encoded);
    } else {
      replace(labels(), encoded);
    }
  }

  private void replace(byte[] labels, byte[] links) {
    keyspace.effort().spend(2L * labels.length);
    byte[] value = join(read(0, Pages.HEAD), labels, links, read(fieldsAt, length()));
    open(put(keyspace, key(), value, keyspace.expiry().dueAt(entry)));
  }

  ByteBuffer fields() {
    return ByteBuffer.wrap(read(fieldsAt, tailAt()));
  }

  void fields(byte[] fields) {
    write(fieldsAt, fields);
  }

  byte[] tail() {
    return read(tailAt(), length());
  }

  int tailLength() {
    return length() - tailAt();
  }

  void clearTail() {
    entry = keyspace.shortenString(entry, tailAt());
  }

  void extendTail(ByteWriter more) {
    int end = length();
    entry = keyspace.growString(entry, end + more.length());
    entry = keyspace.writeValue(entry, end, more.array(), 0, more.length());
  }

  /** Opens the series' blocks, using the page ID and page bound at the start of the cell. */
  Blocks blocks() {
    Blocks blocks = new Blocks(keyspace, keyspace.writer().slotOf(entry));
    blocks.id = NativeMemory.getLong(keyspace.valueAddress(entry) + Pages.ID);
    blocks.bound = intAt(Pages.BOUND);
    return blocks;
  }

  void blocks(Blocks blocks) {
    byte[] head = new byte[Pages.HEAD];
    if (blocks.count > 0) {
      Pages.writeHead(head, blocks.id, blocks.bound);
    }
    write(0, head);
  }

  int length() {
    return keyspace.valueLength(entry);
  }

  int labelsLength() {
    return linksAt - SeriesIndex.LABELS;
  }

  int linksLength() {
    return fieldsAt - linksAt;
  }

  private int tailAt() {
    return fieldsAt + FIELD_BYTES;
  }

  private int intAt(int offset) {
    return NativeMemory.getInt(keyspace.valueAddress(entry) + offset);
  }

  private byte[] read(int from, int to) {
    byte[] bytes = new byte[to - from];
    keyspace.readValue(entry, from, bytes, 0, bytes.length);
    return bytes;
  }

  private void write(int at, byte[] bytes) {
    entry = keyspace.writeValue(entry, at, bytes, 0, bytes.length);
  }
}
