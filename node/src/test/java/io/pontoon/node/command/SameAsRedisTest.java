package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.testing.RedisProcess;
import io.pontoon.node.command.RedisClient.Timed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What is compared with a real redis-server 7.0 without a cluster, byte by byte: the command table,
 * and all that depends on the time. That is Redis's: a command is sent between two TIMEs of one
 * transaction, and ours is told that moment. All else is compared through the router, by {@code
 * ConformanceTest}.
 *
 * <p>Known to differ, and why:
 *
 * <table>
 *   <caption>Differences</caption>
 *   <tr><td>OBJECT IDLETIME</td><td>of the replica that answers; not compared, since Redis counts from its own clock</td></tr>
 *   <tr><td>OBJECT ENCODING, REFCOUNT</td><td>from the bytes alone: Redis says raw for an appended string and embstr for INCRBYFLOAT's result</td></tr>
 *   <tr><td>order of KEYS, SCAN; choice of RANDOMKEY</td><td>no order is promised; cursors are our own</td></tr>
 *   <tr><td>DBSIZE</td><td>a key set to expire in the past is removed at once, by Redis when it is next met</td></tr>
 *   <tr><td>the millisecond at which a key expires</td><td>the key is gone in it, to Redis after it</td></tr>
 *   <tr><td>EXPIRETIME within 500 ms of the largest number</td><td>Redis overflows</td></tr>
 *   <tr><td>LCS</td><td>table bounded by 64 MiB, in Redis by proto-max-bulk-len</td></tr>
 *   <tr><td>COMMAND DOCS, HELP</td><td>texts of our own, no history</td></tr>
 * </table>
 */
@Tag("integration")
class SameAsRedisTest {
  private static final Set<String> SINCE_7_2 =
      Set.of(
          "client|no-touch", "client|setinfo", "cluster|myshardid", "waitaof", "zrank", "zrevrank");

  private static final String NEWER = "(0|7[.]4|8|9)[.].*";

  private static RedisProcess redis;

  @BeforeAll
  static void startRedis() throws IOException {
    redis = RedisProcess.reasonToSkip().isEmpty() ? new RedisProcess() : null;
  }

  /** For each test by itself, so that each is counted as skipped. */
  @BeforeEach
  void needRedis() {
    RedisProcess.reasonToSkip().ifPresent(Assumptions::abort);
  }

  @AfterAll
  static void stopRedis() {
    if (redis != null) {
      redis.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void randomCommandsAreAnsweredAlike(long seed, boolean resp3) throws IOException {
    try (RedisClient client = new RedisClient(redis, resp3)) {
      client.call("FLUSHALL");
      Store ours = new Store(Limits.STANDARD);
      ours.resp3 = resp3;
      RandomCommands commands = new RandomCommands(seed, client.callTimed(ascii("PING")).from());
      for (int n = 0; n < 4000; n++) {
        byte[][] command = commands.next();
        if (isUnlike(command)) {
          continue;
        }
        String name = new String(command[0], StandardCharsets.ISO_8859_1);
        if (name.equals("DBSIZE") || name.equals("KEYS")) {
          client.call(meetAllKeys());
        }
        compare(client, ours, "seed " + seed + ", command " + n, command);
      }
    }
  }

  private static void compare(RedisClient client, Store ours, String where, byte[]... command)
      throws IOException {
    Timed theirs = client.callTimed(command);
    ours.now = theirs.from() == 0 ? ours.now : theirs.from();
    byte[] reply = ours.runRaw(command);
    if (theirs.from() != theirs.to()) {
      copyExpiry(
          client,
          ours); // Redis's clock moved meanwhile: which of the two times it took shows in its keys
      // alone
      return;
    }
    byte[] expected = ordered(command, theirs.reply());
    byte[] actual = ordered(command, reply);
    if (!Arrays.equals(expected, actual)) {
      StringBuilder text = new StringBuilder();
      for (byte[] word : command) {
        text.append('"').append(Replies.show(word)).append("\" ");
      }
      assertEquals(
          Replies.show(expected),
          Replies.show(actual),
          where + " at " + theirs.from() + ": " + text);
    }
  }

  private static void copyExpiry(RedisClient client, Store ours) throws IOException {
    for (String key : RandomCommands.KEYS) {
      String when = Replies.text(client.call("PEXPIRETIME", key));
      if (when.equals("-1")) {
        ours.run("PERSIST", key);
      } else if (!when.equals("-2")) {
        ours.run("PEXPIREAT", key, when);
      }
    }
  }

  private static String[] meetAllKeys() {
    List<String> words = new ArrayList<>(List.of("EXISTS"));
    words.addAll(RandomCommands.KEYS);
    return words.toArray(String[]::new);
  }

  private static boolean isUnlike(byte[][] command) {
    List<String> words =
        Arrays.stream(command).map(word -> new String(word, StandardCharsets.ISO_8859_1)).toList();
    if (!words.getFirst().equals("SCAN") || words.size() < 2) {
      return false;
    }
    // Where another cursor than 0 leads is the server's own affair, and so is what a small page
    // holds; a bad number is not.
    boolean otherCursor =
        words.get(1).matches("[-+]?[0-9]*(\\x00(?s:.*))?") && !words.get(1).equals("0");
    boolean smallPage = words.stream().noneMatch(word -> word.equalsIgnoreCase("COUNT"));
    for (int i = 2; i < words.size() - 1; i++) {
      smallPage |=
          words.get(i).equalsIgnoreCase("COUNT") && words.get(i + 1).matches("[1-9][0-9]{0,2}");
    }
    return otherCursor || smallPage;
  }

  /** The reply of a command whose order means nothing, put in order. */
  private static byte[] ordered(byte[][] command, byte[] reply) {
    String name = new String(command[0], StandardCharsets.ISO_8859_1);
    if (name.equals("KEYS") && reply[0] == '*') {
      return Replies.sorted(reply);
    }
    if (name.equals("SCAN") && reply[0] == '*') {
      return Replies.sorted(Replies.elements(reply).get(1));
    }
    return reply;
  }

  /**
   * Commands that this Redis does not have, or that do something else there, say so by their age.
   */
  private static boolean isOurs(CommandSpec row) {
    return row.since().matches(NEWER)
        || ModuleType.ofCommandGroup(row.group()).isPresent()
        || row.group().equals("search");
  }

  /** name, arity, flags, first, last, step, ACL categories, tips, key specifications. */
  @Test
  void everyRowOfTheTableIsAsRedisDescribesIt() throws IOException {
    for (boolean resp3 : new boolean[] {false, true}) {
      try (RedisClient client = new RedisClient(redis, resp3)) {
        Store ours = new Store();
        ours.resp3 = resp3;
        for (CommandSpec row : Store.TABLE.rows()) {
          if (isOurs(row) || SINCE_7_2.contains(row.name())) {
            continue;
          }
          List<byte[]> theirs =
              Replies.elements(
                  Replies.elements(client.call("COMMAND", "INFO", row.name())).getFirst());
          List<byte[]> mine =
              Replies.elements(
                  Replies.elements(ours.runRaw(ascii("COMMAND"), ascii("INFO"), ascii(row.name())))
                      .getFirst());
          assertEquals(10, mine.size());
          for (int i = 0; i < 9; i++) {
            if (i == 1 && row.name().equals("cluster")) {
              continue; // alone it is an error to Redis, and ours tells of the meta group
            }
            String keys = Replies.show(theirs.get(i));
            if (i == 8 && keys.contains("notes")) {
              continue; // a remark in Redis's own words
            }
            assertEquals(
                Replies.show(Replies.sorted(theirs.get(i))),
                Replies.show(Replies.sorted(mine.get(i))),
                row.name() + ", field " + i);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "COMMAND GETKEYS GET a",
    "COMMAND GETKEYS GET a b",
    "COMMAND GETKEYS PING x",
    "COMMAND GETKEYS PING",
    "COMMAND GETKEYS NOPE x",
    "COMMAND GETKEYS OBJECT ENCODING k",
    "COMMAND GETKEYS OBJECT NOPE k",
    "COMMAND GETKEYS OBJECT HELP",
    "COMMAND GETKEYS MSET a 1 b 2",
    "COMMAND GETKEYS MSET a 1 b",
    "COMMAND GETKEYS DEL a b c",
    "COMMAND GETKEYS LCS a b IDX",
    "COMMAND GETKEYSANDFLAGS SET a b",
    "COMMAND GETKEYSANDFLAGS SET a b get",
    "COMMAND GETKEYSANDFLAGS COPY a b REPLACE",
    "COMMAND GETKEYSANDFLAGS RENAME a b",
    "COMMAND GETKEYSANDFLAGS GETEX a",
    "COMMAND GETKEYSANDFLAGS MGET a b",
    "COMMAND GETKEYS",
    "COMMAND COUNT x",
    "COMMAND NOPE",
    "COMMAND INFO nope object|nope |",
    "COMMAND DOCS nope",
    "COMMAND LIST FILTERBY",
    "COMMAND LIST FILTERBY NOPE x",
    "COMMAND LIST FILTERBY MODULE x",
    "COMMAND LIST FILTERBY ACLCAT nope",
    "COMMAND LIST FILTERBY PATTERN expire*",
    "COMMAND LIST FILTERBY PATTERN [C]OP?",
    "COMMAND LIST FILTERBY PATTERN object|*",
    "COMMAND LIST FILTERBY PATTERN a b",
    "NOPE",
    "NOPE a b",
    "CLIENT",
    "CLIENT nope",
    "CONFIG nope x",
    "OBJECT ENCODING",
    "OBJECT ENCODING a b",
    "OBJECT",
    "OBJECT nope",
    "GET",
    "GET a b",
    "SET a",
    "CLIENT SETNAME",
    "client|list",
    "MSET a",
    "NOPE aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
        + " b",
    "NOPE aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
        + " bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb c",
    "nopeaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
  })
  void whatIsSaidAboutCommandsIsAlike(String command) throws IOException {
    for (boolean resp3 : new boolean[] {false, true}) {
      try (RedisClient client = new RedisClient(redis, resp3)) {
        Store ours = new Store();
        ours.resp3 = resp3;
        byte[][] words =
            Arrays.stream(command.split(" ")).map(SameAsRedisTest::ascii).toArray(byte[][]::new);
        client.send(words);
        assertEquals(
            Replies.show(Replies.sorted(client.receive())),
            Replies.show(Replies.sorted(ours.runRaw(words))),
            command);
      }
    }
  }

  @Test
  void theDocsHaveRedisFieldsForEveryCommand() throws IOException {
    try (RedisClient client = new RedisClient(redis, true)) {
      Store ours = new Store();
      ours.resp3 = true;
      // The last release of 7.0 on conda-forge lacks the arguments NO ONE of these two commands.
      boolean lacksNoOne = Replies.show(client.call("INFO", "server")).contains("version:7.0.12");
      Set<String> older = lacksNoOne ? Set.of("replicaof", "slaveof") : Set.of();
      for (CommandSpec row : Store.TABLE.all()) {
        if (isOurs(row) || SINCE_7_2.contains(row.name()) || older.contains(row.name())) {
          continue;
        }
        List<byte[]> theirs =
            Replies.elements(Replies.elements(client.call("COMMAND", "DOCS", row.name())).get(1));
        List<byte[]> mine =
            Replies.elements(
                Replies.elements(ours.runRaw(ascii("COMMAND"), ascii("DOCS"), ascii(row.name())))
                    .get(1));
        for (String field :
            List.of("since", "group", "arguments", "doc_flags", "deprecated_since")) {
          assertEquals(field(theirs, field), field(mine, field), row.name() + " " + field);
        }
        assertTrue(
            field(mine, "summary").length() > 10 && field(mine, "complexity").length() > 3,
            row.name());
      }
    }
  }

  private static String field(List<byte[]> map, String name) {
    for (int i = 0; i < map.size(); i += 2) {
      if (Replies.text(map.get(i)).toLowerCase(Locale.ROOT).equals(name)) {
        return name.equals("arguments") ? known(map.get(i + 1)) : Replies.show(map.get(i + 1));
      }
    }
    return "";
  }

  /** A list of arguments, without those of later releases. */
  private static String known(byte[] arguments) {
    List<String> known = new ArrayList<>();
    for (byte[] argument : Replies.elements(arguments)) {
      List<byte[]> map = Replies.elements(argument);
      List<String> fields = new ArrayList<>();
      boolean isNewer = false;
      for (int i = 0; i < map.size(); i += 2) {
        String name = Replies.text(map.get(i));
        fields.add(name + "=" + field(map, name));
        isNewer |= name.equals("since") && Replies.text(map.get(i + 1)).matches(NEWER);
      }
      if (!isNewer) {
        known.add(fields.toString());
      }
    }
    return known.toString();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
