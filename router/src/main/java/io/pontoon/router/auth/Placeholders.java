package io.pontoon.router.auth;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Finds configured passwords that look like an unexpanded variable. Such a password causes only a
 * warning, because earlier releases accepted it literally, so clients may be logging in with
 * exactly that text.
 */
@NullMarked
final class Placeholders {
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\$\\{[^}]+}|\\$\\([\\w.-]+\\)|\\{\\{.+}}|^\\$[A-Z_][A-Z0-9_]+$|^%[A-Z_][A-Z0-9_]+%$");

  private Placeholders() {}

  static List<String> warnings(RouterConfig config, StartValues values) {
    List<String> warnings = new ArrayList<>();
    values
        .rules()
        .forEach((user, rules) -> {
          if (rules.stream().anyMatch(rule -> rule.startsWith(">") && isOne(rule.substring(1)))) {
            warnings.add(
                warning(
                    "the password of user '" + user + "'", "PONTOON_REQUIREPASS or PONTOON_USER"));
          }
        });
    if (isOne(config.get(SentinelConfig.PASSWORD))) {
      warnings.add(warning(SentinelConfig.PASSWORD.name(), SentinelConfig.PASSWORD.environment()));
    }
    return warnings;
  }

  private static boolean isOne(String password) {
    return VARIABLE.matcher(password).find();
  }

  private static String warning(String subject, String variable) {
    return subject
        + " looks like a variable, but Pontoon expands none, so this literal text is the password;"
        + " to take it from the environment, set "
        + variable;
  }
}
