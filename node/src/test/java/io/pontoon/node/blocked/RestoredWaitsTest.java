package io.pontoon.node.blocked;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Store;
import io.pontoon.node.command.Watches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A replica that was loaded from a snapshot treats blocked commands and WATCHes exactly as the
 * replica that wrote the snapshot does.
 */
final class RestoredWaitsTest {
  private static final long LOOP = 7;
  private static final long HOUR = 3_600_000;

  private final Store store = new Store();
  private final Store other = new Store();
  private final BlockedCommands blocked = store.blocked();

  @BeforeEach
  void useCurrentRules() {
    blocked.stable(true);
    other.blocked().stable(true);
  }

  @AfterEach
  void close() {
    store.close();
    other.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static void block(BlockedCommands in, long id, String key) {
    Args args = Args.of(List.of(bytes(key), bytes("0")));
    byte[] encoded = new byte[CommandCodec.sizeBound(args)];
    int length = CommandCodec.write(encoded, 0, Store.TABLE.find("blpop").id(), 0, args);
    assertTrue(
        in.add(
            id,
            LOOP,
            List.of(ByteBuffer.wrap(bytes(key))),
            Arrays.copyOf(encoded, length),
            0,
            true));
  }

  private BlockedCommands restored() {
    other.blocked().read(blocked.write(true));
    return other.blocked();
  }

  @Test
  void keysAreRetriedInTheSameOrder() {
    block(blocked, 1, "a");
    block(blocked, 2, "b");
    block(blocked, 3, "a");
    blocked.remove(blocked.find(1));

    assertEquals(blocked.awaited(), restored().awaited());
  }

  /**
   * A router loop's first blocked command has expired, but the group still stores a reply for the
   * loop. A restored replica must remember that loop too, and expire its next blocked command at
   * the same time.
   */
  @Test
  void aWaitOfARouterThatWasHeldLongAgoExpiresAtTheSameTime() {
    block(blocked, 1, "a");
    blocked.keysLeft(key -> true, 2 * HOUR);
    blocked.hold(LOOP, true, 1);
    blocked.expire(HOUR);
    BlockedCommands restored = restored();
    for (BlockedCommands replica : List.of(blocked, restored)) {
      block(replica, 2, "b");
      replica.expire(HOUR + 1);
    }

    assertNotNull(blocked.find(2));
    assertArrayEquals(blocked.write(true), restored.write(true));
  }

  /** A slot move can send two parts of one WATCH to the same group. */
  @Test
  void aWatchThatBeginsTwiceKeepsItsKeys() {
    Watches watches = new Watches();
    watches.stable(true);
    for (String key : List.of("a", "b")) {
      watches.begin(1);
      watches.add(1, bytes(key), 0, 1);
    }
    Watches restored = new Watches();
    restored.read(watches.write());

    assertEquals(watches.bytes(), restored.bytes());
    assertTrue(restored.isWatched(1, bytes("a")));
  }
}
