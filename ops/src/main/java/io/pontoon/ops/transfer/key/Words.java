package io.pontoon.ops.transfer.key;

import io.pontoon.ops.client.CommandBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Commands as lists of byte strings. */
@NullMarked
public final class Words {
  private static final int SHOWN_MAX = 100;

  private Words() {}

  /** Builds a mutable command. A word that is not a byte array is converted to its text. */
  public static List<byte[]> of(Object... words) {
    List<byte[]> bytes = new ArrayList<>(words.length + 1);
    for (Object word : words) {
      bytes.add(word instanceof byte[] raw ? raw : CommandBytes.utf8(word.toString()));
    }
    return bytes;
  }

  /** A command's name or option, in upper case. */
  public static String keyword(byte[] word) {
    int length = Math.min(word.length, SHOWN_MAX);
    return new String(word, 0, length, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
  }

  /** The beginning of a key without control characters, for one line of output. */
  public static String shown(byte[] key) {
    String text = new String(key, 0, Math.min(key.length, SHOWN_MAX), StandardCharsets.UTF_8);
    return text.replaceAll("\\p{Cntrl}", "?");
  }
}
