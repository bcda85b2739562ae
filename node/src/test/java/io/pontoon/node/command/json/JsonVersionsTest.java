package io.pontoon.node.command.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the Redis 8.8 replies of cluster version 9, and the replies of version 8, with which old
 * log entries replay. Redis's replies were derived from its module's source.
 */
class JsonVersionsTest {
  private static final String NO_KEY =
      "-ERR could not perform this operation on a key that doesn't exist";

  private final Documents current = new Documents();
  private final Documents old = new Documents();

  JsonVersionsTest() {
    old.store.atClusterVersion(8);
  }

  @AfterEach
  void close() {
    current.close();
    old.close();
  }

  /**
   * Runs a script. Each line has a command without the prefix "JSON.", an arrow and the expected
   * reply. If cluster version 8 replies differently, the line continues with "was" and the
   * beginning of version 8's reply. A "␣" is a space.
   */
  private void check(String script) {
    for (String line : script.strip().split("\n", -1)) {
      String[] sides = line.split(" -> | was ", -1);
      String[] words =
          Arrays.stream(("JSON." + sides[0]).split(" ", -1))
              .map(word -> word.replace('␣', ' '))
              .toArray(String[]::new);
      assertEquals(sides[1], current.text(words), sides[0]);
      String before = old.text(words);
      String expected = sides[sides.length - 1];
      boolean isShortened = sides.length == 3 && expected.startsWith("-");
      assertEquals(
          expected,
          isShortened && before.startsWith(expected) ? expected : before,
          sides[0] + " at version 8");
    }
  }

  private void useResp3() {
    current.store.resp3 = true;
    old.store.resp3 = true;
  }

  @Test
  void aComparisonHoldsForAnySelectedValue() {
    check(
        """
        SET k $ [{"id":1,"t":["keep","x"],"n":[1,9]},{"id":2,"t":["old"],"n":[5]},{"id":3}] -> +OK
        GET k $[?(@.t[*]=="x")].id -> [1] was []
        GET k $[?("x"==@.t[*])].id -> [1] was []
        GET k $[?(@.t[*]=~"^k")].id -> [1] was []
        GET k $[?(@.n[*]>8&&@.n[*]<2)].id -> [1] was []
        GET k $[?(@.n[*]>=$[*].n[0])].id -> [1,2] was []
        GET k $[?(@.n[*]<=0)].id -> []
        DEL k $[?(@.t[*]!="keep")] -> :2 was :3
        GET k $[*].id -> [1] was $-1
        """);
  }

  @Test
  void booleansAreOrderedAndContainersAreNot() {
    check(
        """
        SET k $ [false,true,null,{"a":1},{"a":1.0}] -> +OK
        GET k $[?(@>false)] -> [true] was []
        GET k $[?(@<=true)] -> [false,true] was [true]
        GET k $[?(@>=null)] -> [null]
        GET k $[?(@<=$[3])] -> [] was [{"a":1}]
        GET k $[?(@==$[3])] -> [{"a":1},{"a":1.0}] was [{"a":1}]
        ARRINDEX k . {"a":1.0} -> :4
        """);
  }

  @Test
  void pathsHaveRedissLooserForms() {
    check(
        """
        SET k $ {"min":2,"a":[{"n":1},{"n":3}]} -> +OK
        GET k $.a[?(@n>$min)].n -> [3] was -ERR JSON Path error at position 8
        GET k $.a[?(true&&@*==1)].n -> [1] was -ERR JSON Path error
        GET k $..␣n -> [1,3] was -ERR JSON Path error
        """);
  }

  @Test
  void regularExpressionsKnowAllScripts() {
    check(
        """
        SET k $ ["Zoë","éa","٣","a\\u00a0b","x\\u000by","😀","a_"] -> +OK
        GET k $[?(@=~"^\\\\w+$")] -> ["Zoë","éa","٣","a_"] was ["a_"]
        GET k $[?(@=~"(?i)^[^\\\\W_]+$")] -> ["Zoë","éa","٣"] was []
        GET k $[?(@=~"^[\\\\d-]$")] -> ["٣"] was []
        GET k $[?(@=~"^\\\\W$")] -> ["😀"] was ["٣","😀"]
        STRLEN k $[?(@=~"\\\\s")] -> *2 :4 :3 was *0
        STRLEN k $[?(@=~"(?i)[^\\\\S\\\\n]")] -> *2 :4 :3 was *0
        GET k $[?(@=~"(?i)^[]\\\\s\\\\S]$")] -> ["٣","😀"] was ["éa","٣","😀"]
        GET k $[?(@=~"^a$")] -> []
        GET k $[?(@=~"o\\\\b")] -> [] was ["Zoë"]
        GET k $[?(@=~"^[[:alpha:]\\\\d]+ë")] -> ["Zoë"]
        """);
  }

  @Test
  void fphaRoundsTheNumbersOfArrays() {
    check(
        """
        SET k $ [3.14159,2,-0.1,2049,1e-9] FPHA fp16 -> +OK was -ERR FPHA is not supported
        GET k -> [3.14,2.0,-0.1,2048.0,0.0] was $-1
        SET k $ {"x":1.23456,"s":"[1]","v":[[1.23456],[],[257]]} XX FPHA BF16 -> +OK was -ERR FPHA
        GET k -> {"x":1.23456,"s":"[1]","v":[[1.234],[],[256.0]]} was $-1
        SET k $.v [0.123456789,16777217] FPHA FP32 -> +OK was -ERR FPHA
        SET k $.s [7,0.123456789] FPHA FP64 -> +OK was -ERR FPHA
        SET k $.x [0.1,null,0.1,3] FPHA FP16 -> +OK was -ERR FPHA
        SET k $ [65520] FPHA FP16 -> -ERR value out of range for F16 was -ERR FPHA
        SET k $ [1e39] FPHA BF16 -> -ERR value out of range for BF16 was -ERR FPHA
        SET k $ [1] FPHA FP8 -> -ERR invalid FPHA type was -ERR FPHA
        SET k $ [1] FPHA -> -ERR wrong number of arguments for 'json.set' command was -ERR FPHA
        GET k $.* -> [[0.0999755859375,null,0.1,3],[7.0,0.123456789],[0.12345679,16777216.0]] was $-1
        """);
  }

  @Test
  void valuesMayBeBson() {
    check(
        """
        SET k $ {} FORMAT JSON -> +OK was -ERR FORMAT is not supported
        MERGE k $.a 1 FORMAT STRING -> +OK was -ERR syntax error
        MERGE k $.a 1 FPHA FP16 -> -ERR syntax error
        SET k $ 1 FORMAT json -> -ERR wrong format was -ERR FORMAT
        """);
    // {"d": [7, "é", true, null, 1.5, {"l": -1}], "e": null}
    String hex =
        "41000000 046400 36000000 103000 07000000 023100 03000000c3a900 08320001 0a3300"
            + " 013400 000000000000f83f 033500 10000000 126c00 ffffffffffffffff 00 00 0a6500 00";
    byte[] bson = HexFormat.of().parseHex(hex.replace(" ", ""));
    bson[0] = (byte) bson.length;
    bson[7] = (byte) (bson.length - 11);
    for (int length = 0; length <= bson.length; length++) {
      String value = new String(bson, 0, length, ISO_8859_1);
      assertEquals(
          length < bson.length ? "-ERR invalid BSON" : "+OK",
          current.store.run("JSON.SET", "k", "$", value, "FORMAT", "BSON"));
    }
    assertEquals("[7,\"é\",true,null,1.5,{\"l\":-1}]", current.text("JSON.GET", "k"));
  }

  @Test
  void formatNeedsResp3() {
    check(
        """
        SET k $ {"FORMAT":[1]} -> +OK
        GET k FORMAT EXPAND $ -> -ERR FORMAT argument is not supported on RESP2 was -ERR FORMAT is
        GET k $.* FORMAT EXPAND -> [[1]] was -ERR FORMAT is
        ARRPOP k FORMAT EXPAND $.* -> -ERR FORMAT argument is not supported on RESP2 was -ERR wrong
        ARRPOP k FORMAT -> 1
        """);
  }

  @Test
  void formatExpandsValues() {
    useResp3();
    check(
        """
        SET k $ {"a":[{"b":"x"},1,2.5,true,null,"s"]} -> +OK
        GET k FORMAT EXPAND -> *1 *1 %1 $1 a *6 %1 $1 b $1 x :1 ,2.5 #t _ $1 s was -ERR FORMAT
        GET k FORMAT EXPAND1 SPACE _ $.a[*] -> *1 *6 $10 {"b":_"x"} :1 ,2.5 #t _ $3 "s" was -ERR FORMAT
        GET k FORMAT EXPAND a[1] none $[ -> *3 *1 :1 *0 *0 was -ERR FORMAT
        GET k FORMAT STRING a[1] -> 1 was -ERR FORMAT
        GET k FORMAT STRINGS -> -ERR wrong reply format was -ERR FORMAT
        GET none FORMAT EXPAND -> _ was -ERR FORMAT
        ARRPOP k FORMAT EXPAND a -> -ERR Legacy paths are supported only with FORMAT STRINGS was -ERR wrong
        ARRPOP k FORMAT STRING $.a -> -ERR wrong reply format was -ERR wrong number
        ARRPOP k FORMAT EXPAND $.a 0 -> *1 %1 $1 b $1 x was -ERR wrong number
        ARRPOP k FORMAT EXPAND1 $.a -> *1 $3 "s" was -ERR wrong number
        ARRPOP k FORMAT STRINGS a 0 -> 1 was -ERR wrong number
        """);
  }

  @Test
  void multiSetSkipsWhatCannotBeSet() {
    check(
        """
        MSET a $ {"l":[1]} b $ {} -> +OK
        MSET a $.x.y 1 b $.x 2 -> +OK was -ERR Path '$.x.y' does not exist
        MSET a $.l 3 a $.l[0] 4 a $.m 5 -> +OK was -ERR array index out of range
        MGET a b . -> *2 $13 {"l":3,"m":5} $7 {"x":2} was *2 $9 {"l":[1]} $2 {}
        """);
  }

  @Test
  void aValueThatWouldNestTooDeepIsNotSet() {
    check(
        """
        SET k $ {"a":{"b":1}} -> +OK
        SET k $.a.b DEEP -> $-1 was -ERR recursion limit
        SET k $.a.c DEEP -> $-1 was -ERR recursion limit
        MERGE k $.a.b DEEP -> $-1 was -ERR recursion limit
        MERGE k $.a.c DEEP -> -ERR recursion limit exceeded (128 levels)
        MSET k $.a.b DEEP k $.z 1 -> +OK was -ERR recursion limit
        GET k -> {"a":{"b":1},"z":1} was {"a":{"b":1}}
        """
            .replace("DEEP", "[".repeat(127) + "]".repeat(127)));
  }

  @Test
  void integersBeyondASignedLongAreExactOnlyInArrays() {
    check(
        """
        SET k $ {"a":[9223372036854775807],"i":9223372036854775807,"u":18446744073709551615,"z":0} -> +OK
        NUMINCRBY k a[0] 1 -> 9223372036854775808 was -ERR numeric overflow
        NUMINCRBY k i 1 -> -ERR numeric overflow: the result does not fit 64 bits
        NUMINCRBY k u 1 -> 1.8446744073709552e19 was -ERR numeric overflow
        NUMINCRBY k z 9223372036854775809 -> 9.223372036854776e18 was 9223372036854775809
        """);
  }

  @Test
  void aLegacyNumberCommandNeedsNoMatchInResp3() {
    useResp3();
    check(
        """
        SET k $ {"s":"x","f":1e20} -> +OK
        NUMINCRBY k s 1 -> *1 _ was -ERR Path '$.s' does not exist
        NUMMULTBY k none 1 -> *0 was -ERR Path '$.none' does not exist
        NUMMULTBY k f 1e10 -> *1 ,1e+30 was *1 ,1e30
        """);
  }

  @Test
  void unusedArgumentsAreNotRead() {
    check(
        """
        SET k $ {"a":[1,2],"s":"x","z":0} -> +OK
        NUMINCRBY k $.s oops -> [null] was -ERR expected value
        STRAPPEND k $.a oops -> *1 $-1 was -ERR expected value
        ARRLEN k a more -> :2 was -ERR wrong number
        TYPE k a more -> array was -ERR wrong number
        STRAPPEND k s "y" more -> :2 was -ERR wrong number
        ARRPOP k a last -> 2 was -ERR value is not an integer
        DEL k z more -> :1 was -ERR wrong number
        CLEAR k a more -> -ERR wrong number of arguments for 'json.clear' command
        """);
  }

  @Test
  void anInvalidPathCountsAsMissingWhereItDoesInRedis() {
    check(
        """
        GET k $[ -> $-1
        DEL k $[ -> :0 was -ERR JSON Path error
        SET k $[ 1 -> -ERR new objects must be created at the root was -ERR JSON Path error
        SET k $ {"a":1} -> +OK
        DEL k $.a! -> -ERR Error occurred at position 4, expected one of the following: '.' or '[' was -ERR JSON Path error
        TYPE k a! -> $-1 was -ERR JSON Path error
        OBJLEN k a! -> $-1 was -ERR JSON Path error
        MGET k $[ -> *1 $-1 was -ERR JSON Path error
        GET k a! a -> {"a":1} was -ERR JSON Path error
        GET k a! b! -> {} was -ERR JSON Path error
        """);
  }

  @Test
  void errorsHaveRedissWords() {
    check(
        """
        ARRINDEX k $ 1 -> -ERR Path '$' does not exist was NO_KEY
        OBJLEN k $ -> -ERR Path '$' does not exist or not an object was NO_KEY
        SET k $ 1 -> +OK
        ARRLEN k -> -ERR Path '$' does not exist or not an array was -WRONGTYPE
        OBJKEYS k -> -ERR Path '$' does not exist or not an object was -WRONGTYPE
        OBJLEN k -> -WRONGTYPE wrong type of path value - expected object but found integer
        """
            .replace("NO_KEY", NO_KEY));
    assertEquals(
        "-ERR Couldn't parse as UTF-8 string", current.store.run("JSON.SET", "k", "$", "\"é\""));
  }
}
