package io.pontoon.tests.sim.oracle;

import io.pontoon.tests.sim.Coverage;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.oracle.Operation.Outcome;
import io.pontoon.tests.sim.oracle.ReferenceStore.PagedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the rare events in the serial order of a round that has passed its check. */
@NullMarked
final class RarePaths {
  /** A command that has given a paged value to a key. */
  private record Copy(Call call, String destination, PagedValue value) {}

  private final RoundKeys keys;
  private final List<Copy> copies = new ArrayList<>();
  private List<Operation> order = List.of();

  RarePaths(RoundKeys keys) {
    this.keys = keys;
  }

  /** Called after the store has executed the next command of the order. */
  void executed(ReferenceStore store, Call call, Reply reply) {
    String destination = destination(call);
    if (destination == null || reply.isError() || reply.equals(Replies.integer(0))) {
      return;
    }
    int database = call.is("move") ? keys.other(call.database()) : call.database();
    int option = call.words().indexOf("DB");
    PagedValue value =
        store.pagedValue(
            option < 0 ? database : Integer.parseInt(call.words().get(option + 1)), destination);
    if (value != null && keys.names().contains(destination)) {
      copies.add(new Copy(call, destination, value));
    }
  }

  private static @Nullable String destination(Call call) {
    if (call.is("copy") || call.row().across().renames() || call.words().contains("STORE")) {
      return call.keys().getLast();
    }
    return call.is("move") || call.row().name().endsWith("store") ? call.words().get(1) : null;
  }

  /** Records the writes of the serial order. */
  void ordered(List<Operation> writes) {
    order = writes;
  }

  /**
   * Counts the rare events. {@code slots} and {@code groups} map a key to its slot and its group.
   */
  void count(
      CommandCounts counts,
      Coverage coverage,
      ToIntFunction<String> slots,
      ToIntFunction<String> groups) {
    for (Copy copy : copies) {
      counts.copied(copy.value.type());
      coverage.add(event(copy.call), 1);
      coverage.count(RareEvent.TRIMMED_VALUE_COPIED, copy.value.isTrimmed());
      coverage.count(
          RareEvent.PAGED_VALUE_COPIED_BETWEEN_GROUPS,
          copy.call.keys().stream().mapToInt(groups).distinct().count() > 1);
    }
    List<String> filled = copies.stream().map(Copy::destination).distinct().toList();
    coverage.count(
        RareEvent.PAGED_COPIES_SHARE_A_SLOT,
        filled.stream().mapToInt(slots).distinct().count() < filled.size());
    for (int i = 1; i < order.size(); i++) {
      Operation first = order.get(i - 1);
      Operation second = order.get(i);
      coverage.count(
          RareEvent.PIPELINED_SCRIPTS_COPY_PAGED_VALUES,
          first.connection == second.connection
              && first.sentAt == second.sentAt
              && isCopyingScript(first)
              && isCopyingScript(second));
      coverage.count(
          RareEvent.BLOCKED_COMMANDS_RESUME_TOGETHER,
          i > 1 && wakes(order.get(i - 2), first) && wakes(order.get(i - 2), second));
    }
  }

  private static RareEvent event(Call call) {
    return switch (call.row().name()) {
      case "copy" -> RareEvent.PAGED_VALUE_COPIED;
      case "rename", "renamenx", "move" -> RareEvent.PAGED_VALUE_RENAMED;
      case "restore" -> RareEvent.PAGED_VALUE_RESTORED;
      default -> RareEvent.PAGED_RESULT_STORED;
    };
  }

  private boolean isCopyingScript(Operation operation) {
    return !operation.isTransaction
        && !operation.isAlone()
        && copies.stream().anyMatch(copy -> operation.calls.contains(copy.call));
  }

  private static boolean wakes(Operation write, Operation wait) {
    if (!wait.mayBlock() || wait.outcome() != Outcome.EXECUTED || wait.sentAt >= write.sentAt) {
      return false;
    }
    Reply reply = Objects.requireNonNull(wait.reply);
    return !write.mayBlock() && !reply.isError() && !Replies.isNil(reply);
  }
}
