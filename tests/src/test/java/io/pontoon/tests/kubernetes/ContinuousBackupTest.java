package io.pontoon.tests.kubernetes;

import static io.pontoon.tests.kubernetes.ArchivedRelease.commands;
import static io.pontoon.tests.kubernetes.ArchivedRelease.connect;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.SeaweedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A Helm release is archived, deleted with its volumes, and restored by the README's commands. */
@Tag("kubernetes")
@ResourceLock(Release.CLUSTER)
final class ContinuousBackupTest {
  private static final int KEYS = 500;

  @TempDir private Path directory;

  @Test
  void theArchiveOutlivesAReleaseAndItsVolumes() throws Exception {
    ArchivedRelease.run(directory, "archive", ContinuousBackupTest::archiveAndRestore);
  }

  private static void archiveAndRestore(Release first, SeaweedServer store) throws IOException {
    first.install("--wait");
    write(first, "in the base");
    ArchivedRelease.startArchiver(first, store);
    awaitArchived(first);
    write(first, "in the log");
    Map<String, String> expected = content(first);
    awaitArchived(first);
    String point = Instant.now().toString();
    call(first, "SET", "after the point", "1");
    awaitArchived(first);

    first.type("kubectl create job pontoon-verify-now --from=cronjob/pontoon-verify");
    first.type("kubectl wait job/pontoon-verify-now --for=condition=complete --timeout=5m");
    first.uninstall();
    first.type("kubectl delete job pontoon-verify-now --ignore-not-found");
    first.typeFromReadme("Uninstalling");
    assertEquals("", first.type("kubectl get pvc -o name").strip());

    first.type(
        commands("Continuous backup", 1, store)
            .replaceFirst("restore.at=\\S+", "restore.at=" + point));
    Release second = first.another("pontoon-2");
    second.awaitWhole("");
    assertEquals(4 * KEYS + 2, expected.size());
    assertEquals(expected, content(second));
    assertEquals(1, second.pods("restore").size(), "the Job's first pod waits for the cluster");
  }

  private static void call(Release release, String... words) {
    try (RespConnection client = connect(release)) {
      client.ask(words);
    }
  }

  private static void write(Release release, String prefix) {
    Await.until("the cluster takes writes", Release.PATIENCE, release::takesWrites);
    try (RespConnection client = connect(release)) {
      client.ask(
          Stream.concat(Stream.of("DEL"), client.ask("KEYS", "up:*").texts().stream())
              .toArray(String[]::new));
      for (int i = 0; i < KEYS; i++) {
        client.ask("SET", prefix + ":string:" + i, "value " + i, "EX", "86400");
        client.ask("ZADD", prefix + ":set:" + i, Integer.toString(i), "member");
      }
      client.ask("JSON.SET", prefix + ":document", "$", "{\"a\":[1,2]}");
    }
  }

  /** The serialized value and the deadline of each key. */
  private static Map<String, String> content(Release release) {
    Map<String, String> content = new TreeMap<>();
    try (RespConnection client = connect(release)) {
      for (String key : client.ask("KEYS", "*").texts()) {
        content.put(
            key,
            HexFormat.of().formatHex(client.ask("DUMP", key).bytes())
                + " "
                + client.ask("EXPIRETIME", key).number());
      }
    }
    return content;
  }

  /** Waits until the archive has a restorable point that is later than the start of this call. */
  private static void awaitArchived(Release release) {
    long began = System.nanoTime();
    try (RespConnection client = connect(release)) {
      Await.until(
          "the writes are archived",
          Release.PATIENCE,
          () -> {
            double waited = (System.nanoTime() - began) / 1e9;
            return Archiver.info(client::ask, "archive_state").equals("running")
                && Double.parseDouble(Archiver.info(client::ask, "archive_lag_seconds")) + 0.2
                    < waited;
          });
    }
  }
}
