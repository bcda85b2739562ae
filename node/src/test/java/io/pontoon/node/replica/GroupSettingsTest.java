package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.topology.ClusterVersion;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicas go by the settings in their log, alike, also behind a snapshot. */
class GroupSettingsTest {
  private final TwoReplicas group = new TwoReplicas();
  private ClusterSettings settings = ClusterSettings.DEFAULTS;

  @AfterEach
  void close() {
    group.close();
  }

  private void set(String option, String value) {
    settings = settings.with(Map.of(option, value));
    group.configure(settings);
    group.restore();
  }

  private String encoding() {
    return group.read("object|encoding encoding k").split(" ")[1];
  }

  @ParameterizedTest
  @CsvSource({
    "hash-max-listpack-entries, hset k a 1 b 2, listpack, hset k c 3, hashtable",
    "hash-max-listpack-value, hset k a 12, listpack, hset k a 123, hashtable",
    "set-max-intset-entries, sadd k 1 2, intset, sadd k 3, hashtable",
    "set-max-intset-entries, sadd k 1 2 3, listpack, sadd k 4, listpack",
    "set-max-listpack-entries, sadd k a b, listpack, sadd k c, hashtable",
    "set-max-listpack-value, sadd k 123, intset, sadd k a, hashtable",
    "zset-max-listpack-entries, zadd k 1 a 2 b, listpack, zadd k 3 c, skiplist",
    "zset-max-listpack-value, zadd k 1 ab, listpack, zadd k 1 abc, skiplist",
    "list-max-listpack-size, rpush k a b, listpack, rpush k c, quicklist"
  })
  void encodingsFollowALimitOfTwo(
      String option, String first, String before, String second, String after) {
    set(option, "2");
    group.write(first);
    assertEquals(before, encoding());
    group.write(second);
    assertEquals(after, encoding());
  }

  @ParameterizedTest
  @CsvSource({"hash, hset, hlen, hashtable", "zset, zadd, zcard, skiplist"})
  void aListpackEndsWhateverTheSettingsSay(String type, String add, String size, String large) {
    set(type + "-max-listpack-entries", "1000000");
    set(type + "-max-listpack-value", "1000000");
    for (int i = 1; i <= 30; i++) {
      group.write(add + " k " + i + " " + "x".repeat(10_000) + i);
      assertEquals(i <= 26 ? "listpack" : large, encoding());
    }
    assertEquals(":30", group.read(size + " k"));
  }

  @Test
  void aNewBloomFilterHasTheConfiguredDefaults() {
    set("bf-error-rate", "0.125");
    set("bf-initial-size", "7");
    set("bf-expansion-factor", "0");
    group.write("bf.add k a");
    assertEquals(
        "*2 $6 size:1 $67 bytes:8 bits:64 hashes:4 hashwidth:64 capacity:7 size:1 ratio:0.125",
        group.read("bf.debug k"));
    group.write("bf.reserve r 0.1 5 expansion 3");
    assertEquals("*1 :3", group.read("bf.info r expansion"));
  }

  @Test
  void aHyperLogLogIsDenseAboveItsLimit() {
    set("hll-sparse-max-bytes", "0");
    group.write("pfadd k a");
    assertEquals(":12304", group.read("strlen k"));
  }

  @ParameterizedTest
  @CsvSource({
    "set k v, :15",
    "set k v nx, :15",
    "setnx k v, :15",
    "getset k v, :15",
    "mset k v, :15",
    "msetnx k v, :15",
    "set k v ex 99, :99",
    "incr k, :-1",
    "hset k f v, :-1"
  })
  void aStringThatIsSetWithoutAnExpiryGetsTheDefault(String command, String ttl) {
    set("default-expiry", "15");
    group.write(command);
    assertEquals(ttl, group.read("ttl k"));
  }

  @Test
  void theDefaultExpiryLeavesOtherKeysAloneAndCanBeTurnedOff() {
    group.write("set k v");
    set("default-expiry", "15");
    group.write("getex k");
    group.write("set k w keepttl");
    assertEquals(":-1", group.read("ttl k"));
    set("default-expiry", "0");
    group.write("set k v");
    assertEquals(":-1", group.read("ttl k"));
  }

  @Test
  void theFunctionLibrariesNeverGetTheDefaultExpiry() {
    String key = new String(CatalogKey.name(), StandardCharsets.ISO_8859_1);
    set("default-expiry", "15");
    group.write("set " + key + " v");
    assertEquals(":-1", group.read("ttl " + key));
  }

  @Test
  void setTakesBareSecondsOnlyWhenAllowed() {
    assertEquals("-ERR syntax error", group.write("set k v 60"));
    set("seed-compat", "yes");
    assertEquals("+OK", group.write("set k v 60"));
    assertEquals("-ERR value is not an integer or out of range", group.write("set k v soon"));
    group.clusterVersion(10);
    assertEquals("-ERR TTL must be an integer", group.write("set k v soon"));
    assertEquals("-ERR syntax error", group.write("set k v 60 nx"));
    assertEquals(":60", group.read("ttl k"));
  }

  @Test
  void nothingExpiresWhileExpiryIsPaused() {
    set("expiry-paused-until", "1030000");
    group.write("set renewed 1 px 100");
    group.write("set old 1 pxat 5");
    group.write("hsetex hash pxat 5 fields 2 a 1 b 2");
    group.now += 10_000;
    assertEquals(":0", group.read("pttl old"));
    assertEquals(":2", group.write("incr renewed"));
    assertEquals(":1", group.write("pexpireat renewed 1050000"));
    assertEquals("*1 :1", group.write("hpersist hash fields 1 a"));
    assertEquals(":2", group.read("hlen hash"));
    assertFalse(group.machine.isDue(group.now), "no sweep is proposed");

    set("expiry-paused-until", "0");
    assertEquals(":40000", group.read("pttl renewed"));
    assertEquals(":0", group.read("exists old"));
    assertEquals(":1", group.read("hlen hash"));
  }

  @Test
  void expiryResumesWhenThePauseIsNotRenewed() {
    set("expiry-paused-until", "1030000");
    group.write("set k v px 100");
    group.now = 1_029_999;
    assertEquals(":2", group.write("append k w"));
    group.now++;
    assertTrue(group.machine.isDue(group.now));
    assertEquals(":0", group.write("persist k"));
  }

  @Test
  void settingsThatComeLateChangeNothing() {
    set("list-max-listpack-size", "9");
    ClusterSettings old = settings;
    set("list-max-listpack-size", "1");
    group.configure(old);
    group.write("rpush k a b");
    assertEquals("quicklist", encoding());
  }

  private void addLongEntries(int count) {
    IntStream.range(0, count).forEach(i -> group.write("xadd k * f " + "v".repeat(5000)));
  }

  @Test
  void aTrimCountsBytesOnlyFromItsClusterVersion() {
    group.clusterVersion(ClusterVersion.STREAM_NODE_BYTES - 1);
    addLongEntries(8);
    assertEquals(":0", group.write("xtrim k maxlen ~ 5"));
    assertEquals("*1 :0", group.write(PartCommand.prepare(1, 0, "xtrim k maxlen ~ 5")));
    group.clusterVersion(ClusterVersion.STREAM_NODE_BYTES);
    group.write(PartCommand.commit(1));
    assertEquals(":8", group.read("xlen k"));
    assertEquals("*1 :3", group.write(PartCommand.prepare(2, 0, "xtrim k maxlen ~ 5")));
    group.restore();
    group.write(PartCommand.commit(2));
    assertEquals(":5", group.read("xlen k"));
  }

  @Test
  void aLongStreamIsTrimmedAtOnceIfItsEntriesAreLongAndSoonOtherwise() {
    group.clusterVersion(ClusterVersion.STREAM_NODE_BYTES);
    addLongEntries(1_003);
    assertEquals(":3", group.write("xtrim k maxlen ~ 1000"));

    // Such entries fill a node by its bytes after about 37.
    for (int i = 0; i < 1_500; i++) {
      group.write("xadd short maxlen ~ 1000 * f " + "v".repeat(100));
      long length = Long.parseLong(group.read("xlen short").substring(1));
      assertTrue(length >= Math.min(i + 1, 1_000) && length < 1_000 + 37 + 16, "" + length);
    }
  }

  @Test
  void anUpgradeGivesGroupsTheNodeBytesThatWereSetBefore() {
    ClusterSettings all =
        settings.with(Map.of("stream-node-max-bytes", "0")).with(Map.of("lfu-log-factor", "5"));
    group.configure(all.ofGroups(ClusterVersion.STREAM_NODE_BYTES - 1));
    group.configure(all.ofGroups(ClusterVersion.STREAM_NODE_BYTES));
    addLongEntries(8);
    assertEquals(":0", group.write("xtrim k maxlen ~ 5"));
  }

  @Test
  void aTransactionIsCommittedUnderTheSettingsThatItWasAnsweredBy() {
    set("stream-node-max-entries", "2");
    IntStream.range(0, 4).forEach(i -> group.write("xadd k * f v"));
    assertEquals("*1 :2", group.write(PartCommand.prepare(1, 0, "xtrim k maxlen ~ 1")));
    set("stream-node-max-entries", "3");
    set("stream-node-max-entries", "1");
    group.write(PartCommand.commit(1));
    assertEquals(":2", group.read("xlen k"));
    assertEquals(":1", group.write("xtrim k maxlen ~ 1"));
  }
}
