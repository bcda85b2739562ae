package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.run.Shrinker;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The same commands to a real redis-server and to ours, in both protocols, pipelined or not: the
 * same bytes come back.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class ConformanceTest {
  /** So many commands begin with no keys and limits of their own, so that they can be replayed. */
  private static final int EPISODE = 2_500;

  private static final int REPORTS_MAX = 8;
  private static final int SHRINKING_RUNS = 400;

  private static final List<String> USUAL_LIMITS = limits(512, 128, 64);

  private static final int WATCHED = Integer.getInteger("conformance.transactions", 600);

  @ParameterizedTest(name = "RESP{0}, stream {1}")
  @CsvSource({"2, 1", "3, 3"})
  void randomCommandsAnswerAlike(int protocol, long seed, Target target) {
    answerAlike(protocol, TestSeed.FIRST_WORLD + seed, EPISODE, target);
  }

  @Tag("long")
  @ParameterizedTest(name = "RESP{0}, stream {1}")
  @CsvSource({"2, 2", "3, 4", "2, 5", "3, 6", "2, 7", "3, 8"})
  void manyRandomCommandsAnswerAlike(int protocol, long seed, Target target) {
    answerAlike(protocol, TestSeed.FIRST_WORLD + seed, 6 * EPISODE, target);
  }

  /** Compares so many random commands; what differs is shrunk. */
  static void answerAlike(int protocol, long seed, int count, Target target) {
    Random random = new Random(seed);
    List<String> reports = new ArrayList<>();
    try (Pair pair = new Pair(target, protocol, "seed " + seed)) {
      try {
        for (int sent = 0; sent < count && reports.size() < REPORTS_MAX; sent += EPISODE) {
          CommandStream stream = new CommandStream(random.nextLong());
          List<String> limits =
              sent / EPISODE % 3 == 2 ? limits(1 + random.nextInt(5), 3, 8) : USUAL_LIMITS;
          pair.differences.clear();
          pair.exchange(List.of(limits));
          pair.assertAlike();
          List<List<String>> commands = Stream.generate(stream::next).limit(EPISODE).toList();
          if (pair.differIn(commands)) {
            List<List<String>> shrunk = shrink(pair, commands);
            reports.add(
                pair.report
                    + "\nafter "
                    + limits
                    + " and\n  "
                    + shrunk.stream()
                        .map(command -> Pair.shown(command.toString()))
                        .collect(Collectors.joining("\n  ")));
          }
        }
      } finally {
        pair.exchange(List.of(USUAL_LIMITS));
      }
    }
    assertTrue(reports.isEmpty(), String.join("\n", reports));
  }

  /** The command that sets the limits of listpacks. */
  private static List<String> limits(int fields, int members, int bytes) {
    return List.of(
        "CONFIG",
        "SET",
        "hash-max-listpack-entries",
        "" + fields,
        "zset-max-ziplist-entries",
        "" + members,
        "hash-max-ziplist-value",
        "" + bytes,
        "zset-max-listpack-value",
        "" + bytes);
  }

  /**
   * As few of the commands as still differ; the pair tells how. All, if they do not differ again.
   */
  private static List<List<String>> shrink(Pair pair, List<List<String>> commands) {
    return new Shrinker<List<String>>(pair::differIn, SHRINKING_RUNS)
        .shrink(commands.subList(0, pair.firstDifferent));
  }

  @Test
  void whatDiffersIsShrunk(Target target) {
    List<List<String>> commands =
        List.of(
            List.of("SET", "k", "v"),
            List.of("PING"),
            List.of("CLIENT", "INFO"),
            List.of("GET", "k"));
    try (Pair pair = new Pair(target, 2, "shrunk")) {
      assertTrue(pair.differIn(commands));
      assertEquals(List.of(List.of("CLIENT", "INFO")), shrink(pair, commands));
    }
  }

  @ParameterizedTest(name = "RESP{0}")
  @ValueSource(ints = {2, 3})
  void theScriptAnswersAlike(int protocol, Target target) {
    try (Pair pair = new Pair(target, protocol, "script")) {
      for (String line :
          SCRIPT
              .lines()
              .map(String::strip)
              .filter(l -> !l.isEmpty() && !l.startsWith("#"))
              .toList()) {
        pair.exchange(List.of(List.of(line.split(" "))));
      }
      pair.assertAlike();
    }
  }

  /** Values of all types, small and large, travel to Redis and back. */
  @Test
  void eachRestoresWhatTheOtherHasDumped(Target target) {
    try (Pair pair = new Pair(target, 2, "dumped")) {
      for (int i = 0; i < 300; i++) {
        String item = (i % 7 == 0 ? "x".repeat(80) : "") + i;
        String number = "" + (i - 150) * 0.25;
        String place = i < 5 ? "{d}small" : "{d}large";
        pair.exchange(
            List.of(
                List.of("RPUSH", place + "list", item),
                List.of("SADD", place + "set", item),
                List.of("HSET", place + "hash", item, number),
                List.of("ZADD", place + "zset", number, item),
                List.of("SADD", place + "numbers", "" + i * i),
                List.of("XADD", place + "stream", i + "-1", item, number),
                List.of("APPEND", place + "string", item)));
      }
      pair.exchange(
          List.of(
              List.of("XGROUP", "CREATE", "{d}largestream", "group", "0"),
              List.of("XGROUP", "CREATECONSUMER", "{d}largestream", "group", "one"),
              List.of("XSETID", "{d}smallstream", "7-7")));
      for (String kind : List.of("list", "set", "hash", "zset", "numbers", "stream", "string")) {
        pair.restoreCrosswise("{d}small" + kind);
        pair.restoreCrosswise("{d}large" + kind);
      }
      for (String place : List.of("{d}small", "{d}large")) {
        pair.exchange(
            List.of(
                List.of("LRANGE", place + "list", "0", "-1"),
                List.of("SMEMBERS", place + "set"),
                List.of("HGETALL", place + "hash"),
                List.of("ZRANGE", place + "zset", "0", "-1", "WITHSCORES"),
                List.of("SMEMBERS", place + "numbers"),
                List.of("XRANGE", place + "stream", "-", "+"),
                List.of("XINFO", "GROUPS", place + "stream"),
                List.of("GET", place + "string"),
                List.of("DBSIZE")));
      }
      pair.assertAlike();
    }
  }

  /**
   * One client watches a key and calls EXEC, another does something in between: it is carried out,
   * or not, as in Redis.
   */
  @Test
  void watchedTransactionsAnswerAlike(Target target) {
    CommandStream stream = new CommandStream(TestSeed.VALUE);
    try (Pair pair = new Pair(target, 2, "watched");
        RespConnection redis = pair.server.connect();
        RespConnection ours = target.connect()) {
      for (int i = 0; i < WATCHED; i++) {
        List<String> between = stream.next();
        pair.exchange(List.of(List.of("WATCH", stream.few())));
        redis.call(between.toArray(String[]::new));
        ours.call(between.toArray(String[]::new));
        List<List<String>> transaction = new ArrayList<>(List.of(List.of("MULTI")));
        for (int j = i % 4; j > 0; j--) {
          List<String> command = stream.next();
          if (KnownDifferences.isExact(command)) {
            transaction.add(command);
          }
        }
        transaction.add(List.of("EXEC"));
        pair.exchange(transaction);
      }
      pair.assertAlike();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SADD k a b c, SRANDMEMBER",
    "HSET k a 1 b 2 c 3, HRANDFIELD",
    "ZADD k 1 a 2 b 3 c, ZRANDMEMBER"
  })
  void randomReadsComeToEveryElement(String filling, String read, Target target) {
    try (RespConnection client = target.connect()) {
      client.call(filling.split(" "));
      assertEquals(
          3, Stream.generate(() -> client.call(read, "k").text()).limit(200).distinct().count());
    }
  }

  @Test
  void inlineCommandsAnswerAlike(Target target) {
    String[] lines = {
      "PING", "ping", "  PING  ", "SET a b", "GET a", "SET \"a b\" 'c d'", "GET \"a b\"",
          "SET q \"\\x41\\n\\\"\\\\\"", "GET q",
      "SET s 'it\\'s'", "GET s", "ECHO \"\"", "ECHO ''", "get a b", "nosuch a b", "MGET a q s",
          "SET u \"\\xzz\\q\"", "GET u"
    };
    try (Pair pair = new Pair(target, 2, "inline")) {
      for (String line : lines) {
        pair.exchangeRaw(line, (line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        pair.exchangeRaw(line, (line + "\n").getBytes(StandardCharsets.ISO_8859_1));
      }
      pair.assertAlike();
    }
  }

  /** Both sides of the comparison, and where they differed. */
  private static final class Pair implements AutoCloseable {
    private final RedisServer server = new RedisServer("--enable-debug-command", "yes");
    private final RespConnection redis = server.connect();
    private final RespConnection ours;
    private final String origin;
    private final Map<String, String> differences = new LinkedHashMap<>();
    private int compared;

    /** How many commands were compared up to the first that differed. */
    private int firstDifferent;

    /** Of the last time that {@link #differIn} found a difference. */
    private String report;

    Pair(Target target, int protocol, String origin) {
      this.ours = target.connect();
      this.origin = origin + ", RESP" + protocol;
      if (protocol == 3) {
        redis.call("HELLO", "3");
        ours.call("HELLO", "3");
      }
    }

    void exchange(List<List<String>> batch) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (List<String> command : batch) {
        bytes.writeBytes(RespConnection.encode(command));
      }
      redis.send(bytes.toByteArray());
      ours.send(bytes.toByteArray());
      for (List<String> command : batch) {
        compare(command);
      }
    }

    /** Begins anew with no keys, and sends the commands in long pipelines and short ones. */
    boolean differIn(List<List<String>> commands) {
      exchange(List.of(List.of("SELECT", "0"), List.of("FLUSHALL")));
      differences.clear();
      compared = 0;
      Random random = new Random(1);
      while (compared < commands.size() && differences.isEmpty()) {
        int end = compared + 1 + random.nextInt(random.nextBoolean() ? 600 : 3);
        exchange(commands.subList(compared, Math.min(end, commands.size())));
      }
      if (!differences.isEmpty()) {
        report = origin + ": " + differences.values().iterator().next();
      }
      return !differences.isEmpty();
    }

    void exchangeRaw(String line, byte[] bytes) {
      redis.send(bytes);
      ours.send(bytes);
      compare(List.of("inline", line));
    }

    /** Each side gets the key's value as the other has dumped it. */
    void restoreCrosswise(String key) {
      byte[] fromRedis = dump(redis, key);
      restore(redis, key, dump(ours, key));
      restore(ours, key, fromRedis);
    }

    private static byte[] dump(RespConnection from, String key) {
      from.send("DUMP", key);
      byte[] reply = from.readRaw();
      int head = new String(reply, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
      return Arrays.copyOfRange(reply, head, reply.length - 2);
    }

    private static void restore(RespConnection to, String key, byte[] payload) {
      String text = new String(payload, StandardCharsets.ISO_8859_1);
      to.send(RespConnection.encode(List.of("RESTORE", key, "0", text, "REPLACE")));
      assertEquals("+OK\r\n", new String(to.readRaw(), StandardCharsets.ISO_8859_1), key);
    }

    private void compare(List<String> command) {
      String expected = new String(redis.readRaw(), StandardCharsets.ISO_8859_1);
      String actual = new String(ours.readRaw(), StandardCharsets.ISO_8859_1);
      compared++;
      if (!expected.equals(actual) && !KnownDifferences.allow(command, expected, actual)) {
        firstDifferent = differences.isEmpty() ? compared : firstDifferent;
        String kind =
            command.getFirst().toUpperCase(java.util.Locale.ROOT)
                + " "
                + shape(expected)
                + " "
                + shape(actual);
        differences.putIfAbsent(
            kind,
            "command "
                + compared
                + " "
                + shown(command.toString())
                + "\n    redis "
                + shown(expected)
                + "\n    ours  "
                + shown(actual));
      }
    }

    private static String shape(String reply) {
      return reply.charAt(0) == '-' ? reply : reply.substring(0, 1);
    }

    private static String shown(String text) {
      String escaped = text.replace("\r", "\\r").replace("\n", "\\n").replace("\u0000", "\\0");
      return escaped.length() <= 300 ? escaped : escaped.substring(0, 300) + "…";
    }

    void assertAlike() {
      assertTrue(compared > 0, "nothing was compared");
      assertTrue(
          differences.isEmpty(),
          () ->
              origin
                  + ": "
                  + differences.size()
                  + " kinds of difference in "
                  + compared
                  + " commands:\n  "
                  + String.join("\n  ", differences.values()));
    }

    @Override
    public void close() {
      ours.close();
      redis.close();
      server.close();
    }
  }

  /** Each line once, in this order: what chance would reach too seldom. */
  private static final String SCRIPT =
      """
      # sort, before anything else: in Redis a number out of range fails later ones
      RPUSH {o}1 3 10 1 2.5 -1
      SORT {o}1
      SORT {o}1 DESC LIMIT 1 2
      SORT {o}1 ALPHA
      SORT {o}1 LIMIT -1 2
      SORT {o}1 LIMIT 5 2
      SORT {o}1 LIMIT 0 -5
      SORT {o}1 LIMIT a 2
      SORT {o}1 LIMIT 1
      MSET {o}w_1 5 {o}w_3 4 {o}w_10 7
      HSET {o}h_3 name three
      SORT {o}1 BY {o}w_*
      SORT {o}1 BY {o}w_* GET # GET {o}h_*->name GET {o}w_* GET none DESC
      SORT {o}1 BY nosort
      SORT {o}1 BY nosort DESC LIMIT 0 2
      SORT {o}1 STORE {o}2
      LRANGE {o}2 0 -1
      SORT {o}1 GET {o}h_*->name STORE {o}1
      LRANGE {o}1 0 -1
      SORT {o}none STORE {o}1
      EXISTS {o}1
      SORT_RO {o}2 DESC
      SORT_RO {o}2 STORE {o}1
      RPUSH {o}2 x
      SORT {o}2
      SORT {o}2 ALPHA DESC
      SORT {o}w_1
      SORT {o}none WHAT
      ZADD {o}z 1 b 2 a 3 c
      SORT {o}z ALPHA
      SORT {o}z BY nosort DESC LIMIT 0 2
      SADD {o}s 3 1 2
      SORT {o}s DESC
      SORT {o}s BY nosort STORE {o}1
      LRANGE {o}1 0 -1
      COMMAND GETKEYS SORT a BY store GET store STORE b STORE c
      # sort by keys of any group
      RPUSH o1 3 10 1 2
      MSET w_1 5 w_3 4 w_10 7 w_2 1
      HSET h_3 name three
      HSET h_2 name two
      SORT o1 BY w_*
      SORT o1 BY w_* GET # GET h_*->name GET w_* GET none DESC
      SORT o1 BY w_* LIMIT 1 2 GET h_*->name STORE o2
      LRANGE o2 0 -1
      SORT_RO o1 BY h_*->none ALPHA LIMIT 0 0
      SORT o1 BY o* GET o*
      MULTI
      RPUSH o3 2 1
      SORT o3 BY w_* GET w_* STORE o4
      LRANGE o4 0 -1
      RENAME o4 o5
      SORT o3 GET w_* DESC
      DBSIZE
      EXEC
      # whole databases in transactions
      MULTI
      DBSIZE
      KEYS o5
      SET gone 1
      FLUSHDB
      DBSIZE
      MSET a 1 b 2 c 3
      DBSIZE
      RENAME a d
      DBSIZE
      KEYS d
      SWAPDB 0 1
      DBSIZE
      GET b
      SELECT 1
      DBSIZE
      MGET a b c d
      SCAN 0 COUNT 0
      MOVE b 0
      SWAPDB 1 x
      SELECT 9
      RANDOMKEY
      SELECT 0
      EXEC
      MGET a b c d
      SELECT 1
      MGET a b c d
      SWAPDB 0 1
      SWAPDB 0 0
      SWAPDB 0 16
      SWAPDB x 1
      SWAPDB 1
      MGET a b c d
      FLUSHALL WHAT
      FLUSHALL SYNC
      SELECT 0
      DBSIZE
      MULTI
      FLUSHALL ASYNC WHAT
      EXEC
      COMMAND GETKEYS SORT_RO a STORE b
      # set and its options
      SET a 1
      SET a 2 NX
      SET a 2 XX
      SET b 2 XX
      SET a 3 GET
      SET none 3 GET
      SET none2 3 XX GET
      SET a x NX GET
      SET a 1 EX 10 PX 10
      SET a 1 NX XX
      SET a 1 KEEPTTL EX 10
      SET a 1 EX
      SET a 1 EX abc
      SET a 1 EX 0
      SET a 1 EX -1
      SET a 1 PX 9223372036854775807
      SET a 1 EX 9223372036854775807
      SET a 1 EXAT 1
      GET a
      SET a 1 PXAT 4102444800000
      PEXPIRETIME a
      EXPIRETIME a
      SET a 2 KEEPTTL
      PEXPIRETIME a
      SET a 3
      PEXPIRETIME a
      # expiry conditions
      EXPIREAT a 4102444800 XX
      EXPIREAT a 4102444800 NX
      EXPIREAT a 4102444801 GT
      EXPIREAT a 4102444801 GT
      EXPIREAT a 4102444800 LT
      EXPIREAT a 4102444800 NX XX
      EXPIREAT a 4102444800 GT LT
      EXPIREAT a 4102444800 NX GT
      EXPIREAT none 4102444800
      MULTI
      EXPIRE a 1000
      TTL a
      EXEC
      EXPIRE a 9223372036854775807
      EXPIRE a -9223372036854775808
      PEXPIRE a 9223372036854775807
      EXPIRE a abc
      PERSIST a
      PERSIST a
      PERSIST none
      TTL a
      TTL none
      PTTL none
      EXPIRE a -1
      EXISTS a
      # numbers
      SET n 9223372036854775806
      INCR n
      INCR n
      DECRBY n -9223372036854775808
      INCRBY n abc
      INCRBY n 1.0
      SET n -9223372036854775808
      DECR n
      SET f 10.50
      INCRBYFLOAT f 0.1
      INCRBYFLOAT f -5
      INCRBYFLOAT f 5.0e3
      INCRBYFLOAT f 200
      INCRBYFLOAT f abc
      INCRBYFLOAT f nan
      INCRBYFLOAT f inf
      INCRBYFLOAT f 1e-17
      SET f 3.0
      INCRBYFLOAT f 1.000000000000000005
      SET f 1
      INCRBYFLOAT f 1e17
      INCRBYFLOAT f 0.3
      SET f 0
      INCRBYFLOAT f 0.00000000000000001
      INCRBYFLOAT f 1.7976931348623157e308
      # ranges
      SET s Hello_World
      GETRANGE s 0 4
      GETRANGE s -5 -1
      GETRANGE s 5 2
      GETRANGE s 0 -1
      GETRANGE s -100 100
      GETRANGE s 20 30
      GETRANGE s a b
      GETRANGE none 0 -1
      SUBSTR s 0 3
      SETRANGE s 6 Redis
      GET s
      SETRANGE s -1 x
      SETRANGE s 536870912 x
      SETRANGE none3 5 abc
      GET none3
      SETRANGE none4 0
      APPEND s !
      APPEND none5 abc
      STRLEN s
      STRLEN none
      # several keys
      MSET a 1 b 2 c 3 d 4 e 5 f 6 g 7
      MSET a 1 b
      MSET
      MGET a b c none d e f g
      MGET
      MSETNX {t}1 1 {t}2 2
      MSETNX {t}2 1 {t}3 2
      MSETNX {t}1
      DEL a b a none
      DEL
      EXISTS c c c none
      TOUCH c d none
      UNLINK c d none
      DBSIZE
      KEYS *
      KEYS {t}*
      KEYS [efg]
      KEYS ?
      KEYS no*
      # rename and copy within a group
      SET {t}a 1 PXAT 4102444800000
      RENAME {t}a {t}b
      PEXPIRETIME {t}b
      RENAME {t}none {t}b
      RENAMENX {t}b {t}1
      RENAMENX {t}b {t}new
      RENAME {t}new {t}new
      RENAMENX {t}new {t}new
      COPY {t}new {t}1
      COPY {t}new {t}1 REPLACE
      COPY {t}new {t}new
      COPY {t}none {t}x
      COPY {t}new {t}z DB 0
      COPY {t}new {t}z DB abc
      # lcs
      MSET {l}1 ohmytext {l}2 mynewtext
      LCS {l}1 {l}2
      LCS {l}1 {l}2 LEN
      LCS {l}1 {l}2 IDX
      LCS {l}1 {l}2 IDX MINMATCHLEN 4
      LCS {l}1 {l}2 IDX MINMATCHLEN 4 WITHMATCHLEN
      LCS {l}1 {l}2 IDX LEN
      LCS {l}1 {l}none
      LCS {l}1 {l}2 MINMATCHLEN
      # getex, getdel
      SET g 1
      GETEX g PXAT 4102444800000
      PEXPIRETIME g
      GETEX g PERSIST
      PEXPIRETIME g
      GETEX g EX 0
      GETEX g EX abc
      GETEX g EX 10 PX 10
      GETEX none
      GETDEL g
      GETDEL g
      SETEX g 0 x
      MULTI
      SETEX g 100 x
      TTL g
      EXEC
      PSETEX g 0 x
      SETEX g abc x
      # hashes
      HSET h a 1 b 2 c 3
      HSET h a 9 d 4
      HSET h a
      HSET h a 1 b
      HMSET h a 1 e 5
      HMSET h a 1 b
      HSETNX h a 2
      HSETNX h z 26
      HGET h a
      HGET h none
      HGET none a
      HMGET h a none z
      HMGET none a b
      HMGET h
      HGETALL h
      HGETALL none
      HKEYS h
      HVALS h
      HLEN h
      HLEN none
      HEXISTS h a
      HEXISTS h none
      HSTRLEN h z
      HSTRLEN h none
      HINCRBY h a 5
      HINCRBY h new -5
      HINCRBY h a 9223372036854775807
      HINCRBY h a abc
      HINCRBYFLOAT h a 0.5
      HINCRBYFLOAT h a abc
      HINCRBYFLOAT h fresh 3.0e3
      HSET h text hello
      HINCRBY h text 1
      HINCRBYFLOAT h text 1
      HDEL h text none a
      HDEL none a
      HSCAN h 0
      HSCAN h 0 MATCH ? COUNT 100
      HSCAN h abc
      HSCAN h 0 COUNT 0
      HSCAN h 0 COUNT abc
      HSCAN h 0 WHAT
      HSCAN none 0 WHAT
      HRANDFIELD none
      HRANDFIELD none 5
      HRANDFIELD h 0
      HRANDFIELD h abc
      HRANDFIELD h 1 WHAT
      HRANDFIELD h 1 WITHVALUES x
      HRANDFIELD h -9223372036854775808
      HRANDFIELD h -9223372036854775807 WITHVALUES
      HSET one f v
      HRANDFIELD one
      HRANDFIELD one 1
      HRANDFIELD one -3
      HRANDFIELD one 2 WITHVALUES
      HRANDFIELD one -2 WITHVALUES
      HDEL one f
      EXISTS one
      TYPE h
      OBJECT ENCODING h
      OBJECT REFCOUNT h
      GET h
      SET h x GET
      APPEND h x
      INCR h
      STRLEN h
      GETRANGE h 0 1
      SETRANGE h 0 x
      GETDEL h
      GETEX h
      GETSET h x
      MGET h s
      LCS h h
      HGET s a
      HSET s a 1
      HDEL s a
      HGETALL s
      HSCAN s 0
      HRANDFIELD s
      HINCRBY s a 1
      EXPIREAT h 4102444800
      HSET h more 1
      EXPIRETIME h
      COPY h {h}copy
      RENAME h {h}b
      HGETALL {h}b
      HGETALL {h}copy
      EXPIRETIME {h}copy
      SCAN 0 TYPE hash COUNT 1000
      SET {h}b string
      GET {h}b
      # lists
      RPUSH q a b c
      LPUSH q 1 2
      LRANGE q 0 -1
      LRANGE q 1 2
      LRANGE q -2 100
      LRANGE q 5 3
      LRANGE q a b
      LRANGE none 0 -1
      LPUSHX q x
      RPUSHX none x
      LPUSHX none x
      LLEN q
      LLEN none
      LINDEX q 0
      LINDEX q -1
      LINDEX q 100
      LINDEX q abc
      LINDEX none abc
      LSET q 0 first
      LSET q -1 last
      LSET q 100 x
      LSET q abc x
      LSET none 0 x
      LINSERT q BEFORE a b4
      LINSERT q AFTER a after
      LINSERT q WHAT a x
      LINSERT q BEFORE none x
      LINSERT none BEFORE a x
      LRANGE q 0 -1
      RPUSH q a b a b a
      LPOS q a
      LPOS q a RANK 2
      LPOS q a RANK -1
      LPOS q a RANK 0
      LPOS q a RANK abc
      LPOS q a COUNT 0
      LPOS q a COUNT 2
      LPOS q a COUNT -1
      LPOS q a RANK -2 COUNT 2
      LPOS q a COUNT 0 MAXLEN 5
      LPOS q a COUNT 0 RANK -1 MAXLEN 3
      LPOS q a MAXLEN -1
      LPOS q a WHAT 1
      LPOS q a COUNT
      LPOS q none
      LPOS q none COUNT 1
      LPOS none a
      LPOS none a COUNT 1
      LREM q 1 a
      LREM q -1 a
      LREM q 0 b
      LREM q abc b
      LREM none 0 b
      LRANGE q 0 -1
      LPOP q
      RPOP q
      LPOP q 2
      RPOP q 0
      LPOP q -1
      LPOP q abc
      LPOP q 1 2
      LPOP none
      LPOP none 0
      LPOP none 5
      LRANGE q 0 -1
      LTRIM q 1 2
      LTRIM q a b
      LTRIM none 0 1
      LRANGE q 0 -1
      RPUSH {q}1 a b c
      LMOVE {q}1 {q}2 LEFT RIGHT
      LMOVE {q}1 {q}2 RIGHT LEFT
      LMOVE {q}1 {q}2 WHAT LEFT
      LMOVE {q}1 {q}1 LEFT RIGHT
      LMOVE {q}none {q}2 LEFT RIGHT
      EXPIREAT {q}1 4102444800
      RPOPLPUSH {q}1 {q}1
      EXPIRETIME {q}1
      RPUSH {q}1 x y
      LMOVE {q}1 {q}1 LEFT LEFT
      LMOVE {q}1 {q}1 LEFT RIGHT
      LMOVE {q}1 {q}1 RIGHT LEFT
      LMOVE {q}1 {q}1 RIGHT RIGHT
      LRANGE {q}1 0 -1
      LRANGE {q}2 0 -1
      LMPOP 2 {q}none {q}1 LEFT
      LMPOP 2 {q}none {q}1 RIGHT COUNT 10
      LMPOP 1 {q}none LEFT
      LMPOP 0 {q}1 LEFT
      LMPOP abc {q}1 LEFT
      LMPOP 3 {q}1 LEFT
      LMPOP 1 {q}2 WHAT
      LMPOP 1 {q}2 LEFT COUNT 0
      LMPOP 1 {q}2 LEFT COUNT
      LMPOP 1 {q}2 LEFT COUNT 1 x
      COMMAND GETKEYS LMPOP 2 a b LEFT
      COMMAND GETKEYS LMPOP x a b LEFT
      COMMAND GETKEYSANDFLAGS LMPOP 1 a LEFT
      TYPE q
      OBJECT ENCODING q
      GET q
      HGET q a
      LPUSH s x
      LRANGE s 0 1
      LLEN s
      LPOP s
      RPUSH {q}3 a
      SET {q}string x
      LMOVE {q}3 {q}string LEFT LEFT
      LMPOP 2 {q}string {q}3 LEFT
      COPY {q}3 {q}4
      RENAME {q}3 {q}5
      LRANGE {q}4 0 -1
      LRANGE {q}5 0 -1
      SCAN 0 TYPE list COUNT 1000
      # sets
      SADD {s}1 3 1 2 5 4
      SADD {s}1 1 9
      SADD {s}1
      SADD {s}2 1 2 100000 -7 9223372036854775807
      SMEMBERS {s}1
      SMEMBERS {s}2
      SMEMBERS none
      OBJECT ENCODING {s}1
      SCARD {s}1
      SCARD none
      SISMEMBER {s}1 3
      SISMEMBER {s}1 03
      SISMEMBER {s}1 x
      SISMEMBER none x
      SMISMEMBER {s}1 3 x 1
      SMISMEMBER none x y
      SREM {s}1 9 x 9
      SREM none x
      SINTER {s}1 {s}2
      SINTER {s}1 none{s}
      SINTER {s}1 {s}none
      SINTER {s}none {s}1
      SINTER {s}1
      SUNION {s}1 {s}2
      SUNION {s}none {s}none2
      SDIFF {s}1 {s}2
      SDIFF {s}1 {s}none
      SDIFF {s}none {s}1
      SDIFF {s}1 {s}1
      SINTERCARD 2 {s}1 {s}2
      SINTERCARD 2 {s}1 {s}2 LIMIT 1
      SINTERCARD 2 {s}1 {s}2 LIMIT 0
      SINTERCARD 2 {s}1 {s}2 LIMIT 1 LIMIT 5
      SINTERCARD 2 {s}1 {s}2 LIMIT -1
      SINTERCARD 2 {s}1 {s}2 LIMIT abc
      SINTERCARD 2 {s}1 {s}2 LIMIT
      SINTERCARD 2 {s}1 {s}2 WHAT
      SINTERCARD 0 {s}1
      SINTERCARD abc {s}1
      SINTERCARD 2 {s}1
      SINTERSTORE {s}3 {s}1 {s}2
      SMEMBERS {s}3
      SUNIONSTORE {s}3 {s}1 {s}2
      SMEMBERS {s}3
      SDIFFSTORE {s}3 {s}3 {s}2
      SMEMBERS {s}3
      SDIFFSTORE {s}3 {s}3 {s}3
      EXISTS {s}3
      EXPIREAT {s}2 4102444800
      SUNIONSTORE {s}2 {s}2 {s}1
      EXPIRETIME {s}2
      SMEMBERS {s}2
      SMOVE {s}1 {s}3 5
      SMOVE {s}1 {s}3 77
      SMOVE {s}1 {s}1 1
      SMOVE {s}1 {s}1 77
      SMOVE {s}none {s}3 1
      SMEMBERS {s}3
      SMOVE {s}3 {s}4 5
      EXISTS {s}3
      SPOP {s}4 0
      SPOP {s}4
      SPOP {s}4
      SPOP {s}4 3
      SPOP {s}1 -1
      SPOP {s}1 abc
      SPOP {s}1 1 2
      SRANDMEMBER {s}1 100
      SRANDMEMBER {s}1 0
      SRANDMEMBER {s}1 abc
      SRANDMEMBER {s}1 1 2
      SRANDMEMBER {s}1 -9223372036854775808
      SRANDMEMBER none
      SRANDMEMBER none 1
      SADD {s}5 7
      SRANDMEMBER {s}5
      SRANDMEMBER {s}5 -3
      SPOP {s}5 1
      SSCAN {s}1 0
      SSCAN {s}1 0 MATCH [12] COUNT 100
      SSCAN {s}1 abc
      SSCAN {s}1 0 COUNT 0
      SSCAN none 0 WHAT
      SADD {s}1 text
      SMEMBERS {s}1
      OBJECT ENCODING {s}1
      TYPE {s}1
      GET {s}1
      LPUSH {s}1 x
      SADD q x
      SET {s}string x
      SADD {s}string x
      SMEMBERS {s}string
      SINTER {s}none {s}string
      SUNION {s}1 {s}string
      SDIFFSTORE {s}string {s}1 {s}2
      SMEMBERS {s}string
      SET {s}string x
      SMOVE {s}none {s}string 1
      SMOVE {s}1 {s}string none
      SMOVE {s}string {s}1 1
      COPY {s}1 {s}6
      RENAME {s}1 {s}7
      SMEMBERS {s}6
      SMEMBERS {s}7
      SCAN 0 TYPE set COUNT 1000
      COMMAND GETKEYS SINTERCARD 2 a b LIMIT 1
      # sorted sets
      ZADD {z}z 1 a 2 b 3 c
      ZADD {z}z
      ZADD {z}z 1
      ZADD {z}z NX XX 1 a
      ZADD {z}z GT LT 1 a
      ZADD {z}z GT NX 1 a
      ZADD {z}z INCR 1 a 2 b
      ZADD {z}z abc a
      ZADD {z}z nan a
      ZADD {z}z 1 a 2
      ZADD {z}z NX
      ZINCRBY {z}z nx a
      ZINCRBY {z}z abc a
      ZINCRBY {z}z inf a
      ZINCRBY {z}z -inf a
      ZADD {z}z 1 a
      ZADD {z}none XX INCR 1 a
      ZADD {z}none XX 1 a
      ZSCORE {z}z a
      ZSCORE {z}z none
      ZMSCORE {z}z a none
      ZMSCORE {z}none a none
      ZRANK {z}z a
      ZRANK {z}z none
      ZCOUNT {z}z (1 +inf
      ZCOUNT {z}z abc 1
      ZLEXCOUNT {z}z - +
      ZLEXCOUNT {z}z a b
      ZLEXCOUNT {z}none a b
      ZRANGE {z}z 0 -1 WITHSCORES
      ZRANGE {z}z 0 -1 LIMIT 0 1
      ZRANGE {z}z - + BYLEX WITHSCORES
      ZRANGE {z}z 1 2 BYSCORE BYLEX
      ZRANGE {z}z 1 2 BYSCORE LIMIT 0
      ZRANGE {z}z 1 2 BYSCORE LIMIT a b
      ZRANGE {z}z a b
      ZRANGE {z}z 0 -1 REV REV
      ZREVRANGE {z}z 0 -1 LIMIT 1 2
      ZREVRANGE {z}z 0 -1 REV
      ZRANGEBYSCORE {z}z -inf +inf WITHSCORES LIMIT 1 1
      ZRANGEBYSCORE {z}z -inf +inf LIMIT -1 1
      ZRANGEBYSCORE {z}z -inf +inf LIMIT 0 -5
      ZRANGEBYLEX {z}z - + WITHSCORES
      ZRANGESTORE {z}d {z}z 0 -1 WITHSCORES
      ZRANGESTORE {z}d {z}z 0 -1
      ZRANGESTORE {z}d {z}none 0 -1
      ZPOPMIN {z}z
      ZPOPMIN {z}z 0
      ZPOPMIN {z}none 0
      ZPOPMIN {z}none
      ZPOPMAX {z}z 1
      ZPOPMAX {z}z -1
      ZPOPMAX {z}z abc
      ZPOPMAX {z}z 1 2
      ZADD {z}z 1 a 2 b 3 c
      ZMPOP 1 {z}z MIN
      ZMPOP 1 {z}none MIN
      ZMPOP 1 {z}z MAX COUNT 0
      ZMPOP 1 {z}z WHAT
      ZMPOP 0 {z}z MIN
      ZMPOP 1 {z}z MIN COUNT 10
      ZADD {z}z 1 a 2 b 3 c
      BZPOPMIN {z}none {z}z 0
      BZPOPMIN {z}none 0.01
      BZMPOP 0 2 {z}none {z}z MAX COUNT 2
      BZMPOP 0.01 1 {z}none MAX
      ZADD {z}z 1 a
      ZADD {z}y 1 b 2 a
      SADD {z}s a c
      ZRANDMEMBER {z}z
      ZRANDMEMBER {z}z 5
      ZRANDMEMBER {z}z 5 WITHSCORES
      ZRANDMEMBER {z}z -2 WITHSCORES
      ZRANDMEMBER {z}z 0
      ZRANDMEMBER {z}none 5
      ZRANDMEMBER {z}none
      ZRANDMEMBER {z}z abc
      ZRANDMEMBER {z}z 1 WHAT
      ZRANDMEMBER {z}z -9223372036854775807 WITHSCORES
      ZRANDMEMBER {z}z -9223372036854775808 WITHSCORES
      ZSCAN {z}z 0
      ZUNION 3 {z}z {z}y {z}s WITHSCORES
      ZUNION 2 {z}z {z}y
      ZUNION 2 {z}z {z}none WEIGHTS 1 x
      ZUNION 2 {z}z {z}none WEIGHTS 1
      ZUNION 2 {z}z {z}none AGGREGATE foo
      ZUNION 2 {z}z {z}none AGGREGATE
      ZUNION 2 {z}z {z}none LIMIT 1
      ZINTER 2 {z}z {z}y WITHSCORES AGGREGATE MAX
      ZINTER 0 {z}z
      ZINTER a {z}z
      ZINTERSTORE {z}d 2 {z}z {z}y WITHSCORES
      ZINTERSTORE {z}d 2 {z}z {z}none
      EXISTS {z}d
      ZDIFF 2 {z}y {z}z WITHSCORES
      ZDIFF 2 {z}y {z}z WEIGHTS 1 2
      ZINTERCARD 2 {z}z {z}y LIMIT -1
      ZINTERCARD 2 {z}z {z}y LIMIT 1
      ZINTERCARD 2 {z}z {z}y WEIGHTS 1 2
      ZINTERCARD 0 {z}z
      ZUNION 1 {z}none
      ZREMRANGEBYRANK {z}y 0 0
      ZREMRANGEBYRANK {z}y a 0
      ZREMRANGEBYSCORE {z}y a 0
      ZREMRANGEBYLEX {z}y a 0
      ZADD {z}y 0.1 a -0 z 1e20 big 1e17 x 123456789012345678 w 1.5e300 h inf i
      ZRANGE {z}y 0 -1 WITHSCORES
      ZSCAN {z}y 0
      ZINCRBY {z}y 0.2 a
      ZRANGEBYLEX {z}z [a
      OBJECT ENCODING {z}z
      ZADD {z}y ch 5 a 7 new
      ZADD {z}y ch incr 5 a
      ZADD {z}y GT 1 a
      ZADD {z}y GT CH INCR 1 a
      ZADD {z}y LT INCR 1 a
      ZADD {z}1 1 a 2 b 3 c 4 d 5 e
      ZREVRANK {z}1 a
      ZREVRANGE {z}1 0 1 WITHSCORES
      ZREVRANGE {z}1 -2 -1
      ZRANGE {z}1 (1 4 BYSCORE
      ZRANGE {z}1 4 (1 BYSCORE REV
      ZRANGE {z}1 4 (1 BYSCORE REV LIMIT 1 1
      ZREVRANGEBYSCORE {z}1 +inf (2 WITHSCORES LIMIT 1 5
      ZRANGEBYSCORE {z}1 5 1
      ZRANGESTORE {z}2 {z}1 2 4 BYSCORE REV
      ZRANGESTORE {z}2 {z}1 4 2 BYSCORE REV LIMIT 0 2
      ZRANGE {z}2 0 -1 WITHSCORES
      ZRANGESTORE {z}1 {z}1 1 -1
      ZRANGE {z}1 0 -1
      ZADD {z}lex 0 a 0 b 0 c 0 d 0 dd 0 e
      ZRANGEBYLEX {z}lex [b (dd
      ZRANGEBYLEX {z}lex (b [dd LIMIT 1 1
      ZREVRANGEBYLEX {z}lex + [c
      ZRANGE {z}lex + - BYLEX REV LIMIT 0 2
      ZLEXCOUNT {z}lex (a (e
      ZREMRANGEBYLEX {z}lex [b [c
      ZRANGE {z}lex 0 -1
      ZREMRANGEBYRANK {z}lex -1 -1
      ZREMRANGEBYSCORE {z}lex (0 5
      ZREMRANGEBYSCORE {z}lex 0 0
      EXISTS {z}lex
      ZUNIONSTORE {z}3 2 {z}1 {z}2 WEIGHTS 2 0.5 AGGREGATE SUM
      ZRANGE {z}3 0 -1 WITHSCORES
      ZINTERSTORE {z}3 2 {z}3 {z}2 AGGREGATE MIN
      ZRANGE {z}3 0 -1 WITHSCORES
      ZDIFFSTORE {z}3 2 {z}1 {z}2
      ZRANGE {z}3 0 -1 WITHSCORES
      ZADD {z}inf inf a -inf b
      ZUNION 2 {z}inf {z}inf WEIGHTS 1 -1 WITHSCORES
      ZUNION 1 {z}inf WEIGHTS 0 WITHSCORES
      TYPE {z}1
      GET {z}1
      SADD {z}1 x
      ZADD q 1 x
      ZUNION 2 {z}1 {z}str
      SET {z}str x
      ZUNION 2 {z}1 {z}str
      ZADD {z}str 1 x
      ZRANGESTORE {z}str {z}1 0 0
      TYPE {z}str
      COPY {z}1 {z}6
      RENAME {z}1 {z}7
      ZRANGE {z}6 0 -1 WITHSCORES
      SCAN 0 TYPE zset COUNT 1000
      EXPIREAT {z}7 4102444800
      ZINCRBY {z}7 1 b
      EXPIRETIME {z}7
      COMMAND GETKEYS ZUNIONSTORE d 2 a b
      COMMAND GETKEYS ZUNION 9 a b
      COMMAND GETKEYS BZMPOP 0 2 a b MIN
      MULTI
      BZPOPMIN {z}none 0
      EXEC
      # places
      GEOADD {geo}s 13.361389 38.115556 Palermo 15.087269 37.502669 Catania
      GEOADD {geo}s 200 1 x
      GEOADD {geo}s 200 -0 x
      GEOADD {geo}s 1 2
      GEOADD {geo}s NX XX 1 2 x
      GEOADD {geo}s abc 2 x
      GEOADD {geo}s INCR 1 2 x
      GEODIST {geo}s Palermo Catania
      GEODIST {geo}s Palermo Catania km
      GEODIST {geo}s Palermo Catania xx
      GEODIST {geo}s Palermo none
      GEODIST {geo}none Palermo none
      GEODIST {geo}s Palermo Catania km x
      GEOHASH {geo}s Palermo none
      GEOHASH {geo}none a b
      GEOPOS {geo}s Palermo none
      GEOPOS {geo}none a
      GEORADIUS {geo}s 15 37 200 km WITHDIST WITHCOORD WITHHASH
      GEORADIUS {geo}s 15 37 200 km
      GEORADIUS {geo}s 15 37 -1 km
      GEORADIUS {geo}s 15 37 a km
      GEORADIUS {geo}s 15 37 200 km COUNT 0
      GEORADIUS {geo}s 15 37 200 km ANY
      GEORADIUS {geo}s 15 37 200 km COUNT 1 WITHDIST
      GEORADIUS {geo}s 15 37 200 km STORE {geo}d WITHDIST
      GEORADIUS {geo}s 15 37 200 km STOREDIST {geo}d
      ZRANGE {geo}d 0 -1 WITHSCORES
      GEORADIUS {geo}none 15 37 200 km STORE {geo}d
      GEORADIUSBYMEMBER {geo}s Palermo 200 km
      GEORADIUSBYMEMBER {geo}s none 200 km
      GEORADIUSBYMEMBER {geo}none none 200 km
      GEORADIUSBYMEMBER_RO {geo}s Palermo 200 km STORE {geo}d
      GEOSEARCH {geo}s FROMLONLAT 15 37 BYBOX 400 400 km ASC WITHDIST
      GEOSEARCH {geo}s FROMLONLAT 15 37
      GEOSEARCH {geo}s BYRADIUS 1 m
      GEOSEARCH {geo}s FROMMEMBER x BYRADIUS 1 m
      GEOSEARCH {geo}none FROMMEMBER x BYRADIUS 1 m
      GEOSEARCH {geo}s FROMLONLAT 15 37 BYBOX -1 400 km
      GEOSEARCH {geo}s FROMLONLAT 15 37 BYBOX 1 a km
      GEOSEARCH {geo}s FROMLONLAT 15 37 BYBOX a 1 km
      GEOSEARCHSTORE {geo}d {geo}s FROMLONLAT 15 37 BYBOX 400 400 km STOREDIST
      GEOSEARCHSTORE {geo}d {geo}s FROMLONLAT 15 37 BYBOX 400 400 km WITHDIST
      GEOSEARCHSTORE {geo}d {geo}s FROMLONLAT 15 37
      GEOSEARCH {geo}s FROMLONLAT 15 37 BYRADIUS 1 m STOREDIST
      COMMAND GETKEYS GEORADIUS s 15 37 200 km STORE d
      # bits
      SETBIT {b}1 7 1
      SETBIT {b}1 7 0
      SETBIT {b}1 7 2
      SETBIT {b}1 4294967296 1
      SETBIT {b}1 -1 1
      GET {b}1
      GETBIT {b}1 100
      SET {b}1 foobar
      BITCOUNT {b}1
      BITCOUNT {b}1 1
      BITCOUNT {b}1 1 1
      BITCOUNT {b}1 5 30 BIT
      BITCOUNT {b}1 -2 -1 BYTE
      BITCOUNT {b}1 -1 -2 WHAT
      BITCOUNT {b}none 1 x
      BITPOS {b}1 1
      BITPOS {b}1 0 2 -1
      BITPOS {b}1 1 7 15 BIT
      BITPOS {b}1 2
      BITPOS {b}none 0
      BITPOS {b}none 1
      BITOP NOT {b}2 {b}1
      BITPOS {b}2 0
      BITOP OR {b}2 {b}1 {b}2 {b}none
      BITPOS {b}2 0
      BITPOS {b}2 0 0 -1
      BITOP XOR {b}2 {b}2 {b}2
      GET {b}2
      BITOP AND {b}2 {b}none {b}none2
      EXISTS {b}2
      BITOP NOT {b}2 {b}1 {b}2
      EXPIREAT {b}1 4102444800
      SETBIT {b}1 1 1
      EXPIRETIME {b}1
      BITOP OR {b}1 {b}1
      EXPIRETIME {b}1
      BITFIELD {b}3 SET u8 #2 255 GET u4 16 INCRBY u8 #2 10 GET i16 8
      BITFIELD {b}3 OVERFLOW SAT INCRBY u8 #2 250 OVERFLOW FAIL INCRBY u8 #2 10 SET i8 0 -300
      BITFIELD {b}3 OVERFLOW SAT SET i8 0 -300 SET i8 0 300 INCRBY i64 0 9223372036854775807
      BITFIELD {b}3 GET u64 0
      BITFIELD {b}3 GET u8
      BITFIELD {b}3
      BITFIELD {b}4 OVERFLOW FAIL INCRBY u2 30 9
      GET {b}4
      BITFIELD_RO {b}3 GET u8 0 GET i64 #1
      BITFIELD_RO {b}3 SET u8 0 1
      LPUSH {b}list x
      SETBIT {b}list 1 1
      BITFIELD {b}list GET u8 0
      BITOP OR {b}3 {b}1 {b}list
      BITOP OR {b}list {b}1
      COMMAND GETKEYS BITOP AND d a b
      COMMAND GETKEYSANDFLAGS BITFIELD a GET u8 0
      COMMAND GETKEYSANDFLAGS BITFIELD a GET u8 0 SET u8 0 1
      # HyperLogLogs
      PFADD {p}1
      GET {p}1
      PFADD {p}1
      PFADD {p}1 a b c d e f g
      PFADD {p}1 a b
      GET {p}1
      PFCOUNT {p}1
      PFADD {p}2 e f g h i
      PFCOUNT {p}1 {p}2 {p}none
      PFCOUNT {p}none
      PFMERGE {p}3 {p}1 {p}2
      GET {p}3
      PFMERGE {p}4
      GET {p}4
      PFCOUNT {p}3
      SET {p}text hello
      PFADD {p}text a
      PFCOUNT {p}1 {p}text
      PFMERGE {p}5 {p}text
      EXISTS {p}5
      LPUSH {p}list x
      PFADD {p}list a
      EXPIREAT {p}3 4102444800
      PFADD {p}3 new
      EXPIRETIME {p}3
      COMMAND GETKEYS PFMERGE a b c
      # reads over several groups
      SADD {g1}a 1 2 3 5
      SADD {g2}a 2 3 4
      SADD {g3}a 3 9
      SINTER {g1}a {g2}a {g3}a
      SUNION {g1}a {g2}a {g3}none
      SDIFF {g1}a {g2}a {g3}a
      SDIFF {g3}none {g1}a {g2}a
      SINTERCARD 3 {g1}a {g2}a {g3}a LIMIT 5
      SINTERCARD 3 {g1}a {g2}a {g3}a LIMIT -1
      ZADD {g1}z 1 a 2 b
      ZADD {g4}z 5 b 1 c
      ZUNION 3 {g1}z {g4}z {g2}a WITHSCORES
      ZINTER 2 {g1}z {g4}z WITHSCORES WEIGHTS 2 0.5
      ZDIFF 2 {g1}z {g4}z WITHSCORES
      ZINTERCARD 2 {g1}z {g4}z
      MSET {g1}s ohmytext {g2}s mynewtext
      LCS {g1}s {g2}s IDX
      LCS {g1}s {g5}none
      PFADD {g1}p a b c
      PFADD {g2}p c d
      PFCOUNT {g1}p {g2}p {g3}none
      SUNION {g1}a {g2}s {g3}a
      ZUNION 2 {g1}z {g2}s
      PFCOUNT {g1}p {g2}s
      # writes over several groups
      LMPOP 2 {g1}none {g2}none
      LMPOP 2 {g1}none {g2}none {g3}none LEFT
      LMPOP 2 {g1}none {g2}none LEFT COUNT -6
      ZMPOP 2 {g1}none {g2}none MAX
      ZMPOP 2 {g1}none {g4}z MAX COUNT
      ZMPOP 2 {g1}none {g4}z MAX COUNT 5
      COPY {g1}a {g2}copy DB 1
      COPY {g1}a {g2}copy DB 1
      COPY {g1}z {g2}copy DB 1 REPLACE
      COPY {g1}z {g2}copy DB 16
      EXISTS {g2}copy
      SELECT 1
      ZRANGE {g2}copy 0 -1
      COPY {g2}copy {g1}a DB 0 REPLACE
      DEL {g2}copy
      SELECT 0
      TYPE {g1}a
      SET {g3}moved x
      MULTI
      RENAME {g1}a {g2}renamed
      MOVE {g3}moved 1
      COPY {g2}renamed {g3}moved
      MOVE {g3}moved 1
      MOVE {g3}moved 16
      EXEC
      LMPOP 1 {g3}none LEFT COUNT 0 5
      ZRANGE {g4}z 0 -1 REV LIMIT 1 -1
      ZADD {g5}z 0 a -0 b 1 c
      ZUNION 1 {g5}z WEIGHTS -1
      ZUNION 2 {g5}z {g4}none WEIGHTS -1 1 AGGREGATE MIN
      # connection and server
      PING
      PING hello
      PING a b
      ECHO hello
      ECHO
      SELECT 0
      SELECT abc
      SELECT 16
      SELECT -1
      SELECT +1
      SELECT 01
      SELECT -0
      SELECT 4294967296
      EXEC now
      SET {db}k zero
      SELECT 3
      GET {db}k
      SET {db}k three
      RPUSH {db}l a b c
      KEYS *
      DBSIZE
      MOVE {db}k 0
      MOVE {db}k 4
      MOVE {db}k 4
      MOVE {db}k 3
      MOVE {db}k 16
      MOVE {db}k x
      COPY {db}l {db}l DB 4
      COPY {db}l {db}l DB 4
      COPY {db}l {db}l DB 4 REPLACE
      COPY {db}l {db}l DB 3
      COPY {db}l {db}m DB 16
      LMPOP 2 {db}none {db}l LEFT
      BLPOP {db}none {db}l 0
      MULTI
      SET {db}in three
      SELECT 4
      GET {db}in
      SET {db}in four
      LRANGE {db}l 0 -1
      EXEC
      GET {db}in
      GET {db}k
      DBSIZE
      FLUSHDB
      DBSIZE
      RANDOMKEY
      SELECT 3
      DBSIZE
      GET {db}in
      FLUSHDB
      SELECT 0
      GET {db}k
      CONFIG GET databases
      OBJECT ENCODING n
      OBJECT ENCODING s
      OBJECT ENCODING none
      OBJECT REFCOUNT s
      OBJECT REFCOUNT none
      OBJECT FREQ s
      OBJECT IDLETIME none
      OBJECT NOSUCH s
      OBJECT
      MEMORY USAGE s
      MEMORY USAGE s SAMPLES 0
      MEMORY USAGE none
      MEMORY USAGE none SAMPLES 1
      MEMORY USAGE s SAMPLES
      MEMORY USAGE s SAMPLES -1
      MEMORY USAGE s SAMPLES abc
      MEMORY USAGE s WHAT 1
      MEMORY PURGE
      MEMORY WHAT
      CLIENT GETNAME
      CLIENT SETNAME me
      CLIENT GETNAME
      CLIENT NOSUCH
      CLIENT SETNAME
      CLIENT NO-EVICT on
      CLIENT NO-EVICT maybe
      CLIENT REPLY ON
      CLIENT REPLY WHAT
      HELLO 4
      HELLO abc
      HELLO 3 SETNAME
      COMMAND GETKEYS GET a
      COMMAND GETKEYS MSET a 1 b 2
      COMMAND GETKEYS PING
      COMMAND GETKEYS NOSUCH a
      COMMAND GETKEYS
      COMMAND NOSUCH
      COMMAND COUNT x
      CONFIG
      CONFIG NOSUCH
      CONFIG GET
      CONFIG GET nosuch
      DEBUG SLEEP 0
      SCAN abc
      SCAN 0 COUNT 0
      SCAN 0 COUNT abc
      SCAN 0 WHAT
      TIME x
      RANDOMKEY x
      FLUSHALL WHAT
      FLUSHDB ASYNC
      DBSIZE
      KEYS *
      RANDOMKEY
      SCAN 0
      NOSUCH a b c
      # with a timeout
      RPUSH {w}1 a b c d e f g
      BLPOP {w}none {w}1 0
      BRPOP {w}1 0
      BLPOP {w}none 0.01
      BLPOP {w}none {w}none2 0.01
      BLMOVE {w}1 {w}2 LEFT RIGHT 0
      BLMOVE {w}none {w}2 LEFT RIGHT 0.01
      BLMOVE {w}1 {w}2 LEFT WHAT 0
      BRPOPLPUSH {w}1 {w}2 0
      BRPOPLPUSH {w}none {w}2 0.01
      BLMPOP 0 2 {w}none {w}1 LEFT COUNT 2
      BLMPOP 0.01 1 {w}none LEFT
      BLMPOP 0 0 {w}1 LEFT
      BLMPOP 0 1 {w}1 WHAT
      BLPOP {w}1 abc
      BLPOP {w}1 -1
      BLPOP {w}1 1e18
      BLPOP {w}1
      SET {w}string x
      BLPOP {w}none {w}string 0
      BLMOVE {w}1 {w}string LEFT LEFT 0
      LRANGE {w}2 0 -1
      MULTI
      BLPOP {w}none 0
      BLMOVE {w}none {w}1 LEFT LEFT 0
      BLMPOP 0 1 {w}none LEFT
      BLPOP {w}1 0
      EXEC
      CLIENT UNBLOCK 0
      CLIENT UNBLOCK abc
      CLIENT UNBLOCK 1 WHAT
      COMMAND GETKEYS BLPOP a b 0
      COMMAND GETKEYS BLMPOP 0 2 a b LEFT
      # streams
      XADD {x}s 1-1 a 1 b 2
      XADD {x}s 1-* a 3 b 4
      XADD {x}s 2 c -5
      XADD {x}s 2-0 c 5
      XADD {x}s 0-0 c 5
      XADD {x}s 3-1 c
      XADD {x}s LIMIT 5 3-1 c 5
      XADD {x}s MAXLEN 5 LIMIT 5 3-1 c 5
      XADD {x}s MAXLEN 5 MINID 5 3-1 c 5
      XADD {x}s MAXLEN -5 3-1 c 5
      XADD {x}none NOMKSTREAM 3-1 c 5
      XADD {x}s 18446744073709551615-18446744073709551616 c 5
      XLEN {x}s
      TYPE {x}s
      OBJECT ENCODING {x}s
      XRANGE {x}s - +
      XRANGE {x}s (1-1 (2 COUNT 5
      XRANGE {x}s (+ -
      XRANGE {x}s - + COUNT 0
      XRANGE {x}none - + COUNT 0
      XRANGE {x}s - (0
      XREVRANGE {x}s + 1 COUNT 2
      XREAD COUNT 1 STREAMS {x}s {x}none 0 0
      XREAD STREAMS {x}s $
      XREAD STREAMS {x}s >
      XREAD BLOCK x STREAMS {x}s 0
      XREAD BLOCK -1 STREAMS {x}s 0
      XREAD BLOCK 1 STREAMS {x}s $
      XREAD GROUP g c STREAMS {x}s 0
      XREAD NOACK STREAMS {x}s 0
      XGROUP CREATE {x}none g $
      XGROUP CREATE {x}s g 0
      XGROUP CREATE {x}s g 0
      XGROUP CREATE {x}s h 1-1 ENTRIESREAD -2
      XGROUP CREATE {x}s h 1-1 ENTRIESREAD 1
      XGROUP create {x}s h 1-1 WHAT
      XINFO GROUPS {x}s
      XINFO STREAM {x}s
      XREADGROUP GROUP g c COUNT 1 STREAMS {x}s >
      XREADGROUP GROUP g d BLOCK 0 STREAMS {x}s >
      XREADGROUP GROUP g d BLOCK 1 STREAMS {x}s >
      XREADGROUP GROUP g d NOACK STREAMS {x}s 0
      XREADGROUP GROUP g d STREAMS {x}s $
      XREADGROUP GROUP none d STREAMS {x}s $
      XREADGROUP NOACK COUNT 5 STREAMS {x}s {x}s 0 0
      XPENDING {x}s g
      XPENDING {x}s h
      XPENDING {x}s none
      XPENDING {x}s g IDLE 1000000 - + 10
      XPENDING {x}s g - + 10 none
      XPENDING {x}s g - +
      XPENDING {x}s g IDLE x
      XPENDING {x}s g - + 10 a b c d
      XCLAIM {x}s g d 0 1-1 JUSTID
      XCLAIM {x}s g d 0 1-1 9-9 RETRYCOUNT 5 FORCE
      XCLAIM {x}s g d 0 1-1 WHAT
      XCLAIM {x}s g d x 1-1
      XDEL {x}s 1-1 1-1 7
      XREADGROUP GROUP g d STREAMS {x}s 0
      XAUTOCLAIM {x}s g c 0 - COUNT 1
      XAUTOCLAIM {x}s g c 0 - COUNT 0
      XAUTOCLAIM {x}s g c 0 1-2 JUSTID
      XACK {x}s g 1-2 1-2 9
      XACK {x}s g x
      XACK {x}s none x
      XGROUP SETID {x}s g 0
      XGROUP SETID {x}s none 0
      XGROUP DELCONSUMER {x}s g d
      XGROUP CREATECONSUMER {x}s g d
      XGROUP CREATECONSUMER {x}s g d
      XGROUP DESTROY {x}s g
      XGROUP DESTROY {x}s g
      XTRIM {x}s MAXLEN 1
      XTRIM {x}s MAXLEN
      XTRIM {x}s MINID ~ 0
      XTRIM {x}s LIMIT 5
      XSETID {x}s 1-2
      XSETID {x}s 9-9 ENTRIESADDED 0 MAXDELETEDID 2-2
      XSETID {x}s 9-9 ENTRIESADDED 50 MAXDELETEDID 2-2
      XSETID {x}none 9-9
      XINFO STREAM {x}s
      XINFO STREAM {x}none
      XINFO STREAM {x}s WHAT
      SET {x}str x
      XADD {x}str 1-1 a b
      XLEN {x}str
      XREAD STREAMS {x}str 0
      XINFO STREAM {x}str
      GET {x}s
      APPEND {x}s x
      LPUSH {x}s x
      COPY {x}s {x}t
      XRANGE {x}t - +
      COMMAND GETKEYS XREAD COUNT 2 STREAMS a b 0 0
      COMMAND GETKEYS XREADGROUP GROUP g c STREAMS a b > >
      # transactions
      MULTI
      SET {m}a 1
      INCR {m}a
      LPUSH {m}a x
      PING
      ECHO hello
      GET {m}a
      MULTI
      WATCH {m}a
      EXEC
      EXEC
      DISCARD
      MULTI
      SET {m}a 5
      DISCARD
      GET {m}a
      MULTI
      SET {m}a
      SET {m}a 5
      EXEC
      MULTI
      NOSUCH x
      EXEC
      MULTI
      OBJECT NOSUCH
      EXEC
      MULTI
      EXEC foo
      EXEC
      MULTI
      EXEC
      WATCH
      WATCH {m}a {m}b {m}a
      SET {m}b 1
      MULTI
      GET {m}b
      EXEC
      WATCH {m}a
      SET {m}a 3
      UNWATCH
      MULTI
      UNWATCH
      GET {m}a
      CLIENT GETNAME
      EXEC
      MULTI
      SET {m}a 4
      RESET
      EXEC
      # members that rise with their scores
      ZADD rising 1 a 2 b 3 c 4 d
      ZRANGE rising [b [c BYLEX
      ZLEXCOUNT rising (a +
      # a member that is there already changes nothing
      SADD {m}from a b
      SADD {m}to a
      WATCH {m}to
      SMOVE {m}from {m}to a
      MULTI
      SCARD {m}to
      EXEC
      """;
}
