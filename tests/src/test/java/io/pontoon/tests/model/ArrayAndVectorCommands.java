package io.pontoon.tests.model;

import java.util.List;
import java.util.SplittableRandom;

/** Random commands for arrays and vector sets, some of them invalid. */
final class ArrayAndVectorCommands {
  static final List<String> KEYS = List.of("a", "b", "q8", "f32", "bin", "reduced");

  /** A {@link Grammar}. A tilde is a space within an argument. */
  private static final String GRAMMAR =
      """
      any: <array> ; <array> ; <vector>
      array: ARSET <key> <i> <values> ; ARSET <key> <i> <values> ; ARMSET <key> <i> <value> <i> <value>
      array: ARINSERT <key> <values> ; ARRING b <size> <values> ; ARRING b 40 <values> ; ARSEEK <key> <i>
      array: ARDEL <key> <i> <i> ; ARDELRANGE <key> <n> <n> ; ARDELRANGE b <i> <i> <i> <i>
      array: ARGET <key> <i> ; ARMGET <key> <i> <i> ; ARGETRANGE <key> <i> <i> ; ARLEN <key> ; ARCOUNT <key>
      array: ARNEXT <key> ; ARLASTITEMS <key> <size> ; ARLASTITEMS <key> <size> REV ; ARMSET <key> 1 x 2
      array: ARSCAN <key> <i> <i> ; ARSCAN <key> <i> <i> LIMIT <size> ; AROP <key> <i> <i> <operation>
      array: AROP <key> <n> <n> <operation> ; ARGREP <key> - + RE <regex> <option> ; TYPE <key>
      array: ARGREP <key> <bound> <bound> <predicate> <option> <predicate> <option>
      key: a ; a ; a ; a ; b ; b ; b ; b ; q8
      i: <n> ; <n> ; <n> ; <n> ; <n> ; <edge>
      edge: 4095 ; 4096 ; 9223372036854775807 ; 18446744073709551613 ; 18446744073709551615 ; -1 ; +07 ; x
      bound: - ; + ; <i>
      size: <n> ; <n> ; 3 ; 0 ; x
      values: <value> ; <value> <values> ; <value> <value> <values>
      value: <n> ; -<n>1 ; <n>.<n> ; <float> ; <word> ; <word>~<word> ; <long> ; <odd>
      odd: '' ; 1e30 ; 2.5e-7 ; 9223372036854775807 ; 0x10 ; inf ; 3.0
      word: oar ; Oar ; RAFT ; raft7 ; r.f ; é
      operation: SUM ; SUM ; MIN ; MAX ; AND ; OR ; XOR ; USED ; MATCH <word> ; MATCH ; AVG
      predicate: EXACT <word> ; MATCH <word> ; GLOB *<word>? ; GLOB [o-r]* ; RE <regex>
      option: AND ; OR ; NOCASE ; NOCASE ; WITHVALUES ; LIMIT <size>
      regex: <piece> ; <piece><regex> ; ^<piece><piece> ; <piece>$ ; <piece>|<regex>
      piece: <atom> ; <atom> ; <atom>+ ; <atom>? ; <atom>{1,2} ; (<atom>|<atom>)
      atom: <word> ; . ; [a-f] ; [^0-9] ; \\d ; \\w ; \\s ; \\. ; [[:upper:]] ; \\x37 ; <n>
      vector: <add> ; <add> SETATTR <json> ; <add> SETATTR <json> ; VADD <set> <point> <name> <wrong>
      vector: VREM <set> <name> ; VSETATTR <set> <name> <json> ; VSETATTR <set> <name> '' ; VGETATTR <set> <name>
      vector: VEMB <set> <name> ; VEMB <set> <name> RAW ; VCARD <set> ; VDIM <set> ; VISMEMBER <set> <name>
      vector: VRANGE <set> <limit> <limit> ; VRANGE <set> - <limit> <size> ; VSIM f32 <query> TRUTH <detail>
      vector: VSIM q8 <query> TRUTH WITHSCORES <detail> ; VSIM reduced <query> TRUTH WITHSCORES <detail>
      vector: VSIM q8 <point> TRUTH FILTER <filter> ; VSIM f32 <point> TRUTH FILTER <filter>
      vector: VSIM bin <point> TRUTH WITHSCORES FILTER .only ; VADD bin <point> only BIN SETATTR {"only":1}
      add: VADD q8 <point> <name> ; VADD f32 <point> <name> NOQUANT M 8 ; VADD bin <point> <name> BIN EF 9
      add: VADD reduced REDUCE 5 <point> <name>
      wrong: M 3 ; EF 0 ; SETATTR ; FAST
      set: q8 ; f32 ; bin ; reduced ; none ; a
      name: e<n> ; e1 ; e2 ; e3 ; ''
      limit: - ; + ; [<name> ; (<name> ; e
      point: VALUES 6 <float> <float> <float> <float> <float> <float>
      query: <point> ; <point> ; ELE <name> ; VALUES 2 1 1 ; VALUES 9 1 ; FP32 abc
      detail: WITHATTRIBS ; COUNT <size> ; EPSILON 0.3 ; EF 5 ; FILTER <filter> ; FILTER-EF 0
      json: {"n":<n>,"s":"<word>","l":[<n>,"oar",1]} ; {"o":{"n":[1]},~"s":"<n>",~"n":~<float>}
      json: {"n":true,"s":null,"l":[]} ; {"s":"\\oar","n":<n>,broken ; [1]
      filter: <test> ; <test> ; <test>~and~<filter> ; (<filter>)||<test> ; !(<filter>) ; <term>~<mistake>
      mistake: + ; ) ; #~1 ; 'open ; 1.2.3~ ; in~[1~2]
      test: <term>><term> ; <term>~<=~<term> ; <term>==<term> ; <term>~!=~<term> ; <term>~in~<term> ; <term>
      term: .n ; .n ; .s ; .l ; <n> ; '<word>' ; [1,"oar"] ; ~null~ ; .n%2 ; 2**.n/4 ; .n~-~-3*<n> ; .o
      """;

  private final SplittableRandom random;
  private final Grammar grammar;

  ArrayAndVectorCommands(long seed) {
    random = new SplittableRandom(seed);
    grammar = new Grammar(GRAMMAR, random, this::draw);
  }

  List<String> next() {
    return NewerCommands.parse(grammar.expand("any")).getFirst().stream()
        .map(word -> word.replace('~', ' '))
        .toList();
  }

  private String draw(String name) {
    return switch (name) {
      case "n" -> Integer.toString(random.nextInt(random.nextBoolean() ? 12 : 150));
      case "float" -> Float.toString(random.nextFloat(-3, 3));
      case "long" -> "v".repeat(random.nextInt(random.nextInt(8) == 0 ? 3000 : 100) + 1);
      default -> throw new IllegalArgumentException(name);
    };
  }
}
