package io.pontoon.common.config;

import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Another name for a setting: one row of {@link Aliases}.
 *
 * @param name as in a file and as flag {@code --name}
 * @param target the setting that it refers to; with a conversion, a description of what it sets
 * @param conversion turns its value into values of settings, by their names; null if the value is
 *     the target's own. Throws {@link IllegalArgumentException} with the cause and the remedy
 * @param variable the environment variable that is read; empty for none
 */
@NullMarked
public record Alias(
    String name,
    String target,
    @Nullable Function<String, Map<String, String>> conversion,
    String variable) {
  /** The values that a converted alias sets, by the names of their settings. */
  record Converted(Map<String, String> values) {}

  static Alias renamed(String name, String target) {
    return new Alias(name, target, null, Setting.environmentName(name));
  }

  static Alias converted(
      String name, String effect, Function<String, Map<String, String>> conversion) {
    return new Alias(name, effect, conversion, Setting.environmentName(name));
  }

  /**
   * A copy of this alias that reads no environment variable. It is for names such as {@code port},
   * which mean different things to a node and a router. The two often share an environment, so the
   * variable would set both.
   */
  Alias withoutVariable() {
    return new Alias(name, target, conversion, "");
  }

  /**
   * This alias as a {@link Setting}, so that flags and files can be parsed for it. Valid only for
   * an alias with a conversion.
   */
  Setting<Converted> asSetting(Function<String, Map<String, String>> convert) {
    Function<String, Converted> reader =
        text -> {
          try {
            return new Converted(convert.apply(text));
          } catch (IllegalArgumentException e) {
            throw new ValueKind.Refused(String.valueOf(e.getMessage()));
          }
        };
    return Setting.of(name, new ValueKind<>("", "text", reader, true), "", target);
  }
}
