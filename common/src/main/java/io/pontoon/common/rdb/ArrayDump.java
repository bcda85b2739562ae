package io.pontoon.common.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.resp.DoubleText;
import org.jspecify.annotations.NullMarked;

/**
 * An array in a dump: its count and last inserted index, then an index, a tag and a value for each
 * element.
 */
@NullMarked
public final class ArrayDump {
  /** An upper bound on the bytes that precede an element's value in a dump. */
  public static final int ELEMENT_OVERHEAD = 15;

  private static final int STRING = 0;
  private static final int INTEGER = 1;
  private static final int DOUBLE = 2;
  private static final int SHORT_STRING = 3;

  private ArrayDump() {}

  /** Writes the array's header. {@code cursor} is the index of the next insertion. */
  public static void begin(ValueWriter to, long count, long cursor) {
    to.note(TargetSpecific.ARRAY);
    to.begin(ValueForm.ARRAY);
    to.count(count);
    to.number(cursor == 0 ? 0 : 1);
    if (cursor != 0) {
      to.number(cursor - 1);
    }
  }

  /** Adds an element, and returns where the caller must put its value in the writer's array. */
  public static int element(ValueWriter to, long index, int length) {
    to.number(index);
    to.number(STRING);
    return to.space(length);
  }

  static void read(RdbInput in, ValueVisitor to) {
    long count = in.readLength();
    long hasCursor = in.readLength();
    if (count == 0 || hasCursor > 1) {
      throw damaged();
    }
    to.array(hasCursor == 0 ? 0 : in.readNumber() + 1);
    for (; count > 0; count--) {
      long index = in.readNumber();
      if (index == -1) {
        throw damaged();
      }
      to.indexed(
          index,
          switch (Math.clamp(in.readLength(), 0, Integer.MAX_VALUE)) {
            case STRING, SHORT_STRING -> in.readString();
            case INTEGER -> RdbInput.digits(in.readLittleEndian(Long.BYTES));
            case DOUBLE ->
                text(Double.longBitsToDouble(in.readLittleEndian(Double.BYTES)))
                    .getBytes(ISO_8859_1);
            default -> throw damaged();
          });
    }
  }

  /** The text of an element that Redis stores as a double. */
  public static String text(double value) {
    String text = DoubleText.of(value);
    return !Double.isFinite(value) || text.contains(".") || text.contains("e") ? text : text + ".0";
  }

  private static RdbException damaged() {
    return new RdbException("an array is damaged");
  }
}
