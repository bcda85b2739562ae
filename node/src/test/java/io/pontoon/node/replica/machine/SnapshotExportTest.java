package io.pontoon.node.replica.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.replica.TwoReplicas;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.snapshot.SnapshotWriter;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.tier.TierLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** What a group's snapshot holds, written as a dump and read again. */
class SnapshotExportTest {
  private static final long UNIX_AHEAD = 5_000;
  private static final SnapshotId ID = new SnapshotId(1, 2, 3);

  private final TwoReplicas group = new TwoReplicas();
  private final BitSet slots = new BitSet();
  private NodeTier tier;

  /** For each exported consumer, how long it was seen after its last delivery; -1 without one. */
  private final List<Long> inactive = new ArrayList<>();

  SnapshotExportTest() {
    slots.set(0, Slots.COUNT);
  }

  @Test
  void aConsumerKeepsTheTimeOfItsLastDelivery() throws IOException {
    group.write("XADD s 1-1 f v");
    group.write("XGROUP CREATE s g 0");
    group.write("XREADGROUP GROUP g busy STREAMS s >");
    group.now += 700;
    group.write("XREADGROUP GROUP g busy STREAMS s >");
    group.write("XGROUP CREATECONSUMER s g idle");
    exported(1 << 20);
    assertEquals(List.of(700L, -1L), inactive);
  }

  @AfterEach
  void close() {
    group.close();
  }

  /** Each key with what was told of it, after a look at how many there are. */
  private TreeMap<String, String> exported(long gathered) throws IOException {
    SnapshotStore store = SnapshotStore.open(new SimDisk(), 9);
    try (SnapshotWriter writer = store.write(ID, new byte[0])) {
      StateMachine.SnapshotSource source = group.machine.snapshot();
      for (byte[] block = source.next(); block != null; block = source.next()) {
        writer.block(block, 0, block.length);
      }
      writer.commit();
    }
    BackupPart part =
        new BackupPart(1, 1, 2, 3, 0, group.now, UNIX_AHEAD, slots.toByteArray(), new byte[0]);
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    Told told = new Told();
    try (SnapshotReader snapshot = store.open(ID)) {
      long keys = SnapshotExport.write(snapshot, part, to, tier, gathered);
      to.end();
      assertEquals(dump.size(), to.position());
      RdbReader.read(new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE), told);
      assertEquals(keys, told.keys.size());
    }
    return told.keys;
  }

  @Test
  void valuesOfAllTypesAndDatabasesAreThere() throws IOException {
    group.write("set s v");
    group.write("rpush l 1 b");
    group.write("hset h f 1");
    group.write("sadd m a");
    group.write("zadd z 1.5 a");
    group.write("xadd x 7-1 f v");
    group.write("xgroup|create create x g 0");
    String name = new String(Database.named(3, new byte[] {'s'}), StandardCharsets.ISO_8859_1);
    group.write("set " + name + " other");
    byte[] session = Database.named(Database.SESSIONS, new byte[] {'s'}); // is for Pontoon alone
    group.write("set " + new String(session, StandardCharsets.ISO_8859_1) + " session");
    assertEquals(
        "{0 h=1 f 1, 0 l=2 1 b, 0 m=1 a, 0 s=v, 0 x=2 7-1[f, v] g, 0 z=1 a:1.5, 3 s=other}",
        exported(1 << 20).toString());
  }

  @Test
  void keysOfSwappedDatabasesAreExportedWhereClientsSeeThem() throws IOException {
    group.extendedCommands(true);
    group.write("set small v");
    group.write("rpush large " + "y".repeat(20_000) + " z");
    group.write("swapdb 0 3");
    group.write("set small later");
    group.restore();
    assertEquals("[0 small, 3 large, 3 small]", exported(1 << 20).keySet().toString());
  }

  @Test
  void timesAreThoseOfUnixAndWhatIsOverIsLeftOut() throws IOException {
    group.write("set k v px 1000");
    group.write("set gone v px 100");
    group.write("hset h f 1 g 2");
    group.write("hpexpire h 1000 fields 1 f");
    group.now += 500;
    long at = group.now + 500 + UNIX_AHEAD;
    String keys = exported(1 << 20).toString();
    assertTrue(keys.contains("0 k@" + at + "=v"), keys);
    assertTrue(keys.contains("f@" + at), keys);
    assertTrue(!keys.contains("gone"), keys);
  }

  @Test
  void keysAreFoundInTheSlotsThatTheGroupsRulesGiveThem() throws IOException {
    PrefixRules rules = PrefixRules.of("q:");
    group.rules(new RuleStep.Settle(1, rules, 1, 1, new byte[0]));
    group.write("set q:small v");
    group.write("rpush q:large " + "y".repeat(20_000) + " z");
    group.write("set other v");
    group.restore();
    slots.clear();
    slots.set(rules.slot("q:".getBytes(StandardCharsets.US_ASCII)));
    TreeMap<String, String> keys = exported(1 << 20);
    assertEquals("[0 q:large, 0 q:small]", keys.keySet().toString());
    assertTrue(keys.get("0 q:large").endsWith("y z"));
  }

  /** Their pages lie behind all keys, and are gathered for some slots at a time. */
  @Test
  void largeValuesAreWholeHoweverLittleIsGathered() throws IOException {
    String long1 = "x".repeat(70);
    for (int key = 0; key < 3; key++) {
      for (int i = 0; i < 5; i++) {
        StringBuilder words = new StringBuilder();
        for (int j = 0; j < 200; j++) {
          words.append(' ').append(i * 200 + j).append(long1);
        }
        group.write("rpush list" + key + words);
        group.write("sadd set" + key + words);
      }
    }
    group.write("rpush list0 " + "y".repeat(200_000));
    group.write("set string " + "z".repeat(200_000));
    TreeMap<String, String> all = exported(Long.MAX_VALUE);
    assertEquals(7, all.size());
    assertTrue(all.get("0 list0").startsWith("1001 0x"));
    assertTrue(all.get("0 set2").startsWith("1000 "));
    assertEquals(all, exported(1));
    assertEquals(all, exported(300_000));

    ColdDirectory files =
        ColdDirectory.open(
            new SimDisk(), Runnable::run, Clock.system(), 0, 1 << 20, Assertions::fail);
    tier = new NodeTier(new TierLimits(1 << 16, 1 << 30, 1 << 16, 256, 1 << 16), files);
    assertEquals(all, exported(1), "with less memory than one slot needs");
    assertTrue(files.writtenBytes() > 500_000 && files.diskBytes() == 0);
  }

  @Test
  void onlyTheSlotsAreTakenThatArePartOfIt() throws IOException {
    for (int i = 0; i < 100; i++) {
      group.write("set k" + i + " v");
    }
    slots.clear(0, Slots.COUNT / 2);
    int some = exported(1 << 20).size();
    slots.flip(0, Slots.COUNT);
    assertEquals(100 - some, exported(1 << 20).size());
    assertNotEquals(0, some);
  }

  /** Keys by database and name, their expiry, and their values in words, counted. */
  private final class Told implements RdbReader.Content, ValueVisitor, StreamVisitor {
    private final TreeMap<String, String> keys = new TreeMap<>();
    private String key;
    private final StringBuilder value = new StringBuilder();
    private int elements;

    private static String text(byte[] bytes) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private void add(String element) {
      elements++;
      value.append(' ').append(element);
    }

    @Override
    public ValueVisitor keyBegins(long database, byte[] name, long expireAt) {
      key = database + " " + text(name) + (expireAt < 0 ? "" : "@" + expireAt);
      value.setLength(0);
      elements = 0;
      return this;
    }

    @Override
    public void keyEnds() {
      assertEquals(null, keys.put(key, (elements == 0 ? "" : elements) + value.toString()));
    }

    @Override
    public void untold(String what) {
      throw new AssertionError(what);
    }

    @Override
    public void function(byte[] code) {
      throw new AssertionError();
    }

    @Override
    public void string(byte[] all) {
      value.append(text(all));
    }

    @Override
    public void element(byte[] element) {
      add(text(element));
    }

    @Override
    public void member(byte[] member) {
      add(text(member));
    }

    @Override
    public void field(byte[] name, byte[] of) {
      add(text(name) + " " + text(of));
    }

    @Override
    public void field(byte[] name, byte[] of, long expireAt) {
      add(text(name) + "@" + expireAt + " " + text(of));
    }

    @Override
    public void scored(byte[] member, double score) {
      add(text(member) + ":" + score);
    }

    @Override
    public void module(ModuleType type, ModuleInput fields) {
      throw new AssertionError("no key holds a " + type);
    }

    @Override
    public void array(long cursor) {}

    @Override
    public void indexed(long index, byte[] value) {}

    @Override
    public StreamVisitor stream() {
      return this;
    }

    @Override
    public void entry(long millis, long sequence, List<byte[]> content) {
      add(millis + "-" + sequence + content.stream().map(Told::text).toList());
    }

    @Override
    public void head(long a, long b, long c, long d, long e) {}

    @Override
    public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {
      add(text(name));
    }

    @Override
    public void pending(long millis, long sequence, long deliveredAt, long deliveries) {}

    @Override
    public void consumer(byte[] name, long seenAt, long activeAt) {
      inactive.add(activeAt < 0 ? -1 : seenAt - activeAt);
    }

    @Override
    public void owned(long millis, long sequence) {}
  }
}
