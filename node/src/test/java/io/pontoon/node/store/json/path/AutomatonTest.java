package io.pontoon.node.store.json.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.pontoon.node.store.json.text.Slice;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * The regular expression automaton matches the same texts as RE2/J, which earlier releases used
 * when they applied their logs.
 */
final class AutomatonTest {
  private static final int PATTERNS = Integer.getInteger("regex.patterns", 3_000);
  private static final List<String> PIECES =
      List.of(
          ("a a b k é € 😀 . . \\n"
                  + " ^ $ \\A \\z \\b \\B \\w \\W \\d \\pL [^a] [a-k] [^\\x00-\\x{10ffff}] * + ? *?"
                  + " {2} {0,3} | | ( ( (?: ) ) ) () (?i) (?m) (?s)")
              .split(" "));
  private static final List<String> CHARACTERS =
      List.of("a", "a", "b", "A", "k", "\u212a", "é", "É", "€", "😀", "\n", " ", "_", "1");

  private final SplittableRandom random = new SplittableRandom(1);

  private String draw(List<String> pieces, int most) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(most + 1); left > 0; left--) {
      text.append(pieces.get(random.nextInt(pieces.size())));
    }
    return text.toString();
  }

  private static boolean finds(RegexProgram program, String text) {
    return new Automaton(program).finds(Slice.of("\"" + text + "\"").inner());
  }

  @Test
  void randomPatternsMatchTheSameTexts() {
    int matches = 0;
    for (int valid = 0; valid < PATTERNS; ) {
      Pattern pattern;
      try {
        pattern = Pattern.compile(draw(PIECES, 8));
      } catch (PatternSyntaxException invalid) {
        continue;
      }
      valid++;
      RegexProgram program = new RegexProgram(pattern);
      for (int i = 0; i < 20; i++) {
        String text = draw(CHARACTERS, 12);
        boolean expected = pattern.matcher(Slice.of(text).copy()).find();
        assertEquals(expected, finds(program, text), pattern + " in " + text);
        matches += expected ? 1 : 0;
      }
    }
    assertTrue(matches > PATTERNS && matches < 19 * PATTERNS);
  }

  @Test
  void aTextWithMoreStatesThanAreKeptIsStillMatched() {
    RegexProgram program = new RegexProgram(Pattern.compile("a[ab]{20}c"));
    StringBuilder text = new StringBuilder();
    random.ints(20_000, 'a', 'c').forEach(text::appendCodePoint);
    assertTrue(finds(program, text + "a" + "b".repeat(20) + "c"));
    assertFalse(finds(program, text + "b".repeat(21) + "c"));
  }

  @Test
  void eachCharacterIsTestedOnceForEachState() {
    RegexProgram program = new RegexProgram(Pattern.compile("(?i)[a-z]{0,500}b"));
    int[] tests = {0};
    program.classes.replaceAll(test -> rune -> ++tests[0] > 0 && test.test(rune));
    assertFalse(finds(program, "a".repeat(100_000)));
    assertTrue(tests[0] < 2_000, "the 500 states are computed once");
  }

  @Test
  void invalidTextIsLeftToTheLibrary() {
    assertTrue(Automaton.canRead(Slice.of("é😀".repeat(5_000))));
    assertFalse(Automaton.canRead(Slice.of(new byte[] {'a', (byte) 0xe2, (byte) 0x82})));
  }
}
