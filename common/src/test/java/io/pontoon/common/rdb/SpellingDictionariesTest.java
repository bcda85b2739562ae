package io.pontoon.common.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpellingDictionariesTest {
  private static final String ONE = "04 000000000000f03f";

  @Test
  void readsTheDictionariesBehindRedisKeys() {
    // Auxiliary data that follows the keys: one dictionary "d" with the words "b" and "a", each
    // with the score 1.
    RdbInput in = auxiliary("0202 0201 05026400 0202 05026200" + ONE + "05026100" + ONE + "00");
    List<String> read = new ArrayList<>();
    SpellingDictionaries.read(in, read::add);
    assertEquals(List.of("d\0b\0a"), read);
    assertTrue(in.isAtEnd());
  }

  @Test
  void findsNoneBeforeTheKeys() {
    List<String> read = new ArrayList<>();
    SpellingDictionaries.read(auxiliary("0201 00"), read::add);
    assertEquals(List.of(), read);
  }

  private static RdbInput auxiliary(String fields) {
    // Module IDs are written in the alphabet of Base64; the last ten bits are the encoding.
    byte[] id = Base64.getDecoder().decode("scdtype00AE".getBytes(ISO_8859_1));
    HexFormat hex = HexFormat.of();
    byte[] bytes = hex.parseHex("81" + hex.formatHex(id) + fields.replace(" ", ""));
    return new RdbInput(bytes, 0, bytes.length, 1000);
  }
}
