package io.pontoon.common.rdb;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads the dictionaries of FT.DICTADD, which Redis dumps as auxiliary data of a module. */
@NullMarked
public final class SpellingDictionaries {
  /**
   * The label under which a reader reports each dictionary: its name and words, separated by zero
   * bytes.
   */
  public static final String ABOUT = "spelling-dictionary";

  private static final String TYPE_NAME = "scdtype00";
  private static final int ENCODING = 1;
  private static final int AFTER_KEYS = 2;

  private SpellingDictionaries() {}

  /** Reads or skips a module's auxiliary data. */
  static void read(RdbInput in, Consumer<String> dictionaries) {
    long id = in.readNumber();
    ModuleInput fields = new ModuleInput(in, ModuleType.encodingIn(id));
    if (ModuleType.nameIn(id).equals(TYPE_NAME)
        && fields.encoding() == ENCODING
        && fields.readUnsigned() == AFTER_KEYS) {
      for (long left = fields.readUnsigned(); left > 0; left--) {
        StringBuilder dictionary = new StringBuilder(Suggestion.readText(fields));
        for (long words = fields.readUnsigned(); words > 0; words--) {
          dictionary.append('\0').append(Suggestion.read(fields, 0).text());
        }
        dictionaries.accept(dictionary.toString());
      }
    }
    fields.skipRest();
  }
}
