package io.pontoon.common.search;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The languages of texts. All but Chinese and Tagalog have a stemmer. */
@NullMarked
public enum Language {
  ARABIC,
  ARMENIAN,
  BASQUE,
  CATALAN,
  CHINESE,
  DANISH,
  DUTCH,
  ENGLISH,
  FINNISH,
  FRENCH,
  GERMAN,
  GREEK,
  HINDI,
  HUNGARIAN,
  INDONESIAN,
  IRISH,
  ITALIAN,
  LITHUANIAN,
  NEPALI,
  NORWEGIAN,
  PORTUGUESE,
  ROMANIAN,
  RUSSIAN,
  SERBIAN,
  SPANISH,
  SWEDISH,
  TAGALOG,
  TAMIL,
  TURKISH,
  YIDDISH;

  public static @Nullable Language find(String name) {
    for (Language language : values()) {
      if (language.name().equalsIgnoreCase(name)) {
        return language;
      }
    }
    return null;
  }

  /** The language of a LANGUAGE option; {@code error} is the reply for an unknown one. */
  public static Language parse(String name, String error) {
    Language language = find(name);
    if (language == null) {
      throw new SearchException(error);
    }
    return language;
  }

  public boolean hasStemmer() {
    return this != CHINESE && this != TAGALOG;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
