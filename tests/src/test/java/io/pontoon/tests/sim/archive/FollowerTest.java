package io.pontoon.tests.sim.archive;

import static io.pontoon.tests.sim.archive.WrittenArchive.command;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.rdb.FunctionPayload;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.script.Script;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.catalog.Synonyms;
import io.pontoon.common.search.catalog.WordList;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesNames;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Catalog;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Marker;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.mirror.follow.Follower;
import io.pontoon.ops.mirror.follow.MemoryBound;
import io.pontoon.ops.mirror.follow.SourceRecord;
import io.pontoon.ops.objectstore.MasterKeys;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.ops.transfer.key.Words;
import io.pontoon.tests.together.StringsOfDump;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a mirror sends for each kind of cut, and how it meets each fault of its archive. */
@Tag("integration")
final class FollowerTest {
  private static final String LARGE = "x".repeat(2_000);
  private static final int IN_PLACE = PartHeader.HOLDS | PartHeader.IN_PLACE;

  private final PlainFollower follower = new PlainFollower();
  private final List<String> progress = new ArrayList<>();
  private WrittenArchive archive;
  private Follower mirror;
  private String one;
  private String two;

  @BeforeEach
  void begin() throws IOException {
    archive = new WrittenArchive();
    archive.base();
    one = archive.key(1, "a");
    two = archive.key(2, "b");
    archive.write(1, "append " + one + " " + LARGE);
    archive.write(2, "append " + two + " " + LARGE);
    archive.store(true);
    start(FollowerProfile.PONTOON, 1 << 30, 1 << 20);
  }

  @AfterEach
  void close() {
    mirror.close();
    follower.close();
  }

  private void start(FollowerProfile profile, long memory, long heap) throws IOException {
    if (mirror != null) {
      mirror.close();
    }
    follower.reset("restart");
    mirror = new Follower(archive.timeline, profile, memory, heap, SimDisk::new, progress::add);
    poll(1);
    if (mirror.isAtCut()) {
      follower.load(mirror);
    }
  }

  private void poll(int times) throws IOException {
    for (int idle = 0; idle < times; ) {
      idle += mirror.advance(follower) ? 0 : 1;
    }
  }

  private static String text(List<List<byte[]>> commands) {
    return commands.stream()
        .map(words ->
            words.stream()
                .map(word ->
                    word.length > 20 || (word.length > 0 && word[0] < ' ')
                        ? "…"
                        : new String(word, StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining(" ")))
        .filter(line -> !line.equals("SELECT 0"))
        .collect(Collectors.joining("; "));
  }

  /** Stores a cut, compares the follower and a dump with its restore, and returns the batch. */
  private String cut() throws IOException {
    archive.store(true);
    poll(1);
    String batch = follower.reset != null ? "reset: " + follower.reset : text(follower.commands);
    if (follower.reset == null) {
      compare();
    }
    follower.load(mirror);
    compare();
    return batch;
  }

  private void compare() throws IOException {
    try (Replay restore =
        new Restore(Catalog.read(archive.timeline), new SimDisk(), _ -> {})
            .at(Restore.LATEST, false)) {
      follower.checkEquals(restore, archive.time);
      for (LogMark mark : restore.cut().marks()) {
        if (!mirror.replicas().isEmpty()) {
          assertEquals(restore.digest(mark), mirror.replicas().get(mark.group()).digest());
        }
      }
    }
  }

  private void assertStops(String text) {
    IOException failed = assertThrows(IOException.class, () -> poll(2 * Follower.PATIENCE_POLLS));
    assertFalse(failed instanceof StoreException, "the caller would retry");
    assertTrue(failed.getMessage().contains(text), failed.getMessage());
  }

  private void prepareBoth() {
    archive.prepare(1, 1, 0, List.of(one), command("append " + one + " 1"));
    archive.prepare(2, 1, 0, List.of(two), command("append " + two + " 2"));
  }

  @Test
  void smallKeysAreSentWholeAndCallsOnLargeOnesAreForwarded() throws IOException {
    String small = archive.key(1, "s");
    archive.write(1, "rpush " + small + " a");
    archive.write(1, "pexpireat " + small + " 1900000000000");
    archive.write(1, "append " + one + " y");
    archive.write(2, "del " + two);
    assertEquals(
        "RESTORE %s 1900000000000 … REPLACE ABSTTL; APPEND %s y; DEL %s".formatted(small, one, two),
        cut());
  }

  @Test
  void anOverdueKeyStaysUntilTheLogRemovesIt() throws IOException {
    long deadline = archive.time + 1;
    archive.write(1, "set " + one + " v pxat " + deadline);
    archive.time += 10;
    archive.write(1, "del " + archive.key(1, "none"));
    assertEquals("SET " + one + " v PXAT " + deadline, cut());
    byte[] name = WrittenArchive.bytes((char) one.length() + one);
    archive.log(1, entry -> entry.addSweep(1, name, name.length));
    assertEquals("DEL " + one, cut());
  }

  @Test
  void largeValuesAreWrittenInPieces() throws IOException {
    String stream = archive.key(1, "s");
    for (int i = 0; i < 3_000; i++) {
      archive.write(1, "xadd " + stream + " * f " + LARGE);
    }
    archive.write(2, "set " + two + " " + LARGE.repeat(100));
    assertEquals("RESTORE %s 0 … REPLACE ABSTTL; SET %s …".formatted(stream, two), cut());
  }

  @Test
  void aPartThatOneGroupHasGrantedLeavesNothing() throws IOException {
    archive.prepare(1, 1, 0, List.of(one), command("append " + one + " 1"));
    assertEquals("", cut());
    archive.end(1, 1, "abort");
    assertEquals("", cut());
  }

  @Test
  void aTransactionThatAllHaveGrantedIsSentOnce() throws IOException {
    prepareBoth();
    assertEquals("APPEND %s 1; APPEND %s 2".formatted(one, two), cut());
    archive.end(1, 1, "commit");
    assertEquals("", cut());
    archive.end(2, 1, "commit");
    archive.write(2, "append " + two + " 3");
    assertEquals("APPEND " + two + " 3", cut());
  }

  @Test
  void aMirrorThatStartsInAHalfCommittedTransactionHasAllOfIt() throws IOException {
    prepareBoth();
    archive.end(1, 1, "commit");
    archive.store(true);
    start(FollowerProfile.PONTOON, 1 << 30, 1 << 20);
    compare();
    archive.end(2, 1, "commit");
    assertEquals("", cut());
  }

  private void beginLongScript() {
    String source = "redis.call('append', KEYS[1], 'z') for i = 1, 3e6 do end";
    byte[] header =
        ScriptRequest.header(
            ScriptRequest.VERSION_7, Script.sha1(WrittenArchive.bytes(source)), 0, "");
    archive.prepare(1, 1, IN_PLACE, List.of());
    archive.prepare(
        1,
        1,
        IN_PLACE,
        List.of(),
        WrittenArchive.internal("run_script", Words.of(header, "", source, 1, one)));
  }

  @Test
  void aLongScriptIsHiddenUntilItIsCommitted() throws IOException {
    archive.write(1, "set " + one + " y" + LARGE);
    beginLongScript();
    assertEquals("SET " + one + " …", cut());
    start(FollowerProfile.PONTOON, 1 << 30, 1 << 20);
    archive.prepare(1, 1, IN_PLACE, List.of());
    archive.prepare(1, 1, 0, List.of());
    archive.prepare(2, 1, 0, List.of(two), command("append " + two + " 2"));
    assertEquals("APPEND %s z; APPEND %s 2".formatted(one, two), cut());
    archive.end(1, 1, "commit");
    assertEquals("", cut());
  }

  @Test
  void anAbortedLongScriptLeavesNothing() throws IOException {
    beginLongScript();
    assertEquals("", cut());
    archive.end(1, 1, "abort");
    assertEquals("", cut());
  }

  @Test
  void aHalfCommittedFlushResetsOnce() throws IOException {
    archive.prepare(1, 1, PartHeader.ALL_KEYS, List.of(), command("flushall"));
    archive.prepare(2, 1, PartHeader.ALL_KEYS, List.of(), command("flushall"));
    archive.end(1, 1, "commit");
    assertEquals("reset: the cluster has executed FLUSHALL", cut());
    archive.end(2, 1, "commit");
    assertEquals("", cut());
  }

  @Test
  void aSwapResetsAndASmallFlushDeletes() throws IOException {
    archive.write(1, "flushdb");
    assertEquals("DEL " + one, cut());
    archive.write(2, "swapdb 0 3");
    assertEquals("reset: the cluster has executed SWAPDB", cut());
  }

  @Test
  void aHalfSettledChangeOfRulesIsSkippedUnlessTheLogEndsThere() throws IOException {
    PrefixRules next = PrefixRules.of("p:*:");
    BitSet owned = new BitSet();
    IntStream.range(0, Slots.COUNT)
        .filter(slot -> archive.map.slots().of(slot) == 1)
        .forEach(owned::set);
    archive.write(2, "append " + two + " 2");
    List.of(1, 2)
        .forEach(
            group -> archive.log(group, entry -> entry.addRules(new RuleStep.Freeze(1, next))));
    archive.log(
        1, entry -> entry.addRules(new RuleStep.Settle(1, next, 1, 1, owned.toByteArray())));
    archive.store(true);
    poll(1);
    assertFalse(mirror.isAtCut());
    poll(Follower.PATIENCE_POLLS + 1);
    assertEquals("APPEND " + two + " 2", text(follower.commands));
    compare();
  }

  @Test
  void entriesWithoutAConsistentCutAreNotApplied() throws IOException {
    start(FollowerProfile.PONTOON, 1 << 30, 5_000);
    for (int i = 0; i < 5; i++) {
      archive.write(1, "set " + one + " " + LARGE + i);
      archive.store(false);
    }
    poll(3);
    assertTrue(mirror.isAtCut());
    compare();
    assertEquals("SET " + one + " …", cut());
  }

  @Test
  void moreKeysThanTheHeapCanListReset() throws IOException {
    start(FollowerProfile.PONTOON, 1 << 30, 5_000);
    IntStream.range(0, 100).forEach(i -> archive.write(1, "set {" + one + "}" + i + " v"));
    assertTrue(cut().startsWith("reset: more keys"));
  }

  @Test
  void valuesThatSomeRedisLacksAreNoticed() throws IOException {
    start(FollowerProfile.PONTOON, 1 << 30, 1 << 20);
    archive.write(1, "del " + one);
    archive.write(1, "hset " + one + " f v");
    cut();
    assertFalse(mirror.status().isTargetSpecific());
    archive.write(1, "hexpire " + one + " 1000 fields 1 f");
    cut();
    assertTrue(mirror.status().isTargetSpecific());
  }

  @Test
  void anUnknownTypeStopsTheMirrorOrIsDeleted() throws IOException {
    RdbTarget redis = RdbTarget.parse("redis-8.8");
    start(new FollowerProfile(redis, Set.of(), true), 1 << 30, 1 << 20);
    archive.write(1, "del " + one);
    archive.write(1, "json.set " + one + " $ 1");
    archive.store(true);
    poll(1);
    assertEquals("DEL " + one, text(follower.commands));
    assertEquals(1, mirror.status().skippedKeys());
    ArchiveException refusal =
        assertThrows(
            ArchiveException.class,
            () -> start(new FollowerProfile(redis, Set.of(), false), 1 << 30, 1 << 20));
    assertFalse(ArchiveException.isDamage(refusal), "damage has another exit code");
    assertStops("the key \"" + one + "\" in database 0 has the type ReJSON-RL");
    archive.write(1, "del " + one);
    archive.store(true);
    start(new FollowerProfile(redis, Set.of(), false), 1 << 30, 1 << 20);
    assertTrue(mirror.isAtCut());
  }

  /** Writes one of the keys in which routers store libraries and indexes. */
  private void storeCatalog(byte[] name, byte[] value) throws IOException {
    archive.write(
        archive.map.slots().of(PrefixRules.NONE.slot(name)),
        WrittenArchive.encode(
            CommandTable.standard().find("set"), 0, Args.of(List.of(name, value))));
    archive.store(true);
  }

  private void storeLibraries(List<byte[]> sources) throws IOException {
    byte[] records = FunctionPayload.records(sources);
    storeCatalog(
        CatalogKey.name(),
        ByteBuffer.allocate(CatalogKey.HEADER + records.length)
            .put(CatalogKey.HEADER, records)
            .array());
  }

  private static byte[] library(String name, String global) {
    return WrittenArchive.bytes(
        "#!lua name="
            + name
            + "\n"
            + global
            + ".register_function('"
            + name
            + "', function() end)");
  }

  @Test
  void aChangeOfLibrariesReplacesThemAll() throws IOException {
    byte[] first = library("first", "redis");
    byte[] second = library("second", "server");
    for (List<byte[]> sources :
        List.of(List.of(first, second), List.of(second), List.<byte[]>of())) {
      storeLibraries(sources);
      poll(1);
      assertEquals("FUNCTION RESTORE … FLUSH", text(follower.commands));
      assertArrayEquals(FunctionPayload.dump(sources), follower.commands.getFirst().get(2));
    }
  }

  @Test
  void aLibraryThatRedisCannotLoadStopsTheMirrorUntilItIsReplaced() throws IOException {
    FollowerProfile redis = new FollowerProfile(RdbTarget.parse("redis-8.8"), Set.of(), true);
    start(redis, 1 << 30, 1 << 20);
    storeLibraries(List.of(library("jobs", "server")));
    assertStops("the function library jobs uses Valkey's global 'server'");
    assertThrows(IOException.class, () -> start(redis, 1 << 30, 1 << 20));
    start(new FollowerProfile(RdbTarget.parse("valkey-9.1"), Set.of(), false), 1 << 30, 1 << 20);
    assertTrue(mirror.isAtCut());
    storeLibraries(List.of(library("jobs", "redis")));
    start(redis, 1 << 30, 1 << 20);
    assertTrue(mirror.isAtCut());
  }

  @Test
  void definitionsHaveTheRulesAndIndexesOfTheFollowersModules() throws IOException {
    archive.write(1, "del " + one);
    String hourly = "{" + one + "}h";
    archive.write(1, "ts.create " + one);
    archive.write(1, "ts.create " + hourly);
    Links from = new Links();
    Args options = Args.of(Words.of(one, hourly, "aggregation", "avg", 60, 5));
    from.rules.add(
        Rule.parse(
            new SeriesArguments(CommandTable.standard().find("ts.createrule"), options, 2),
            SeriesNames.relative(WrittenArchive.bytes(hourly))));
    Links to = new Links();
    to.source = SeriesNames.relative(WrittenArchive.bytes(one));
    archive.write(1, WrittenArchive.internal("series_relink", Words.of(one, from.encode(), "src")));
    archive.write(
        1, WrittenArchive.internal("series_relink", Words.of(hourly, to.encode(), "dest")));
    IndexDefinition definition =
        IndexDefinition.parse(List.of("i PREFIX 1 doc: SCHEMA t TAG".split(" ")));
    IndexEntry index = new IndexEntry(1, "ann", definition.words(), List.of("alias"), 0);
    SearchCatalog catalog = SearchCatalog.EMPTY.with(index);
    WordList synonyms = catalog.synonyms(index);
    SortedSet<String> terms =
        new Synonyms(synonyms.words()).additions("g", List.of("hello", "hi"), Language.ENGLISH);
    storeCatalog(SearchKey.name(), catalog.withWords(synonyms, terms, true).withoutLog().encode());
    poll(1);
    String rule = "TS.CREATERULE " + one + " " + hourly + " AGGREGATION avg 60 5";
    String all = text(mirror.definitions());
    assertTrue(all.startsWith(rule + "; FT.CREATE keyspace:ann:i ON HASH PREFIX 1 doc: "), all);
    assertTrue(
        all.endsWith(
            "; FT.ALIASUPDATE keyspace:ann:alias keyspace:ann:i; FT.SYNUPDATE keyspace:ann:i g"
                + " hello hi"),
        all);
    start(
        new FollowerProfile(RdbTarget.parse("redis-8.8"), FollowerProfile.PONTOON.modules(), false),
        1 << 30,
        1 << 20);
    assertEquals(all.replace("doc:", "keyspace:ann:doc:"), text(mirror.definitions()));
    Set<FollowerProfile.ServerModule> series = Set.of(FollowerProfile.ServerModule.TIMESERIES);
    start(new FollowerProfile(RdbTarget.parse("redis-8.8"), series, false), 1 << 30, 1 << 20);
    assertEquals(rule, text(mirror.definitions()));
    archive.write(1, "del " + hourly);
    archive.store(true);
    poll(1);
    assertEquals("", text(mirror.definitions()));
  }

  private void startChecked(Path directory, long memory, long dataMax, boolean allowsEmpty)
      throws IOException {
    mirror.close();
    follower.reset("restart");
    SourceRecord source = new SourceRecord(directory, archive.timeline.id(), false, allowsEmpty);
    mirror =
        new Follower(
            archive.timeline,
            FollowerProfile.PONTOON,
            MemoryBound.of(memory, dataMax, directory),
            source,
            directory,
            progress::add);
    poll(1);
    follower.load(mirror);
  }

  @ParameterizedTest
  @ValueSource(strings = {"flushall", "flushdb"})
  void aFlushNeedsAFlagAlsoAfterARestartAndNewWrites(String flush, @TempDir Path directory)
      throws IOException {
    startChecked(directory, 1 << 30, 0, false);
    archive.write(1, flush);
    archive.write(2, flush);
    archive.store(true);
    assertHas("--allow-empty", () -> poll(1));
    assertEquals(":1", follower.execute(Words.of("EXISTS", one)));
    archive.write(1, "set " + one + " new");
    archive.store(true);
    assertHas("--allow-empty", () -> startChecked(directory, 1 << 30, 0, false));
    startChecked(directory, 1 << 30, 0, true);
    startChecked(directory, 1 << 30, 0, false);
    archive.write(1, "del " + one);
    assertEquals("DEL " + one, cut(), "a queue may drain");
  }

  private static void assertHas(String text, Executable refused) {
    String message = assertThrows(ArchiveException.class, refused).getMessage();
    assertTrue(message.contains(text), message);
  }

  @Test
  void anotherTimelineMustBeNamed(@TempDir Path directory) throws IOException {
    startChecked(directory, 1 << 30, 0, false);
    String other = "1".repeat(16);
    assertHas("add --timeline " + other, () -> new SourceRecord(directory, other, false, false));
    new SourceRecord(directory, other, true, false).beforeCut(1, 2, true);
    new SourceRecord(directory, other, false, false).beforeCut(1, 2, true);
  }

  @Test
  void anArchiveThatEndsBeforeTheServedCutIsRefused(@TempDir Path directory) throws IOException {
    startChecked(directory, 1 << 30, 0, false);
    startChecked(directory, 1 << 30, 0, false);
    long later = mirror.status().origin().cutTime() + 60_000;
    new SourceRecord(directory, archive.timeline.id(), false, false).beforeCut(later, 2, false);
    assertHas("outdated copy", () -> startChecked(directory, 1 << 30, 0, false));
    assertEquals(":1", follower.execute(Words.of("EXISTS", one)));
    Files.delete(directory.resolve("mirror-source"));
    startChecked(directory, 1 << 30, 0, false);
  }

  @Test
  void withTieringTheDataMayExceedTheMemory(@TempDir Path directory) throws IOException {
    long memory = 4 << 20;
    startChecked(directory, memory, 6 * memory, false);
    for (int round = 0; round < 4; round++) {
      for (int i = 0; i < 2_000; i++) {
        archive.write(1, "set {" + one + "}" + (round * 1_900 + i) + " " + LARGE + round);
      }
      cut();
      assertTrue(mirror.status().memoryBytes() <= 1.15 * memory, () -> mirror.status().toString());
    }
    assertTrue(mirror.status().origin().dataBytes() > 3 * memory);
    assertHas("tiering.data-max is", () -> startChecked(directory, memory, 2 * memory, false));
  }

  @Test
  void aScanWritesEveryKey() throws IOException {
    Map<String, String> strings = new HashMap<>();
    long[] cursor = {0};
    do {
      RdbReader.read(
          PlainFollower.dump(to -> cursor[0] = mirror.scan(cursor[0], 1, to)),
          new StringsOfDump(strings));
    } while (cursor[0] != 0);
    assertEquals(Set.of("", one, two), strings.keySet());
    strings.clear();
    RdbReader.read(
        PlainFollower.dump(to -> mirror.dumpKeys(0, Words.of(two, "none"), to)),
        new StringsOfDump(strings));
    assertEquals(Set.of("", two), strings.keySet());
  }

  @Test
  void anOutageIsRetried() throws IOException {
    archive.write(1, "append " + one + " y");
    archive.store.isDown = true;
    assertThrows(StoreException.class, () -> poll(1));
    archive.store.isDown = false;
    assertEquals("APPEND " + one + " y", cut());
  }

  @Test
  void aHoleIsAwaitedAndThenStopsTheMirror() throws IOException {
    String late = archive.path(archive.store(true));
    byte[] content = archive.objects.remove(late);
    archive.store(true);
    poll(5);
    archive.objects.put(late, content);
    assertEquals("", cut());
    archive.objects.remove(archive.path(archive.store(true)));
    archive.store(true);
    assertStops("is missing");
  }

  @Test
  void aHoleBehindEntriesThatWaitForACutIsNoticed() throws IOException {
    start(FollowerProfile.PONTOON, 1 << 30, 5_000);
    for (int i = 0; i < 5; i++) {
      archive.write(1, "set " + one + " " + LARGE + i);
      archive.store(false);
    }
    archive.objects.remove(archive.path(archive.store(true)));
    archive.store(true);
    assertStops("is missing");
  }

  @Test
  void aMissingEndStopsTheMirrorAndItsRestart() throws IOException {
    archive.objects.remove(archive.path(archive.store(true)));
    archive.timeline.mark(new Marker(archive.last.toString(), List.of(), List.of()));
    assertStops("is missing");
    assertThrows(IOException.class, () -> start(FollowerProfile.PONTOON, 1 << 30, 1 << 20));
    assertFalse(mirror.status().ready());
  }

  @Test
  void aDamagedObjectStopsTheMirror() throws IOException {
    ObjectFault.DAMAGE.strike(archive.path(archive.store(true)), archive.objects, Set.of());
    assertStops("damaged");
  }

  @Test
  void aNewerFormatStopsTheMirror() throws IOException {
    archive.version++;
    archive.store(true);
    assertStops("use a newer release");
  }

  @Test
  void anObjectWithAnotherKeyStopsTheMirror() throws Exception {
    String path = archive.path(archive.store(true));
    Sealer other =
        Sealer.encrypting(
            MasterKeys.parse("test " + "a".repeat(64), "a test"), Randomness.system());
    archive.objects.put(path, other.seal(path, new byte[1]));
    assertStops("key");
  }

  @Test
  void afterAGapTheLastCutStaysUntilThereIsABase() throws IOException {
    archive.range++;
    archive.store(true);
    poll(30);
    assertTrue(mirror.isAtCut());
    start(FollowerProfile.PONTOON, 1 << 30, 1 << 20);
    assertFalse(mirror.status().ready());
  }

  /** Stores an object that the mirror reads, and lets another run write under the same number. */
  private void beginRival() throws IOException {
    LogName before = archive.last;
    byte[] hash = archive.lastHash;
    archive.write(1, "append " + one + " y");
    cut();
    archive.last = before;
    archive.lastHash = hash;
    archive.run = "2".repeat(16);
    archive.indexes.merge(1, -1L, Long::sum);
  }

  @Test
  void aRivalObjectReloads() throws IOException {
    beginRival();
    archive.repeat(1);
    archive.store(true);
    assertTrue(cut().startsWith("reset: the log does not continue"));
  }

  /** The next archiver has not seen the last object of the one before, and reuses its number. */
  @Test
  void aRangeThatBeginsWithARivalIsFollowed() throws IOException {
    archive = new WrittenArchive();
    archive.base();
    LogName before = archive.last;
    byte[] hash = archive.lastHash;
    archive.store(true);
    start(FollowerProfile.PONTOON, 1 << 30, 1 << 20);
    archive.last = before;
    archive.lastHash = hash;
    archive.run = "2".repeat(16);
    archive.range++;
    archive.store(true);
    archive.base();
    archive.write(1, "set " + one + " later");
    assertEquals("reset: the archive has a gap", cut());
  }

  @Test
  void aBranchStopsTheMirror() throws IOException {
    beginRival();
    archive.write(1, "append " + one + " other");
    archive.store(true);
    archive.store(true);
    assertStops("branches");
    assertNull(follower.reset);
  }

  @Test
  void aNewTimelineIsReported() throws IOException {
    archive.objects.put("v1/" + "f".repeat(16) + "/log/x", new byte[0]);
    poll(Follower.PATIENCE_POLLS);
    assertTrue(progress.getLast().contains("--timeline ffff"), progress.getLast());
  }

  @Test
  void dataBeyondTheLimitIsAnError() throws IOException {
    start(FollowerProfile.PONTOON, 8 << 20, 1 << 20);
    archive.write(1, "setrange " + one + " 9000000 x");
    archive.store(true);
    assertStops("the data has grown to");
    archive.base(new Manifest.Part(1, 2, 1, 0, 0, 9_000_000, 0, List.of()));
    IOException refused =
        assertThrows(IOException.class, () -> start(FollowerProfile.PONTOON, 8 << 20, 1 << 20));
    assertTrue(refused.getMessage().startsWith("the base needs at least 9,000,000 bytes"));
    assertTrue(refused.getMessage().contains("raise memory.max"));
  }
}
