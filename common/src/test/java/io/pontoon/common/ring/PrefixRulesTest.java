package io.pontoon.common.ring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrefixRulesTest {
  private static final PrefixRules RULES = PrefixRules.of("bull:*:", "rq:", "rq:job:*:");

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @ParameterizedTest
  @CsvSource({
    "bull:mail:17, bull:mail:, bull:*:",
    "bull:mail:17:lock, bull:mail:, bull:*:",
    "bull:mail:, bull:mail:, bull:*:",
    "bull::1, bull::, bull:*:",
    "bull:mail, bull:mail,",
    "rq:queue:default, rq:, rq:",
    "rq:job:7:dependents, rq:job:7:, rq:job:*:",
    "rq, rq,",
    "xrq:1, xrq:1,",
    "bull:{mail}:17, mail,",
    "{bull:mail:17}:lock, bull:mail:, bull:*:",
    "keyspace:ann:bull:mail:17, keyspace:ann:bull:mail:, bull:*:",
    "keyspace:ann:other, keyspace:ann:other,",
  })
  void hashesTheLongestMatchingPrefix(String key, String hashed, String rule) {
    assertEquals(Slots.plain(bytes(hashed)), RULES.slot(bytes(key)));
    assertEquals(rule, RULES.ruleOf(bytes(key)));
    assertEquals(RULES.slot(bytes(key)), RULES.slot(bytes("{x}" + key + ":}"), 3, key.length()));
  }

  @Test
  void aKeyHasOneSlotInAllDatabasesAndItsPlainSlotWithoutARule() {
    String prefix = new String(Database.named(3, new byte[0]), ISO_8859_1);
    List<String> parts = List.of("bull", "rq", ":", ":", "{", "}", "keyspace:", "a", prefix, "þ");
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(8), 0, parts.size()).forEach(at -> text.append(parts.get(at)));
      byte[] key = bytes(text.toString());
      assertEquals(RULES.slot(key), RULES.slot(Database.named(i % Database.ALL, key)));
      assertEquals(Slots.plain(key), PrefixRules.NONE.slot(key));
      if (RULES.ruleOf(key) == null) {
        assertEquals(Slots.plain(key), RULES.slot(key));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "*:", "a:*", "a**:", "a b", "{a}", "ä:", "a\n"})
  void rejectsInvalidPatterns(String pattern) {
    assertThrows(IllegalArgumentException.class, () -> PrefixRules.of(pattern));
  }

  @Test
  void isBounded() {
    PrefixRules full =
        new PrefixRules(IntStream.range(0, PrefixRules.COUNT_MAX).mapToObj(i -> "r" + i).toList());
    assertEquals(full, full.with("r0"));
    assertThrows(IllegalArgumentException.class, () -> full.with("more"));
    assertThrows(IllegalArgumentException.class, () -> RULES.with("a".repeat(65)));
  }

  @Test
  void survivesPacking() {
    assertEquals(RULES, new PrefixRules(RULES.pack()));
    assertEquals(PrefixRules.NONE, new PrefixRules(PrefixRules.NONE.pack()));
    assertNull(RULES.without("rq:").ruleOf(bytes("rq:workers")));
  }
}
