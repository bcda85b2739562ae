package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.commit;
import static io.pontoon.node.replica.PartCommand.prepare;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.node.migration.SlotChange;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A page of SCAN or an idle time has another length on each replica, which must not reach their
 * replicated state. {@link TwoReplicas} compares the digests after every entry.
 */
class ReplicaSpecificRepliesTest {
  private final TwoReplicas group = new TwoReplicas();

  @BeforeEach
  void writeKeysOfManyLengths() {
    group.atVersion8(true);
    for (int length = 0; length < 100; length++) {
      group.write("set {s}" + "k".repeat(length) + " v");
    }
  }

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void aWriteIsRefusedForMemoryAfterOneReplicaHasServedAScan() {
    group.read("scan 0 count 5");
    group.overMemory = true;

    assertTrue(group.write("set a v").startsWith("-OOM"));
  }

  @Test
  void aWriteIsRedirectedAfterItHasWaitedBehindAnIdleTime() {
    group.write(prepare(1, 0, "set a v"));
    assertEquals(TwoReplicas.WAITS, group.write(PartCommand.exec("del a", differentIdleTime())));
    assertEquals(TwoReplicas.WAITS, group.write("mset a 1 b 2"));
    int slot = group.machine.keyspace().rules().slot("b".getBytes(StandardCharsets.US_ASCII));
    group.change(new SlotChange.Freeze(slot, 2, 1));

    group.write(commit(1));

    assertEquals(TwoReplicas.MOVED, group.late().getLast());
  }

  @Test
  void aPartWithAnIdleTimeIsCommitted() {
    group.write(prepare(1, 0, "set a v", differentIdleTime()));

    assertEquals("+OK", group.write(commit(1)));
  }

  @Test
  void aPartWithAnIdleTimeIsRefusedForAnError() {
    String reply = group.write(prepare(1, PartHeader.NO_ERRORS, differentIdleTime(), "incr {s}"));

    assertTrue(reply.startsWith("-ERR value is not an integer"), reply);
  }

  private String differentIdleTime() {
    group.now += 100_000;
    group.read("get {s}k");
    return "object idletime {s}k";
  }
}
