package io.pontoon.tests.model;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Pipelines of commands, transactions and scripts on values that need pages, for the types that
 * Redis has without modules. Replies depend on neither a clock nor a server's order of elements.
 *
 * <p>Each round uses one type and a few keys, mostly of one slot. It grows and trims values, then
 * copies several in a row, then changes them. This exposes values that wrongly share pages.
 */
final class LargeValueCommands {
  private static final List<String> TYPES =
      List.of("list", "stream", "hash", "set", "zset", "string", "array", "vector");
  private static final List<String> TAGS = List.of("{a}", "{b}", "");
  private static final int KEYS = 9;
  private static final int SOURCES = 3;
  private static final int[] LENGTHS = {0, 5, 70, 70, 300, 300, 1500, 1500, 1500, 5000, 40_000};

  /** For each type: how its values grow, how they are trimmed, and other commands. */
  private static final String GRAMMAR =
      """
      copy: COPY <source> <key> REPLACE ; COPY <source> <key> REPLACE ; COPY <source> <key> REPLACE ; COPY <key> <key>
      copy: COPY <source> <key> REPLACE ; COPY <source> <key> DB 1 REPLACE ; RENAME <source> <key>
      any: <copy> ; <copy> ; DEL <key> ; UNLINK <key> <key> ; RENAMENX <key> <key> ; MOVE <key> 1 ; EXISTS <key> <key>
      any: PEXPIREAT <key> <future> ; PERSIST <key> ; TYPE <key> ; PEXPIREAT <key> 1 ; <rare>
      rare: SWAPDB 0 1 ; DBSIZE ; SET <key> <value> ; RPUSH <key> <value>
      end: LEFT ; RIGHT
      index: <n> ; -<p> ; 0 ; -1
      future: 900000000000<digit>
      listgrow: RPUSH <key> <values> ; RPUSH <key> <values> ; LPUSH <key> <values> ; RPUSH <key> <members>
      listtrim: LTRIM <key> -<p> -1 ; LTRIM <key> -2 -1 ; LTRIM <key> -2 -1 ; LPOP <key> <p> ; LTRIM <key> 1 -2
      list: LINDEX <key> <index> ; LRANGE <key> <index> <index> ; LSET <key> <index> <value> ; RPOP <key> <p>
      list: LINSERT <key> BEFORE <member> <value> ; LREM <key> <index> <member> ; LPOS <key> <member> ; LLEN <key>
      list: LMOVE <key> <key> <end> <end> ; LMPOP 2 <key> <key> <end> COUNT <p> ; SORT <key> ALPHA STORE <key>
      streamgrow: XADD <key> <id> f <value> ; XADD <key> <id> f <large> ; XADD <key> <id> <member> <large> g <large>
      streamgrow: XGROUP CREATE <key> g 0 MKSTREAM;XADD <key> <id> f <large>;XREADGROUP GROUP g c COUNT <p> STREAMS <key> >
      streamtrim: XTRIM <key> MAXLEN <p> ; XTRIM <key> MAXLEN 2 ; XTRIM <key> MINID <old> ; XDEL <key> <old> <old>
      stream: XRANGE <key> <old> + COUNT <p> ; XREVRANGE <key> + - COUNT <p> ; XLEN <key> ; XGROUP CREATE <key> g 0
      stream: XREADGROUP GROUP g c<digit> COUNT <p> STREAMS <key> > ; XACK <key> g <old> <old> ; XPENDING <key> g
      stream: XADD <key> MAXLEN <p> <id> f <value> ; XREAD COUNT 2 STREAMS <key> <old> ; XGROUP DESTROY <key> g
      stream: XDELEX <key> DELREF IDS 2 <old> <old> ; XCLAIM <key> g d 0 <old> <old> JUSTID
      hashgrow: HSET <key> <fields> ; HSET <key> <member> <value> <member> <large> <member> <large>
      hashtrim: HDEL <key> <members> ; HPEXPIREAT <key> <future> FIELDS 2 <member> <member>
      hash: HGET <key> <member> ; HMGET <key> <member> <member> ; HLEN <key> ; HSTRLEN <key> <member>
      hash: HINCRBY <key> count <p> ; HSETNX <key> <member> <value> ; HGETDEL <key> FIELDS 2 <member> <member>
      hash: HPERSIST <key> FIELDS 1 <member> ; HSETEX <key> PXAT <future> FIELDS 1 <member> <value>
      hash: HPEXPIREAT <key> 1 FIELDS 1 <member>
      setgrow: SADD <key> <members> ; SADD <key> <members> ; SADD <key> <numbers> ; SADD <key> <values>
      settrim: SREM <key> <members> ; SREM <key> <numbers>
      set: SMISMEMBER <key> <member> <member> ; SCARD <key> ; SMOVE <key> <key> <member> ; SINTERCARD 2 <key> <key>
      set: SUNIONSTORE <key> <key> <key> ; SINTERSTORE <key> <key> <key> ; SDIFFSTORE <key> <key> <key>
      zsetgrow: ZADD <key> <scored> ; ZADD <key> <n> <large> <n> <large> <n> <value>
      zsettrim: ZREMRANGEBYRANK <key> 0 -<p> ; ZREMRANGEBYSCORE <key> <n> <n> ; ZREM <key> <members>
      zset: ZRANGE <key> <index> <index> WITHSCORES ; ZRANK <key> <member> ; ZINCRBY <key> <n> <member>
      zset: ZPOPMIN <key> <p> ; ZMPOP 2 <key> <key> MAX COUNT <p> ; ZCOUNT <key> <n> <n> ; ZRANGESTORE <key> <key> <n> -1
      zset: ZUNIONSTORE <key> 2 <key> <key> ; ZINTERSTORE <key> 2 <key> <key> ; ZDIFFSTORE <key> 2 <key> <key>
      stringgrow: APPEND <key> <large> ; SET <key> <huge> ; SETRANGE <key> <offset> <value>
      stringtrim: SET <key> <value> KEEPTTL ; SETRANGE <key> <offset> <value>
      string: GETRANGE <key> <offset> <offset> ; STRLEN <key> ; SETBIT <key> <offset> 1 ; BITCOUNT <key>
      string: BITOP XOR <key> <key> <key> ; GETDEL <key> ; MSET <key> <huge> <key> <value> ; MGET <key> <key>
      string: GETSET <key> <value> ; BITFIELD <key> INCRBY u16 <offset> <n> ; MSETNX <key> <large> <key> <large>
      arraygrow: ARSET <key> <n> <values> ; ARSET <key> <offset> <members> ; ARINSERT <key> <values>
      arraytrim: ARDELRANGE <key> 0 <n> ; ARDELRANGE <key> <offset> <offset> ; ARDEL <key> <n> <n>
      array: ARGET <key> <n> ; ARGETRANGE <key> <n> <n> ; ARCOUNT <key> ; ARLEN <key> ; ARMSET <key> <offset> <value>
      array: ARRING <key> <p> <values> ; ARLASTITEMS <key> <p> ; ARSCAN <key> 0 <offset> LIMIT <p>
      vectorgrow: VADD <key> VALUES 200 <point> <member> NOQUANT ; VADD <key> VALUES 200 <point> <member> NOQUANT SETATTR {"a":"<value>"}
      vectortrim: VREM <key> <member> ; VSETATTR <key> <member> ''
      vector: VCARD <key> ; VGETATTR <key> <member> ; VSETATTR <key> <member> {"a":"<large>"} ; VRANGE <key> - + <p>
      """;

  /**
   * How commands are sent. {@code MIXED} combines the other kinds, and adds scripts that do not
   * declare their keys.
   */
  private enum Kind {
    COMMAND,
    MULTI,
    SCRIPT,
    MIXED
  }

  private final SplittableRandom random;
  private final Grammar grammar;
  private final List<List<String>> round = new ArrayList<>();
  private final List<String> sources = new ArrayList<>();
  private List<String> keys = List.of();
  private boolean canCopy;
  private int rounds;
  private long values;
  private long ids;

  LargeValueCommands(long seed) {
    random = new SplittableRandom(seed);
    grammar = new Grammar(GRAMMAR, random, this::draw);
  }

  List<String> keysOfRound() {
    return keys;
  }

  List<String> allKeys() {
    return Stream.concat(names("k"), names("w")).toList();
  }

  private static Stream<String> names(String letter) {
    return TAGS.stream()
        .flatMap(tag -> IntStream.range(0, 2 * KEYS).mapToObj(number -> tag + letter + number));
  }

  /**
   * Returns the two pipelines of a round. The first ends by copying values, so that the copies can
   * be compared before the second changes them.
   */
  List<List<List<String>>> nextRound() {
    String type = TYPES.get(rounds++ % 2 == 0 ? random.nextInt(2) : rounds / 2 % TYPES.size());
    // All types use the same keys, except vector sets, which Redis cannot copy.
    canCopy = !type.equals("vector");
    List<String> pool = new ArrayList<>(names(canCopy ? "k" : "w").toList());
    if (random.nextInt(4) > 0) {
      String tag = TAGS.get(random.nextInt(2));
      pool.removeIf(key -> !key.startsWith(tag));
    }
    List<String> chosen = new ArrayList<>();
    while (chosen.size() < KEYS) {
      chosen.add(pool.remove(random.nextInt(pool.size())));
    }
    round.clear();
    sources.clear();
    for (String key : chosen.subList(0, SOURCES)) {
      keys = List.of(key);
      sources.add(key);
      round.add(
          List.of(
              "EVAL",
              "if redis.call('TYPE',KEYS[1]).ok:sub(1,#ARGV[1])~=ARGV[1] then"
                  + " redis.call('DEL',KEYS[1]) end",
              "1",
              key,
              type));
      add(type.matches("stream|vector") ? 8 : 2, anyKind(), List.of(type + "grow"));
      add(1, anyKind(), List.of(type + "trim"));
    }
    keys = chosen.subList(SOURCES, KEYS);
    add(5, random.nextBoolean() ? Kind.SCRIPT : anyKind(), List.of("copy", "copy", "copy", type));
    List<List<String>> first = List.copyOf(round);
    round.clear();
    keys = List.copyOf(chosen);
    add(10, anyKind(), List.of(type, type, type, type + "grow", type + "trim", "any"));
    return List.of(first, List.copyOf(round));
  }

  private Kind anyKind() {
    return Kind.values()[random.nextInt(Kind.values().length)];
  }

  /** Adds {@code count} commands, transactions or scripts. */
  private void add(int count, Kind kind, List<String> rules) {
    for (int i = 0; i < count; i++) {
      Kind own = kind == Kind.MIXED ? anyKind() : kind;
      List<List<String>> commands = new ArrayList<>();
      for (int left = own == Kind.COMMAND || rules.size() == 1 ? 1 : 1 + random.nextInt(3);
          left > 0;
          left--) {
        commands.addAll(
            NewerCommands.parse(grammar.expand(rules.get(random.nextInt(rules.size())))));
      }
      commands.replaceAll(each ->
          canCopy || !each.getFirst().equals("COPY")
              ? each
              : List.of("RENAME", each.get(1), each.get(2)));
      switch (own) {
        case COMMAND -> round.addAll(commands);
        case MULTI -> {
          round.add(List.of("MULTI"));
          round.addAll(commands);
          round.add(List.of("EXEC"));
        }
        default -> round.add(script(commands, own == Kind.SCRIPT));
      }
    }
  }

  /**
   * Builds a script that executes the commands and returns their replies. Routers pipeline it only
   * if it declares its keys.
   */
  private List<String> script(List<List<String>> commands, boolean declaresKeys) {
    List<String> declared = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    List<String> calls = new ArrayList<>();
    List<String> all = allKeys();
    for (List<String> command : commands) {
      StringBuilder call = new StringBuilder("redis.pcall('" + command.getFirst() + "'");
      for (int i = 1; i < command.size(); i++) {
        if (declaresKeys && all.contains(command.get(i))) {
          declared.add(command.get(i));
          call.append(",KEYS[").append(declared.size()).append(']');
        } else if (command.size() - i > 20) {
          call.append(
              ",unpack(ARGV,%d,%d)"
                  .formatted(arguments.size() + 1, arguments.size() + command.size() - i));
          arguments.addAll(command.subList(i, command.size()));
          break;
        } else {
          arguments.add(command.get(i));
          call.append(",ARGV[").append(arguments.size()).append(']');
        }
      }
      calls.add(call + ")");
    }
    List<String> words = new ArrayList<>();
    words.addAll(List.of("EVAL", "return {" + String.join(",", calls) + "}", "" + declared.size()));
    words.addAll(declared);
    words.addAll(arguments);
    return words;
  }

  private String draw(String name) {
    return switch (name) {
      case "key" -> keys.get(random.nextInt(keys.size()));
      case "source" -> sources.get(random.nextInt(sources.size()));
      case "digit" -> "" + random.nextInt(10);
      case "p" -> "" + (1 + random.nextInt(random.nextBoolean() ? 4 : 30));
      case "n" -> "" + random.nextInt(random.nextBoolean() ? 12 : 300);
      case "offset" -> "" + random.nextInt(random.nextBoolean() ? 5_000 : 150_000);
      case "id" -> ++ids + "-1";
      case "old" -> Math.max(1, ids - random.nextInt(24)) + "-1";
      case "value" -> value(LENGTHS[random.nextInt(LENGTHS.length)]);
      case "large" -> value(1000 + random.nextInt(4000));
      case "huge" -> value(random.nextInt(200_000));
      case "values" ->
          join(3 + random.nextInt(6), _ -> draw(random.nextBoolean() ? "value" : "large"));
      case "member" -> member(Integer.parseInt(draw("n")));
      case "members" -> run(LargeValueCommands::member);
      case "numbers" -> run(number -> 3 * number + " " + (3 * number + 1) + " -" + (number + 1));
      case "fields" -> run(number -> member(number) + " " + value(number % 7 * 20));
      case "scored" -> run(number -> random.nextInt(300) + " " + member(number));
      case "point" -> join(200, _ -> "" + (1 + random.nextInt(9)));
      default -> throw new IllegalArgumentException(name);
    };
  }

  /** Returns a unique value, so that one in the wrong place is noticed. */
  private String value(int padding) {
    return "u" + ++values + "v".repeat(padding);
  }

  private static String member(int number) {
    return "m" + number + "v".repeat(number % 40 == 7 ? 3000 : number % 5 * 25);
  }

  /**
   * Joins the results of {@code text} for a random range of numbers, often more than fit in a Redis
   * listpack.
   */
  private String run(IntFunction<String> text) {
    int first = random.nextInt(random.nextBoolean() ? 12 : 200);
    return join(1 + random.nextInt(250), number -> text.apply(first + number));
  }

  private static String join(int count, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining(" "));
  }
}
