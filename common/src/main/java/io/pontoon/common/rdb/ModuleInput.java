package io.pontoon.common.rdb;

import org.jspecify.annotations.NullMarked;

/**
 * The fields of a module's value in a dump. Each field is tagged with its kind, so a value can be
 * skipped or copied without knowing its type. Reading a field of another kind throws an {@link
 * RdbException}.
 */
@NullMarked
public final class ModuleInput {
  /** The kinds of fields, in the order of their tags. */
  public enum Field {
    END(0),
    SIGNED(1),
    UNSIGNED(2),
    FLOAT(3),
    DOUBLE(4),
    STRING(5);

    final int tag;

    Field(int tag) {
      this.tag = tag;
    }
  }

  private static final Field[] FIELDS = Field.values();

  private final RdbInput in;
  private final int encoding;
  private Field next;

  ModuleInput(RdbInput in, int encoding) {
    this.in = in;
    this.encoding = encoding;
    this.next = readTag(in);
  }

  private static Field readTag(RdbInput in) {
    long tag = in.readLength();
    if (tag >= FIELDS.length) {
      throw damaged();
    }
    return FIELDS[(int) tag];
  }

  private static RdbException damaged() {
    return new RdbException("a module's data is damaged");
  }

  /** The version of the type's format. */
  public int encoding() {
    return encoding;
  }

  /** The kind of the next field. */
  public Field next() {
    return next;
  }

  public long readUnsigned() {
    expect(Field.UNSIGNED);
    return readBits();
  }

  public double readDouble() {
    expect(Field.DOUBLE);
    return Double.longBitsToDouble(readBits());
  }

  /** Reads a numeric field of any kind, and returns its raw bits. */
  public long readBits() {
    long bits =
        switch (next) {
          case SIGNED, UNSIGNED -> in.readNumber();
          case FLOAT -> in.readLittleEndian(Float.BYTES);
          case DOUBLE -> in.readLittleEndian(Double.BYTES);
          case END, STRING -> throw damaged();
        };
    next = readTag(in);
    return bits;
  }

  /**
   * Reads a string field. A string above the input's length limit is returned as empty; see {@link
   * RdbInput#tooLong}.
   */
  public byte[] readString() {
    expect(Field.STRING);
    byte[] string = in.readString();
    next = readTag(in);
    return string;
  }

  public void expect(Field kind) {
    if (next != kind) {
      throw damaged();
    }
  }

  /** Skips the fields that have not been read. */
  void skipRest() {
    while (next != Field.END) {
      if (next == Field.STRING) {
        in.skipString();
        next = readTag(in);
      } else {
        readBits();
      }
    }
  }
}
