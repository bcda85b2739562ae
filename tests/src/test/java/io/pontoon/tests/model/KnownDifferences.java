package io.pontoon.tests.model;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;

/**
 * Where our answer is not Redis's byte for byte, and why. Whatever is not in this table must be
 * equal.
 *
 * <p>Three more cannot be told from the replies alone, and are too rare for the seeds of a build:
 * SORT turns a sorted set into a skiplist in Redis, and changes nothing here; Redis 7.2 cuts the
 * index of LSET to 32 bits; SORT with STORE takes subnormal numbers here, since old logs may hold
 * it.
 */
enum KnownDifferences {
  UNBALANCED_STREAMS(
      "in the words of Redis 7.2, which names the command",
      List.of("XREAD"),
      (redis, ours) -> redis.startsWith("-ERR Unbalanced") && ours.startsWith("-ERR Unbalanced")),
  STREAM_PRODUCERS(
      "Redis 8 has six more fields; all others must be equal",
      List.of("XINFO STREAM"),
      (redis, ours) ->
          ours.contains("idmp-duration")
              && redis
                  .substring(redis.indexOf('\n'))
                  .equals(
                      ours.substring(ours.indexOf('\n'))
                          .replaceAll("\\$\\d+\r\n(idmp|pids|iids)-[a-z]+\r\n:\\d+\r\n", ""))),
  BIT_RANGES(
      "Redis 8 refuses a malformed range before it looks at the key",
      List.of("BITCOUNT", "BITPOS"),
      (redis, ours) ->
          redis.matches("(:0|:-1|-WRONGTYPE.*)\r\n")
              && ours.matches("-ERR (syntax error|value is not an integer.*)\r\n")),
  KEY_ORDER(
      "keys come group by group, so their order is ours; the same keys must come",
      List.of("KEYS"),
      KnownDifferences::sameLines),
  FIELD_ORDER(
      "fields of a hashtable and members of a set have no order; the same ones must come",
      List.of(
          "HGETALL",
          "HKEYS",
          "HVALS",
          "HSCAN",
          "SMEMBERS",
          "SSCAN",
          "ZSCAN",
          "SPOP",
          "SRANDMEMBER",
          "SINTER",
          "SUNION",
          "SDIFF"),
      KnownDifferences::sameLines),
  DUMPED(
      "the same value, not packed as tightly; each restores what the other has dumped",
      List.of("DUMP"),
      (redis, ours) -> redis.startsWith("$") && ours.startsWith("$") && !ours.startsWith("$-1")),
  CHANCE(
      "a field chosen by chance",
      List.of("HRANDFIELD", "SRANDMEMBER", "ZRANDMEMBER"),
      (redis, ours) -> redis.startsWith("$") && ours.startsWith("$")),
  ENCODING(
      "told from the value as it is; Redis remembers how the value came about (after APPEND it is"
          + " raw, however short)",
      List.of("OBJECT ENCODING"),
      KnownDifferences::bothEncodings),
  SCORES(
      "the shortest digits, as in Redis 7.2; before that always 17",
      List.of("Z", "BZ", "EXEC"),
      KnownDifferences::sameNumbers),
  COORDINATES(
      "the shortest digits, as in Redis 8; before that 17 decimals",
      List.of("GEOPOS", "GEORADIUS", "GEOSEARCH "),
      KnownDifferences::sameNumbers),
  SCANNED_SCORES(
      "FIELD_ORDER and SCORES in one reply",
      List.of("ZSCAN"),
      (redis, ours) -> sortedValues(redis).equals(sortedValues(ours))),
  RANK_WITH_SCORE(
      "known since Redis 7.2",
      List.of("ZRANK", "ZREVRANK"),
      (redis, ours) ->
          redis.startsWith("-ERR wrong number") && ours.equals("-ERR syntax error\r\n")),
  LEAST_RANK(
      "refused since Redis 7.2",
      List.of("LPOS"),
      (redis, ours) -> ours.startsWith("-ERR value is out of range, value must between")),
  SMALL_SETS(
      "as Redis 7.2 does; before that a set had no listpack",
      List.of("OBJECT ENCODING"),
      (redis, ours) -> redis.equals("$9\r\nhashtable\r\n") && ours.equals("$8\r\nlistpack\r\n")),
  SMALL_LISTS(
      "as Redis 7.2 does; before that a list had no listpack. Told from the list as it is; Redis"
          + " waits until a long one has shrunk to half of the limit",
      List.of("OBJECT ENCODING"),
      (redis, ours) -> redis.equals("$9\r\nquicklist\r\n") && ours.equals("$8\r\nlistpack\r\n")),
  ZERO_BYTES(
      "all bytes are compared; Redis stops at a zero byte, and leaves the order of what is equal up"
          + " to there to its C library",
      List.of("SORT"),
      (redis, ours) ->
          redis.lines().findFirst().equals(ours.lines().findFirst())
              && (redis + ours).contains("\0")),
  SHARED_INTEGERS(
      "Redis shares small integers that were written but not those that were counted; told from the"
          + " value as it is",
      List.of("OBJECT REFCOUNT"),
      (redis, ours) -> redis.startsWith(":") && ours.matches(":(1|2147483647)\r\n")),
  MEMORY(
      "values lie otherwise in memory",
      List.of("MEMORY USAGE"),
      (redis, ours) -> redis.startsWith(":") && ours.startsWith(":")),
  PART_OF_A_COLLECTION(
      "how many elements are shown at once is the server's own affair",
      List.of("HSCAN", "SSCAN", "ZSCAN"),
      (redis, ours) -> redis.startsWith("*2\r\n$") && !redis.startsWith("*2\r\n$1\r\n0\r\n")),
  SCAN_CURSOR(
      "a cursor says which group comes next, so an empty page may be followed by another",
      List.of("SCAN"),
      (redis, ours) -> redis.startsWith("*2\r\n$") && ours.startsWith("*2\r\n$"));

  private static final List<String> ENCODINGS =
      List.of("$3\r\nraw\r\n", "$6\r\nembstr\r\n", "$3\r\nint\r\n");

  private final String reason;
  private final List<String> commands;
  private final BiPredicate<String, String> alike;

  KnownDifferences(String reason, List<String> commands, BiPredicate<String, String> alike) {
    this.reason = reason;
    this.commands = commands;
    this.alike = alike;
  }

  /** Whether the two answers to {@code command} may stand beside each other. */
  static boolean allow(List<String> command, String redis, String ours) {
    for (KnownDifferences difference : values()) {
      if (difference.concerns(command) && difference.alike.test(redis, ours)) {
        return true;
      }
    }
    return false;
  }

  private boolean concerns(List<String> command) {
    String words = String.join(" ", command).toUpperCase(Locale.ROOT);
    return commands.stream().anyMatch(words::startsWith);
  }

  /** Whether the answer is Redis's, but for how a score is written: also within that of EXEC. */
  static boolean isExact(List<String> command) {
    return Arrays.stream(values())
        .noneMatch(difference -> difference != SCORES && difference.concerns(command));
  }

  private static boolean sameLines(String redis, String ours) {
    return redis.lines().sorted().toList().equals(ours.lines().sorted().toList());
  }

  /** All lines alike but for the form of numbers, and so for the length in front of them. */
  private static boolean sameNumbers(String redis, String ours) {
    List<String> theirs = redis.lines().filter(line -> !line.startsWith("$")).toList();
    List<String> mine = ours.lines().filter(line -> !line.startsWith("$")).toList();
    boolean same = theirs.size() == mine.size();
    for (int i = 0; i < theirs.size() && same; i++) {
      same = theirs.get(i).equals(mine.get(i)) || number(theirs.get(i)) == number(mine.get(i));
    }
    return same;
  }

  private static List<String> sortedValues(String reply) {
    return reply
        .lines()
        .filter(line -> !line.startsWith("$"))
        .map(line -> Double.isNaN(number(line)) ? line : "" + number(line))
        .sorted()
        .toList();
  }

  private static double number(String line) {
    String text = line.startsWith(",") ? line.substring(1) : line;
    return text.matches("-?[0-9.]+(e[-+][0-9]+)?") ? Double.parseDouble(text) : Double.NaN;
  }

  private static boolean bothEncodings(String redis, String ours) {
    return ENCODINGS.contains(redis) && ENCODINGS.contains(ours);
  }

  @Override
  public String toString() {
    return name() + ": " + reason;
  }
}
