package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hostile arguments meet values of every type, in cells and in pages: each command is answered
 * once, one that fails changes nothing, and memory is neither unbounded nor leaked. {@code
 * -Dhostile.inputs} says how many commands are tried on each size.
 */
@Tag("integration")
class HostileCollectionsTest {
  private static final int INPUTS = Integer.getInteger("hostile.inputs", 10_000);
  private static final int INPUTS_A_FILLING = 1_000;
  private static final Limits LIMITS = new Limits(1 << 14, 1 << 16, 1 << 16);

  @ParameterizedTest(name = "{0} elements")
  @ValueSource(ints = {8, 600})
  void oneReplyAndNoChangeOnError(int elements) {
    MutatedCommands commands = new MutatedCommands(elements);
    byte[] filling = snapshotOf(MutatedCommands.filling(elements));
    int failed = 0;
    for (int tried = 0; tried < INPUTS; tried += INPUTS_A_FILLING) {
      // Only the first gets the commands that fail, so the two differ if one of those has written.
      try (Store all = new Store(LIMITS);
          Store sound = new Store(LIMITS)) {
        all.resp3 = tried / INPUTS_A_FILLING % 2 == 1;
        all.keyspace.loader().load(filling);
        sound.keyspace.loader().load(filling);
        for (int i = 0; i < INPUTS_A_FILLING; i++) {
          failed += succeeds(commands.next(), all, sound) ? 0 : 1;
        }
        assertEquals(sound.keyspace.digest(), all.keyspace.digest(), "from input " + tried + " on");
        assertTrue(all.keyspace.memory().usedBytes() < 16 << 20);
        assertNoPageIsLeaked(all);
      }
    }
    assertTrue(failed < INPUTS * 0.9, "hardly any command gets as far as the data");
  }

  /** A reply may outgrow its limit in any page of a value. */
  @ParameterizedTest
  @ValueSource(ints = {60, 900})
  void oneReplyUnderASmallLimit(int replyMax) {
    MutatedCommands commands = new MutatedCommands(600);
    byte[] filling = snapshotOf(MutatedCommands.filling(600));
    for (int tried = 0; tried < INPUTS; tried += INPUTS_A_FILLING) {
      try (Store store = new Store(new Limits(1 << 14, 1 << 16, replyMax))) {
        store.keyspace.loader().load(filling);
        for (int i = 0; i < INPUTS_A_FILLING; i++) {
          ReplyLimitTest.assertOneReply(store, List.of(commands.next()));
        }
      }
    }
  }

  private static byte[] snapshotOf(List<String[]> commands) {
    try (Store store = new Store(LIMITS)) {
      commands.forEach(store::run);
      ByteWriter block = new ByteWriter(4096);
      store.keyspace.views().snapshot().next(block, Integer.MAX_VALUE);
      return block.toBytes();
    }
  }

  private static void assertNoPageIsLeaked(Store store) {
    for (String key : store.content().keySet()) {
      store.keyspace.remove(key.getBytes(StandardCharsets.ISO_8859_1), 0, key.length());
    }
    store.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(new Digest(0, 0), store.keyspace.digest());
  }

  private static boolean succeeds(String[] command, Store all, Store sound) {
    byte[][] words =
        Arrays.stream(command)
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new);
    Supplier<String> shown = () -> String.join(" ", command);
    sound.now = ++all.now;
    sound.seed = all.seed;
    sound.resp3 = all.resp3;
    byte[] reply = assertDoesNotThrow(() -> all.runRaw(words), shown);
    assertTrue(Replies.isOne(reply), shown);
    if (reply[0] == '-') {
      return false;
    }
    assertArrayEquals(sound.runRaw(words), reply, shown);
    return true;
  }
}
