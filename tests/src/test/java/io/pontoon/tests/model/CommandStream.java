package io.pontoon.tests.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * Commands drawn from a seed: mostly well-formed, on few keys so that they meet, with odd numbers,
 * odd options, wrong case and wrong counts of arguments mixed in. Only commands whose answers
 * depend on nothing but the commands before them: no clock, no chance, no order of keys.
 */
final class CommandStream {
  private static final String[] NUMBERS = {
    "0",
    "1",
    "-1",
    "7",
    "10",
    "42",
    "-3",
    "100",
    "9223372036854775807",
    "-9223372036854775808",
    "9223372036854775808",
    "1.5",
    "-0.25",
    "3.0e3",
    "abc",
    "",
    " 1",
    "1 ",
    "+1",
    "01",
    "-0",
    "inf",
    "nan",
    "0x10",
    "1e400",
    "4294967296",
    "9223372036854775806",
    "-9223372036854775809",
    "99999999999999999999",
    "00",
    "0.1",
    "0.2",
    "1e10",
    "1e-10",
    "1e17",
    "1e18",
    "123456789.123456789",
    "0.00000000000000001",
    "0.000000000000000001",
    "-1e-30",
    "1e300",
    "1e4931",
    "1.1897e4932",
    "1e5000",
    "1e-4950",
    "1e-5000",
    "0x1p3",
    "0xA.8p-2",
    "0x.8",
    "-Infinity",
    ".",
    "1.",
    ".5",
    "1e",
    "1e+",
    "+5",
    "1e5x",
    "18446744073709551615.5",
    "3.14159265358979323846264338327950288",
    "5e-324",
    "5e-1"
  };
  private static final String[] VALUES = {
    "",
    "a",
    "hello",
    "hello world",
    "0",
    "5",
    "-7",
    "10.5",
    "3.14159265358979",
    "9223372036854775806",
    "\u0000\u0001\u00ff\r\n",
    "x".repeat(100),
    "abcdefghij",
    "1e5",
    "ABCdef",
    "ohmytext",
    "mynewtext",
    "0123456789".repeat(4) + "0123",
    "0123456789".repeat(4) + "01234"
  };

  /** What DUMP has answered: a string, a list, a hash; then a wrong checksum, and nothing. */
  private static final String[] PAYLOADS = {
    payload("00c07b0a0048e253e1007a67b9"),
    payload("120102c319405911590000000400816102dffb02c12c02e04678e03c000148ff0a00d23de4b38c8f10d8"),
    payload("10141400000004008166020101816702f290eefe04ff0a0022d473f5cfbc54fc"),
    payload("00c07b0a0048e253e1007a67b8"),
    ""
  };

  /** So few that they are found again. */
  private static final String[] ELEMENTS = {"", "a", "5", "x".repeat(100), "x".repeat(500)};

  private static final String[] PATTERNS = {
    "*",
    "**",
    "k1",
    "?",
    "k?",
    "k??*",
    "k[0-3]",
    "k[^1]",
    "[j-l]*",
    "[l-j]*",
    "[^",
    "[",
    "[k",
    "\\k1",
    "\\",
    "*1*1",
    "k*\u00ff",
    "n*",
    "",
    "?*?*?*?*?*?*?*x"
  };

  /** Milliseconds and seconds so far ahead that no test lives to see them. */
  private static final String[] FUTURES = {"4102444800000", "4102444801234", "99999999999999"};

  private static final String[] FUTURE_SECONDS = {"4102444800", "4102444801", "99999999999"};

  private static final int IN_A_ROW = 60;

  private final Random random;
  private final BitmapCommands bitmaps;

  /**
   * Before the keys that commands with several take: a hash tag, so that they are in one group, or
   * nothing. Of each kind come many in a row, so that they find what those before have left.
   */
  private String tag = "";

  private int drawn;

  /** How many ids {@link #nextId} has given. */
  private int entries;

  CommandStream(long seed) {
    this.random = new Random(seed);
    this.bitmaps = new BitmapCommands(random);
  }

  private static String payload(String hexadecimal) {
    return new String(HexFormat.of().parseHex(hexadecimal), StandardCharsets.ISO_8859_1);
  }

  private String one(String... of) {
    return of[random.nextInt(of.length)];
  }

  private String key() {
    int number = random.nextInt(14);
    return random.nextInt(30) == 0
        ? "h0"
        : number < 12 ? "k" + number : number == 12 ? "" : "k\u0000\r\n\u00ff";
  }

  /** One of so few keys that commands with several find something. */
  String few() {
    return tag + "n" + random.nextInt(4);
  }

  private String value() {
    return random.nextInt(3) == 0 ? number() : one(VALUES);
  }

  private String number() {
    return random.nextInt(4) == 0 ? one(NUMBERS) : Integer.toString(random.nextInt(41) - 20);
  }

  List<String> next() {
    if (drawn++ % IN_A_ROW == 0) {
      tag = random.nextInt(4) == 0 ? "" : "{near}";
    }
    List<String> command = new ArrayList<>(draw());
    int mutation = random.nextInt(60);
    boolean picks = List.of("SPOP", "ZRANDMEMBER").contains(command.getFirst());
    if (mutation == 0 && command.size() > 1 && !picks) {
      command.removeLast();
    } else if (mutation == 1) {
      command.add(
          command.getFirst().matches("[SZ](INTER|UNION|DIFF).*|BITOP|PF.*") ? few() : value());
    } else if (mutation == 2) {
      command.set(0, mixedCase(command.getFirst()));
    } else if (mutation == 3) {
      command = new ArrayList<>(List.of(command.getFirst()));
    }
    return command;
  }

  private String mixedCase(String word) {
    StringBuilder mixed = new StringBuilder();
    for (char c : word.toCharArray()) {
      mixed.append(random.nextBoolean() ? Character.toLowerCase(c) : Character.toUpperCase(c));
    }
    return mixed.toString();
  }

  private List<String> draw() {
    return switch (random.nextInt(9)) {
      case 0 -> random.nextInt(12) == 0 ? sorted() : hash();
      case 1 -> list();
      case 2 -> set();
      case 3 -> sortedSet();
      case 4 -> bitmaps.next(key(), few(), few());
      case 5 -> stream();
      default -> stringOrKey();
    };
  }

  private List<String> stringOrKey() {
    return switch (random.nextInt(50)) {
      case 0, 1, 2 -> List.of("SET", key(), value());
      case 3, 4 -> setString();
      case 5, 6, 7 -> List.of("GET", key());
      case 8 -> List.of("SETNX", key(), value());
      case 9 -> List.of("GETSET", key(), value());
      case 10 -> List.of("GETDEL", key());
      case 11 -> getex();
      case 12 -> many("MGET", key(), key(), key());
      case 13 -> List.of("MSET", key(), value(), key(), value());
      case 14 -> List.of("MSETNX", few(), value(), few(), value());
      case 15 -> List.of("APPEND", key(), value());
      case 16 -> List.of("STRLEN", key());
      case 17 -> List.of(one("GETRANGE", "SUBSTR"), key(), number(), number());
      case 18 -> List.of("SETRANGE", key(), Integer.toString(random.nextInt(30) - 2), value());
      case 19, 20 -> List.of(one("INCR", "DECR"), key());
      case 21, 22 -> List.of(one("INCRBY", "DECRBY"), key(), number());
      case 23, 24 -> List.of("INCRBYFLOAT", key(), number());
      case 25 -> lcs();
      case 26 -> many(one("DEL", "UNLINK"), key(), key());
      case 27 -> many(one("EXISTS", "TOUCH"), key(), key(), key());
      case 28 -> List.of("TYPE", key());
      case 29 ->
          List.of(
              one("EXPIRE", "PEXPIRE"),
              key(),
              one("-1", "0", "abc", "99999999999999999999", "-9223372036854775808", ""));
      case 30, 31 -> expireAt();
      case 32 -> List.of(one("EXPIRETIME", "PEXPIRETIME"), key());
      case 33 -> List.of("PERSIST", key());
      case 34 -> List.of(one("RENAME", "RENAMENX"), few(), few());
      case 35 -> copy();
      case 36 -> List.of("SETEX", key(), one("0", "-1", "abc", "9223372036854775807"), value());
      case 37 -> List.of("PSETEX", key(), one("0", "-1", "abc", "9223372036854775807"), value());
      case 38 ->
          random.nextBoolean()
              ? List.of("OBJECT", one("ENCODING", "REFCOUNT"), key())
              : List.of("OBJECT", one("IDLETIME", "FREQ", "WHAT"), "none");
      case 39 -> List.of("ECHO", value());
      case 40 -> random.nextBoolean() ? List.of("PING") : List.of("PING", value());
      case 41 -> List.of("SELECT", one("0", "0", "0", "1", "1", "15", "abc", "-1", "16"));
      case 42 -> List.of("DBSIZE");
      case 43 -> List.of(one("NOSUCH", "get2", "SE\u0000T", "x".repeat(200)), value(), value());
      case 44 -> List.of("KEYS", one(PATTERNS));
      case 45 ->
          random.nextBoolean()
              ? List.of("SWAPDB", one("0", "0", "1", "16", "abc"), one("1", "15", "-1", ""))
              : List.of(one("FLUSHALL", "FLUSHDB"), one("ASYNC", "SYNC", "WHAT", "0", "1", "2"));
      case 46 -> List.of("MOVE", key(), one("0", "1", "15", "16", "abc"));
      case 47 -> List.of("DUMP", key());
      case 48 -> restore();
      default ->
          random.nextBoolean()
              ? List.of("GET", few())
              : List.of("OBJECT", "ENCODING", one(hashKey(), listKey(), tag + "names"));
    };
  }

  private List<String> restore() {
    String ttl = one("0", "0", "0", "-1", "abc");
    String option = one("REPLACE", "REPLACE", "ABSTTL", "IDLETIME", "WHAT");
    return List.of("RESTORE", key(), ttl, one(PAYLOADS), option);
  }

  /** On the keys of the strings and hashes too. */
  private List<String> list() {
    String end = one("LEFT", "RIGHT");
    return switch (random.nextInt(18)) {
      case 0, 1, 2, 3 -> List.of(one("LPUSH", "RPUSH"), listKey(), value(), one(ELEMENTS));
      case 4 -> List.of(one("LPUSHX", "RPUSHX"), listKey(), one(ELEMENTS));
      case 5 -> List.of(one("LPOP", "RPOP"), listKey());
      case 6 -> List.of(one("LPOP", "RPOP"), listKey(), number());
      case 7 -> List.of("LLEN", listKey());
      case 8 -> List.of("LINDEX", listKey(), number());
      case 9 -> List.of("LSET", listKey(), number(), one(ELEMENTS));
      case 10, 11 -> List.of("LRANGE", listKey(), number(), number());
      case 12 -> List.of("LTRIM", listKey(), number(), number());
      case 13 -> List.of("LREM", listKey(), number(), one(ELEMENTS));
      case 14 -> List.of("LINSERT", listKey(), one("BEFORE", "AFTER"), one(ELEMENTS), value());
      case 15 -> List.of("LPOS", listKey(), one(ELEMENTS), one("RANK", "COUNT"), number());
      case 16 -> List.of("LMOVE", few(), few(), end, one("LEFT", "RIGHT"));
      default -> List.of("LMPOP", "2", few(), few(), end);
    };
  }

  /** On the keys of the strings too; mostly whole numbers, whose order Redis keeps. */
  private List<String> set() {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> List.of("SADD", setKey(), member(), member(), member());
      case 4, 5 -> List.of("SREM", setKey(), member(), member());
      case 6, 7 -> List.of("SMEMBERS", setKey());
      case 8 -> List.of("SISMEMBER", setKey(), member());
      case 9 -> List.of("SMISMEMBER", setKey(), member(), member());
      case 10 -> List.of("SCARD", setKey());
      case 11 -> List.of("SMOVE", setKey(), setKey(), member());
      case 12 -> List.of("SPOP", setKey(), one("0", "1000", "-1", "abc"));
      case 13 -> List.of("SRANDMEMBER", setKey(), one("0", "1000", "abc", "1.5"));
      case 14 -> List.of("SSCAN", setKey(), "0", one("MATCH", "COUNT", "WHAT"), one("*", "?", "9"));
      case 15, 16 -> List.of(one("SINTER", "SUNION", "SDIFF"), setKey(), setKey(), setKey());
      case 17, 18 ->
          List.of(one("SINTERSTORE", "SUNIONSTORE", "SDIFFSTORE"), setKey(), setKey(), setKey());
      default ->
          List.of("SINTERCARD", one("2", "2", "1", "0", "9"), setKey(), setKey(), "LIMIT", "3");
    };
  }

  /** By bytes alone: in Redis an earlier number out of range fails what is sorted by number. */
  private List<String> sorted() {
    List<String> command = new ArrayList<>(List.of("SORT", one(setKey(), sortedKey(), few())));
    command.add("ALPHA");
    for (int i = random.nextInt(4); i > 0; i--) {
      command.addAll(
          switch (random.nextInt(5)) {
            case 0 -> List.of("LIMIT", number(), number());
            case 1 -> List.of("DESC");
            case 2 -> List.of("GET", one("#", tag + "n*", "none"));
            case 3 -> List.of("GET", one("h*->f1", tag + "n*->f1"));
            default -> List.of("STORE", few());
          });
    }
    return command;
  }

  private String setKey() {
    return random.nextInt(20) == 0 ? few() : tag + "s" + random.nextInt(4);
  }

  private String member() {
    return random.nextInt(200) == 0 ? value() : Integer.toString(random.nextInt(20));
  }

  /** On the keys of the strings and sets too. */
  private List<String> sortedSet() {
    String direction = random.nextBoolean() ? "ZRANGE" : "ZREVRANGE";
    return switch (random.nextInt(30)) {
      case 0, 1, 2, 3, 4 -> List.of("ZADD", sortedKey(), score(), name(), score(), name());
      case 5, 6 ->
          List.of("ZADD", sortedKey(), one("NX", "XX", "GT", "LT", "CH", "INCR"), score(), name());
      case 7 -> List.of("ZADD", sortedKey(), one("XX", "GT", "NX"), one("CH", "LT"), "1", name());
      case 8 -> List.of("ZINCRBY", sortedKey(), score(), name());
      case 9 -> List.of("ZREM", sortedKey(), name(), name());
      case 10 -> List.of(one("ZSCORE", "ZRANK", "ZREVRANK"), sortedKey(), name());
      case 11 -> List.of("ZMSCORE", sortedKey(), name(), name());
      case 12 -> List.of("ZCARD", sortedKey());
      case 13 -> List.of("ZCOUNT", sortedKey(), scoreBound(), scoreBound());
      case 14, 15, 16 -> List.of(direction, sortedKey(), number(), number(), "WITHSCORES");
      case 17, 18 -> List.of(direction + "BYSCORE", sortedKey(), scoreBound(), scoreBound());
      case 19 ->
          List.of("ZRANGE", sortedKey(), "-inf", "+inf", "BYSCORE", "LIMIT", number(), number());
      case 20 -> List.of("ZREMRANGEBYRANK", sortedKey(), number(), number());
      case 21 -> List.of("ZREMRANGEBYSCORE", sortedKey(), scoreBound(), scoreBound());
      case 22 -> List.of(one("ZPOPMIN", "ZPOPMAX"), sortedKey(), number());
      case 23 -> List.of("ZMPOP", "2", sortedKey(), sortedKey(), one("MIN", "MAX"));
      case 24 -> List.of("ZRANGESTORE", sortedKey(), sortedKey(), number(), number());
      case 25 -> List.of("ZSCAN", sortedKey(), "0", one("MATCH", "COUNT", "WHAT"), one("*", "9"));
      case 26, 27 -> combinedSets(one("ZUNION", "ZINTER", "ZDIFF"));
      case 28 -> sortedByName();
      default -> combinedSets(one("ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE"));
    };
  }

  private List<String> combinedSets(String name) {
    List<String> command = new ArrayList<>(List.of(name));
    if (name.endsWith("STORE")) {
      command.add(sortedKey());
    }
    String other = name.endsWith("STORE") ? setKey() : setKey();
    command.addAll(List.of(one("2", "2", "2", "9", "0"), sortedKey(), one(sortedKey(), other)));
    switch (random.nextInt(4)) {
      case 0 -> command.addAll(List.of("WEIGHTS", score(), score()));
      case 1 -> command.addAll(List.of("AGGREGATE", one("SUM", "MIN", "MAX", "WHAT")));
      case 2 -> command.add("WITHSCORES");
      default -> command.addAll(List.of());
    }
    return command;
  }

  /** On a key whose members all have the same score: else the order of names means nothing. */
  private List<String> sortedByName() {
    String bound = one("-", "+", "[a", "(c", "[f", "(", "[", "x");
    return switch (random.nextInt(6)) {
      case 0, 1, 2 -> List.of("ZADD", tag + "names", "0", name(), "0", name());
      case 3 -> List.of("ZLEXCOUNT", tag + "names", one("-", "(b", "[c"), bound);
      case 4 -> List.of("ZREMRANGEBYLEX", tag + "names", "(d", bound);
      default ->
          List.of(one("ZRANGEBYLEX", "ZREVRANGEBYLEX"), tag + "names", bound, one("-", "+", "[d"));
    };
  }

  private String sortedKey() {
    return random.nextInt(20) == 0 ? few() : tag + "z" + random.nextInt(4);
  }

  private String name() {
    return random.nextInt(50) == 0 ? value() : one("a", "b", "c", "d", "e", "f", "g", "h");
  }

  private String score() {
    return random.nextInt(20) == 0 ? number() : random.nextInt(9) + one("", "", ".5", "e2");
  }

  private String scoreBound() {
    return one("", "", "(") + one("-inf", "+inf", score(), score(), score());
  }

  /** On the keys of the strings too; ids are given, since the clocks differ. */
  private List<String> stream() {
    String group = "g" + random.nextInt(2);
    String consumer = one("a", "b", "c");
    return switch (random.nextInt(32)) {
      case 0, 1, 2, 3, 4, 5, 6 ->
          List.of("XADD", streamKey(), nextId(), "f", value(), one("g", "g", "h"), value());
      case 7 -> List.of("XADD", streamKey(), "MAXLEN", number(), nextId(), "f", value());
      case 8 -> List.of("XADD", streamKey(), one("NOMKSTREAM", "WHAT"), entryId(), "f", value());
      case 9 -> List.of("XLEN", streamKey());
      case 10, 11 -> List.of("XRANGE", streamKey(), idBound(), idBound(), "COUNT", number());
      case 12, 13 -> List.of("XREVRANGE", streamKey(), idBound(), idBound());
      case 14, 15 -> List.of("XDEL", streamKey(), entryId(), entryId());
      case 16 -> List.of("XTRIM", streamKey(), one("MAXLEN", "MINID"), one("=", "="), "20");
      case 17 -> List.of("XREAD", "COUNT", number(), "STREAMS", streamKey(), entryId());
      case 18 -> List.of("XREAD", "STREAMS", streamKey(), streamKey(), entryId(), entryId());
      case 19 -> List.of("XGROUP", "CREATE", streamKey(), group, one("0", "$", entryId()));
      case 20 -> List.of("XGROUP", "CREATE", streamKey(), group, "0", one("MKSTREAM", "WHAT"));
      case 21 -> List.of("XGROUP", one("SETID", "DESTROY"), streamKey(), group, entryId());
      case 22, 23, 24 ->
          List.of(
              "XREADGROUP", "GROUP", group, consumer, "COUNT", "3", "STREAMS", streamKey(), ">");
      case 25 -> List.of("XREADGROUP", "GROUP", group, consumer, "STREAMS", streamKey(), entryId());
      case 26, 27 -> List.of("XACK", streamKey(), group, entryId(), entryId(), entryId());
      case 28 -> List.of("XPENDING", streamKey(), group);
      case 29 -> List.of("XCLAIM", streamKey(), group, consumer, "0", entryId(), entryId());
      case 30 -> List.of("XAUTOCLAIM", streamKey(), group, consumer, "0", entryId());
      default -> List.of("XGROUP", "DELCONSUMER", streamKey(), group, consumer);
    };
  }

  private String streamKey() {
    return random.nextInt(20) == 0 ? few() : tag + "x" + random.nextInt(3);
  }

  /** Mostly behind all others. */
  private String nextId() {
    return random.nextInt(10) == 0 ? entryId() : ++entries / 3 + "-" + entries % 3;
  }

  private String entryId() {
    int near = Math.max(0, entries - random.nextInt(100));
    return random.nextInt(20) == 0
        ? one("0", "5-*", "-", "x", "1-", "18446744073709551616", "01-+1")
        : near / 3 + "-" + near % 3;
  }

  private String idBound() {
    return one("-", "+", "(", "") + entryId();
  }

  private String listKey() {
    return switch (random.nextInt(8)) {
      case 0 -> key();
      case 1 -> few();
      default -> "l" + random.nextInt(3);
    };
  }

  /** On the keys of the strings too, so that types meet. */
  private List<String> hash() {
    return switch (random.nextInt(17)) {
      case 0, 1, 2 -> List.of(one("HSET", "HMSET"), hashKey(), field(), value());
      case 3 -> List.of("HSET", hashKey(), field(), value(), field(), number());
      case 4 -> List.of("HSETNX", hashKey(), field(), value());
      case 5 -> List.of("HGET", hashKey(), field());
      case 6 -> List.of("HMGET", hashKey(), field(), field());
      case 7 -> List.of(one("HGETALL", "HKEYS", "HVALS"), hashKey());
      case 8 -> List.of("HDEL", hashKey(), field(), field(), field());
      case 9 -> List.of("HLEN", hashKey());
      case 10 -> List.of(one("HEXISTS", "HSTRLEN"), hashKey(), field());
      case 11, 12 -> List.of("HINCRBY", hashKey(), field(), number());
      case 13, 14 -> List.of("HINCRBYFLOAT", hashKey(), field(), number());
      case 15 ->
          List.of("HSCAN", hashKey(), "0", one("MATCH", "COUNT", "WHAT"), one("*", "f?", "500"));
      default -> List.of("HRANDFIELD", hashKey(), one("0", "abc", "1.5"));
    };
  }

  /** Mostly a key of its own, so that hashes live for a while. */
  private String hashKey() {
    return random.nextInt(5) == 0 ? key() : "h" + random.nextInt(4);
  }

  private String field() {
    return random.nextInt(20) == 0 ? value() : "f" + random.nextInt(6);
  }

  private static List<String> many(String... words) {
    return List.of(words);
  }

  private List<String> setString() {
    List<String> command = new ArrayList<>(List.of("SET", key(), value()));
    for (int i = random.nextInt(3); i >= 0; i--) {
      switch (random.nextInt(8)) {
        case 0 -> command.add(one("NX", "nx"));
        case 1 -> command.add("XX");
        case 2 -> command.add("GET");
        case 3 -> command.add("KEEPTTL");
        case 4 -> command.addAll(List.of("PXAT", one(FUTURES)));
        case 5 -> command.addAll(List.of("EXAT", one(FUTURE_SECONDS)));
        case 6 ->
            command.addAll(
                List.of(one("EX", "PX"), one("0", "-1", "abc", "9223372036854775807", "")));
        default -> command.add(one("WHAT", "EX", "PX", "PXAT", "PERSIST"));
      }
    }
    return command;
  }

  private List<String> getex() {
    List<String> command = new ArrayList<>(List.of("GETEX", key()));
    switch (random.nextInt(6)) {
      case 0 -> command.add("PERSIST");
      case 1 -> command.addAll(List.of("PXAT", one(FUTURES)));
      case 2 -> command.addAll(List.of("EXAT", one(FUTURE_SECONDS)));
      case 3 -> command.addAll(List.of("EX", one("0", "-5", "abc")));
      case 4 -> command.addAll(List.of(one("KEEPTTL", "NX", "PERSIST"), "PERSIST"));
      default -> command.addAll(List.of());
    }
    return command;
  }

  private List<String> expireAt() {
    boolean seconds = random.nextBoolean();
    List<String> command =
        new ArrayList<>(
            List.of(
                seconds ? "EXPIREAT" : "PEXPIREAT",
                key(),
                seconds ? one(FUTURE_SECONDS) : one(FUTURES)));
    for (int i = random.nextInt(3); i > 0; i--) {
      command.add(one("NX", "XX", "GT", "LT", "gt", "WHAT"));
    }
    return command;
  }

  private List<String> copy() {
    List<String> command = new ArrayList<>(List.of("COPY", few(), few()));
    if (random.nextBoolean()) {
      command.add(one("REPLACE", "replace", "WHAT"));
    }
    if (random.nextInt(4) == 0) {
      command.addAll(List.of("DB", one("0", "0", "1", "abc", "-1")));
    }
    return command;
  }

  private List<String> lcs() {
    List<String> command = new ArrayList<>(List.of("LCS", few(), few()));
    for (int i = random.nextInt(4); i > 0; i--) {
      command.addAll(
          random.nextInt(4) == 0
              ? List.of("MINMATCHLEN", number())
              : List.of(one("LEN", "IDX", "WITHMATCHLEN", "WHAT")));
    }
    return command;
  }
}
