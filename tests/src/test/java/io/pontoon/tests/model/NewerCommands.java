package io.pontoon.tests.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Random commands and options of Redis 8.8 and Valkey 9.1, among older ones that set up and show
 * their state. Replies do not depend on the clock, except for idle times.
 */
final class NewerCommands {
  /** Idle times are set to multiples of this, so that the time a test takes can be rounded away. */
  static final long IDLE_UNIT = 10_000_000;

  /**
   * The time part of stream IDs. It is in the future, so that {@code *} gives the same next ID on
   * both servers.
   */
  private static final String MILLIS = "9000000000000";

  private static final String FUTURE = "9000000000000";

  private final Random random;
  private final boolean isValkey;
  private int claims;

  NewerCommands(long seed, boolean isValkey) {
    this.random = new Random(seed);
    this.isValkey = isValkey;
  }

  /** The next command, or a few that belong together. */
  List<List<String>> next() {
    String line = isValkey ? valkey() : random.nextInt(5) < 2 ? redisValues() : redisStreams();
    if (line.contains(";") || random.nextInt(8) > 0) {
      return parse(line);
    }
    return random.nextBoolean()
        ? parse("MULTI;" + line + ";MGET a b c d;EXEC")
        : parse("EVAL return(redis.pcall(unpack(ARGV))) 0 " + line);
  }

  /** Parses a line of commands separated by semicolons. {@code ''} is an empty argument. */
  static List<List<String>> parse(String line) {
    List<List<String>> commands = new ArrayList<>();
    for (String command : line.split(";", -1)) {
      commands.add(
          List.of(command.strip().split(" +", -1)).stream()
              .map(word -> word.equals("''") ? "" : word)
              .toList());
    }
    return commands;
  }

  private String one(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String rarely(String... choices) {
    return random.nextInt(12) == 0 ? one(choices) : "";
  }

  private static String words(String... words) {
    return String.join(" ", words);
  }

  private String key() {
    return random.nextInt(25) == 0 ? "s" : one("a", "b", "c", "d");
  }

  private String value() {
    return one(
        "x",
        "x",
        "y",
        "''",
        "1",
        "-7",
        "2.5",
        "9223372036854775807",
        "GET",
        random.nextInt(4) == 0 ? "v".repeat(20_000) : "x");
  }

  private String number() {
    return random.nextInt(6) > 0
        ? one("0", "1", "5", "-3", "10")
        : one("x", "0.25", "1e30", "inf", "-inf", "9223372036854775807", "-9223372036854775808");
  }

  private String expiry() {
    return one(
        "", "", "PXAT " + FUTURE, "EXAT 8000000000", "KEEPTTL", rarely("EX 0", "PX x", "EX"));
  }

  private String condition() {
    // The first digest is that of "x".
    String digest = one("eaf06c6480b2cd11", "EAF06C6480B2CD11", "0123456789abcdef");
    return one(
        "IFEQ " + value(),
        "IFNE " + value(),
        "IFDEQ " + digest,
        "IFDNE " + digest,
        rarely("IFEQ", "NX", "XX"));
  }

  private String pairs() {
    int count = 1 + random.nextInt(4);
    StringBuilder pairs = new StringBuilder();
    for (int i = 0; i < count; i++) {
      pairs.append(words("", one("a", "b", "c", "d"), value()));
    }
    String said = random.nextInt(12) == 0 ? one("0", "x", "9", "1", "02") : "" + count;
    return words("MSETEX", said + pairs, one("", "", "NX", "XX"), expiry(), rarely("GET", "NX"));
  }

  private String redisValues() {
    return switch (random.nextInt(16)) {
      case 0, 1, 2 ->
          words(
              "SET",
              key(),
              value(),
              condition(),
              one("", "GET"),
              expiry(),
              rarely("NX", "XX", "IFEQ x"));
      case 3 -> words("DELEX", one("a", "b", "c", "d", "z1"), condition());
      case 4 -> words("DIGEST", key());
      case 5, 6 -> pairs();
      case 7, 8, 9 ->
          words(
              "INCREX",
              key(),
              one("", "BYINT " + number(), "BYFLOAT " + number()),
              one("", "", "LBOUND " + number()),
              one("", "", "UBOUND " + number()),
              one("", "SATURATE"),
              one(
                  "",
                  "",
                  "PERSIST",
                  "PXAT " + FUTURE,
                  "EXAT 8000000000 ENX",
                  rarely("ENX", "PXAT 1")));
      case 10 ->
          words(
              "BITOP",
              one("DIFF", "DIFF1", "ANDOR", "ONE"),
              one("a", "b"),
              key(),
              one("", key()),
              one("", key()));
      case 11 -> words("ZADD", one("z1", "z2", "z3"), "" + random.nextInt(9), one("m", "n", "o"));
      case 12 -> {
        String command = one("ZUNION", "ZINTER", "ZUNIONSTORE z3", "ZINTERSTORE z3");
        String options = words(one("", "WEIGHTS 2 -3 0.5"), "AGGREGATE COUNT");
        yield words(
            command,
            "3 z1 z2",
            one("z1", "z3"),
            options,
            command.contains("STORE") ? "" : "WITHSCORES");
      }
      case 13 ->
          words(
              "HSET h",
              one("f", "g"),
              "1; HSCAN h 0",
              one("NOVALUES", "NOVALUES MATCH f", "COUNT 5 NOVALUES"));
      default -> words("MGET a b c d; PEXPIRETIME", key(), "; ZRANGE z3 0 -1 WITHSCORES");
    };
  }

  private String id() {
    return random.nextInt(60) == 0 ? "x" : MILLIS + "-" + random.nextInt(14);
  }

  private String ids() {
    int count = 1 + random.nextInt(3);
    StringBuilder ids = new StringBuilder();
    for (int i = 0; i < count; i++) {
      ids.append(' ').append(id());
    }
    return "IDS " + (random.nextInt(20) == 0 ? one("0", "x", "1", "7") : count) + ids;
  }

  private String policy() {
    return words(one("", "KEEPREF", "DELREF", "ACKED", "ACKED"), rarely("ACKED", "WHAT"));
  }

  private String release(String key, String group) {
    return words(
        "XNACK",
        key,
        group,
        one("SILENT", "FAIL", "FATAL"),
        rarely("FORCE", "x"),
        ids(),
        one("", "FORCE"),
        one("", "", "RETRYCOUNT 7"),
        rarely("RETRYCOUNT -1", "x"));
  }

  private String redisStreams() {
    String key = one("s", "t");
    String group = one("g", "g", "h");
    String consumer = one("c1", "c2");
    String trim = one("MAXLEN " + (2 + random.nextInt(8)), "MINID " + id(), "MAXLEN = 6");
    String producer = words(one("p", "q"), rarely("''"));
    String message = one("IDMP " + producer + " " + random.nextInt(4), "IDMPAUTO " + producer, "");
    String fields = one("f 1", "f 2", "f 1 g 2", "g 2 f 1", "f1 ''");
    return switch (random.nextInt(26)) {
      case 0 -> words("DEL", key, "; XADD", key, MILLIS + "-0 f 0; XGROUP CREATE", key, "g 0");
      case 1, 2, 3, 4 -> words("XADD", key, "NOMKSTREAM", message, "*", fields);
      case 5 -> words("XADD", key, "NOMKSTREAM", policy(), trim, rarely(message), "*", fields);
      case 6 -> words("XTRIM", key, trim, policy());
      case 7 -> words("XDELEX", key, policy(), ids());
      case 8, 9 -> words("XACKDEL", key, group, policy(), ids());
      case 10, 11, 12 -> release(key, group);
      case 13 -> words("XGROUP", one("CREATE " + key + " h 0", "DESTROY " + key + " h"));
      case 14, 15, 16 ->
          words(
              "XREADGROUP GROUP",
              group,
              consumer,
              one("", "COUNT 2"),
              one("", "CLAIM " + IDLE_UNIT / 2),
              rarely("NOACK", "CLAIM -1"),
              "STREAMS",
              one(key + " >", key + " >", key + " 0"));
      case 17 ->
          words(
              "XCLAIM",
              key,
              group,
              consumer,
              one("0", "" + IDLE_UNIT / 2),
              id(),
              "IDLE " + ++claims * 7_919L % 100_003 * IDLE_UNIT);
      case 18 -> words("XAUTOCLAIM", key, group, consumer, "" + IDLE_UNIT / 2, "0 COUNT 2");
      case 19 ->
          words(
              "XCFGSET",
              key,
              one("IDMP-MAXSIZE 2", "IDMP-DURATION 900", "IDMP-MAXSIZE 3", ""),
              rarely("IDMP-MAXSIZE 0", "x"));
      case 20 -> words("XIDMPRECORD", key, one("p", "q", "''"), "" + random.nextInt(4), id());
      case 21 -> words("XREAD STREAMS s t +", one("+", "$", id()));
      case 22 -> words("XPENDING", key, group);
      default ->
          words(
              "XRANGE",
              key,
              "- +; XPENDING",
              key,
              group,
              one("", "IDLE " + IDLE_UNIT / 2),
              "- + 99");
    };
  }

  private String place() {
    return words(
        "" + (random.nextInt(9000) - 3000) / 100.0, "" + (random.nextInt(9000) - 1000) / 100.0);
  }

  private String valkey() {
    String polygon =
        words("BYPOLYGON", one("4", "4", "4", "3", "5"), place(), place(), place(), place());
    return switch (random.nextInt(10)) {
      case 0 -> words("SET", key(), value(), one("", "IFEQ " + value()), one("", "GET"));
      case 1 -> words("DELIFEQ", one("a", "b", "z"), value());
      case 2 -> words("MSETEX 2 a", value(), one("b", "c", "d"), value(), one("", "NX", "XX"));
      case 3 ->
          words(one("DEL h; HLEN h", "HSETEX h NX FIELDS 1 f 1", "HSETEX h XX FNX FIELDS 1 g 1"));
      case 4 -> words("GEOADD places", place(), "m" + random.nextInt(60));
      case 5 -> words("GEOSEARCH places", polygon, "ASC", one("", "COUNT 3"));
      case 6 -> words("GEOSEARCHSTORE found places", polygon, "; ZRANGE found 0 -1");
      case 7 -> words("ZADD z 1", one("m", "n"), "; ZSCAN z 0 NOSCORES", one("", "MATCH m"));
      default -> "MGET a b c d";
    };
  }
}
