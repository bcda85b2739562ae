package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs the manual's walk-through of continuous backup, with the command line and SeaweedFS as the
 * S3 store.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
final class ArchiveInS3Test {
  @Test
  void aFlushIsUndone(TestCluster cluster) throws Exception {
    try (ArchiveTools tools = new ArchiveTools();
        RespConnection client = cluster.connect()) {
      client.ask("MSET", "a", "1", "b", "2");
      Process archiver = tools.startArchiver(cluster, "--archive.interval=100ms");
      try {
        tools.awaitArchived(cluster);
        client.ask("HSET", "c", "field", "3");
        client.ask("FLUSHALL");
        tools.awaitArchived(cluster);
      } finally {
        client.ask("ARCHIVE", "STOP");
      }
      assertEquals(0, archiver.waitFor());

      tools.readOnly();
      String id =
          ArchiveTools.find(
              "--before-flush (\\S+)", tools.run(0, "FLUSHALL", "archive", "list", tools.url));
      tools.run(
          0, "3 keys", "restore", tools.url, "--before-flush", id, ArchiveTools.server(cluster));
      assertEquals(List.of("1", "2"), client.ask("MGET", "a", "b").texts());
      assertEquals("3", client.ask("HGET", "c", "field").text());
    }
  }
}
