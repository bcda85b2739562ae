package io.pontoon.router.locality;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The prefix that all keys of a command or script share, as prefix rules see the keys. */
@NullMarked
final class CommonPrefix {
  private final PrefixRules rules;
  private final KeyCursor keys = new KeyCursor();
  private byte @Nullable [] first;
  private int length;

  CommonPrefix(PrefixRules rules) {
    this.rules = rules;
  }

  CommonPrefix addKeys(CommandSpec spec, Args args) {
    for (keys.reset(spec, args); (first == null || length > 0) && keys.next(); ) {
      add(args.bytes(keys.index()));
    }
    keys.forget();
    return this;
  }

  /**
   * Adds a key. If an existing prefix rule already matches the key, the common prefix becomes
   * empty, because a new rule with a shorter prefix would not apply to that key.
   */
  void add(byte[] key) {
    byte[] subject = PrefixRules.subject(key);
    if (first == null) {
      length = Math.min(subject.length, PrefixRules.LENGTH_MAX);
      first = Arrays.copyOf(subject, length);
    }
    int differs = Arrays.mismatch(first, 0, length, subject, 0, subject.length);
    length = rules.ruleOf(key) != null ? 0 : differs < 0 ? length : differs;
  }

  String text() {
    return first == null ? "" : new String(first, 0, length, StandardCharsets.ISO_8859_1);
  }
}
