package io.pontoon.common.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * An entry of a suggestion dictionary, and its form in Redis's dumps. A dumped dictionary is the
 * number of its entries, then the entries. Strings have one character for each byte.
 *
 * @param payload empty if it has none
 */
@NullMarked
public record Suggestion(String text, float score, String payload) {
  /** The encoding that Pontoon writes, because every Redis with a query engine reads it. */
  public static final int ENCODING = 1;

  private static final int WITH_DOCUMENT_COUNTS = 2;

  /** Reads an entry. Encoding 0 has no payloads, and is also used for spelling dictionaries. */
  public static Suggestion read(ModuleInput in, int encoding) {
    String text = readText(in);
    float score = (float) in.readDouble();
    String payload = encoding >= ENCODING ? readText(in) : "";
    if (encoding >= WITH_DOCUMENT_COUNTS) {
      in.readUnsigned();
    }
    return new Suggestion(text, score, payload);
  }

  /** Reads a string that was dumped with its terminating zero. */
  static String readText(ModuleInput in) {
    byte[] bytes = in.readString();
    return new String(bytes, 0, Math.max(0, bytes.length - 1), ISO_8859_1);
  }

  public void write(ModuleOutput out) {
    writeText(text, out);
    out.writeDouble(score);
    writeText(payload, out);
  }

  /** An upper bound on the bytes that {@link #write} adds. */
  public int dumpedBytes() {
    return text.length() + payload.length() + 32;
  }

  private static void writeText(String text, ModuleOutput out) {
    byte[] bytes = Arrays.copyOf(text.getBytes(ISO_8859_1), text.length() + 1);
    out.beginString(bytes.length);
    out.append(bytes, 0, bytes.length);
  }
}
