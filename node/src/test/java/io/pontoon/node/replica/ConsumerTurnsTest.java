package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandTable;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a stream's consumer group with two blocked consumers. The first consumer only waits for a
 * notice that it may read. The second consumer's read is executed as soon as an entry arrives.
 */
final class ConsumerTurnsTest {
  private static final String READ = "GROUP g c BLOCK 0 STREAMS s >";
  private static final String ENTRY = "*1 *2 $1 s *1 *2 $3 1-1 *2 $1 f $1 v";

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  private void awaitTurn(long id, String read) {
    byte[][] words = Stream.of(read.split(" ", -1)).map(PartCommand::bytes).toArray(byte[][]::new);
    byte[] await = PartCommand.encode(CommandTable.standard().internal("await_group"), words);
    group.write(PartCommand.block(id, await));
  }

  private void blockBothAndAdd(int version) {
    group.clusterVersion(version);
    group.write("xgroup create s g $ MKSTREAM");
    awaitTurn(1, READ);
    group.write(PartCommand.block(2, "xreadgroup " + READ));
    group.write("xadd s 1-1 f v");
  }

  @Test
  void aTurnExpiresAtTheSameEntryAfterASnapshot() {
    blockBothAndAdd(9);
    assertEquals(List.of("$1 s"), group.late());
    group.restore();
    group.now += 499;
    group.write("get k");
    assertEquals(List.of(), group.late());
    group.now += 1;
    group.write("get k");
    assertEquals(List.of(ENTRY), group.late());

    group.restore();
    group.write(PartCommand.block(3, "xreadgroup " + READ));
    group.write("xadd s 1-2 f v");
    assertEquals(List.of(ENTRY.replace("1-1", "1-2")), group.late());
  }

  @Test
  void anExpiredTurnKeepsTheOrderOfOtherConsumerGroups() {
    blockBothAndAdd(9);
    group.now += 500;
    group.write("xgroup create s other $");
    assertEquals(List.of("$1 s", ENTRY), group.late());

    String read = READ.replace("GROUP g", "GROUP other");
    awaitTurn(3, read);
    group.write(PartCommand.block(4, "xreadgroup " + read));
    group.write("xadd s 1-2 f v");
    assertEquals(List.of("$1 s"), group.late());
  }

  @Test
  void entriesOfVersion8WakeBoth() {
    blockBothAndAdd(8);
    assertEquals(List.of(ENTRY, ENTRY), group.late());
  }
}
