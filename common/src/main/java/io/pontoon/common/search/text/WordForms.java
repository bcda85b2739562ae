package io.pontoon.common.search.text;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import java.util.EnumMap;
import java.util.Map;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.ArabicStemmer;
import org.tartarus.snowball.ext.ArmenianStemmer;
import org.tartarus.snowball.ext.BasqueStemmer;
import org.tartarus.snowball.ext.CatalanStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.FrenchStemmer;
import org.tartarus.snowball.ext.GermanStemmer;
import org.tartarus.snowball.ext.GreekStemmer;
import org.tartarus.snowball.ext.HindiStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.IndonesianStemmer;
import org.tartarus.snowball.ext.IrishStemmer;
import org.tartarus.snowball.ext.ItalianStemmer;
import org.tartarus.snowball.ext.LithuanianStemmer;
import org.tartarus.snowball.ext.NepaliStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.PortugueseStemmer;
import org.tartarus.snowball.ext.RomanianStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SerbianStemmer;
import org.tartarus.snowball.ext.SpanishStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;
import org.tartarus.snowball.ext.TamilStemmer;
import org.tartarus.snowball.ext.TurkishStemmer;
import org.tartarus.snowball.ext.YiddishStemmer;

/**
 * Derives stems and phonetic codes from lower-case words. An index stores them in addition to the
 * words, prefixed with a control character that no word contains. Not thread-safe.
 */
@NullMarked
public final class WordForms {
  public static final char STEM_MARK = 1;
  public static final char SOUND_MARK = 2;

  /** Longer words are not natural language, and some stemmers need quadratic time for them. */
  private static final int WORD_MAX = 128;

  private final Map<Language, SnowballStemmer> stemmers = new EnumMap<>(Language.class);
  private final DoubleMetaphone metaphone = new DoubleMetaphone();

  /**
   * Whether a term is a stem or phonetic code, which begins with a control character, and not a
   * word of a text.
   */
  public static boolean isDerived(String term) {
    return !term.isEmpty() && (term.charAt(0) == STEM_MARK || term.charAt(0) == SOUND_MARK);
  }

  public String stem(String word, Language language) {
    if (word.length() > WORD_MAX || !language.hasStemmer()) {
      return word;
    }
    SnowballStemmer stemmer = stemmers.computeIfAbsent(language, WordForms::stemmer);
    stemmer.setCurrent(ByteStrings.decode(word));
    stemmer.stem();
    return ByteStrings.encode(stemmer.getCurrent());
  }

  /**
   * The Double Metaphone code of a word, prefixed with its control character; null if the word has
   * none.
   */
  public @Nullable String sound(String word) {
    String code = word.length() > WORD_MAX ? null : metaphone.encode(ByteStrings.decode(word));
    return code == null || code.isEmpty() ? null : SOUND_MARK + code;
  }

  private static SnowballStemmer stemmer(Language language) {
    return switch (language) {
      case CHINESE, TAGALOG -> throw new IllegalArgumentException(language + " has no stemmer");
      case ARABIC -> new ArabicStemmer();
      case ARMENIAN -> new ArmenianStemmer();
      case BASQUE -> new BasqueStemmer();
      case CATALAN -> new CatalanStemmer();
      case DANISH -> new DanishStemmer();
      case DUTCH -> new DutchStemmer();
      case ENGLISH -> new EnglishStemmer();
      case FINNISH -> new FinnishStemmer();
      case FRENCH -> new FrenchStemmer();
      case GERMAN -> new GermanStemmer();
      case GREEK -> new GreekStemmer();
      case HINDI -> new HindiStemmer();
      case HUNGARIAN -> new HungarianStemmer();
      case INDONESIAN -> new IndonesianStemmer();
      case IRISH -> new IrishStemmer();
      case ITALIAN -> new ItalianStemmer();
      case LITHUANIAN -> new LithuanianStemmer();
      case NEPALI -> new NepaliStemmer();
      case NORWEGIAN -> new NorwegianStemmer();
      case PORTUGUESE -> new PortugueseStemmer();
      case ROMANIAN -> new RomanianStemmer();
      case RUSSIAN -> new RussianStemmer();
      case SERBIAN -> new SerbianStemmer();
      case SPANISH -> new SpanishStemmer();
      case SWEDISH -> new SwedishStemmer();
      case TAMIL -> new TamilStemmer();
      case TURKISH -> new TurkishStemmer();
      case YIDDISH -> new YiddishStemmer();
    };
  }
}
