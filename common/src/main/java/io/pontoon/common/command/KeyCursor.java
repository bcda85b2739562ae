package io.pontoon.common.command;

import io.pontoon.common.command.CommandSpec.KeySpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;

/**
 * A cursor over the keys of a command, wherever its key specifications place them: {@code
 * keys.reset(spec, args); while (keys.next()) …}. Whoever must know which keys a command touches
 * asks it: routing, redirection, slots, caches, {@code COMMAND GETKEYS}.
 *
 * <p>Arguments that do not say where the keys are, such as a number of keys that is no number, have
 * none: the command itself then returns the error. Allocates nothing; owned by one thread.
 */
public final class KeyCursor {
  private CommandSpec command;
  private Args args;

  /** The key specification after the current one. */
  private int following;

  private int at;
  private int last;
  private int step;
  private boolean hasMissedKeys;

  /**
   * Places the cursor before the first key.
   *
   * @param args of {@code command}; must stay as they are until the cursor is reset
   */
  public void reset(CommandSpec command, Args args) {
    this.command = command;
    this.args = args;
    following = 0;
    hasMissedKeys = false;
    at = 0;
    last = -1;
    step = 0;
  }

  /**
   * Drops the arguments, which may be large, so that a long-lived cursor does not keep them. Only a
   * caller that stops before the last key needs this.
   */
  public void forget() {
    args = null;
  }

  /** Goes on to the next key; returns false when there is none. */
  public boolean next() {
    at += step;
    while (at > last) {
      if (following == command.keySpecs().size()) {
        forget();
        return false;
      }
      begin(command.keySpecs().get(following++));
    }
    return true;
  }

  private void begin(KeySpec keys) {
    int end = args.count();
    at = keys.first() - 1;
    step = keys.step();
    if (keys.isUnknown()) {
      at = keys.keyword().isEmpty() ? -1 : SortSyntax.destination(args);
      last = at < 0 ? at - 1 : at;
      return;
    }
    if (keys.keyword().startsWith("STORE")) {
      at = behindLast(keys.keyword());
    } else if (!keys.keyword().isEmpty()) {
      // XREADGROUP's group and consumer may have any name, and stand anywhere before the keys.
      for (at = 0; at < end && !args.is(at, keys.keyword()); ) {
        at += args.is(at, "GROUP") ? 3 : 1;
      }
      at++;
    }
    if (keys.counted()) {
      last = at + numberOfKeys(at) * step;
      hasMissedKeys |= last == at;
      at++;
    } else if (keys.last() >= 0) {
      last = at + keys.last();
    } else {
      last = at + (end - at) / keys.share() + keys.last();
    }
    last = Math.min(last, end - 1);
  }

  /**
   * Where the key of GEORADIUS's option STORE or STOREDIST stands; the end when it has none. The
   * command takes the last, so with any other it would write a key that nobody has routed or
   * checked.
   */
  private int behindLast(String option) {
    int found = args.count();
    for (int i = at; i < args.count(); i++) {
      if (args.is(i, "STORE") || args.is(i, "STOREDIST")) {
        found = args.is(i++, option) ? i : found;
      }
    }
    return found;
  }

  /** 0 when the argument is no such number, or there are fewer arguments behind it. */
  private int numberOfKeys(int index) {
    if (index >= args.count()) {
      return 0;
    }
    int number = 0;
    for (int i = 0; i < args.length(index); i++) {
      int digit = args.array()[args.offset(index) + i] - '0';
      if (digit < 0 || digit > 9) {
        return 0;
      }
      number = Math.min(number * 10 + digit, args.count());
    }
    return number < args.count() - index ? number : 0;
  }

  /** Whether a number of keys that the cursor has passed was not valid, or 0. */
  boolean hasMissedKeys() {
    return hasMissedKeys;
  }

  /** The current key's index among the arguments. */
  public int index() {
    return at;
  }

  /** The slot in which the current key is stored. */
  public int slot(PrefixRules rules) {
    return rules.slot(args.array(), args.offset(at), args.length(at));
  }

  /** The current key's slot as cluster-aware clients compute it. */
  public int plainSlot() {
    return Slots.plain(args.array(), args.offset(at), args.length(at));
  }

  /** What is known of the current key and those that stand with it. */
  public KeySpec spec() {
    return command.keySpecs().get(following - 1);
  }
}
