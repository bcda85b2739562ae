package io.pontoon.tests.release;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The commands that fill a release's data directory. The same kinds of data and waits are written
 * before and after the snapshots, so both the snapshot format and log replay are covered.
 */
final class FixtureWorkload implements AutoCloseable {
  /** 2100-01-01. All expiry times are whole hours after it. */
  static final long EPOCH_MILLIS = 4_102_444_800_000L;

  /** Expires at {@link #EPOCH_MILLIS}, in database 0. */
  static final String EPOCH_KEY = "epoch";

  private static final long HOUR_MILLIS = 3_600_000;
  private static final int LARGE = 150;
  private static final int PAGED = 1_500;

  /** A command with a value of this length enters the log in pieces. */
  private static final int PIECED_BYTES = 17 << 20;

  private final int port;
  private final RespConnection client;
  private final List<RespConnection> blocked = new ArrayList<>();

  FixtureWorkload(int port) {
    this.port = port;
    this.client = RespConnection.open(port);
  }

  /** Blocked clients stay connected until {@link #close}. */
  void run() {
    call("SET", EPOCH_KEY, "x", "PXAT", hours(0));
    run("CONFIG SET hash-max-listpack-entries 64 set-max-intset-entries 100");
    run("CONFIG SET list-max-listpack-size 16 slowlog-max-len 77 hz 20");
    run("ACL SETUSER alice on >secret ~app:* &news.* +@read +set (%W~log:* +rpush)");
    phase("old");
    call("SET", "old:string:pieced", "o".repeat(PIECED_BYTES));
    run("BACKUP BEGIN"); // makes every data group take a snapshot
  }

  /** Writes the log tail; call it when the snapshots are on disk. */
  void runAfterSnapshots() {
    run("DEL old:string:pieced"); // keeps the checksums of later entries cheap
    run("CONFIG SET zset-max-listpack-entries 32 maxmemory-samples 7 tcp-keepalive 120");
    run("ACL SETUSER bob off nopass allkeys +@all -flushall");
    finishWaits("old");
    phase("new");
    finishWaits("new");
    run("DEL old:string:doomed");
    run("HSET old:hash:large later 1");
    run("SWAPDB 3 4");
    run("LOCALITY REMOVE rq:");
    call("SET", "new:string:pieced", "0123456789abcdef".repeat(PIECED_BYTES / 16));
  }

  private void phase(String p) {
    strings(p);
    collections(p);
    streams(p);
    databases(p);
    scripts(p);
    transactions(p);
    newerCommands(p);
    longScripts(p);
    locality(p);
    version7(p);
    moduleTypes(p);
    timeSeries(p);
    sketches(p);
    arraysAndVectorSets(p);
    smallValues(p);
    pagedValues(p);
    indexes(p);
    searchFeatures(p);
    startWaits(p);
  }

  private void strings(String p) {
    run("SET %s:string:short hello", p);
    run("SET %s:string:doomed x", p);
    run("INCRBY %s:string:int 1234567890123", p);
    run("INCRBYFLOAT %s:string:float 1.25", p);
    call("SET", p + ":string:binary\0\377", "\0\1\r\n\200\377");
    call("SET", p + ":string:empty", "");
    call("SET", p + ":string:long", "0123456789".repeat(7_000));
    call("SET", p + ":string:ttl", "v", "PXAT", hours(1));
    run("SETBIT %s:bits 4099 1", p);
    run("BITFIELD %s:bits SET u12 7 1234", p);
    run("PFADD %s:hll:sparse a b c", p);
    many("PFADD", p + ":hll:dense", 2_500, i -> "e" + i);
  }

  private void collections(String p) {
    run("HSET %s:hash:small a 1 b two", p);
    many("HSET", p + ":hash:large", LARGE, i -> "f" + i + " v" + i);
    run("HSET %s:hash:ttl a 1 b 2 c 3", p);
    run("HPEXPIREAT %s:hash:ttl %s FIELDS 2 a c", p, hours(2));
    run("HPEXPIREAT %s:hash:large %s FIELDS 1 f7", p, hours(3));
    run("RPUSH %s:list:small a 1 b", p);
    many("RPUSH", p + ":list:large", LARGE, i -> i + "x".repeat(100));
    run("LINSERT %s:list:small BEFORE b c", p);
    run("PEXPIREAT %s:list:small %s", p, hours(4));
    run("SADD %s:set:ints 3 -70000 5000000000", p);
    run("SADD %s:set:small a b 1", p);
    many("SADD", p + ":set:large", LARGE, i -> "m" + i);
    run("SPOP %s:set:large 3", p);
    run("ZADD %s:zset:small 1.5 a -inf b 2 c", p);
    many("ZADD", p + ":zset:large", LARGE, i -> i % 7 + ".25 m" + i);
    run("ZPOPMIN %s:zset:large 2", p);
    run("GEOADD %s:geo 13.361389 38.115556 palermo 15.087269 37.502669 catania", p);
  }

  private void streams(String p) {
    run("XADD %s:stream:small * a 1", p);
    run("XGROUP CREATE %s:stream:empty g $ MKSTREAM", p);
    run("MULTI");
    for (int i = 1; i <= LARGE; i++) {
      run("XADD %s:stream:large %s-1 n %s", p, i, i);
    }
    run("EXEC");
    run("XGROUP CREATE %s:stream:large g 0", p);
    run("XREADGROUP GROUP g first COUNT 4 STREAMS %s:stream:large >", p);
    run("XACK %s:stream:large g 1-1", p);
    run("XCLAIM %s:stream:large g second 0 2-1", p);
    run("XDEL %s:stream:large 9-1", p);
  }

  private void databases(String p) {
    for (int database : new int[] {3, 15}) {
      run("SELECT %s", database);
      run("SET %s:string:short in-%s PXAT %s", p, database, hours(database));
      run("RPUSH %s:list a b", p);
    }
    run("MOVE %s:list 1", p);
    run("SELECT 0");
  }

  private void scripts(String p) {
    String now = "local t = redis.call('TIME') return redis.call('RPUSH', KEYS[1], t[1], t[2])";
    String library = "#!lua name=%s\nredis.register_function('%s_now', function(KEYS) %s end)";
    call("FUNCTION", "LOAD", library.replace("%s_now", p + "_now").formatted(p, now));
    run("FCALL %s_now 1 %s:time:function", p, p);
    String thrice =
        "for i = 1, 3 do redis.call('RPUSH', KEYS[1], table.concat(redis.call('TIME'), '.')) end";
    call("EVAL", thrice, "1", p + ":time:eval");
    String sha = call("SCRIPT", "LOAD", now).text();
    for (int i = 0; i < 5; i++) { // pipelined, so that several share a log entry
      client.send("EVALSHA", sha, "1", p + ":time:pipelined");
    }
    IntStream.range(0, 5).forEach(i -> checked(client.read()));
    run("MULTI");
    run("EVALSHA %s 1 %s:time:multi", sha, p);
    run("EVALSHA %s 1 %s:time:multi", sha, p);
    run("EXEC");
    call("EVAL", "redis.call('SET', KEYS[1], cjson.encode{math.random(999)})", "1", p + ":random");
    String undeclared =
        "for i = 1, 6 do redis.call('SET', ARGV[1] .. i, redis.call('TIME')[2]) end";
    call("EVAL", undeclared, "0", p + ":time:undeclared:");
  }

  /** Writes transactions. Their hash tags {@code a} to {@code h} cover both groups. */
  private void transactions(String p) {
    run("WATCH {a}%s:count", p);
    run("MULTI");
    "abcdefgh".chars().forEach(tag -> run("INCR {%s}%s:count", (char) tag, p));
    run("EXEC");
    many("MSET", p + ":mset:first first", 8, i -> p + ":mset:" + i + " " + i);
    for (char tag = 'a'; tag <= 'd'; tag++) {
      run("RENAME %s:mset:%s {%s}%s:renamed", p, tag - 'a', tag, p);
      run("LMOVE %s:list:large {%s}%s:moved LEFT RIGHT", p, tag, p);
      run("SUNIONSTORE {%s}%s:union %s:set:ints %s:set:small", tag, p, p, p);
      run("COPY %s:zset:small {%s}%s:copy", p, tag, p);
    }
  }

  /** The commands of Redis 8 and Valkey 9, and an expiry time that the cluster adds. */
  private void newerCommands(String p) {
    run("SET %s:newer:string one", p);
    run("SET %s:newer:string two IFEQ one", p);
    run("SET %s:newer:string three IFEQ one", p);
    run("MSETEX 3 {a}%s:msetex 1 {b}%s:msetex 2 {c}%s:msetex 3 PXAT %s", p, p, p, hours(5));
    run("DELEX {a}%s:msetex IFEQ 1", p);
    run("DELIFEQ {b}%s:msetex other", p);
    run("INCREX %s:newer:counter BYINT 7", p);
    run("BITOP DIFF %s:newer:bits %s:bits %s:string:short", p, p, p);
    run("HSETEX %s:newer:hash NX PXAT %s FIELDS 1 a 1", p, hours(6));
    run("ZUNIONSTORE %s:newer:zset 2 %s:zset:small %s:set:small AGGREGATE COUNT", p, p, p);
    for (int i = 1; i <= 4; i++) {
      run("XADD %s:newer:stream %s-1 n %s", p, i, i);
    }
    run("XGROUP CREATE %s:newer:stream g 0", p);
    run("XREADGROUP GROUP g first STREAMS %s:newer:stream >", p);
    run("XACKDEL %s:newer:stream g DELREF IDS 1 1-1", p);
    run("XDELEX %s:newer:stream KEEPREF IDS 1 2-1", p);
    run("XNACK %s:newer:stream g FAIL IDS 1 3-1", p);
    run("XADD %s:newer:stream IDMP producer first * n 5", p);
    run("XADD %s:newer:stream IDMP producer first * n 6", p);
  }

  /**
   * Runs two long scripts: one that a single group executes over several log entries, and one that
   * writes to both groups.
   */
  private void longScripts(String p) {
    String sliced = "for i = 1, 30000 do redis.call('HINCRBY', KEYS[1], i % 10, i) end";
    call("EVAL", sliced, "1", p + ":long:sliced");
    String chunked = "for i = 1, 20000 do redis.call('INCRBY', KEYS[i % 4 + 1], i) end";
    String key = p + ":long:chunked";
    call("EVAL", chunked, "4", "{a}" + key, "{b}" + key, "{c}" + key, "{d}" + key);
  }

  /** A pin and a new prefix rule, each of which moves existing keys between the groups. */
  private void locality(String p) {
    run("RPUSH bull:%s:wait 1 2", p);
    run("HSET rq:job:%s status queued", p);
    for (int i = 0; i < 6; i++) {
      run("SET %s-jobs:mail:%s x PXAT %s", p, i, hours(7));
      run("SET %s:pinned:%s %s", p, i, i);
    }
    run("LOCALITY ADD %s-jobs:*:", p);
    many("LOCALITY", "PIN", 6, i -> p + ":pinned:" + i);
    Await.until(
        "the pinned slots are in one group",
        Await.PATIENCE,
        () ->
            IntStream.range(0, 6).mapToLong(i -> groupOf(p + ":pinned:" + i)).distinct().count()
                == 1);
  }

  /** A private keyspace, Valkey's name for the script API, and a message of a shard channel. */
  private void version7(String p) {
    run("ACL SETUSER %s-tenant on >secret keyspace=%s ~* +@all", p, p);
    try (RespConnection tenant = RespConnection.open(port);
        RespConnection subscriber = RespConnection.open(port)) {
      checked(tenant.call("AUTH", p + "-tenant", "secret"));
      checked(tenant.call("MSET", "{a}private", "1", "{b}private", "2"));
      checked(subscriber.call("SSUBSCRIBE", p + ":channel"));
      run("SPUBLISH %s:channel hello", p);
    }
    call("EVAL", "server.call('SET', KEYS[1], server.sha1hex('x'))", "1", p + ":valkey-script");
  }

  /** Small and paged documents, with edits that split and free pages, and a filter that grows. */
  private void moduleTypes(String p) {
    String key = p + ":json:large";
    call("JSON.MSET", p + ":json:small", "$", "{\"a\":[1,2.50,null]}", key, "$", "{\"a\":[]}");
    for (int i = 0; i < 20; i++) {
      String text = "\"" + "x".repeat(150 * i) + "\"";
      call("JSON.SET", key, "$.m" + i, text);
      call("JSON.ARRINSERT", key, "$.a", "0", text);
    }
    run("JSON.DEL %s $.a[2:9]", key);
    run("JSON.NUMINCRBY %s:json:small $.a[*] 1", p);
    many("BF.MADD", p + ":bloom", 1_500, i -> "e" + i);
  }

  /**
   * Writes time series with both encodings and several chunks, and compaction rules with open
   * buckets whose destinations are in both groups.
   */
  private void timeSeries(String p) {
    String key = p + ":series:large";
    run("TS.CREATE %s CHUNK_SIZE 128 DUPLICATE_POLICY SUM LABELS kind fixture phase %s", key, p);
    for (char tag = 'a'; tag <= 'd'; tag++) {
      run("TS.CREATE {%s}%s:series:compacted", tag, p);
      run("TS.CREATERULE %s {%s}%s:series:compacted AGGREGATION avg 40000", key, tag, p);
    }
    many("TS.MADD", key + " 0 1", LARGE, i -> key + " " + i * 1000 + " " + Math.sqrt(i));
    run("TS.ADD %s 1500 -2.5", key);
    run("TS.DEL %s 20000 30000", key);
    run("TS.ADD %s:series:small * 21.5 ENCODING UNCOMPRESSED RETENTION 60000", p);
  }

  /** A filter that grows, a heap that expels items, and a digest with unmerged observations. */
  private void sketches(String p) {
    many("CF.INSERT", p + ":cuckoo CAPACITY 64 ITEMS", LARGE, i -> "e" + i);
    run("CF.DEL %s:cuckoo e7", p);
    run("CMS.INITBYDIM %s:cms 200 3", p);
    many("CMS.INCRBY", p + ":cms", LARGE, i -> "e" + i + " " + i);
    run("CMS.MERGE %s:cms 1 %s:cms WEIGHTS 2", p, p);
    run("TOPK.RESERVE %s:topk 5 50 4 0.9", p);
    many("TOPK.INCRBY", p + ":topk", LARGE, i -> "e" + i + " " + (1 + i % 20));
    run("TDIGEST.CREATE %s:digest COMPRESSION 20", p);
    many("TDIGEST.ADD", p + ":digest", LARGE, i -> i * 7 % 100 + ".5");
    run("TDIGEST.MERGE %s:digest:merged 1 %s:digest", p, p);
  }

  /**
   * Writes arrays and vector sets. A script stores the dump of a vector set, so every replay must
   * reproduce the same graph links.
   */
  private void arraysAndVectorSets(String p) {
    run("ARMSET %s:array:sparse 1 a 9000 2.5 18446744073709551614 last", p);
    many("ARINSERT", p + ":array:large", LARGE, i -> i + "x".repeat(30));
    run("ARDELRANGE %s:array:large 20 70", p);
    run("ARRING %s:array:ring 4 a b c d e", p);
    run("ARRING %s:array:ring 3 f", p);
    run("MULTI");
    for (int i = 0; i < LARGE; i++) {
      run("VADD %s:vectors:q8 VALUES 3 %s %s -4 e%s SETATTR {\"n\":%s}", p, i % 13, i / 13, i, i);
    }
    run("EXEC");
    run("VREM %s:vectors:q8 e3", p);
    run("VADD %s:vectors:reduced REDUCE 2 VALUES 3 1 2 4 e NOQUANT M 8", p);
    run("VADD %s:vectors:bits VALUES 3 1 -2 4 e BIN", p);
    String dump = "redis.call('SET', KEYS[2], redis.call('DUMP', KEYS[1]))";
    call("EVAL", dump, "2", p + ":vectors:q8", "{" + p + ":vectors:q8}:dump");
  }

  /** Small values of the types that the other methods only make large. */
  private void smallValues(String p) {
    run("BF.RESERVE %s:small:bloom 0.1 4", p);
    run("BF.ADD %s:small:bloom a", p);
    run("CF.INSERT %s:small:cuckoo CAPACITY 4 ITEMS a", p);
    run("CMS.INITBYDIM %s:small:cms 4 2", p);
    run("CMS.INCRBY %s:small:cms a 3", p);
    run("TOPK.RESERVE %s:small:topk 2 4 2 1", p);
    run("TOPK.ADD %s:small:topk a b a", p);
    run("TDIGEST.CREATE %s:small:digest COMPRESSION 2", p);
    run("TDIGEST.ADD %s:small:digest 1 2.5", p);
    run("FT.SUGADD %s:small:suggestions Folding 3 PAYLOAD bike", p);
    run("FT.SUGADD %s:small:suggestions Foldable 1", p);
  }

  /** Values of several pages, from which something is removed again where the type allows it. */
  private void pagedValues(String p) {
    many("HSET", p + ":paged:hash", PAGED, i -> "f" + i + " v" + i);
    many("SADD", p + ":paged:set", PAGED, i -> "m" + i);
    many("ZADD", p + ":paged:zset", PAGED, i -> i + " m" + i);
    many("BF.INSERT", p + ":paged:bloom CAPACITY 9000 ITEMS", LARGE, i -> "e" + i);
    many("CF.INSERT", p + ":paged:cuckoo CAPACITY 9000 ITEMS", LARGE, i -> "e" + i);
    run("CMS.INITBYDIM %s:paged:cms 900 3", p);
    many("CMS.INCRBY", p + ":paged:cms", LARGE, i -> "e" + i + " 2");
    run("TOPK.RESERVE %s:paged:topk 90 400 2 1", p);
    many("TOPK.INCRBY", p + ":paged:topk", LARGE, i -> "e" + i + " " + (1 + i));
    run("TDIGEST.CREATE %s:paged:digest", p);
    many("TDIGEST.ADD", p + ":paged:digest", PAGED, i -> i + ".5");
    run("MULTI");
    for (int i = 0; i < 2 * LARGE; i++) {
      run("FT.SUGADD %s:paged:suggestions Folding-%s %s PAYLOAD bike:%s", p, i, 1 + i % 7, i);
      run("XADD %s:paged:stream %s-1 n %s", p, i + 1, "x".repeat(40));
    }
    run("EXEC");
    run("XTRIM %s:paged:stream MINID 9", p);
    run("FT.SUGDEL %s:paged:suggestions Folding-7", p);
  }

  /** Shapes, Chinese, SVS-VAMANA, a temporary index, synonyms and a dictionary. */
  private void searchFeatures(String p) {
    run(
        "FT.CREATE %s-features PREFIX 1 %s:zone: LANGUAGE chinese TEMPORARY 2000000000 SCHEMA title"
            + " TEXT price NUMERIC area GEOSHAPE FLAT shape VECTOR SVS-VAMANA 6 TYPE FLOAT32 DIM 2"
            + " DISTANCE_METRIC L2",
        p, p);
    for (int i = 0; i < 4; i++) {
      String key = p + ":zone:" + i;
      String title = i % 2 == 0 ? "fold" : Contents.CHINESE_TEXT;
      run("HSET %s title %s price %s shape AAAAAA%sA", key, title, i * 10, i);
      call("HSET", key, "area", "POLYGON((0 0, 0 %s, %s 0, 0 0))".formatted(i + 1, i + 1));
    }
    run("FT.SYNUPDATE %s-features bends fold crease", p);
    run("FT.DICTADD %s-features brompton moulton dahon", p);
    run("FT.DICTDEL %s-features dahon", p);
  }

  /** Indexes with every type of field, one that is altered and aliased, and one that is dropped. */
  private void indexes(String p) {
    String vector = "VECTOR %s 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
    run(
        "FT.CREATE %s-hashes PREFIX 1 %s:doc: STOPWORDS 1 the SCHEMA title TEXT WEIGHT 2 kind TAG"
            + " SEPARATOR ; price NUMERIC SORTABLE place GEO shape %s",
        p, p, vector.formatted("HNSW"));
    run(
        "FT.CREATE %s-documents ON JSON PREFIX 1 %s:item: SCHEMA $.title AS title TEXT $.price AS"
            + " price NUMERIC $.shape AS shape %s",
        p, p, vector.formatted("FLAT"));
    run("FT.CREATE %s-dropped PREFIX 1 %s:doc: SCHEMA title TEXT", p, p);
    for (int i = 0; i < 6; i++) {
      String title = i % 2 == 0 ? "folding" : "racer";
      run(
          "HSET %s:doc:%s title %s kind a;k%s price %s place 13.%s,52.5 shape AAAAAA%sA note folds",
          p, i, title, i, i * 10, i, i);
      run(
          "JSON.SET %s:item:%s $ {\"title\":\"%s\",\"price\":%s,\"shape\":[%s,1]}",
          p, i, title, i * 10, i);
    }
    run("FT.ALTER %s-hashes SCHEMA ADD note TEXT", p);
    run("FT.ALIASADD %s-alias %s-hashes", p, p);
    run("FT.DROPINDEX %s-dropped", p);
  }

  private long groupOf(String key) {
    List<Reply> route = call("ROUTE", key).parts();
    return route.get(route.stream().map(Reply::text).toList().indexOf("group") + 1).number();
  }

  private void startWaits(String p) {
    block("BLPOP {a}%s:served 0", p);
    block("BLMOVE {a}%s:source {a}%s:target LEFT RIGHT 0", p, p);
    block("BLMOVE {a}%s:target {a}%s:chained LEFT RIGHT 0", p, p);
    block("BRPOPLPUSH {a}%s:early-source {a}%s:early-target 0", p, p);
    block("BLMOVE {b}%s:early-source {b}%s:early-target RIGHT LEFT 0", p, p);
    block("BZPOPMIN {b}%s:scores 0", p);
    block("BLMPOP 0 1 {b}%s:many LEFT COUNT 2", p);
    block("BRPOP {a}%s:any {b}%s:any {c}%s:any {d}%s:any 0", p, p, p, p);
    block("XREADGROUP GROUP g reader BLOCK 0 STREAMS %s:stream:empty >", p);
    for (char tag = 'a'; tag <= 'd'; tag++) {
      block("BLMOVE {%s}%s:far-source {h}%s:far-target LEFT LEFT 0", tag, p, p);
    }
    block("BLPOP {a}%s:still-waiting 0", p);
    block("BLMOVE {b}%s:still-waiting {b}%s:never LEFT LEFT 0", p, p);
    block("BLPOP {a}%s:disconnected 0", p);
    blocked.removeLast().close();
    run("BLPOP {a}%s:timed-out 0.2", p);
    run("BRPOPLPUSH {b}%s:timed-out {b}%s:never 0.2", p, p);
  }

  private void finishWaits(String p) {
    for (String key : List.of("{a}%s:early-target", "{b}%s:early-target")) {
      push(key, p); // release 364e894f wakes the blocked move, which replies nil
    }
    for (String key : List.of("early-source", "timed-out")) {
      push("{a}%s:" + key, p);
      push("{b}%s:" + key, p);
    }
    for (String key : List.of("{a}%s:served", "{a}%s:source", "{c}%s:any", "{b}%s:many")) {
      push(key, p);
    }
    push("{a}%s:disconnected", p);
    "abcd".chars().forEach(tag -> push("{" + (char) tag + "}%s:far-source", p));
    run("ZADD {b}%s:scores 1 a 2 b", p);
    run("XADD %s:stream:empty 1-1 a 1", p);
  }

  private void push(String key, String p) {
    run("RPUSH " + key + " one two three", p);
    run("BLPOP {a}pause 0.1"); // lets the router finish moves between groups
  }

  private void block(String template, Object... values) {
    RespConnection connection = RespConnection.open(port);
    String id = connection.call("CLIENT", "ID").text();
    connection.send(words(template, values));
    blocked.add(connection);
    Await.until(
        template + " is blocked",
        Await.PATIENCE,
        () -> call("CLIENT", "LIST", "ID", id).text().contains("flags=b"));
  }

  private void many(String command, String key, int count, IntFunction<String> element) {
    List<String> words = new ArrayList<>(List.of(command, key));
    IntStream.range(0, count).mapToObj(element).forEach(words::add);
    run(String.join(" ", words));
  }

  private void run(String template, Object... values) {
    call(words(template, values));
  }

  /** Splits at spaces, except within the parentheses of an ACL selector. */
  @SuppressWarnings("AnnotateFormatMethod") // a template without values is not a format
  private static String[] words(String template, Object... values) {
    String text = values.length == 0 ? template : template.formatted(values);
    return text.split(text.contains("(") ? " (?![^(]*\\))" : " ", -1);
  }

  private Reply call(String... words) {
    return checked(client.call(words));
  }

  private static Reply checked(Reply reply) {
    if (reply.isError()) {
      throw new IllegalStateException("the release rejected a command: " + reply);
    }
    return reply;
  }

  private static String hours(int hours) {
    return Long.toString(EPOCH_MILLIS + hours * HOUR_MILLIS);
  }

  @Override
  public void close() {
    blocked.forEach(RespConnection::close);
    client.close();
  }
}
