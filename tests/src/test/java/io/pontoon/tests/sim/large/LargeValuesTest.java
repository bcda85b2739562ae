package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.ForeignKeys;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Values that go from group to group in pieces: they arrive whole or not at all, and leave nothing
 * behind.
 */
@Tag("integration")
final class LargeValuesTest extends Scenario {
  private static final String LONG = "x".repeat(1_000);

  private String source;
  private String target;

  private void begin(long seed) {
    // A router then stages values from 512 KiB on, where it would otherwise fetch 16 MiB.
    routerSettings = config -> config.with(RouterConfig.PIECE_BYTES, 32L << 10);
    start(
        seed,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 16L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 4L << 20));
    source = key(1);
    target = key(2);
  }

  private String keyed(String line) {
    return line.replace("<s>", source).replace("<t>", target);
  }

  private void expect(String line, String reply) {
    check(keyed(line), reply);
  }

  /** Adds elements of a kilobyte each; in {@code element} # is a number and ~ a long string. */
  private void fill(String command, String element, int hundreds) {
    for (int i = 0; i < hundreds; i++) {
      StringBuilder line = new StringBuilder(keyed(command));
      for (int j = 0; j < 100; j++) {
        line.append(' ').append(element.replace("#", "" + (100 * i + j)).replace("~", LONG));
      }
      assertFalse(call(line.toString()).startsWith("-"), command);
    }
  }

  private void nothingIsLeft() {
    call(keyed("DEL <s> <t>"));
    for (int group : List.of(1, 2)) {
      await(
          "empty replicas of group " + group,
          () ->
              world.watch().replicasOf(group).stream()
                  .map(replica -> ((KeyspaceStateMachine) replica.machine()).keyspace())
                  .allMatch(keys ->
                      keys.walk().slotEntries(slotOf(source))
                              + keys.walk().slotEntries(slotOf(target))
                          == 0));
    }
    world.watch().checkEqual();
  }

  @Test
  void eachTypeArrivesAsItWas() {
    begin(1);
    fill("RPUSH <s>", "#~", 6);
    travels("LRANGE %s 0 -1");
    fill("ZADD <s>", "# #~", 3);
    travels("ZRANGE %s 0 -1 WITHSCORES");
    fill("XADD <s> *", "# ~", 3);
    travels("XRANGE %s - +");
    expect("SET <s> begin; SETRANGE <s> 600000 end", ":600003");
    travels("GET %s");
    fill("HSET <s>", "# ~", 1);
    expect("HEXPIRE <s> 100 FIELDS 2 5 7", "[:1, :1]");
    travels(
        "MULTI; HGET %1$s 7; HEXPIRE %1$s 500 GT FIELDS 1 6; HEXPIRE %1$s 500 NX FIELDS 1 5; EXEC");
  }

  private void travels(String read) {
    expect("EXPIRE <s> 1000", ":1");
    String before = call(read.formatted(source));
    expect("COPY <s> <t>", ":1");
    expect("RENAMENX <t> <s>", ":0");
    expect("RENAME <t> <s>", "+OK");
    assertTrue(before.equals(call(read.formatted(source))), read);
    expect("MULTI; PERSIST <s>; EXISTS <t>; EXEC", "[:1, :0]");
    nothingIsLeft();
  }

  @Test
  void resultsAreStoredAndErrorsAreRediss() {
    begin(1);
    fill("SADD <s>", "#~", 3);
    expect("SADD <t> own; SUNIONSTORE <t> <s> <t> <s> {<s>}none", ":301");
    expect("RENAME {<s>}none <t>", "-ERR no such key");
    expect(
        "BITOP NOT <t> <s>", "-WRONGTYPE Operation against a key holding the wrong kind of value");
    expect(
        "MULTI; SCARD <t>; ZUNIONSTORE <t> 1 <s>; DEL <s>; TYPE <t>; EXEC",
        "[:301, :300, :1, +zset]");
    for (int twice = 0; twice < 2; twice++) {
      expect("CLIENT SESSION once FROM 1; RENAME <t> <s>", "+OK");
    }
    nothingIsLeft();
  }

  @Test
  void aScriptStagesManyValuesAndSeesEachResult() {
    begin(1);
    fill("SADD <s>", "#~", 6);
    expect(
        "EVAL local\tn={}for\ti=1,4\tdo\tredis.call('SADD',KEYS[1],i)"
            + "n[i]=redis.call('SUNIONSTORE',KEYS[2]..i,KEYS[1])+redis.call('SCARD',KEYS[2]..i)"
            + "redis.call('DEL',KEYS[2]..i)end\treturn(n) 2 <s> {<t>}",
        "[:1202, :1204, :1206, :1208]");
    nothingIsLeft();
  }

  @Test
  void aPlannedBlockKeepsItsNumberAndItsWatch() {
    begin(1);
    fill("RPUSH <s>", "#~", 6);
    String block = "MULTI; RPUSH <s> x; RENAME <s> <t>; EXEC";
    expect("WATCH <t>; SET <t> 1; " + block, "[]");
    for (int twice = 0; twice < 2; twice++) {
      expect("CLIENT SESSION once FROM 1; " + block, "[:601, +OK]");
    }
    nothingIsLeft();
  }

  /** The flush is executed before the copy, so a script that is stopped later must undo it. */
  @Test
  void aFlushBeforeALargeCopyDropsKeysAndIndexesOnlyAtTheCommit() {
    begin(1);
    expect("FT.CREATE index SCHEMA name TAG; HSET {<t>}old name x", ":1");
    String script =
        "EVAL redis.call('FLUSHALL')redis.call('SETRANGE',KEYS[1],600000,'x')"
            + "redis.call('RENAME',KEYS[1],KEYS[2])local\tt={}"
            + "while(ARGV[1])do\tt[#t+1]=string.rep('x',4000000+#t)end\treturn(1) 2 <s> <t>";
    String stopped = call(keyed(script + " grow"));
    assertTrue(stopped.contains("MiB of memory; not executed"), stopped);
    expect("FT.SEARCH index @name:{x} LIMIT 0 0", "[:1]");
    expect("EXISTS <s> <t>", ":0");

    expect(script, ":1");
    expect("MULTI; STRLEN <t>; DBSIZE; EXEC", "[:600001, :1]");
    expect("FT._LIST", "[]");
    for (int group : List.of(1, 2)) {
      await(
          "replicas of group " + group + " without the index",
          () ->
              world.watch().replicasOf(group).stream()
                  .map(replica ->
                      ((KeyspaceStateMachine) replica.machine()).settings().indexes().write())
                  .allMatch(catalog -> SearchKey.indexesAt(catalog) == catalog.length));
    }
    nothingIsLeft();
  }

  @Test
  void aBlockCopiesAValueThatItsSwapHasBrought() {
    begin(1);
    expect("SET <t> old; SELECT 1; SETRANGE <s> 600000 x", ":600001");
    expect(
        "MULTI; SWAPDB 0 1; RENAME <s> <t>; STRLEN <t>; SELECT 1; GETDEL <t>; EXEC",
        "[+OK, +OK, :600001, +OK, $old]");
    nothingIsLeft();
  }

  @Test
  void aBlockWithASwapReadsAllStreamsOrNoneAndFailsNoOtherWatch() {
    begin(1);
    expect("XGROUP CREATE <s> g 0 MKSTREAM; XADD <s> 1 f v; SADD {<s>}set a", ":1");
    String read = call(keyed("MULTI; SWAPDB 1 2; XREADGROUP GROUP g me STREAMS <s> <t> > >; EXEC"));
    assertTrue(read.startsWith("[+OK, -NOGROUP"), read);
    expect("XPENDING <s> g - + 1", "[]");

    SimClient watcher = client();
    Supplier<String> watched = ask(watcher, router(1), keyed("WATCH {<s>}set"), null, false);
    await("the watch", () -> watched.get() != null);
    expect("MULTI; SWAPDB 1 2; SUNIONSTORE <t> {<s>}set; EXEC", "[+OK, :1]");
    ask(watcher, router(1), keyed("MULTI; SCARD <t>; EXEC"), "[:1]", true);
    judge();
  }

  /** The replies of a planned block are fetched in advance, without its renames between groups. */
  @Test
  void aBlockSeesThatItsRenameHasRemovedTheSource() {
    begin(1);
    fill("XADD <s> *", "# ~", 6);
    expect(
        "MULTI; RENAME <s> <t>; XLEN <s>; RENAME <s> {<s>}other; XTRIM <t> MAXLEN 5; EXEC",
        "[+OK, :0, -ERR no such key, :1]");
    nothingIsLeft();
  }

  @Test
  void aSortReadsTheFieldsOfThousandsOfHashes() {
    begin(1);
    expect(
        "EVAL for\ti=1,3000\tdo"
            + "\tredis.call('RPUSH',KEYS[1],i)redis.call('HSET','user'..i,'age',-i,'text',string.rep('x',200))end"
            + "\treturn(1) 1 <s>",
        ":1");
    expect(
        "SORT <s> BY user*->age LIMIT 1 2 GET # GET user*->age", "[$2999, $-2999, $2998, $-2998]");
    expect("SORT <s> BY user*->age GET user*->age STORE <t>", ":3000");
    expect("LRANGE <t> 2998 -1", "[$-2, $-1]");
  }

  @Tag("long")
  @Test
  void aCommandStagesMoreValuesThanOneBlockOfIdsTakes() {
    begin(1);
    int sets = ForeignKeys.BLOCK_VALUES + 100;
    String keys =
        IntStream.rangeClosed(1, sets).mapToObj(i -> "{<s>}" + i).collect(Collectors.joining(" "));
    expect(
        "EVAL for\ti=1,ARGV[1]\tdo\tredis.call('SADD',KEYS[1]..i,string.rep('x',40)..i)end"
            + "\treturn(1) 1 {<s>} "
            + sets,
        ":1");
    expect("SUNIONSTORE <t> " + keys, ":" + sets);
    expect(
        "MULTI; SADD {<s>}1 more; SUNIONSTORE <t> " + keys + "; EXEC", "[:1, :" + (sets + 1) + "]");
    expect("DEL " + keys, ":" + sets);
    nothingIsLeft();
  }

  @Test
  void aLeaderAndThenARouterDieMeanwhile() {
    underFaults(1);
  }

  static LongStream worlds() {
    return LongStream.range(TestSeed.FIRST_WORLD, TestSeed.FIRST_WORLD + 20);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("worlds")
  void underFaults(long seed) {
    underFaults(seed, "RENAME");
  }

  @Test
  void aLeaderAndThenARouterDieWhileAScriptRenames() {
    aScriptUnderFaults(1);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("worlds")
  void aScriptUnderFaults(long seed) {
    underFaults(
        seed,
        "EVAL redis.call('RPUSH',KEYS[1],1)local\tok=redis.call('RENAME',KEYS[1],KEYS[2])"
            + "redis.call('RPOP',KEYS[2])return(ok) 2");
  }

  private void underFaults(long seed, String rename) {
    begin(seed);
    fill("RPUSH <s>", "#~", 12);
    String before = call(keyed("LRANGE <s> 0 -1"));
    long began = world.time();
    expect(rename + " <s> <t>", "+OK");
    long takes = world.time() - began;

    ask(keyed(rename + " <t> <s>"), "+OK");
    pass(chance.between(0, takes));
    leader(1 + chance.below(2)).die(SimProcess.End.POWER_CUT);
    judge();
    pass(2 * SECOND);

    ask(router(1), keyed(rename + " <s> <t>"), null);
    pass(chance.between(0, takes));
    world.nemesis().request(new MapChange.Depart(slotOf(target), 2, 1));
    pass(chance.between(0, takes / 2));
    router(1).die(SimProcess.End.KILLED);
    pass(SECOND);
    expect("EXISTS <s> <t>", ":1");
    String holder = call(keyed("EXISTS <s>")).equals(":1") ? source : target;
    assertTrue(before.equals(call("LRANGE " + holder + " 0 -1")), "world " + seed);
    nothingIsLeft();
  }
}
