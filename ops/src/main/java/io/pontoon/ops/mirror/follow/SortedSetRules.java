package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.node.store.SortedSets;
import io.pontoon.ops.transfer.key.Words;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The rules for writes to sorted sets that parse or compute scores. */
@NullMarked
final class SortedSetRules {
  private static final Set<String> OPTIONS = Set.of("NX", "XX", "GT", "LT", "CH", "INCR");

  /** Servers disagree on other bounds, such as hexadecimal, empty or overflowing ones. */
  private static final Pattern PLAIN_BOUND =
      Pattern.compile("(?i)\\(?[-+]?(inf|\\d{1,40}(\\.\\d{1,40})?(e[-+]?\\d{1,2})?)");

  private SortedSetRules() {}

  /** Sends the stored scores of the members that ZADD, ZINCRBY or GEOADD names. */
  static boolean scores(RecordedCall call) {
    Args args = call.x.args;
    SortedSets sets = call.x.keyspace.sortedSets();
    int first = 1;
    while (OPTIONS.contains(Words.keyword(args.bytes(first)))) {
      first++;
    }
    int step = call.name().equals("geoadd") ? 3 : 2;
    List<byte[]> words = Words.of("ZADD", call.key());
    for (int at = first + step - 1; at < args.count(); at += step) {
      if (sets.find(call.entry(), args.array(), args.offset(at), args.length(at))) {
        words.addAll(Words.of(DoubleText.of(sets.score()), args.bytes(at)));
      }
    }
    call.sendWords(words);
    return true;
  }

  static CallRules.Rule range(RecordedCall call) {
    Args args = call.x.args;
    boolean isExact =
        call.name().equals("zremrangebylex")
            ? hasOneScore(call.x.keyspace.sortedSets(), call.entry())
            : PLAIN_BOUND.matcher(args.text(1)).matches()
                && PLAIN_BOUND.matcher(args.text(2)).matches();
    return () -> {
      call.sendUnchanged();
      return isExact;
    };
  }

  /** With several scores, a range of names depends on the random levels of Redis's skip list. */
  private static boolean hasOneScore(SortedSets sets, long set) {
    sets.seek(set, 0);
    double lowest = sets.score();
    sets.seek(set, sets.size(set) - 1);
    return sets.score() == lowest;
  }
}
