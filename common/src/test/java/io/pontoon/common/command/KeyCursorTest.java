package io.pontoon.common.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Written keys are marked with {@code !}. */
class KeyCursorTest {
  private static final CommandTable TABLE = CommandTable.standard();

  /** Commands that place their keys in every way that Redis knows. */
  private static final CommandTable OTHERS =
      CommandTable.parse(
          "["
              + String.join(
                  ",",
                  row(1, "bitop", -4, "", range(2, 0, "OW"), range(3, -1, "RO")),
                  row(2, "eval", -3, "movablekeys", counted(2, 1, "RW")),
                  row(3, "zunionstore", -4, "movablekeys", range(1, 0, "OW"), counted(2, 1, "RO")),
                  row(4, "msetex", -4, "movablekeys", counted(1, 2, "OW")),
                  row(
                      5,
                      "xread",
                      -4,
                      "movablekeys",
                      """
                      {"first": 1, "keyword": "STREAMS", "last": -1, "step": 1, "share": 2, "flags": ["RO"]}\
                      """))
              + "]");

  private static String row(int id, String name, int arity, String flag, String... keys) {
    return """
    {"id": %d, "name": "%s", "arity": %d, "flags": [%s], "acl": [], "keys": [%s], "route": "ONE_GROUP",
     "combine": "NONE", "across": "VALUES", "group": "generic",
     "since": "1.0.0", "complexity": "O(N)", "summary": "Tests."}\
    """
        .formatted(
            id, name, arity, flag.isEmpty() ? "" : "\"" + flag + "\"", String.join(",", keys));
  }

  private static String range(int first, int last, String flag) {
    return "{\"first\": %d, \"last\": %d, \"step\": 1, \"flags\": [\"%s\"]}"
        .formatted(first, last, flag);
  }

  private static String counted(int at, int step, String flag) {
    return "{\"first\": %d, \"numkeys\": true, \"step\": %d, \"flags\": [\"%s\"]}"
        .formatted(at, step, flag);
  }

  @ParameterizedTest
  @CsvSource({
    "get k, k",
    "set k v EX 10, k!",
    "rename a b, a! b!",
    "copy a b REPLACE, a b!",
    "del a b c, a! b! c!",
    "mset a 1 b 2, a! b!",
    "object|encoding ENCODING k, k",
    "ping x, ''",
    "keys *, ''",
    "get, ''",
    "bitop AND d a b, d! a b",
    "eval script 2 a b x, a! b!",
    "eval script 0 x, ''",
    "zunionstore d 2 a b WEIGHTS 1 2, d! a b",
    "msetex 2 a 1 b 2 EX 10, a! b!",
    "xread COUNT 1 streams a b 0 0, a b",
  })
  void keysAreFoundWhereverTheyStand(String command, String keys) {
    assertEquals(keys, keys(command));
  }

  /** What the arguments do not tell, the command itself complains about. */
  @ParameterizedTest
  @CsvSource({
    "eval script, ''",
    "eval script two a b, ''",
    "eval script -1 a b, ''",
    "eval script 3 a, ''",
    "eval script 99999999999999999999 a b, ''",
    "msetex 2 a 1 b, a! b!",
    "xread COUNT 1 a b, ''",
    "xread STREAMS, ''",
    "xread STREAMS a, ''",
  })
  void argumentsThatDoNotTellWhereTheKeysAreDoNoHarm(String command, String keys) {
    assertEquals(keys, keys(command));
  }

  @Test
  void oldClientsAreToldOneRange() {
    assertEquals(List.of(2, -1, 1), range(OTHERS.find("bitop")));
    assertEquals(List.of(0, 0, 0), range(OTHERS.find("eval")));
    assertEquals(List.of(1, 1, 1), range(OTHERS.find("zunionstore")));
    assertEquals(List.of(1, 2, 1), range(TABLE.find("rename")));
  }

  private static List<Integer> range(CommandSpec spec) {
    return List.of(spec.firstKey(), spec.lastKey(), spec.keyStep());
  }

  @Test
  void aKeyWithoutItsValueIsNoticed() {
    assertTrue(TABLE.find("mset").hasWholeKeys(4));
    assertFalse(TABLE.find("mset").hasWholeKeys(3));
    assertTrue(TABLE.find("del").hasWholeKeys(3));
    assertTrue(TABLE.find("ping").hasWholeKeys(1));
    assertTrue(OTHERS.find("eval").hasWholeKeys(3));
  }

  private static String keys(String command) {
    String[] words = command.split(" ");
    CommandSpec known = TABLE.find(words[0]);
    CommandSpec spec = known == null ? OTHERS.find(words[0]) : known;
    Args args = CommandTableTest.args(java.util.Arrays.copyOfRange(words, 1, words.length));
    List<String> found = new ArrayList<>();
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      String key = args.text(keys.index());
      assertEquals(Slots.plain(key.getBytes(StandardCharsets.US_ASCII)), keys.plainSlot());
      found.add(key + (keys.spec().isWritten() ? "!" : ""));
    }
    return String.join(" ", found);
  }
}
