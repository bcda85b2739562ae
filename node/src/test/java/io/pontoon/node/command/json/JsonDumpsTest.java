package io.pontoon.node.command.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Documents in Redis's dump format. */
class JsonDumpsTest {
  private final Documents documents = new Documents();

  @AfterEach
  void close() {
    documents.close();
  }

  static String restore(Documents into, int encoding, byte[] content) {
    ValueWriter writer = new ValueWriter(64);
    ModuleOutput value = new ModuleOutput(writer, ModuleType.JSON, encoding);
    value.beginString(content.length);
    value.append(content, 0, content.length);
    value.end();
    writer.end();
    String payload = new String(writer.array(), 0, writer.length(), StandardCharsets.ISO_8859_1);
    return into.store.run("RESTORE", "k", "0", payload, "REPLACE");
  }

  @Test
  void dumpIsTheModuleIdAndOneString() {
    documents.run("JSON.SET", "k", "$", "[1]");
    byte[] reply =
        documents.store.runRaw("DUMP".getBytes(StandardCharsets.UTF_8), new byte[] {'k'});
    assertEquals(
        "078145e25238df912c0305035b315d00",
        HexFormat.of().formatHex(Arrays.copyOfRange(reply, 5, 21)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a26161016162820203               | {"a":1,"b":[2,3]}
          83f4f5f6                         | [false,true,null]
          831bffffffffffffffff3903e720     | [18446744073709551615,-1000,-1]
          83f93e00fa47c35000fb3ff199999999999a | [1.5,100000.0,1.1]
          6422c3bc0a                       | "\\"ü\\n"
          d8404201ff                       | [1,255]
          d8484201ff                       | [1,-1]
          d84d440100feff                   | [1,-2]
          d84748ffffffffffffffff           | [18446744073709551615]
          d85442003e                       | [1.5]
          d855440000c03f                   | [1.5]
          d856489a9999999999f13f           | [1.1]
          da0001000042c03f                 | [1.5]
          d85540                           | []
          """)
  void readsCborWithTypedArrays(String hex, String text) {
    assertEquals("+OK", restore(documents, 4, HexFormat.of().parseHex(hex)));
    assertEquals(text, documents.text("JSON.GET", "k"));
  }

  @ParameterizedTest
  @CsvSource({
    "4,9bffffffffffffffff",
    "4,a10101",
    "4,d855430000c0",
    "4,61ff",
    "4,0101",
    "4,c101",
    "3,5b31",
    "3,''"
  })
  void damagedDocumentsChangeNothing(int encoding, String hex) {
    documents.run("JSON.SET", "k", "$", "1");
    assertEquals(
        "-ERR Bad data format", restore(documents, encoding, HexFormat.of().parseHex(hex)));
    assertEquals("1", documents.text("JSON.GET", "k"));
  }

  @Test
  void namesAnUnknownEncoding() {
    assertEquals(
        "-ERR Bad data format: the payload holds a JSON document (module type ReJSON-RL) in"
            + " encoding 5, which Pontoon cannot store",
        restore(documents, 5, new byte[] {'1'}));
  }

  @Test
  void logEntriesOfOlderClusterVersionsStillRefuseDocuments() {
    documents.store.atClusterVersion7();
    assertEquals(
        "-ERR Bad data format: the payload holds a JSON document (module type ReJSON-RL), which"
            + " Pontoon cannot store",
        restore(documents, 3, new byte[] {'1'}));
  }
}
