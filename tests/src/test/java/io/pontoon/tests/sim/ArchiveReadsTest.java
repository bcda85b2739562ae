package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The archiver gets only committed entries, whichever replica it asks. */
@Tag("integration")
final class ArchiveReadsTest extends Scenario {
  @Test
  void aReplicaThatInstallsASnapshotDoesNotSendTheEntriesThatItReplaces() {
    start(
        1,
        1,
        config ->
            config
                .with(NodeConfig.LANES, 2)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 16L << 10)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 10)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 16L << 10));
    String key = key(1);

    check("SET " + key + " first", "+OK");
    SimNode deposed = leader(1);
    long index = deposed.core().lanes().of(1).replicas().find(1).lastIndex() + 1;
    world.nodes().stream()
        .filter(node -> !node.equals(deposed))
        .forEach(node -> separate(deposed, node));
    ask(router(1), "SET " + key + " never-committed", null);
    pass(20 * MILLI);

    router(1).die(SimProcess.End.KILLED);
    pass(2 * SECOND);
    for (int i = 0; i < 150; i++) {
      check("SET " + key + " " + "v".repeat(2_000), "+OK");
    }
    pass(2 * SECOND);
    String run = call("ARCHIVE START").split(", ", -1)[1].replaceAll("[^0-9a-f]", "");

    world.network().heal();
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 200; i++, pass(10 * MILLI)) {
      if (i % 20 == 0) {
        deposed.stallLog(198 * MILLI);
      }
      replies.add(ask(router(2), "ARCHIVE READ %s 1 %d %d 0".formatted(run, index, index), null));
    }
    await("all replies", () -> replies.stream().allMatch(reply -> reply.get() != null));

    replies.forEach(reply -> assertFalse(reply.get().contains("never-committed"), reply));
    assertTrue(
        replies.getLast().get().contains("no replica has these log entries"), replies.getLast());
  }
}
