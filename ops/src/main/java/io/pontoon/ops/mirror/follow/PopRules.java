package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.ops.transfer.key.Words;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The rules for pops and moves that block, pick at random or name several keys. */
@NullMarked
final class PopRules {
  private PopRules() {}

  static CallRules.Rule pop(RecordedCall call) {
    if (call.holds(ValueType.SET)) {
      return () -> removeReplied(call);
    } else if (!call.holds(ValueType.LIST) && !call.holds(ValueType.SORTED_SET)) {
      return CallRules.GIVES_UP;
    }
    long before = size(call);
    return () -> {
      long count = before - size(call);
      List<byte[]> words = Words.of(plainPop(call), call.key());
      if (count > 1) {
        words.addAll(Words.of(count));
      }
      call.sendWords(words);
      return true;
    };
  }

  private static long size(RecordedCall call) {
    return call.holds(ValueType.LIST)
        ? call.x.keyspace.lists().size(call.entry())
        : call.x.keyspace.sortedSets().size(call.entry());
  }

  private static String plainPop(RecordedCall call) {
    Args args = call.x.args;
    if (!call.name().endsWith("mpop")) {
      return call.x.spec().title().substring(1); // BLPOP, BRPOP, BZPOPMIN or BZPOPMAX
    }
    int numKeys = call.name().startsWith("b") ? 1 : 0;
    String end = Words.keyword(args.bytes(numKeys + Integer.parseInt(args.text(numKeys)) + 1));
    return call.holds(ValueType.LIST) ? end.charAt(0) + "POP" : "ZPOP" + end;
  }

  private static boolean removeReplied(RecordedCall call) {
    byte[] reply = call.reply();
    int at = call.replyAt();
    List<byte[]> words = Words.of("SREM", call.key());
    for (int member :
        ReplyScan.isString(reply, at) ? new int[] {at} : ReplyScan.elements(reply, at)) {
      words.add(ReplyScan.content(reply, member));
    }
    call.sendWords(words);
    return true;
  }

  static boolean move(RecordedCall call) {
    Args args = call.x.args;
    if (call.holds(ValueType.SET)) {
      call.send(call.keyIndex() == 0 ? "SREM" : "SADD", call.key(), args.bytes(2));
      return true;
    }
    boolean namesEnds = call.name().endsWith("lmove");
    // A list that is rotated gets its element first, so that it is never empty.
    if (call.keyIndexes().contains(1)) {
      byte[] element = ReplyScan.content(call.reply(), call.replyAt());
      call.send(namesEnds && args.is(3, "RIGHT") ? "RPUSH" : "LPUSH", call.key(), element);
    }
    if (call.keyIndex() == 0) {
      call.send(namesEnds && args.is(2, "LEFT") ? "LPOP" : "RPOP", call.key());
    }
    return true;
  }
}
