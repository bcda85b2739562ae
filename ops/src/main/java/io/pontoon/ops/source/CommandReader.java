package io.pontoon.ops.source;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads the commands of a replication stream or an AOF. */
@NullMarked
public final class CommandReader {
  /** Reads one word of a command. */
  @FunctionalInterface
  public interface WordReader {
    /** Must consume {@code length} bytes. {@code earlier} has the command's words so far. */
    byte[] read(RdbInput in, int length, List<byte[]> earlier);
  }

  /** Keeps every word in memory. */
  public static final WordReader WHOLE = (in, length, _) -> in.readBytes(length);

  private CommandReader() {}

  /**
   * Returns the next command's name and arguments; none for an empty line or an annotation.
   *
   * @throws RdbException if the bytes are not a command, or end inside one
   */
  public static List<byte[]> next(RdbInput in) {
    return next(in, WHOLE);
  }

  public static List<byte[]> next(RdbInput in, WordReader reader) {
    int first = in.readByte();
    if (first == '#' || first == '\r' || first == '\n') {
      while (first != '\n') {
        first = in.readByte();
      }
      return new ArrayList<>();
    }
    int count = number(first, '*', in);
    List<byte[]> words = new ArrayList<>(Math.min(count, 1 << 10));
    for (int i = 0; i < count; i++) {
      words.add(reader.read(in, number(in.readByte(), '$', in), words));
      check(in.readByte() == '\r' && in.readByte() == '\n');
    }
    return words;
  }

  private static int number(int first, char expected, RdbInput in) {
    check(first == expected);
    long number = 0;
    for (int digit = in.readByte(); digit != '\r'; digit = in.readByte()) {
      number = 10 * number + digit - '0';
      check(digit >= '0' && digit <= '9' && number < Integer.MAX_VALUE - 8);
    }
    check(in.readByte() == '\n');
    return (int) number;
  }

  private static void check(boolean isValid) {
    if (!isValid) {
      throw new RdbException("a command was expected, but the bytes are not RESP");
    }
  }
}
