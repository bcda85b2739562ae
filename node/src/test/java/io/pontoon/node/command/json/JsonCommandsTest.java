package io.pontoon.node.command.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The replies of each command, as Redis's documentation and client libraries describe them. */
class JsonCommandsTest {
  private final Documents documents = new Documents();

  @AfterEach
  void close() {
    documents.close();
  }

  /**
   * Runs a script in which each line has a command without the prefix "JSON.", an arrow and the
   * expected reply. A "␣" is a space.
   */
  private void check(String script) {
    for (String line : script.strip().split("\n", -1)) {
      String[] sides = line.split(" -> ", 2);
      String[] words = ("JSON." + sides[0]).split(" ", -1);
      for (int i = 0; i < words.length; i++) {
        words[i] = words[i].replace('␣', ' ');
      }
      assertEquals(sides[1], documents.text(words), sides[0]);
    }
  }

  @Test
  void setAddsOnlyTheLastStepOfAPath() {
    check(
        """
        SET k $.a 1 -> -ERR new objects must be created at the root
        SET k $ 1 XX -> $-1
        SET k $ {"a":[1],"b":{"a":2}} NX -> +OK
        SET k . 1 NX -> $-1
        SET k $.c 3 XX -> $-1
        SET k c 3 NX -> +OK
        SET k $.c 4 NX -> $-1
        SET k $.x.y 1 -> $-1
        SET k $.c.y 1 -> $-1
        SET k $.a[1] 1 -> -ERR array index out of range
        SET k $.*.z 1 -> -ERR wrong static path: only a path of names and indexes can add a value
        SET k $..a null -> +OK
        SET k $['x␣y'] "z" -> +OK
        SET k $ 1 NX XX -> -ERR syntax error
        GET k -> {"a":null,"b":{"a":null},"c":3,"x y":"z"}
        """);
  }

  @Test
  void getFormatsAndCombinesPaths() {
    check(
        """
        GET k -> $-1
        SET k $ {"a":[1,{}],"b":{"a":"x,\\\\\\":["}} -> +OK
        GET k $.none -> []
        GET k .none -> -ERR Path '$.none' does not exist
        GET k ..a NOESCAPE -> [1,{}]
        GET k a[0] .a[-1] a[0] -> {"a[0]":1,".a[-1]":{}}
        GET k a[0] $["none"] -> {"a[0]":[1],"$[\\"none\\"]":[]}
        GET k INDENT _ NEWLINE / SPACE + $ -> [/_{/__"a":+[/___1,/___{}/__],/__"b":+{/___"a":+"x,\\\\\\":["/__}/_}/]
        GET k INDENT -> -ERR wrong number of arguments for 'json.get' command
        MGET k none k $.a[0] -> *3 $3 [1] $-1 $3 [1]
        MGET k none -> *1 $-1
        """);
  }

  @Test
  void multiSetChangesAllOrNothing() {
    documents.run("SET", "string", "v");
    check(
        """
        MSET a $ {} b . 1 a $.x 2 -> +OK
        MSET a $.x 3 c $.x 1 -> -ERR new objects must be created at the root
        MSET a $.x 3 a $.y[0] 1 -> -ERR array index out of range
        MSET a $.x 3 b $ tru -> -ERR EOF while parsing a value at line 1 column 3
        MSET a $.x 3 string $ 1 -> -WRONGTYPE Existing key has wrong Redis type
        MSET a $.x 3 b -> -ERR wrong number of arguments for 'json.mset' command
        MGET a b c string . -> *4 $7 {"x":2} $1 1 $-1 $-1
        """);
  }

  @Test
  void mergeFollowsRfc7396() {
    check(
        """
        SET k $ {} -> +OK
        MERGE k $ {"a":{"b":1,"c":null},"d":[null]} -> +OK
        MERGE k $ {"a":{"b":null,"e":{"f":null}},"d":{"g":1},"h":null} -> +OK
        MERGE k $.i 8 -> +OK
        MERGE k $.a {} -> +OK
        MERGE k $.x.y 8 -> $-1
        GET k -> {"a":{"e":{}},"d":{"g":1},"i":8}
        """);
  }

  @Test
  void mergeStoresANewValueWithItsNulls() {
    check(
        """
        MERGE k $ {"a":null} -> +OK
        MERGE k $.b {"c":null} -> +OK
        GET k -> {"a":null,"b":{"c":null}}
        """);
  }

  @Test
  void deletingTheLastValueOfTheRootDeletesTheKey() {
    check(
        """
        SET k $ {"a":{"b":1}} -> +OK
        DEL k $.a.b -> :1
        GET k -> {"a":{}}
        DEL k .a -> :1
        GET k -> $-1
        SET k $ [1,2] -> +OK
        FORGET k $[*] -> :2
        GET k -> $-1
        SET k $ [1] -> +OK
        ARRPOP k -> 1
        DEL k $[*] -> :0
        GET k -> []
        """);
  }

  @Test
  void deleteAndClearCountOutermostValues() {
    check(
        """
        DEL k -> :0
        CLEAR k -> -ERR could not perform this operation on a key that doesn't exist
        SET k $ {"a":{"a":1},"b":[1,2,3],"c":1.5,"d":"s","e":[],"f":0} -> +OK
        DEL k $..a -> :1
        FORGET k $.b[0,2,0] -> :2
        DEL k .none -> :0
        CLEAR k $.* -> :2
        GET k -> {"b":[],"c":0,"d":"s","e":[],"f":0}
        DEL k $ -> :1
        TYPE k -> $-1
        """);
  }

  @Test
  void numbersKeepTheirKindAndNeverOverflow() {
    check(
        """
        SET k $ {"i":2,"f":2.0,"s":"x"} -> +OK
        NUMINCRBY k $.* 1 -> [3,3.0,null]
        NUMMULTBY k i 0.5 -> 1.5
        NUMPOWBY k .f 2 -> 9.0
        NUMINCRBY k s 1 -> -ERR Path '$.s' does not exist or does not contains a number
        NUMINCRBY k i "1" -> -ERR bad input number
        SET k $ [1,9223372036854775807,1e308,18446744073709551614,-1] -> +OK
        NUMINCRBY k $[0,3] 2 -> -ERR numeric overflow: the result does not fit 64 bits
        NUMMULTBY k $[0,2] 10 -> -ERR numeric overflow: result is not a number
        NUMPOWBY k $[1] 9223372036854775807 -> -ERR numeric overflow: the result does not fit 64 bits
        NUMPOWBY k $[0,4] 9223372036854775807 -> [1,-1]
        NUMINCRBY k $[3] 1 -> [18446744073709551615]
        GET k -> [1,9223372036854775807,1e308,18446744073709551615,-1]
        """);
  }

  @Test
  void textIsCanonical() {
    check(
        """
        SET k $ [1.0,1.50,1E2,-0,0.00001,0.000001,1e15,1e16,5e-324,0.30000000000000004,18446744073709551616] -> +OK
        GET k -> [1.0,1.5,100.0,-0.0,0.00001,1e-6,1000000000000000.0,1e16,5e-324,0.30000000000000004,1.8446744073709552e19]
        SET k $ ␣{␣"\\u0061"␣:␣1,"b":"\\ud83d\\ude00\\/\\u000A\\u001Fé","a":[␣]}␣ -> +OK
        GET k -> {"a":[],"b":"😀/\\n\\u001fé"}
        STRLEN k b -> :9
        """);
  }

  @Test
  void invalidTextIsNamedWithItsPosition() {
    check(
        """
        SET k $ abc -> -ERR expected value at line 1 column 1
        SET k $ {"a":1,} -> -ERR trailing comma at line 1 column 8
        SET k $ {a:1} -> -ERR key must be a string at line 1 column 2
        SET k $ [1␣2] -> -ERR expected `,` or `]` at line 1 column 4
        SET k $ 01 -> -ERR invalid number at line 1 column 2
        SET k $ 1e999 -> -ERR number out of range at line 1 column 5
        SET k $ "\\ud800" -> -ERR lone surrogate in hex escape at line 1 column 8
        SET k $ 1␣1 -> -ERR trailing characters at line 1 column 3
        TYPE k -> $-1
        SET k $ {} -> +OK
        SET k $.a[ 1 -> -ERR Error occurred at position 5, expected one of the following: an index, a slice, a quoted name, '*' or '?'
        SET k $[?(@.a==)] 1 -> -ERR Error occurred at position 10, expected a value or a path
        SET k $[?(@=~"(")] 1 -> -ERR Error occurred at position 11, invalid regular expression
        GET k -> {}
        """);
  }

  @Test
  void arraysAndStrings() {
    check(
        """
        SET k $ {"a":[1],"s":"x","t":true} -> +OK
        ARRAPPEND k $.* 2 3.0 -> *3 :3 $-1 $-1
        ARRINSERT k a -1 {"x":1,"y":2} -> :4
        ARRINSERT k a 5 0 -> -ERR index out of bounds
        ARRAPPEND k s 1 -> -ERR Path '$.s' does not exist or not an array
        ARRINDEX k a {"y":2,"x":1} -> :2
        ARRINDEX k $.* 3 -> *3 :-1 $-1 $-1
        ARRINDEX k a 2 0 1 -> :-1
        ARRPOP k a 99 -> 3.0
        ARRTRIM k $.a 1 -2 -> *1 :1
        ARRPOP k $.a -> *1 $1 2
        ARRPOP k a -> $-1
        STRAPPEND k $.* "é" -> *3 $-1 :3 $-1
        STRAPPEND k s 1 -> -WRONGTYPE wrong type of path value - expected string but found integer
        TOGGLE k t -> false
        TOGGLE k $.* -> *3 $-1 $-1 :1
        GET k -> {"a":[],"s":"xé","t":true}
        """);
  }

  @Test
  void descriptionsTreatMissingValuesAsRedisDoes() {
    check(
        """
        ARRLEN k -> $-1
        OBJKEYS k $ -> -ERR could not perform this operation on a key that doesn't exist
        DEBUG MEMORY k -> :0
        SET k $ {"a":[null,1.5,true],"b":"x"} -> +OK
        TYPE k $..* -> *5 $5 array $6 string $4 null $6 number $7 boolean
        TYPE k none -> $-1
        OBJLEN k -> :2
        OBJLEN k none -> $-1
        OBJKEYS k $ -> *1 *2 $1 a $1 b
        ARRLEN k none -> -ERR Path '$.none' does not exist
        STRLEN k a -> -WRONGTYPE wrong type of path value - expected string but found array
        RESP k -> *5 +{ $1 a *4 +[ $-1 $3 1.5 +true $1 b $1 x
        DEBUG MEMORY k $.b -> *1 :3
        """);
  }

  @Test
  void resp3HasNumbersAndWrapsTypes() {
    documents.store.resp3 = true;
    check(
        """
        TYPE k -> *1 _
        SET k $ {"i":1,"f":1.5,"s":""} -> +OK
        TYPE k -> *1 $6 object
        TYPE k $.i -> *1 *1 $7 integer
        NUMINCRBY k $.* 1 -> *3 :2 ,2.5 _
        NUMMULTBY k f 2 -> *1 ,5
        RESP k f -> ,5
        GET k -> {"i":2,"f":5.0,"s":""}
        """);
  }

  @Test
  void filtersAndLooseSyntax() {
    check(
        """
        SET k $ {"max":2,"a-b":[{"n":1,"s":"Alloy"},{"n":2.0,"s":"a.1","p":"^a"},{"n":"3"},7],"$x":1} -> +OK
        GET k $.a-b[?(@.n<=$.max␣&&␣(@.s=~"(?i)al"||@.p))].n -> [1,2.0]
        GET k $.a-b[?@.n==2].s -> ["a.1"]
        GET k $.a-b[?(@.s=~@.p)].n -> [2.0]
        GET k $.a-b[?(@.s=~'\\.\\d')].n -> [2.0]
        GET k $.a-b[?(@.n>'2')].n -> ["3"]
        GET k $.a-b[?(!@.n)] -> [7]
        GET k $.["a-b"].[::-3]..n -> [1]
        GET k $[?(@==2)] -> [2]
        GET k $x -> 1
        GET k ['a-b'][3] -> 7
        """);
  }
}
