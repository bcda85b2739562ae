package io.pontoon.tests.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CommandSource.Scope;
import io.pontoon.tests.sim.oracle.ReferenceStore.PagedValue;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the command generator against the reference store, without a cluster. */
@Tag("integration")
final class CommandSourceTest {
  private static final int ROUNDS_MAX = 40_000;
  private static final int COMMANDS_OF_ROUND = 20;

  /** If this fails for a new row, add values for its arguments to {@code SampleValues}. */
  @Test
  void everyDataCommandSucceedsWithEachOfItsOptions() {
    Set<String> missing = new TreeSet<>();
    for (CommandSpec row : CommandSource.ROWS) {
      missing.add(row.name());
      addOptions(row, row.docs().arguments(), missing);
    }
    CommandSource source = new CommandSource(new SimRandom(1), false);
    try (ReferenceStore store = new ReferenceStore()) {
      for (int round = 0; round < ROUNDS_MAX && !missing.isEmpty(); round++) {
        Scope scope = round % 20 == 0 ? Scope.EVERYTHING : Scope.KEYS;
        RoundKeys keys = source.beginRound(scope, List.of(1, 2));
        source.setup().forEach(store::run);
        for (int i = 0; i < COMMANDS_OF_ROUND; i++) {
          Call call = source.next(keys.home());
          // Only RESP3 has the reply formats of JSON commands.
          boolean hasFormat = call.words().contains("FORMAT");
          if (hasFormat ? store.succeedsInResp3(call) : !store.execute(call).isError()) {
            missing.remove(call.row().name());
            call.words().forEach(word -> missing.remove(call.row().name() + " " + word));
          }
        }
        new Replay(store, keys, _ -> false).reset();
      }
    }
    assertEquals(Set.of(), missing, "commands and options that never succeeded");
  }

  /** If this fails for a new type, give it commands in {@link LargeValues}. */
  @Test
  void everyTypeHasAPagedValueAndQueuesLoseTheirFirstPages() {
    Set<ValueType> paged = EnumSet.noneOf(ValueType.class);
    Set<ValueType> trimmed = EnumSet.noneOf(ValueType.class);
    try (ReferenceStore store = new ReferenceStore()) {
      for (String type : LargeValues.TYPES) {
        for (Call call : LargeValues.of(type, 0, type, "tag", true)) {
          assertFalse(store.execute(call).isError(), call::toString);
        }
        PagedValue value = store.pagedValue(0, type);
        assertEquals(type.equals("string"), value == null, type);
        if (value != null) {
          (value.isTrimmed() ? trimmed : paged).add(value.type());
        }
      }
    }
    paged.addAll(trimmed);
    assertEquals(Set.copyOf(CommandCounts.PAGED_TYPES), paged);
    assertTrue(trimmed.containsAll(Set.of(ValueType.LIST, ValueType.STREAM)), trimmed::toString);
  }

  /**
   * Other workloads have keys with similar names, such as {@code r4:1}, which the reference store
   * lacks. A SORT pattern must not match them.
   */
  @Test
  void sortPatternsReachNoKeyOfAnotherWorkload() {
    CommandSource source = new CommandSource(new SimRandom(1), false);
    for (int round = 0; round < 20; round++) {
      String reached = source.beginRound(Scope.KEYS, List.of(0, 1)).prefix() + "1";
      assertFalse(reached.matches("[a-z]+\\d+:\\d+"), reached);
    }
  }

  private static void addOptions(CommandSpec row, List<Argument> arguments, Set<String> to) {
    for (Argument argument : arguments) {
      if (!argument.token().isEmpty()) {
        to.add(row.name() + " " + argument.token());
      }
      addOptions(row, argument.arguments(), to);
    }
  }
}
