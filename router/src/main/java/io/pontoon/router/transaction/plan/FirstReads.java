package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.Trait;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a {@link Prefetch} that precedes a script's first call: which calls it takes, and
 * whether {@link RecentValues} can answer all of them without a trial.
 *
 * <p>A script must see one instant in all groups. That is the time of the trial in the group of the
 * first question, so no other group is asked for a reply that depends on the time. Without a trial,
 * each group prepares at its own time. That cannot show if every key is proved to exist or is
 * replaced, and only one group has calls that may use the time.
 */
@NullMarked
final class FirstReads {
  private static final int NO_GROUP = -1;

  private final RecentValues values;
  private final RecentValues.Replay replay;
  private final Predicate<Call> isAtHand;
  private final IdentityHashMap<Call, byte[]> guesses = new IdentityHashMap<>();

  /** The keys that must exist if the guesses are right. */
  private final Set<ByteBuffer> existing = new HashSet<>();

  private int firstGroup = NO_GROUP;
  private int timedGroup = NO_GROUP;
  private boolean mayGuess;
  private boolean writes;

  /** {@code isAtHand} tells whether a trial of a call may be risked before the script makes it. */
  FirstReads(RecentValues values, Predicate<Call> isAtHand, boolean mayGuess) {
    this.values = values;
    this.replay = values.new Replay();
    this.isAtHand = isAtHand;
    this.mayGuess = mayGuess;
  }

  /** Returns whether the prefetch takes the script's next call. */
  boolean admit(Call call, boolean isQuestion) {
    boolean usesTime =
        call.spec.has(Trait.FOLLOWS_LINKS) || call.spec.tips().contains("nondeterministic_output");
    if (!isAtHand.test(call)
        || (isQuestion && usesTime && firstGroup != NO_GROUP && call.group != firstGroup)) {
      skip();
      return false;
    }
    firstGroup = isQuestion && firstGroup == NO_GROUP ? call.group : firstGroup;
    writes |= call.spec.isWrite();
    byte[] guess = replay.apply(call);
    if (!isQuestion) {
      mayGuess &= values.replacesKey(call) || (existing.containsAll(call.keys) && mayUseTime(call));
    } else if (guess == null) {
      skip();
    } else {
      guesses.put(call, guess);
      existing.addAll(call.keys);
    }
    return true;
  }

  private boolean mayUseTime(Call call) {
    if (values.knows(call)) {
      return true;
    }
    timedGroup = timedGroup == NO_GROUP ? call.group : timedGroup;
    return timedGroup == call.group;
  }

  /** The script may make a call of which nothing is known. */
  void skip() {
    mayGuess = false;
  }

  /** The probable reply to an admitted question; null if there is no guess. */
  byte @Nullable [] guess(Call call) {
    return guesses.get(call);
  }

  /** Whether the time of this group's trial is the script's instant. */
  boolean setsInstant(int group) {
    return group == firstGroup;
  }

  /**
   * Gives every question its guess as its reply, or else none. A single read is not guessed,
   * because its trial needs no prepare.
   */
  boolean answerAll() {
    boolean answers = mayGuess && replay.isTrusted() && guesses.size() > (writes ? 0 : 1);
    if (answers) {
      guesses.forEach((call, guess) -> call.reply = guess);
    }
    return answers;
  }

  /** The plan that has relied on the guesses has met a conflict. */
  void distrust() {
    replay.distrust();
  }
}
