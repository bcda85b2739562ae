package io.pontoon.node.command.suggestion;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** Conversions of UTF-8 texts that are held as strings with one character for each byte. */
@NullMarked
final class Texts {
  private Texts() {}

  static String of(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static String decode(String text) {
    return new String(bytes(text), StandardCharsets.UTF_8);
  }

  /**
   * Case-folds each character to exactly one character, as Redis does when it compares suggestions.
   */
  static String fold(String text) {
    char[] folded = decode(text).toCharArray();
    for (int i = 0; i < folded.length; i++) {
      folded[i] = fold(folded[i]);
    }
    return of(new String(folded).getBytes(StandardCharsets.UTF_8));
  }

  private static char fold(char c) {
    // Folded texts are stored, so every replica must fold in the same way. Folding is therefore
    // limited to the Unicode blocks for which all JDK versions agree.
    boolean isStable = c < 0x590 || (c >= 0x1e00 && c < 0x2000) || (c >= 0xff21 && c <= 0xff3a);
    return switch (c) {
      case 'ß', 'ẞ' -> 's';
      case 'ı' -> c;
      default -> isStable ? Character.toLowerCase(Character.toUpperCase(c)) : c;
    };
  }
}
