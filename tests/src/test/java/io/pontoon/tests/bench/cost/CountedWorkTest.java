package io.pontoon.tests.bench.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.Trait;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.bench.cost.CountingStore.Cost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that no command occupies a lane for long. Every command has its most expensive input in
 * {@code expensive-inputs.txt}, and the work that it counts must grow with the size of that input.
 * The workload {@code lane-work} compares the counted work with processor time.
 */
@Tag("integration")
final class CountedWorkTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final int SMALL = 1_000;
  private static final int LARGE = 6_000;

  /**
   * A reason why a command needs no case in {@code expensive-inputs.txt}, and the predicate for the
   * commands to which it applies.
   */
  private record Reason(String text, Predicate<CommandSpec> holds) {}

  private static final List<Reason> REASONS =
      List.of(
          new Reason(
              "the router answers it, or sends an internal row instead",
              row ->
                  row.route() == CommandSpec.Route.ROUTER
                      || !row.subcommands().isEmpty()
                      || LinkedCall.changesRules(row)),
          new Reason("it holds other commands, which count themselves", COMPOUND::is),
          internal(
              "it reads and writes samples with the counted code of TS commands; a cluster runs its"
                  + " cases",
              "series_add series_links series_relink series_compact series_read series_query"
                  + " series_latest"),
          internal(
              "it merges with the counted code of the sketches, in slices that a router bounds",
              "merge_read merge_store"),
          internal("it stores a list with the counted code of SORT", "sort_store"),
          internal(
              "it executes or ends other commands, which count themselves",
              "commit abort resolve release run_upload compute evaluate with_staged"),
          internal(
              "it copies a value or a piece that is bounded by the size of a frame",
              "gather fetch fetch_small read_piece stage stage_moved assign upload store_script"
                  + " script_source remember search_define search_patch search_patch_copy"
                  + " search_append_copy"),
          internal(
              "it keeps bookkeeping, in time that is linear in its arguments or in a bounded table",
              "watch unwatch await await_group unblock late wait_on conditions open_session outcome"
                  + " claim_pop revoke_pop"
                  + " outcome_of_part keep_replies drop_upload flush_scripts keyspace key_sizes"
                  + " private_sizes settings_revision debug_object notify subscribe count_channels"
                  + " count_subscribers read_mailbox trim_mailbox close_mailbox follow_keys"
                  + " written_by follow_command"),
          internal(
              "it refuses to match more than ChannelKind.MATCH_STEPS_MAX; a cluster runs its case",
              "publish count_receivers list_channels"),
          new Reason(
              "it runs in slices with a budget of their own; a cluster runs its cases",
              row -> row.isInternal() && row.has(Trait.SEARCH)));

  private static Map<ExpensiveInput, Cost> small;
  private static Map<ExpensiveInput, Cost> large;

  /**
   * Returns a reason that applies to the named internal commands. Only routers can send those, so a
   * client cannot choose their input freely.
   */
  private static Reason internal(String text, String names) {
    Set<CommandSpec> rows =
        Set.of(names.split(" ")).stream().map(TABLE::internal).collect(Collectors.toSet());
    return new Reason(text, rows::contains);
  }

  /** Measures every case at this input size. Throws if a case gets an error. */
  private static Map<ExpensiveInput, Cost> measure(int size, long hashSeed) {
    Map<ExpensiveInput, Cost> costs = new LinkedHashMap<>();
    try (CountingStore store = new CountingStore(hashSeed, ClusterVersion.CURRENT)) {
      Stage stage = new Stage(store, size);
      for (ExpensiveInput input : ExpensiveInput.ALL) {
        if (!input.needsCluster()) {
          costs.put(input, store.measure(stage, input));
        }
      }
    }
    return costs;
  }

  @BeforeAll
  static void measureAll() {
    small = measure(SMALL, 1);
    large = measure(LARGE, 1);
  }

  @Test
  void everyRowHasACaseOrAReason() {
    Set<CommandSpec> covered =
        small.values().stream().flatMap(cost -> cost.rows().stream()).collect(Collectors.toSet());
    List<String> missing =
        TABLE.rows().stream()
            .filter(row -> !covered.contains(row))
            .filter(row -> REASONS.stream().noneMatch(reason -> reason.holds.test(row)))
            .map(CommandSpec::name)
            .toList();
    assertEquals(List.of(), missing, "add the most expensive input to expensive-inputs.txt");
    for (Reason reason : REASONS) {
      assertTrue(TABLE.rows().stream().anyMatch(reason.holds), reason.text);
    }
  }

  @Test
  void countedWorkGrowsWithTheInput() {
    List<String> wrong = new ArrayList<>();
    small.forEach((input, cost) -> {
      long more = large.get(input).steps();
      if (input.isConstant() ? more != cost.steps() : more <= cost.steps()) {
        wrong.add(cost.steps() + " and " + more + " steps: " + input);
      }
    });
    assertEquals("", String.join("\n", wrong));
  }

  @Test
  void writesCountTheSameWithAnotherHashSeed() {
    List<String> wrong = new ArrayList<>();
    measure(SMALL, 2)
        .forEach((input, cost) -> {
          if (cost.isWrite() && cost.steps() != small.get(input).steps()) {
            wrong.add(input.toString());
          }
        });
    assertEquals(List.of(), wrong);
  }
}
