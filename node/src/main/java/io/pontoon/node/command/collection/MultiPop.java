package io.pontoon.node.command.collection;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;

/** What LMPOP and ZMPOP have in common: {@code numkeys key [key …] end [COUNT count]}. */
public final class MultiPop {
  private MultiPop() {}

  /**
   * Where the word stands that tells the end, one of two; the count is in {@link
   * ArgumentParser#number}. -1 when the error is the reply.
   *
   * @param first where the number of keys stands
   */
  public static int read(Execution x, int first, String oneEnd, String otherEnd) {
    Args args = x.args;
    if (!x.parser.isInteger(first, 1, "ERR numkeys should be greater than 0")) {
      return -1;
    }
    if (x.parser.number >= args.count() - first - 1) {
      x.reply.error(Errors.SYNTAX);
      return -1;
    }
    int where = first + (int) x.parser.number + 1;
    boolean counted = args.count() >= where + 3 && args.is(where + 1, "COUNT");
    if (!args.is(where, oneEnd) && !args.is(where, otherEnd)) {
      x.reply.error(Errors.SYNTAX);
      return -1;
    }
    if (counted && !x.parser.isInteger(where + 2, 1, "ERR count should be greater than 0")) {
      return -1;
    }
    if (args.count() > where + (counted ? 3 : 1)) {
      x.reply.error(Errors.SYNTAX);
      return -1;
    }
    x.parser.number = counted ? x.parser.number : 1;
    return where;
  }
}
