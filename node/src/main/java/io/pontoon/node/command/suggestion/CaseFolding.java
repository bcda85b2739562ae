package io.pontoon.node.command.suggestion;

import org.jspecify.annotations.NullMarked;

/** Folds each character to one character, as Redis does when it compares suggestions. */
@NullMarked
final class CaseFolding {
  private CaseFolding() {}

  static String of(String unicode) {
    char[] folded = unicode.toCharArray();
    for (int i = 0; i < folded.length; i++) {
      folded[i] = fold(folded[i]);
    }
    return new String(folded);
  }

  private static char fold(char c) {
    // Folded texts are stored, so only blocks are folded that are alike in every JDK.
    boolean isStable =
        c < 0x590 || (c >= 0x1e00 && c < 0x2000) || (c >= 0xff21 && c <= 0xff3a);
    return switch (c) {
      case 'ß', 'ẞ' -> 's';
      case 'ı' -> c;
      default -> isStable ? Character.toLowerCase(Character.toUpperCase(c)) : c;
    };
  }
}
