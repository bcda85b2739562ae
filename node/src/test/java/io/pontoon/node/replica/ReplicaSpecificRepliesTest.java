package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.commit;
import static io.pontoon.node.replica.PartCommand.prepare;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.node.command.Limits;
import io.pontoon.node.migration.SlotChange;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A page of SCAN or an idle time has a different length on each replica, which must not affect the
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

  @Test
  void theOutcomeOfATransactionWithAnIdleTimeIsAskedFor() {
    group.write(PartCommand.exec("set a v", differentIdleTime()));
    CommandTrace trace = new CommandTrace(group.session(), 1, 0, Long.MAX_VALUE, 0, false);
    byte[] ask = PartCommand.encode(CommandTable.standard().internal("outcome"), trace.encode());

    assertEquals("+DONE *2 +OK :0", group.write(ask));
  }

  @Test
  void aWokenCommandHasTheSameReplyLimitOnAllReplicas() {
    try (TwoReplicas limited = new TwoReplicas(new Limits(1 << 20, 1 << 20, 1_000))) {
      limited.atVersion8(true);
      limited.write("set k v");
      Set<Character> lengthsLeft = new HashSet<>();
      for (int length = 930; length < 990; length++) {
        limited.now += 100_000;
        limited.read("get k");
        limited.write(PartCommand.block(length, "blpop l" + length + " 0"));
        String push = "rpush l" + length + " " + "x".repeat(length);
        limited.write(PartCommand.exec("object idletime k", push));
        lengthsLeft.add(limited.read("llen l" + length).charAt(1));
      }
      assertEquals(Set.of('0', '1'), lengthsLeft, "the lengths must cross the limit");
    }
  }

  @Test
  void aTrialThatOneReplicaSkipsDoesNotEndAnExpiryPause() {
    long planned = group.now;
    group.write("set x 1 px 10");
    group.write("set k 5 px 10");
    group.now += 100;
    group.write(PartCommand.watch(1, "x"));
    String until = Long.toString(group.now + 10_000);
    group.configure(ClusterSettings.DEFAULTS.with(Map.of("expiry-paused-until", until)));
    group.restore();

    List<String> replies =
        group.writeAll(
            List.of(PartCommand.trial(planned, 60_000, "get x"), CommandLine.encode("incr k")));

    assertEquals(":6", replies.getLast());
  }

  private String differentIdleTime() {
    group.now += 100_000;
    group.read("get {s}k");
    return "object idletime {s}k";
  }
}
