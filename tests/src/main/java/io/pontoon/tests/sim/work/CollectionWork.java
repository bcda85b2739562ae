package io.pontoon.tests.sim.work;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;

/**
 * Hashes, lists, streams, sets, sorted or not, bits, documents and filters that grow large, are
 * copied, renamed, overwritten and deleted, and whose time runs out, on few keys so that they meet.
 * Nobody judges the replies: replicas must stay alike, and no node may stop.
 */
final class CollectionWork {
  private static final String PADDING = "=".repeat(90);

  /** As DUMP answers it: a hash that takes more than one page. */
  private static final String DUMPED = dumped();

  private CollectionWork() {}

  private static String dumped() {
    ValueWriter writer = new ValueWriter(8192);
    writer.begin(ValueForm.HASH);
    writer.count(40);
    for (int i = 0; i < 40; i++) {
      byte[] name = ("i" + i).getBytes(StandardCharsets.ISO_8859_1);
      writer.string(name, 0, name.length);
      writer.string(PADDING.getBytes(StandardCharsets.ISO_8859_1), 0, PADDING.length());
    }
    writer.end();
    return new String(writer.array(), 0, writer.length(), StandardCharsets.ISO_8859_1);
  }

  static PendingCommand next(SimRandom chance) {
    String key = key(chance);
    String item = "i" + chance.below(60);
    return new Unjudged(
        switch (chance.below(57)) {
          case 0, 1, 2, 3 -> new String[] {"HSET", key, item, PADDING, item + "b", PADDING};
          case 4, 5, 6, 7 -> new String[] {"RPUSH", key, item + PADDING, PADDING, item};
          case 8 -> new String[] {"HDEL", key, item, item + "b"};
          case 9 -> new String[] {"LTRIM", key, "1", "-2"};
          case 10 -> new String[] {"LREM", key, "0", PADDING};
          case 11 -> new String[] {"DEL", key};
          case 12 -> new String[] {"SET", key, item};
          case 13 -> new String[] {"RENAME", key, key(chance)};
          case 14 -> new String[] {"COPY", key, key(chance), "REPLACE"};
          case 15, 16, 17 -> new String[] {"SADD", key, item + PADDING, item + "b" + PADDING, item};
          case 18 -> new String[] {"SPOP", key, Integer.toString(chance.below(9))};
          case 19 -> new String[] {"SREM", key, item, item + PADDING};
          case 20 -> new String[] {"SUNIONSTORE", key, key(chance), key(chance)};
          case 21, 22, 23 ->
              new String[] {"ZADD", key, score(chance), item + PADDING, score(chance), item};
          case 24 -> new String[] {"ZREMRANGEBYRANK", key, "0", "2"};
          case 25 -> new String[] {"ZPOPMAX", key, Integer.toString(chance.below(9))};
          case 26 -> new String[] {"ZUNIONSTORE", key, "2", key(chance), key(chance)};
          case 27 -> new String[] {"SETBIT", key, Integer.toString(chance.below(9_000)), "1"};
          case 28 -> new String[] {"BITOP", "XOR", key, key(chance), key(chance)};
          case 29 -> new String[] {"BITFIELD", key, "INCRBY", "u31", "#" + chance.below(60), "5"};
          case 30 -> new String[] {"PFADD", "{collections}hll", item, item + "b", item + "c"};
          case 31 ->
              new String[] {"PFMERGE", "{collections}hll" + chance.below(2), "{collections}hll"};
          case 32 -> new String[] {"SORT", key, "ALPHA", "STORE", key(chance)};
          case 33, 34 ->
              new String[] {"HPEXPIRE", key, span(chance), "FIELDS", "2", item, item + "b"};
          case 35 -> new String[] {"HSETEX", key, "PX", span(chance), "FIELDS", "1", item, PADDING};
          case 36, 37, 38, 39 -> new String[] {"XADD", key, "*", item, PADDING, "b", item};
          case 40 -> new String[] {"XGROUP", "CREATE", key, "g", "0", "MKSTREAM"};
          case 41 ->
              new String[] {"XREADGROUP", "GROUP", "g", item, "COUNT", "9", "STREAMS", key, ">"};
          case 42 -> new String[] {"XAUTOCLAIM", key, "g", "c", "0", "-", "COUNT", "5"};
          case 43 -> new String[] {"XTRIM", key, "MAXLEN", Integer.toString(chance.below(40))};
          case 44 -> new String[] {"SADD", far(chance), item, item + PADDING};
          case 45, 46 -> new String[] {"SUNION", key, far(chance), far(chance)};
          case 47 -> new String[] {"RESTORE", key, "0", DUMPED, "REPLACE"};
          case 48, 49, 50, 51, 52, 53, 54, 55 -> ofModuleType(chance, key, item);
          default -> new String[] {"PEXPIRE", key, span(chance)};
        });
  }

  private static String[] ofModuleType(SimRandom chance, String key, String item) {
    String text = '"' + PADDING.repeat(1 + chance.below(30)) + '"';
    return switch (chance.below(10)) {
      case 0, 1 -> new String[] {"JSON.MERGE", key, "$", "{\"" + item + "\":[1," + text + "]}"};
      case 2 -> new String[] {"JSON.ARRAPPEND", key, "$.*", text};
      case 3 -> new String[] {"JSON.ARRTRIM", key, "$..*", "1", "3"};
      case 4 -> new String[] {"JSON.STRAPPEND", key, "$.*[-1]", text};
      case 5 -> new String[] {"JSON.DEL", key, "$[?(@[0]==1)]"};
      case 6 -> new String[] {"JSON.MSET", key, "$." + item, text, far(chance), "$", text};
      case 7 -> new String[] {"JSON.MGET", key, far(chance), "$..[0]"};
      case 8 -> new String[] {"BF.INSERT", key, "CAPACITY", "2000", "ITEMS", item};
      default -> new String[] {"BF.MADD", key, item, item + "b"};
    };
  }

  private static String span(SimRandom chance) {
    return Long.toString(chance.magnitude(1, 2_000));
  }

  private static String score(SimRandom chance) {
    return chance.below(1_000) / 4.0 + "";
  }

  private static String key(SimRandom chance) {
    return "{collections}" + chance.below(4);
  }

  /** Of any group. */
  private static String far(SimRandom chance) {
    return "far" + chance.below(20);
  }

  private static final class Unjudged extends PendingCommand {
    Unjudged(String... words) {
      super(words);
    }

    @Override
    public void sent() {
      // nothing is remembered
    }

    @Override
    public void replied(Reply reply) {
      wasAnswered();
    }

    @Override
    public void lost() {
      // nobody waits for it
    }
  }
}
