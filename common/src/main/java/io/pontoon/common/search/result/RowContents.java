package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a row that are loaded from its key.
 *
 * @param explanation the reply to EXPLAINSCORE, in the subset of RESP that both protocols share
 * @param fields names and values in reply order; a null value is JSON's null
 */
@NullMarked
public record RowContents(
    @Nullable String payload, @Nullable String explanation, Map<String, @Nullable String> fields) {

  static RowContents decode(String encoded) {
    ByteReader in = new ByteReader(ByteStrings.bytes(encoded), 0, encoded.length());
    String payload = Row.readOptional(in);
    String explanation = Row.readOptional(in);
    Map<String, @Nullable String> fields = new LinkedHashMap<>();
    while (in.hasMore()) {
      fields.put(ByteStrings.read(in), Row.readOptional(in));
    }
    return new RowContents(payload, explanation, fields);
  }

  public String encode() {
    ByteWriter out = new ByteWriter(256);
    Row.writeOptional(payload, out);
    Row.writeOptional(explanation, out);
    fields.forEach((name, value) -> {
      ByteStrings.write(name, out);
      Row.writeOptional(value, out);
    });
    return new String(out.array(), 0, out.length(), StandardCharsets.ISO_8859_1);
  }
}
