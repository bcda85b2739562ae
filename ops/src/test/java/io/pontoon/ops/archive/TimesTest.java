package io.pontoon.ops.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.format.DateTimeParseException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TimesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-12-28T14:03:10Z",
        "2026-12-28T14:03:10+0000",
        "2026-12-28 14:03:10 UTC",
        "2026-12-28t14:03:10,000gmt",
        "2026-12-28 15:03:10 +0100",
        "2026-12-28 09:03:10-05",
        "2026-12-28 14:03:10 +0000 UTC",
        "2026-12-28T19:33:10+05:30"
      })
  void usualFormsOfATimeAreRead(String text) {
    assertEquals("2026-12-28T14:03:10.000Z", Times.shown(Times.parse(text)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-12-28T14:03:10", "2026-12-28", "2026-12-28 14:03:10 CST"})
  void aTimeWithoutAClearZoneIsRefused(String text) {
    assertThrows(DateTimeParseException.class, () -> Times.parse(text));
  }
}
