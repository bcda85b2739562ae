package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import java.util.Arrays;
import java.util.function.BiPredicate;

/**
 * Which keys SORT needs besides the first. That which keeps its result has no fixed place, nor is
 * it simply the one behind the word STORE, which may also be a pattern; and patterns (BY, GET) lead
 * to keys that only the elements tell. Router and node must agree on it, so both ask here.
 */
public final class SortSyntax {
  private SortSyntax() {}

  /** The index of the destination among SORT's arguments; -1 when there is none. */
  public static int destination(Args args) {
    int found = -1;
    for (int i = 1; i < args.count(); i++) {
      if (args.is(i, "LIMIT")) {
        i += 2;
      } else if (args.is(i, "BY") || args.is(i, "GET")) {
        i++;
      } else if (args.is(i, "STORE") && i + 1 < args.count()) {
        found = ++i;
      }
    }
    return found;
  }

  /** Whether the command is a SORT that may read keys which it does not name. */
  public static boolean hasPatterns(CommandSpec spec, Args args) {
    for (int i = 2; spec.across() == Across.PATTERNS && i < args.count(); i++) {
      if (args.text(i).indexOf('*') >= 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a pattern may lead to keys of other slots than that of the sorted key, under any prefix
   * rules.
   */
  public static boolean leavesSlot(Args args) {
    for (int i = 1; i + 1 < args.count(); i++) {
      if (args.is(i, "LIMIT")) {
        i += 2;
      } else if (args.is(i, "STORE")) {
        i++;
      } else if ((args.is(i, "BY") || args.is(i, "GET"))
          && !staysWithKey(args, ++i, Slots::hashAlike)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether all keys to which the pattern in argument {@code i} leads are in the slot of argument
   * 0: it has no star, or a hash tag before it.
   */
  public static boolean staysInSlot(Args args, int i, PrefixRules rules) {
    return staysWithKey(args, i, (tagged, key) -> rules.slot(tagged) == rules.slot(key));
  }

  private static boolean staysWithKey(Args args, int i, BiPredicate<byte[], byte[]> together) {
    byte[] text = args.array();
    int begin = args.offset(i);
    int end = begin + args.length(i);
    int star = indexOf(text, begin, end, '*');
    int open = indexOf(text, begin, star, '{');
    int close = indexOf(text, Math.min(open + 1, star), star, '}');
    return star == end
        || close < star
            && close > open + 1
            && together.test(Arrays.copyOfRange(text, begin, star), args.bytes(0));
  }

  private static int indexOf(byte[] text, int from, int end, char wanted) {
    int at = from;
    while (at < end && text[at] != wanted) {
      at++;
    }
    return at;
  }
}
