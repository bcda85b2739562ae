package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads integers in arguments as strictly as Redis does. */
@NullMarked
public final class ArgumentNumbers {
  private ArgumentNumbers() {}

  /** Argument {@code i} as an integer; empty when Redis would not read it as one. */
  public static OptionalLong number(Args args, int i) {
    try {
      long number = Long.parseLong(args.text(i));
      return Long.toString(number).equals(args.text(i))
          ? OptionalLong.of(number)
          : OptionalLong.empty();
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** The number in the arguments of SELECT; null when there is no such database. */
  public static @Nullable Integer database(Args args) {
    long index = number(args, 0).orElse(-1);
    return index < 0 || index >= Database.COUNT ? null : (int) index;
  }
}
