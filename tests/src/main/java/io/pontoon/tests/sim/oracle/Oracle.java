package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.oracle.CallReplay.Context;
import io.pontoon.tests.sim.oracle.CommandCounts.Count;
import io.pontoon.tests.sim.oracle.Operation.Outcome;
import io.pontoon.tests.sim.oracle.SerialSearch.Result;
import io.pontoon.tests.sim.oracle.SerialSearch.Role;
import io.pontoon.tests.sim.oracle.SerialSearch.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks one round: its operations must have a serial order that agrees with real time and with
 * each connection's order, and in which one keyspace gives the same replies.
 */
@NullMarked
final class Oracle {
  /** One command's reply, within an operation that was executed. */
  private record Answer(Call call, Context context, Reply reply) {}

  private final RoundKeys keys;
  private final List<Operation> operations;
  private final Predicate<Operation> isDisrupted;
  private final Predicate<String> isEvicted;
  private final RarePaths rarePaths;

  /**
   * Creates the check of a finished round.
   *
   * @param operations in the order of sending
   * @param isDisrupted whether a fault lets an operation be reordered with those on other keys
   * @param isEvicted whether the cluster may have evicted a key of this name
   */
  Oracle(
      RoundKeys keys,
      List<Operation> operations,
      Predicate<Operation> isDisrupted,
      Predicate<String> isEvicted) {
    this.keys = keys;
    this.operations = operations.stream().filter(each -> !each.is("select")).toList();
    this.isDisrupted = isDisrupted;
    this.isEvicted = isEvicted;
    this.rarePaths = new RarePaths(keys);
  }

  /** The rare events in the serial order that {@link #check} has found. */
  RarePaths rarePaths() {
    return rarePaths;
  }

  /**
   * Throws a {@link SimFailure} if there is no valid serial order under the rules of this cluster
   * version.
   */
  void check(CommandCounts counts, int clusterVersion, RedisVersion announced) {
    for (Operation operation : operations) {
      if (operation.hasOutOfMemoryError() && !operation.isUnderMemoryPressure) {
        throw new SimFailure("OOM without memory pressure", operation.toString());
      }
    }
    for (Operation operation : operations) {
      Count obstacle = obstacle(operation, clusterVersion);
      if (obstacle != null) {
        counts.add(obstacle);
        return;
      }
      operation.isContendedWait =
          operation.mayBlock() && operations.stream().anyMatch(each -> contends(each, operation));
    }
    try (ReferenceStore store = new ReferenceStore()) {
      store.clusterVersion(clusterVersion);
      store.announce(announced);
      Replay replay = new Replay(store, keys, isEvicted);
      SerialSearch search = new SerialSearch(replay, steps(clusterVersion), this::precedes);
      Result result = search.run();
      if (result == Result.NONE && operations.stream().anyMatch(Oracle::mayBePutBack)) {
        counts.add(Count.ROUNDS_SKIPPED_FOR_A_POSSIBLE_PUT_BACK);
        return;
      }
      switch (result) {
        case FOUND -> {
          store.onReply((call, reply) -> rarePaths.executed(store, call, reply));
          rarePaths.ordered(search.repeat());
          store.checkStructure(() -> "the reference store after " + describe(search));
          count(counts, clusterVersion);
        }
        case UNDECIDED -> counts.add(Count.ROUNDS_SKIPPED_FOR_TOO_MANY_ORDERS);
        case NONE -> {
          Result unpipelined =
              new SerialSearch(replay, steps(clusterVersion), Oracle::endsBefore).run();
          throw new SimFailure(
              unpipelined == Result.FOUND ? "commands out of order" : "no serial order",
              describe(search));
        }
      }
    }
  }

  /**
   * Returns the counter for the reason why the operation's effect cannot be replayed, or null if it
   * can be replayed.
   */
  private static @Nullable Count obstacle(Operation operation, int clusterVersion) {
    Reply reply = operation.reply;
    if (clusterVersion < ClusterVersion.REDIS_8 && reply != null && refusesExpiringFields(reply)) {
      return Count.ROUNDS_SKIPPED_FOR_A_LIMIT_OF_AN_OLDER_VERSION;
    }
    if (operation.outcome() == Outcome.UNKNOWN
        && operation.calls.stream().anyMatch(call -> call.is("spop"))) {
      return Count.ROUNDS_SKIPPED_FOR_AN_UNKNOWN_RANDOM_PICK;
    }
    return mayFailInPart(operation, clusterVersion)
        ? Count.ROUNDS_SKIPPED_FOR_A_PARTLY_FAILED_XREADGROUP
        : null;
  }

  /**
   * Whether a router may have put back what the operation has popped. The replay has no such step,
   * so the lack of a serial order then proves nothing.
   */
  private static boolean mayBePutBack(Operation operation) {
    return operation.outcome() == Outcome.UNKNOWN
        && operation.mayBlock()
        && operation.calls.getFirst().row().across() == Across.POP;
  }

  /**
   * Whether the reply refuses to copy a hash with expiring fields between groups. The reference
   * store has no groups, so it cannot predict that.
   */
  private static boolean refusesExpiringFields(Reply reply) {
    if (reply.elements() != null) {
      return reply.elements().stream().anyMatch(Oracle::refusesExpiringFields);
    }
    return reply.isError() && reply.text().startsWith(Signal.TooLarge.EXPIRING_FIELDS);
  }

  /**
   * Whether the operation may have failed after a partial effect. In a transaction that is not
   * planned, an {@code XREADGROUP} that fails on one stream still reads those in other Raft groups.
   */
  private static boolean mayFailInPart(Operation operation, int clusterVersion) {
    boolean isPlanned =
        clusterVersion >= ClusterVersion.LOCKED_TRIALS
            && operation.calls.stream()
                .noneMatch(call -> call.row().isOfAllKeys() && call.row().isWrite());
    if (!operation.isTransaction || isPlanned) {
      return false;
    }
    Predicate<Call> readsSeveral =
        call -> call.is("xreadgroup") && Set.copyOf(call.keys()).size() > 1;
    return operation.outcome() == Outcome.UNKNOWN
        ? operation.calls.stream().anyMatch(readsSeveral)
        : answers(operation).stream()
            .anyMatch(answer -> answer.reply.isError() && readsSeveral.test(answer.call));
  }

  /**
   * Whether {@code other} may compete for elements with the blocking command {@code wait}. A
   * blocking command on the same keys may compete even if it ended earlier, because a group can
   * still keep an element for it after its client has got a reply.
   */
  private static boolean contends(Operation other, Operation wait) {
    if (other.equals(wait) || !other.writes() || other.sentAt > wait.endedAt) {
      return false;
    }
    boolean isOver =
        other.outcome() != Outcome.UNKNOWN && other.endedAt <= wait.sentAt && !other.mayBlock();
    List<String> awaited = wait.calls.getFirst().keys();
    return !isOver
        && other.calls.stream()
            .anyMatch(
                call -> call.row().isOfAllKeys() || !Collections.disjoint(call.keys(), awaited));
  }

  private List<Step> steps(int clusterVersion) {
    List<Step> steps = new ArrayList<>();
    for (Operation operation : operations) {
      Outcome outcome = operation.outcome();
      if (outcome == Outcome.EXECUTED || needsChangedKey(operation, clusterVersion)) {
        steps.add(new Step(operation, Role.REQUIRED));
      } else if (outcome == Outcome.UNKNOWN && operation.writes()) {
        steps.add(new Step(operation, Role.OPTIONAL));
      }
      // XREADGROUP creates its consumer when it begins to wait, and again whenever it is woken and
      // finds nothing.
      if (operation.is("xreadgroup") && operation.mayBlock()) {
        steps.add(new Step(operation, Role.ATTEMPT));
      }
    }
    return steps;
  }

  /**
   * Whether the transaction's {@code EXEC} returned nil, and only a change of a watched key can
   * explain that.
   */
  private boolean needsChangedKey(Operation transaction, int clusterVersion) {
    Operation watch = transaction.watch;
    return watch != null
        && transaction.isAborted()
        && watch.outcome() == Outcome.EXECUTED
        && !transaction.mayLoseWatch
        && operations.stream()
            .filter(other -> other.sentAt <= transaction.endedAt)
            .filter(other -> other.endedAt >= watch.sentAt || other.outcome() == Outcome.UNKNOWN)
            .noneMatch(other -> mayRewrite(other, watch.calls.getFirst().keys(), clusterVersion));
  }

  /**
   * Whether {@code other} may abort a WATCH by rewriting a watched key with an unchanged value. A
   * command or transaction over several groups copies values between the groups, and writes some of
   * them back whole:
   *
   * <ul>
   *   <li>a stream whose consumer groups have changed;
   *   <li>every key that the transaction names, if it also has a command on all keys;
   *   <li>before cluster version 10, a large stream that {@code COPY} or a {@code SORT} with
   *       patterns has only read. For {@code SORT} this also holds outside a transaction.
   * </ul>
   *
   * <p>Before cluster version 10, the writes of a script that was undone also abort a WATCH.
   */
  private static boolean mayRewrite(Operation other, List<String> watched, int clusterVersion) {
    if (other.outcome() == Outcome.REFUSED) {
      return clusterVersion < ClusterVersion.UNIQUE_PAGE_IDS
          && other.parts.stream().anyMatch(part -> part.kind() != Part.Kind.COMMAND)
          && other.calls.stream()
              .filter(call -> call.row().isWrite())
              .anyMatch(
                  call -> call.row().isOfAllKeys() || !Collections.disjoint(call.keys(), watched));
    }
    if (clusterVersion < ClusterVersion.UNIQUE_PAGE_IDS
        && other.calls.stream()
            .filter(call -> call.row().across() == Across.PATTERNS)
            .anyMatch(call -> !Collections.disjoint(call.keys(), watched))) {
      return true;
    }
    if (!other.isTransaction) {
      return false;
    }
    boolean isOfAllKeys = other.calls.stream().anyMatch(call -> call.row().isOfAllKeys());
    return other.calls.stream()
        .filter(call ->
            isOfAllKeys
                || (clusterVersion < ClusterVersion.UNIQUE_PAGE_IDS
                    && call.row().name().equals("copy"))
                || (call.row().isWrite() && call.row().group().equals("stream")))
        .anyMatch(call ->
            call.row().across() == Across.PATTERNS || !Collections.disjoint(call.keys(), watched));
  }

  private static boolean endsBefore(Operation first, Operation second) {
    return first.number < second.number
        && (first.endedAt <= second.sentAt || first.equals(second.watch));
  }

  private boolean precedes(Operation first, Operation second) {
    return endsBefore(first, second) || (arePipelined(first, second) && !isExempt(first, second));
  }

  /**
   * Whether two operations must keep their connection's order. A write with an unknown outcome may
   * take effect after later ones, or without earlier ones.
   */
  private static boolean arePipelined(Operation first, Operation second) {
    return first.connection == second.connection
        && first.number < second.number
        && first.endedAt > second.sentAt
        && first.outcome() == Outcome.EXECUTED
        && second.outcome() == Outcome.EXECUTED;
  }

  private boolean isExempt(Operation first, Operation second) {
    return (isDisrupted.test(first) || isDisrupted.test(second))
        && Collections.disjoint(first.storedKeys(), second.storedKeys());
  }

  private void count(CommandCounts counts, int clusterVersion) {
    counts.add(Count.ROUNDS_CHECKED);
    for (Operation operation : operations) {
      Outcome outcome = operation.outcome();
      if (outcome == Outcome.EXECUTED && operation.readsFinalState) {
        counts.add(Count.ROUNDS_CHECKED_WITH_THEIR_FINAL_STATE);
      } else if (outcome == Outcome.REFUSED) {
        counts.add(Count.OPERATIONS_REFUSED);
      } else if (outcome == Outcome.UNKNOWN && operation.writes()) {
        counts.add(Count.WRITES_WITH_AN_UNKNOWN_OUTCOME);
      }
      if (operation.isAborted()) {
        counts.add(
            needsChangedKey(operation, clusterVersion)
                ? Count.NIL_EXECS_AFTER_A_CHANGED_KEY
                : Count.NIL_EXECS_WITH_ANOTHER_POSSIBLE_CAUSE);
      }
      for (Answer answer : answers(operation)) {
        boolean isCompared = CallReplay.isComparable(answer.call, answer.context, answer.reply);
        counts.add(isCompared ? Count.REPLIES_COMPARED : Count.REPLIES_NOT_COMPARED);
        if (!answer.reply.isError()) {
          counts.succeeded(answer.call.row());
        }
      }
      for (Operation later : operations) {
        if (arePipelined(operation, later)) {
          counts.add(
              isExempt(operation, later)
                  ? Count.PIPELINED_PAIRS_EXEMPT_FROM_ORDER
                  : Count.PIPELINED_PAIRS_IN_ORDER);
        }
      }
    }
  }

  /** The replies to the data commands of an operation. */
  private static List<Answer> answers(Operation operation) {
    List<Answer> answers = new ArrayList<>();
    if (operation.outcome() != Outcome.EXECUTED || operation.is("watch")) {
      return answers;
    }
    Reply whole = Objects.requireNonNull(operation.reply);
    List<Reply> replies = operation.isTransaction ? Replies.elements(whole) : List.of(whole);
    for (int i = 0; i < Math.min(replies.size(), operation.parts.size()); i++) {
      Part part = operation.parts.get(i);
      Reply reply = replies.get(i);
      if (part.kind() == Part.Kind.COMMAND) {
        answers.add(new Answer(part.calls().getFirst(), operation.context(), reply));
      } else if (reply.elements() != null && reply.elements().size() == part.calls().size()) {
        for (int j = 0; j < part.calls().size(); j++) {
          answers.add(new Answer(part.calls().get(j), Context.SCRIPT, reply.elements().get(j)));
        }
      }
    }
    answers.removeIf(answer -> answer.call.is("select"));
    return answers;
  }

  private String describe(SerialSearch search) {
    return "the round with keys "
        + keys.names()
        + "\n"
        + operations.stream()
            .map(each -> "  " + each + (isDisrupted.test(each) ? " (disrupted)" : ""))
            .collect(Collectors.joining("\n"))
        + "\n"
        + search.furthest();
  }
}
