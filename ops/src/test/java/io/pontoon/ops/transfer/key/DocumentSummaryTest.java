package io.pontoon.ops.transfer.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentSummaryTest {
  private static ValueSummary summary(int encoding, byte[] content) {
    ValueWriter writer = new ValueWriter(64);
    ModuleOutput value = new ModuleOutput(writer, ModuleType.JSON, encoding);
    value.beginString(content.length);
    value.append(content, 0, content.length);
    value.end();
    return ValueSummary.of(Reply.of('$', ValuePieces.finish(writer)), 0);
  }

  private static ValueSummary summary(String text) {
    return summary(3, text.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a":1,"b":1e+30} | {"b":1e30,"\\u0061":1} | true
          {"a":1,"b":2}     | {"a":2,"b":1}          | false
          [1,2]             | [2,1]                  | false
          [[1],[2,3]]       | [[1,3],[2]]            | false
          [1]               | [1.0]                  | false
          {"a":[]}          | {"a":{}}               | false
          """)
  void onlyContentCounts(String one, String other, boolean isAlike) {
    assertEquals(isAlike, summary(one).isAlike(summary(other)));
  }

  @Test
  void cborEqualsItsText() {
    assertTrue(
        summary(4, HexFormat.of().parseHex("a16161d840420102")).isAlike(summary("{\"a\":[1,2]}")));
  }
}
