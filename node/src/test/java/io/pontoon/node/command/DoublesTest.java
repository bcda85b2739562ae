package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DoublesTest {
  private static double parse(String text) {
    return Doubles.parse(("9" + text + "9").getBytes(ISO_8859_1), 1, text.length());
  }

  @Test
  void shortDecimalsAreCorrectlyRounded() {
    SplittableRandom random = new SplittableRandom(Long.getLong("test.seed", 1));
    for (int i = 0; i < 20_000; i++) {
      StringBuilder digits =
          new StringBuilder().append(random.nextLong() >>> random.nextInt(10, 64));
      String text =
          (random.nextBoolean() ? "-" : "")
              + digits.insert(random.nextInt(digits.length() + 1), '.');
      assertEquals(Double.parseDouble(text), parse(text), text);
    }
    assertEquals(-0.0, parse("-0.0"));
    List.of("", ".", "-", "-.", "1.2.3", "--1.5", "1.5 ", "1-.5")
        .forEach(text -> assertEquals(Double.NaN, parse(text), text));
  }
}
