package io.pontoon.node.command.string;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.encoding.Numbers;
import io.pontoon.node.store.index.ValueType;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} for strings, which include bitmaps and HyperLogLogs. */
@NullMarked
public final class StringType implements DataType {
  private static final int EMBEDDED_MAX = 44;

  /**
   * Whether the entry is a string that holds an integer. If so, the integer is stored in {@code
   * x.parser.number}.
   */
  public static boolean isInteger(Execution x, long entry) {
    int length = x.keyspace.valueLength(entry);
    if (length > Numbers.DIGITS_MAX || x.keyspace.type(entry) != ValueType.STRING) {
      return false;
    }
    byte[] digits = x.scratch.bytes(Numbers.DIGITS_MAX);
    x.keyspace.readValue(entry, 0, digits, 0, length);
    x.parser.number = Numbers.parse(digits, 0, length);
    return Numbers.isNumber(digits, 0, length);
  }

  @Override
  public String name() {
    return "string";
  }

  @Override
  public String encoding(Execution x, long entry) {
    if (isInteger(x, entry)) {
      return "int";
    }
    return x.keyspace.valueLength(entry) <= EMBEDDED_MAX ? "embstr" : "raw";
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    ValueWriter writer = to.writer();
    int length = to.keyspace().valueLength(entry);
    writer.begin(ValueForm.STRING);
    if (!to.fits(length)) {
      return false;
    }
    int at = writer.space(length);
    to.keyspace().readValue(entry, 0, writer.array(), at, length);
    writer.shorten(at, length);
    return true;
  }

  @Override
  public void check(StoredValue value) {
    // There is nothing to check: any bytes are a valid string, and it has no pages.
  }
}
