package io.pontoon.tests.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.backup.BackupSummary;
import io.pontoon.ops.backup.TargetFit;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.SeaweedServer;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The tools cope with a lost snapshot, and with a system that has no temporary directory. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
final class BackupAndRestoreTest {
  private static final int ENTRIES = 40;
  private static final Pattern READ =
      Pattern.compile("READ\r\n\\$32\r\n([0-9a-f]{32})\r\n\\$[0-9]+\r\n([0-9@]+)\r\n");

  @TempDir private Path directory;

  private static Endpoint at(int port) {
    return new Endpoint(new HostPort("127.0.0.1", port), Access.OPEN);
  }

  @Test
  void aBackupStartsAgainWhenASnapshotIsLost(TestCluster cluster) throws IOException {
    Path file = directory.resolve("backup.rdb");
    Set<String> backups = ConcurrentHashMap.newKeySet();
    try (RespConnection client = cluster.connect();
        CuttingProxy proxy = new CuttingProxy(cluster.port())) {
      client.call("MSET", "a", "1", "b", "2", "c", "3");
      proxy.beforeForwarding(text -> {
        Matcher read = READ.matcher(text);
        if (read.find() && backups.add(read.group(1)) && backups.size() == 1) {
          client.call("BACKUP", "END", read.group(1));
          Await.until(
              "the snapshot is gone",
              Await.PATIENCE,
              () -> client.call("BACKUP", "READ", read.group(1), read.group(2), "-1").isError());
        }
      });
      assertEquals(3, new BackupFile(at(proxy.port()), file).save().keys());
    }
    assertEquals(2, backups.size());
    assertEquals(3, BackupSummary.read(file).keys());
  }

  /**
   * The series is too long for one payload, so it is restored in two pieces. The samples of its
   * last compaction bucket are spread over both pieces.
   */
  @Test
  @Tag("long")
  void aLongSeriesIsRestoredWithItsRule(TestCluster cluster) throws IOException {
    Path file = directory.resolve("backup.rdb");
    try (RespConnection client = cluster.connect()) {
      client.ask("TS.CREATE", "raw");
      client.ask("TS.CREATE counts LABELS a b".split(" "));
      client.ask("TS.CREATERULE raw counts AGGREGATION count 60000".split(" "));
      for (int from = 0; from < 110_000; from += 10_000) {
        client.ask(
            IntStream.range(from, from + 10_000)
                .mapToObj(time -> " raw " + time + " 1")
                .collect(Collectors.joining("", "TS.MADD", ""))
                .split(" "));
      }
      new BackupFile(at(cluster.port()), file).save();
      client.ask("FLUSHALL");
      assertEnds(0, "2 keys", restore(cluster, file));

      String buckets = "*[*[:0, +60000], *[:60000, +50000]]";
      assertEquals(
          buckets, client.ask("TS.RANGE raw - + AGGREGATION sum 60000".split(" ")).toString());
      client.ask("TS.ADD", "raw", "120000", "1");
      assertEquals(buckets, client.ask("TS.RANGE", "counts", "-", "+").toString());
      assertEquals("*[$counts]", client.ask("TS.QUERYINDEX", "a=b").toString());
    }
  }

  @Test
  @Tag("long")
  void anImportByScanningKeepsRulesAndTheirOpenBuckets(TestCluster cluster) {
    try (TestCluster other = TestCluster.start(1, 1);
        RespConnection source = other.connect();
        RespConnection target = cluster.connect()) {
      source.ask("TS.CREATE", "raw");
      source.ask("TS.CREATE", "sums");
      source.ask("TS.CREATERULE raw sums AGGREGATION sum 10 5".split(" "));
      source.ask("TS.MADD raw 5 1 raw 15 2 raw 16 4".split(" "));
      assertEnds(
          0,
          "2 TSDB-TYPE",
          cluster.pontoon(
              "import",
              "--from=127.0.0.1:" + other.port(),
              "--scan",
              "--until-caught-up",
              "--server=127.0.0.1:" + cluster.port()));
      target.ask("TS.MADD raw 17 8 raw 25 1".split(" "));
      assertEquals(
          "*[*[:5, +1], *[:15, +14]]", target.ask("TS.RANGE", "sums", "-", "+").toString());
    }
  }

  @Test
  void searchIndexesAreRestoredWithTheirAliases(TestCluster cluster) throws IOException {
    Path file = directory.resolve("backup.rdb");
    try (RespConnection client = cluster.connect()) {
      client.ask("FT.CREATE idx SKIPINITIALSCAN SCHEMA name TEXT PHONETIC dm:en".split(" "));
      client.ask("FT.CREATE keyspace:t:own SCHEMA name TAG".split(" "));
      client.ask("FT.ALIASADD", "people", "idx");
      client.ask("FT.SYNUPDATE", "idx", "names", "john", "jack");
      client.ask("FT.DICTADD", "keyspace:t:words", "oar");
      client.ask("FT.SUGADD", "completions", "Oar", "2", "PAYLOAD", "wood");
      for (int i = 0; i < ENTRIES; i++) {
        client.ask("HSET", "person:" + i, "name", "John");
      }
      client.ask("HSET", "keyspace:t:one", "name", "Mary");
      new BackupFile(at(cluster.port()), file).save();
      TargetFit.require(file, at(cluster.port()));
      client.ask("FLUSHALL");
      client.ask("FT.CREATE idx SCHEMA other TAG".split(" "));
      assertRefused("index or alias 'idx'", file, cluster);
      client.ask("FLUSHALL");

      Processes.Ended restored = restore(cluster, file);
      assertEquals(0, restored.exit(), restored.text());
      assertEquals(
          "*[$jack, *[$names], $john, *[$names]]", client.ask("FT.SYNDUMP", "idx").toString());
      assertEquals("*[$oar]", client.ask("FT.DICTDUMP", "keyspace:t:words").toString());
      assertEquals(
          "*[$Oar, $wood]", client.ask("FT.SUGGET", "completions", "o", "WITHPAYLOADS").toString());
      assertEquals(ENTRIES, client.ask("FT.SEARCH", "people", "jon").parts().getFirst().number());
      assertEquals(
          "*[:1, $one]", client.ask("FT.SEARCH", "keyspace:t:own", "*", "NOCONTENT").toString());
    }
  }

  @Test
  @Tag("long")
  void sketchesAreRestored(TestCluster cluster) throws IOException {
    Path file = directory.resolve("backup.rdb");
    try (RespConnection client = cluster.connect()) {
      List.of(
              "CF.ADD small a",
              "CF.INSERT large CAPACITY 2000000 ITEMS a b c d",
              "CMS.INITBYDIM c 900 2",
              "CMS.INCRBY c a 3",
              "TOPK.RESERVE t 3",
              "TOPK.ADD t a b a",
              "TDIGEST.CREATE d",
              "TDIGEST.ADD d 1 2")
          .forEach(line -> client.ask(line.split(" ")));
      List<String> keys = List.of("small", "large", "c", "t", "d");
      Object[] before = keys.stream().map(key -> client.ask("DUMP", key).bytes()).toArray();
      new BackupFile(at(cluster.port()), file).save();
      client.ask("FLUSHALL");
      Processes.Ended restored = restore(cluster, file);
      assertEquals(0, restored.exit(), restored.text());
      assertArrayEquals(
          before, keys.stream().map(key -> client.ask("DUMP", key).bytes()).toArray());
    }
  }

  @Test
  void searchIndexesAreCopiedFromWhatAServerReports(TestCluster cluster) {
    try (RespConnection client = cluster.connect();
        Pipeline to = new Pipeline(at(cluster.port()))) {
      client.ask(
          "FT.CREATE idx PREFIX 1 p: SCHEMA name TEXT WEIGHT 2 age NUMERIC SORTABLE".split(" "));
      client.ask("FT.ALIASADD", "people", "idx");
      client.ask("FT.SYNUPDATE", "idx", "names", "john", "jack");
      Map<String, Reply> source =
          Map.of(
              "FT._LIST",
              client.ask("FT._LIST"),
              "FT.INFO",
              client.ask("FT.INFO", "idx"),
              "FT.SYNDUMP",
              client.ask("FT.SYNDUMP", "idx"));
      client.ask("FLUSHALL");
      client.ask("HSET", "p:1", "name", "John", "age", "40");

      TransferReport report = new TransferReport();
      IndexWriter writer = new IndexWriter(to, report, false, false);
      writer.copy(command -> source.get(command[0]), new HashSet<>());
      writer.copy(command -> source.get(command[0]), new HashSet<>());
      assertTrue(report.isWhole(), report.problems());
      assertEquals(
          "*[:1, $p:1]",
          client.ask("FT.SEARCH", "people", "jack @age:[40 40]", "NOCONTENT").toString());

      client.ask("FT.ALTER idx SCHEMA ADD city TAG".split(" "));
      writer.copy(command -> source.get(command[0]), new HashSet<>());
      assertFalse(report.isWhole(), "another index has this name");
    }
  }

  @Test
  void aLargeStreamIsRestoredWithoutTheSystemsTemporaryDirectory(TestCluster cluster)
      throws IOException {
    Path file = directory.resolve("backup.rdb");
    try (RespConnection client = cluster.connect()) {
      client.call("MSET", "a", "1", "b", "2", "c", "3");
      for (int i = 1; i <= ENTRIES; i++) {
        client.call("XADD", "stream", i + "-1", "field", "x".repeat(10_000));
      }
      String entries = client.call("XRANGE", "stream", "-", "+").toString();
      new BackupFile(at(cluster.port()), file).save();
      client.call("FLUSHALL");

      Processes.Ended refused = restore(cluster, file, "--temp-dir=" + directory.resolve("none"));
      assertEquals(1, refused.exit(), refused.text());
      assertTrue(refused.text().contains("free space with --temp-dir"), refused.text());
      assertFalse(refused.text().contains("taken"), refused.text());
      assertEquals(0, client.call("DBSIZE").number(), "the restore can be repeated");

      Processes.Ended restored = restore(cluster, file);
      assertEquals(0, restored.exit(), restored.text());
      assertEquals(ENTRIES, client.call("XLEN", "stream").number());
      assertEquals(entries, client.call("XRANGE", "stream", "-", "+").toString());
    }
  }

  @Test
  void aClusterThatWouldTakeOnlyAPartIsRefusedUnchanged(TestCluster cluster) throws IOException {
    Path file = directory.resolve("backup.rdb");
    try (RespConnection client = cluster.connect()) {
      client.ask("FUNCTION", "LOAD", library("old", "f"));
      client.ask("MSET", "a", "x".repeat(1_000_000), "b", "x".repeat(1_000_000));
      new BackupFile(at(cluster.port()), file).save();
      client.ask("FLUSHALL");
      TargetFit.require(file, at(cluster.port()));

      client.ask("FUNCTION", "LOAD", "REPLACE", library("old", "g"));
      assertEnds(1, "FUNCTION DELETE old", restore(cluster, file));
      assertEquals(0, client.call("DBSIZE").number());
      client.ask("FUNCTION", "LOAD", library("new", "F"));
      client.ask("FUNCTION", "DELETE", "old");
      assertRefused("FUNCTION DELETE new", file, cluster);
      client.ask("FUNCTION", "FLUSH");

      try {
        client.ask("CONFIG", "SET", "maxmemory", "1900000");
        assertRefused("raise maxmemory", file, cluster);
      } finally {
        client.ask("CONFIG", "SET", "maxmemory", "0");
      }
    }
  }

  @Test
  @Tag("long")
  void aClusterOfAnOlderVersionIsRefusedUnchanged(TestCluster cluster) throws IOException {
    Path file = directory.resolve("backup.rdb");
    try (TestCluster old = TestCluster.start(1, 1, "--set", "cluster.version=7");
        RespConnection target = old.connect();
        RespConnection source = cluster.connect()) {
      target.ask("FLUSHALL");
      source.ask("SET", "a", "1");
      source.ask("BF.ADD", "filter", "x");
      new BackupFile(at(cluster.port()), file).save();
      assertEnds(1, "UPGRADE FINISH", restore(old, file));
      assertEquals(0, target.call("DBSIZE").number());

      Map<String, String> plain = Map.of("PONTOON_ARCHIVE_ENCRYPTION", "none");
      assertEnds(1, "UPGRADE FINISH", run(old, plain, "archive", "run", directory + "/archive"));
    }
  }

  private static String library(String name, String function) {
    return "#!lua name=%s\nredis.register_function('%s', function() end)".formatted(name, function);
  }

  private static void assertRefused(String words, Path file, TestCluster cluster) {
    String message =
        assertThrows(TransferException.class, () -> TargetFit.require(file, at(cluster.port())))
            .getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  @Tag("long")
  void aDumpGoesToS3AndBack(TestCluster cluster) {
    try (SeaweedServer s3 = SeaweedServer.start();
        RespConnection client = cluster.connect()) {
      String url = s3.url("dumps/one.rdb");
      client.call("MSET", "a", "1", "b", "2", "c", "3");
      assertEnds(0, "uploaded to " + url, run(cluster, s3.environment(), "backup", url));
      assertEnds(1, "is there already", run(cluster, s3.environment(), "backup", url));
      client.call("FLUSHALL");
      assertEnds(0, "3 keys", run(cluster, s3.readOnlyEnvironment(), "restore", url));
      assertEquals(3, client.call("EXISTS", "a", "b", "c").number());
    }
  }

  private static void assertEnds(int exit, String words, Processes.Ended ended) {
    assertEquals(exit, ended.exit(), ended.text());
    assertTrue(ended.text().contains(words), ended.text());
  }

  private static Processes.Ended run(
      TestCluster cluster, Map<String, String> store, String... words) {
    Map<String, String> environment = new HashMap<>(store);
    environment.put("PONTOON_NO_BUILD", "1");
    List<String> command = new ArrayList<>(List.of(Places.launcher().toString()));
    command.addAll(List.of(words));
    command.add("--server=127.0.0.1:" + cluster.port());
    return Processes.run(Await.PATIENCE, environment, new byte[0], command);
  }

  private Processes.Ended restore(TestCluster cluster, Path file, String... flags) {
    List<String> command = new ArrayList<>(List.of(Places.launcher().toString(), "restore"));
    command.addAll(List.of(file.toString(), "--server=127.0.0.1:" + cluster.port()));
    command.addAll(List.of(flags));
    String options =
        System.getenv().getOrDefault("PONTOON_JAVA_OPTS", "")
            + " -Djava.io.tmpdir="
            + directory.resolve("no-tmp");
    Map<String, String> environment = Map.of("PONTOON_NO_BUILD", "1", "PONTOON_JAVA_OPTS", options);
    return Processes.run(Await.PATIENCE, environment, new byte[0], command);
  }
}
