package io.pontoon.common.rdb;

import io.pontoon.common.rdb.ModuleInput.Field;
import org.jspecify.annotations.NullMarked;

/** Writes a module's value as the fields that {@link ModuleInput} reads. */
@NullMarked
public final class ModuleOutput {
  private final ValueWriter writer;

  /** Begins the value. */
  public ModuleOutput(ValueWriter writer, ModuleType type, int encoding) {
    this.writer = writer;
    writer.note(TargetSpecific.MODULE_VALUE);
    writer.begin(ValueForm.MODULE_2);
    writer.number(type.id(encoding));
  }

  public void writeUnsigned(long number) {
    writeBits(Field.UNSIGNED, number);
  }

  public void writeDouble(double number) {
    writeBits(Field.DOUBLE, Double.doubleToRawLongBits(number));
  }

  private void writeBits(Field kind, long bits) {
    writer.number(kind.tag);
    switch (kind) {
      case SIGNED, UNSIGNED -> writer.number(bits);
      case DOUBLE -> writer.littleEndian(bits);
      case FLOAT -> {
        byte[] bytes = {
          (byte) bits, (byte) (bits >>> 8), (byte) (bits >>> 16), (byte) (bits >>> 24)
        };
        append(bytes, 0, bytes.length);
      }
      case END, STRING -> throw new IllegalArgumentException(kind + " is no number");
    }
  }

  /** Begins a string, whose bytes follow through {@link #append}. */
  public void beginString(long length) {
    writer.number(Field.STRING.tag);
    writer.number(length);
  }

  /** Adds bytes to the current string. The writer may be drained between two calls. */
  public void append(byte[] bytes, int offset, int count) {
    writer.raw(bytes, offset, count);
  }

  /** Copies the remaining fields of a dumped value. */
  public void copy(ModuleInput from) {
    for (Field kind = from.next(); kind != Field.END; kind = from.next()) {
      if (kind == Field.STRING) {
        byte[] string = from.readString();
        beginString(string.length);
        append(string, 0, string.length);
      } else {
        writeBits(kind, from.readBits());
      }
    }
  }

  /** Ends the value. */
  public void end() {
    writer.number(Field.END.tag);
  }
}
