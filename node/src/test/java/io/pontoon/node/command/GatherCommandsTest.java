package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that gets the values of its keys is answered as one that finds them. */
class GatherCommandsTest {
  private static final CommandSpec GATHER = Store.TABLE.internal("gather");
  private static final CommandSpec COMPUTE = Store.TABLE.internal("compute");

  private final Store store = new Store(new Limits(8 << 20, 8 << 20, 32 << 20));

  @AfterEach
  void close() {
    store.close();
  }

  private void fill(int members) {
    Random random = new Random(members);
    for (int i = 0; i < members; i++) {
      String member = "m" + random.nextInt(2 * members);
      store.run("sadd", "set" + random.nextInt(3), member, "" + random.nextInt(2 * members));
      store.run("zadd", "sorted" + random.nextInt(3), "" + random.nextInt(9), member);
      store.run("pfadd", "hll" + random.nextInt(3), member);
    }
    store.run("mset", "text1", "ohmytext", "text2", "mynewtext");
  }

  private byte[] gathered(String... words) {
    CommandSpec spec = Store.TABLE.find(words[0]);
    Args args = new Args();
    args.reset(String.join("", words).getBytes(StandardCharsets.ISO_8859_1));
    for (int i = 1, at = words[0].length(); i < words.length; at += words[i++].length()) {
      args.add(at, words[i].length());
    }
    List<byte[]> keys = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, args); cursor.next(); ) {
      keys.add(args.bytes(cursor.index()));
    }
    byte[] reply = store.runUnchecked(GATHER, keys.toArray(byte[][]::new));
    if (reply[0] == '-') {
      return reply;
    }
    List<byte[]> all = new ArrayList<>(List.of(GatheredCommand.begin(spec, args, 0).bytes(0)));
    for (byte[] value : Replies.elements(reply)) {
      all.add(Replies.text(value).getBytes(StandardCharsets.ISO_8859_1));
    }
    return store.runUnchecked(COMPUTE, all.toArray(byte[][]::new));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 3_000})
  void smallValuesAndLargeOnes(int members) {
    fill(members);
    for (boolean resp3 : new boolean[] {false, true}) {
      store.resp3 = resp3;
      for (String command :
          List.of(
              "sinter set0 set1 set2",
              "sunion set2 set0 none",
              "sdiff set0 set1 set1",
              "sdiff set0 text1",
              "sintercard 2 set1 set2 limit 7",
              "sintercard 2 set1 set2 limit",
              "zunion 3 sorted0 sorted1 set0 withscores aggregate max",
              "zinter 2 sorted0 sorted1 weights 2 3 withscores",
              "zdiff 2 sorted0 sorted2",
              "zintercard 2 sorted0 sorted1",
              "zunion 2 sorted0 text1",
              "pfcount hll0 hll1 hll2",
              "pfcount hll0 set0",
              "lcs text1 text2 idx",
              "lcs text1 none")) {
        String[] words = command.split(" ");
        assertEquals(
            Replies.show(store.runRaw(bytes(words))), Replies.show(gathered(words)), command);
      }
    }
  }

  @Test
  void moreThanACommandMayBringIsRefused() {
    for (int key = 0; key < 3; key++) {
      store.run("set", "k" + key, "x".repeat(7 << 20));
    }
    assertTrue(gathered("lcs", "k0", "k1").length > 0);
    String refused = new String(gathered("pfcount", "k0", "k1", "k2"), StandardCharsets.US_ASCII);
    assertTrue(refused.startsWith("-ERR the values are larger than 16 MiB together"), refused);
  }

  @Test
  void whatIsNoGatheredCommandIsRefused() {
    String[] none = {"", "abc", "\0\1\0\1\1k"};
    for (String command : none) {
      byte[] reply = store.runUnchecked(COMPUTE, bytes(new String[] {command, "x"}));
      assertEquals("-ERR no gathered command\\r\\n", Replies.show(reply));
    }
  }

  private static byte[][] bytes(String[] words) {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(StandardCharsets.ISO_8859_1);
    }
    return bytes;
  }
}
