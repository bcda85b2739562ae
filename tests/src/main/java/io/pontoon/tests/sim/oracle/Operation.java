package io.pontoon.tests.sim.oracle;

import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.oracle.CallReplay.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command, script or transaction that must take effect at one instant, and its outcome. */
@NullMarked
final class Operation {
  /** The error codes that mean that nothing was executed, whatever the data is. */
  private static final Set<String> REFUSALS =
      Set.of("CLUSTERDOWN", "BUSY", "TRYAGAIN", "MISCONF", "OOM", "NOSCRIPT", "EXECABORT");

  enum Outcome {
    EXECUTED,
    /** The operation must have had no effect. */
    REFUSED,
    /** The operation takes effect at most once, at any time after it was sent. */
    UNKNOWN
  }

  final List<Part> parts;
  final boolean isTransaction;

  /** The commands of the operation, including those inside its scripts. */
  final List<Call> calls;

  /** The {@code WATCH} that guards this transaction, if any. */
  @Nullable Operation watch;

  boolean readsFinalState;

  /**
   * Whether the cluster may have cancelled the transaction's WATCH, as it does when a watched slot
   * moves.
   */
  boolean mayLoseWatch;

  /** Whether the data may have exceeded {@code maxmemory} while the operation was in flight. */
  boolean isUnderMemoryPressure;

  /** Whether one of its commands got {@code OOM} instead of {@code QUEUED}. */
  boolean wasNotQueuedForMemory;

  /**
   * Whether the operation is a blocking command that may have competed with other clients; see
   * {@link Context#CONTENDED_WAIT}.
   */
  boolean isContendedWait;

  /** Operations with the same number were sent on one connection. */
  int connection;

  /** The operation's position in its round, in the order of sending. */
  int number;

  long sentAt;
  long endedAt;

  /** The reply. Null until it arrives, and if the connection is lost. */
  @Nullable Reply reply;

  private Operation(List<Part> parts, boolean isTransaction) {
    this.parts = parts;
    this.isTransaction = isTransaction;
    this.calls = parts.stream().flatMap(part -> part.calls().stream()).toList();
  }

  static Operation of(Call call) {
    return of(Part.of(call));
  }

  static Operation of(Part part) {
    return new Operation(List.of(part), false);
  }

  static Operation transaction(List<Part> parts) {
    return new Operation(parts, true);
  }

  /** The commands to send. The reply to the last one is the operation's reply. */
  List<List<String>> commands() {
    List<List<String>> commands = new ArrayList<>(parts.stream().map(Part::words).toList());
    if (isTransaction) {
      commands.addFirst(List.of("MULTI"));
      commands.add(List.of("EXEC"));
    }
    return commands;
  }

  /** Whether the operation is a single command, outside any transaction or script. */
  boolean isAlone() {
    return !isTransaction && parts.getFirst().kind() == Part.Kind.COMMAND;
  }

  boolean is(String name) {
    return isAlone() && calls.getFirst().is(name);
  }

  boolean mayBlock() {
    return isAlone() && calls.getFirst().mayBlock();
  }

  /** The context of the operation's commands outside of scripts. */
  Context context() {
    if (isTransaction) {
      return Context.TRANSACTION;
    }
    return isContendedWait ? Context.CONTENDED_WAIT : Context.ALONE;
  }

  boolean writes() {
    return calls.stream().anyMatch(call -> call.row().isWrite());
  }

  /** The keys that the operation names, in their stored form, which includes the database. */
  Set<String> storedKeys() {
    return calls.stream().flatMap(call -> call.storedKeys().stream()).collect(Collectors.toSet());
  }

  static boolean isRefusal(Reply reply) {
    return reply.isError() && REFUSALS.contains(reply.text().split(" ", 2)[0]);
  }

  /** Whether the operation is a watched transaction whose {@code EXEC} has returned nil. */
  boolean isAborted() {
    return watch != null && reply != null && Replies.isNil(reply);
  }

  boolean hasOutOfMemoryError() {
    return wasNotQueuedForMemory || (reply != null && hasOutOfMemoryError(reply));
  }

  private static boolean hasOutOfMemoryError(Reply reply) {
    return reply.elements() == null
        ? reply.isOutOfMemory() || (reply.isError() && reply.text().startsWith("OOM "))
        : reply.elements().stream().anyMatch(Operation::hasOutOfMemoryError);
  }

  /**
   * Classifies the reply. A blocking command that was refused has an unknown outcome, because a
   * group may have served it before the router gave up and cancelled it.
   */
  Outcome outcome() {
    if (reply == null || reply.isIndeterminate()) {
      return Outcome.UNKNOWN;
    } else if (isRefusal(reply)) {
      return mayBlock() ? Outcome.UNKNOWN : Outcome.REFUSED;
    }
    return isAborted() ? Outcome.REFUSED : Outcome.EXECUTED;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "#%d connection %d, %.6f to %.6f s, database %d: %s -> %s",
        number,
        connection,
        sentAt / 1e9,
        endedAt / 1e9,
        calls.getFirst().database(),
        isTransaction ? "MULTI " + parts : parts.getFirst(),
        reply == null ? "no reply" : Replies.shown(reply));
  }
}
