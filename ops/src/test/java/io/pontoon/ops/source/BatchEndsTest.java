package io.pontoon.ops.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.ops.client.RespConnection;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class BatchEndsTest {
  private static String command(String... words) {
    return new String(RespConnection.encode(List.of(words)), ISO_8859_1);
  }

  @Test
  void onlyWholeBatchesEndHoweverTheBytesArrive() {
    String exec = command("EXEC");
    List<String> batches =
        List.of(
            command("PING"),
            command("MULTI") + command("SET", "EXEC", exec) + command("SET", "", "") + exec,
            "\n",
            command("REPLCONF", "GETACK", "*"),
            command("multi") + command("FLUSHALL") + command("PING") + command("exec"));
    TreeSet<Integer> ends = new TreeSet<>(List.of(0));
    batches.forEach(batch -> ends.add(ends.last() + batch.length()));
    byte[] stream = String.join("", batches).getBytes(ISO_8859_1);
    for (int step = 1; step <= stream.length; step++) {
      BatchEnds scanner = new BatchEnds();
      int whole = 0;
      for (int at = 0; at < stream.length; at += step) {
        byte[] part = Arrays.copyOfRange(stream, at, Math.min(stream.length, at + step));
        int end = scanner.scan(part, part.length);
        whole = end < 0 ? whole : at + end;
        assertEquals(ends.floor(at + part.length), whole, "in steps of " + step);
      }
    }
  }

  @Test
  void otherBytesAreAnError() {
    byte[] bytes = "*1\r\n$-1\r\n".getBytes(ISO_8859_1);
    assertThrows(SourceException.class, () -> new BatchEnds().scan(bytes, bytes.length));
  }
}
