package io.pontoon.ops.cli;

import io.pontoon.common.config.Setting;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.ValueKind;
import org.jspecify.annotations.NullMarked;

/** Durations and sizes in the flags of tools, written as in settings. */
@NullMarked
final class FlagValues {
  private FlagValues() {}

  /** Parses a duration into ms. A number without a unit means seconds, as in curl and redis-cli. */
  static int millis(String flag, String text) throws StartupException {
    return parse(
        flag, ValueKind.duration("1ms", "24d"), text.matches("[0-9.]+") ? text + "s" : text);
  }

  static int bytes(String flag, String text, String max) throws StartupException {
    return parse(flag, ValueKind.size("0", max), text).intValue();
  }

  private static <T> T parse(String flag, ValueKind<T> kind, String text) throws StartupException {
    return new Setting<>(flag.substring(2), kind, "", "").parse(text, flag);
  }
}
