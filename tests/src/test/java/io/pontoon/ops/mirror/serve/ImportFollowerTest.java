package io.pontoon.ops.mirror.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.LiveImport;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The import recognizes the mirror's port, and follows it through a reset. */
@Tag("integration")
class ImportFollowerTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();

  private static Endpoint at(int port) {
    return new Endpoint(new HostPort("127.0.0.1", port), Access.OPEN);
  }

  private void awaitLine(String text) {
    Await.until(
        () -> text + " in " + lines,
        Await.PATIENCE,
        () -> lines.stream().anyMatch(line -> line.contains(text)));
  }

  @Test
  void aStandbyEndsAtTheLastCut(@TempDir Path directory) throws Exception {
    try (DevServer standby = new DevServer(1);
        RespConnection client = standby.connect();
        MirrorRig rig = new MirrorRig(directory, Map.of())) {
      rig.set("a", "1");
      TransferReport report = new TransferReport();
      LiveImport running =
          new LiveImport(
              SentinelLookup.none(at(rig.mirror.port())),
              ImportOptions.of(ImportOptions.Flag.FLUSH),
              report,
              lines::add);
      Destination target = new Destination(at(standby.port()), 1);
      CompletableFuture<Void> ended =
          CompletableFuture.runAsync(() -> running.run(target), Thread.ofVirtual()::start);
      try {
        awaitLine("1 keys, then 0 commands; 0 bytes behind");
        rig.set("b", "2");
        rig.state.then(sink -> sink.reset("a flush"));
        awaitLine("2 keys, then 0 commands; 0 bytes behind");
        rig.set("c", "3");
      } finally {
        running.stop();
      }
      ended.join();
      assertTrue(report.isWhole(), report::problems);
      assertEquals("Pontoon holds a whole cut; 0 bytes behind", lines.getLast());
      assertEquals(List.of("1", "2", "3"), client.ask("MGET", "a", "b", "c").texts());
      assertEquals(1, client.ask("FCALL", "one", "0").number());
    }
  }
}
