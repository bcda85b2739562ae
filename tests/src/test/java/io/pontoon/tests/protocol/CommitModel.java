package io.pontoon.tests.protocol;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The commit protocol of transactions over several groups (decision 0013), for a breadth-first
 * search of all its states. A group is one log with one key, which every attempt changes. A retry
 * is just another attempt.
 *
 * <p>A message is a fact that stays true, so its receiver may act on it at any later time, or
 * never. Only a prepare is applied at most once, which sessions see to. There is no clock: a leader
 * may take a router for dead, and a group forget an abort, at any moment.
 */
final class CommitModel {
  /** How a router leads an attempt. */
  enum Way {
    /** All groups are asked at once, and only the last may let its part wait. */
    AT_ONCE,
    /** One after the other, and all may. */
    IN_ORDER,
    /**
     * As the first, but the parts only hold their keys until a second round brings the commands.
     */
    TWO_ROUNDS
  }

  /** What is wrong on purpose. */
  enum Flaw {
    NONE,
    ANSWERS_BEFORE_THE_LAST_GRANT,
    ABORTS_WITHOUT_A_REFUSAL,
    EVERY_PREPARE_WAITS,
    PREPARE_NAMES_THE_INDEX_OF_ITS_SENDING,
    PREPARE_IGNORES_LOCKS,
    UNKNOWN_COUNTS_AS_GRANTED,
    HELD_COUNTS_AS_GRANTED,
    ABORT_IS_SAID_AND_NOT_LOGGED,
    RESOLVER_LEAVES_OUT_ITS_OWN_GROUP,
    COMMIT_IS_FORGOTTEN_BY_AGE,
    NOBODY_RESOLVES
  }

  /** {@code violation}: null when all promises hold in all states; else with the steps to it. */
  record Result(int states, String violation) {}

  /** What can be true of one attempt in one group. */
  private enum Fact {
    // at the router, alike for all groups
    ANSWERED,
    ABORTING,
    ROUTER_GONE,
    // messages
    HOLD_SENT,
    HOLD_ANSWERED,
    PREPARE_SENT,
    GRANT_ANSWERED,
    REFUSED,
    SAID_GRANTED,
    SAID_ABORTED,
    // at the group
    WAITS,
    HOLDS,
    GRANTED,
    COMMITTED,
    ABORTED,
    ABORT_FORGOTTEN,
    // in its key
    WRITTEN;

    private int bit() {
      return 1 << ordinal();
    }
  }

  private final int groups;
  private final List<Way> attempts;
  private final Flaw flaw;
  private final Set<State> seen = new HashSet<>();
  private final ArrayDeque<State> open = new ArrayDeque<>();

  /** Whether the state that is looked at has a step that needs neither a fault nor a timeout. */
  private boolean goesOn;

  private CommitModel(int groups, List<Way> attempts, Flaw flaw) {
    this.groups = groups;
    this.attempts = attempts;
    this.flaw = flaw;
  }

  static Result explore(int groups, List<Way> attempts, Flaw flaw) {
    return new CommitModel(groups, attempts, flaw).explore();
  }

  private Result explore() {
    reach(new State(new int[groups * attempts.size()], null, "", 0, 0));
    for (State state = open.poll(); state != null; state = open.poll()) {
      goesOn = false;
      for (int attempt = 0; attempt < attempts.size(); attempt++) {
        decide(state, attempt);
        for (int group = 0; group < groups; group++) {
          Part part = new Part(state, attempt, group);
          ask(part);
          prepare(part);
          end(part);
          resolve(part);
          forget(part);
        }
      }
      String violation = violation(state);
      if (violation != null) {
        return new Result(seen.size(), violation + ": " + state.trace());
      }
    }
    return new Result(seen.size(), null);
  }

  /** The router answers its client, aborts, or dies; to give up at the deadline is as to die. */
  private void decide(State state, int attempt) {
    Part part = new Part(state, attempt, 0);
    if (part.isLed()) {
      int needed = flaw == Flaw.ANSWERS_BEFORE_THE_LAST_GRANT ? groups - 1 : groups;
      if (all(group -> group >= needed || part.in(group).is(Fact.GRANT_ANSWERED))) {
        step(part.next("answer").everywhere(Fact.ANSWERED));
      }
      if (part.anywhere(Fact.REFUSED) || flaw == Flaw.ABORTS_WITHOUT_A_REFUSAL) {
        step(part.next("give up").everywhere(Fact.ABORTING));
      }
    }
    fault(part.next("router dies").everywhere(Fact.ROUTER_GONE));
  }

  /** The router sends a part. */
  private void ask(Part part) {
    boolean holdsFirst =
        part.way() == Way.TWO_ROUNDS && !all(group -> part.in(group).is(Fact.HOLD_ANSWERED));
    Fact message = holdsFirst ? Fact.HOLD_SENT : Fact.PREPARE_SENT;
    boolean inTurn =
        part.way() != Way.IN_ORDER
            || part.group == 0
            || part.in(part.group - 1).is(Fact.GRANT_ANSWERED);
    if (part.isLed() && inTurn && !part.is(message)) {
      Part sent = part.next("ask").with(message);
      step(
          flaw == Flaw.PREPARE_NAMES_THE_INDEX_OF_ITS_SENDING
              ? sent.without(Fact.ABORT_FORGOTTEN)
              : sent);
    }
  }

  /** The group applies a part, or it is the turn of one that waits: of any, which includes FIFO. */
  private void prepare(Part part) {
    boolean holds = part.is(Fact.HOLD_SENT) && !part.is(Fact.HOLD_ANSWERED);
    boolean grants = part.is(Fact.PREPARE_SENT) && !part.is(Fact.GRANT_ANSWERED);
    if (!holds && !grants || part.is(Fact.REFUSED)) {
      return;
    }
    Part refused = part.next("refuse").with(Fact.REFUSED).without(Fact.WAITS);
    fault(refused); // a condition does not hold, or the slot has left
    if (part.is(Fact.ABORTED) || part.is(Fact.ABORT_FORGOTTEN) && !part.is(Fact.HOLDS)) {
      step(refused);
    } else if (!part.isHeldByAnother() || flaw == Flaw.PREPARE_IGNORES_LOCKS) {
      Part locked = part.next(holds ? "hold" : "grant").with(Fact.HOLDS).without(Fact.WAITS);
      step(
          holds
              ? locked.with(Fact.HOLD_ANSWERED)
              : locked.with(Fact.GRANTED).with(Fact.GRANT_ANSWERED));
    } else if (part.way() == Way.IN_ORDER
        || part.group == groups - 1
        || flaw == Flaw.EVERY_PREPARE_WAITS) {
      step(part.next("wait").with(Fact.WAITS));
    } else {
      step(refused);
    }
  }

  /** The group applies the router's commit or abort, which a dead one may not have sent. */
  private void end(Part part) {
    if (part.is(Fact.HOLDS) && (part.is(Fact.ANSWERED) || part.is(Fact.ABORTING))) {
      Part ended =
          part.is(Fact.ANSWERED) ? part.next("commit").commit() : part.next("abort").abort();
      stepIf(!part.is(Fact.ROUTER_GONE), ended);
    }
  }

  /** The group answers other leaders, and its own leader ends a part by their answers. */
  private void resolve(Part part) {
    boolean due = part.is(Fact.ROUTER_GONE) && flaw != Flaw.NOBODY_RESOLVES;
    if (part.is(Fact.GRANTED)
        || part.is(Fact.COMMITTED)
        || flaw == Flaw.UNKNOWN_COUNTS_AS_GRANTED && !part.is(Fact.ABORTED)) {
      stepIf(due, part.next("say granted").with(Fact.SAID_GRANTED));
    } else {
      if (flaw == Flaw.HELD_COUNTS_AS_GRANTED && part.is(Fact.HOLDS)) {
        fault(part.next("say granted").with(Fact.SAID_GRANTED));
      }
      Part said = part.next("say aborted").with(Fact.SAID_ABORTED);
      stepIf(
          due,
          flaw == Flaw.ABORT_IS_SAID_AND_NOT_LOGGED && !part.is(Fact.HOLDS) ? said : said.abort());
    }
    if (part.is(flaw == Flaw.RESOLVER_LEAVES_OUT_ITS_OWN_GROUP ? Fact.HOLDS : Fact.GRANTED)) {
      if (part.anywhere(Fact.SAID_ABORTED)) {
        stepIf(due, part.next("resolve to abort").abort());
      }
      if (all(group -> group == part.group || part.in(group).is(Fact.SAID_GRANTED))) {
        stepIf(due, part.next("resolve to commit").commit());
      }
    }
  }

  /** An abort leaves its log index behind; a commit goes when no group holds a part any more. */
  private void forget(Part part) {
    if (part.is(Fact.ABORTED)) {
      fault(part.next("forget abort").without(Fact.ABORTED).with(Fact.ABORT_FORGOTTEN));
    }
    if (part.is(Fact.COMMITTED)
        && (!part.anywhere(Fact.HOLDS) || flaw == Flaw.COMMIT_IS_FORGOTTEN_BY_AGE)) {
      fault(part.next("forget commit").without(Fact.COMMITTED));
    }
  }

  /**
   * Strong reads wait for a lock. So a transaction takes effect at one moment, before its answer,
   * when each of its keys is written or locked for it alone from the first that anybody sees of it.
   */
  private String violation(State state) {
    for (int i = 0; i < state.facts.length; i++) {
      Part part = new Part(state, i / groups, i % groups);
      boolean visible = part.is(Fact.ANSWERED) || part.anywhere(Fact.WRITTEN);
      if (visible
          && !(part.is(Fact.GRANTED) || part.is(Fact.WRITTEN) && part.is(Fact.GRANT_ANSWERED))) {
        return "half a transaction";
      }
      if (visible && part.is(Fact.ABORTING)) {
        return "refused, yet done";
      }
      if (part.is(Fact.HOLDS) && part.isHeldByAnother()) {
        return "not isolated";
      }
      if (!goesOn && (part.is(Fact.HOLDS) || part.isLed())) {
        return "stuck";
      }
    }
    return null;
  }

  private boolean all(IntPredicate ofGroup) {
    for (int group = 0; group < groups; group++) {
      if (!ofGroup.test(group)) {
        return false;
      }
    }
    return true;
  }

  /** What will happen sooner or later. */
  private void step(Part next) {
    stepIf(true, next);
  }

  /** What may happen, and must not be needed for the others to go on. */
  private void fault(Part next) {
    stepIf(false, next);
  }

  private void stepIf(boolean sure, Part next) {
    goesOn |= sure && !next.state.equals(next.state.before);
    reach(next.state);
  }

  private void reach(State state) {
    if (seen.add(state)) {
      open.add(state);
    }
  }

  /** The facts of all parts, by which alone states differ, and the step that first led to them. */
  private record State(int[] facts, State before, String step, int attempt, int group) {
    @Override
    public boolean equals(Object other) {
      return other instanceof State state && Arrays.equals(facts, state.facts);
    }

    @Override
    public int hashCode() {
      int hash = 0;
      for (int each : facts) {
        hash = Integer.rotateLeft(hash ^ each, 13) * 0x9e3779b1; // sets of bits collide with 31
      }
      return hash;
    }

    private List<String> trace() {
      List<String> steps = new ArrayList<>();
      for (State at = this; at.before != null; at = at.before) {
        steps.addFirst(at.step + " " + at.attempt + "@" + at.group);
      }
      return steps;
    }
  }

  /** One attempt in one group, in one state. Only what {@link #next} returns may be changed. */
  private final class Part {
    private final State state;
    private final int attempt;
    private final int group;

    Part(State state, int attempt, int group) {
      this.state = state;
      this.attempt = attempt;
      this.group = group;
    }

    Way way() {
      return attempts.get(attempt);
    }

    Part in(int other) {
      return new Part(state, attempt, other);
    }

    boolean is(Fact fact) {
      return (state.facts[attempt * groups + group] & fact.bit()) != 0;
    }

    boolean anywhere(Fact fact) {
      return !all(other -> !in(other).is(fact));
    }

    /** Whether its router lives and has not decided yet. */
    boolean isLed() {
      return !is(Fact.ANSWERED) && !is(Fact.ABORTING) && !is(Fact.ROUTER_GONE);
    }

    boolean isHeldByAnother() {
      for (int other = 0; other < attempts.size(); other++) {
        if (other != attempt && new Part(state, other, group).is(Fact.HOLDS)) {
          return true;
        }
      }
      return false;
    }

    Part next(String step) {
      return new Part(new State(state.facts.clone(), state, step, attempt, group), attempt, group);
    }

    Part with(Fact fact) {
      state.facts[attempt * groups + group] |= fact.bit();
      return this;
    }

    Part without(Fact fact) {
      state.facts[attempt * groups + group] &= ~fact.bit();
      return this;
    }

    Part everywhere(Fact fact) {
      for (int other = 0; other < groups; other++) {
        in(other).with(fact);
      }
      return this;
    }

    Part commit() {
      return without(Fact.HOLDS).without(Fact.GRANTED).with(Fact.COMMITTED).with(Fact.WRITTEN);
    }

    Part abort() {
      // While an abort is remembered, one that was forgotten makes no difference.
      return without(Fact.HOLDS)
          .without(Fact.GRANTED)
          .without(Fact.WAITS)
          .without(Fact.ABORT_FORGOTTEN)
          .with(Fact.ABORTED);
    }
  }
}
