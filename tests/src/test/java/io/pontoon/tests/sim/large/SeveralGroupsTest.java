package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.ops.client.Reply;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.large.SeveralKeyCases.Case;
import io.pontoon.tests.sim.large.SeveralKeyCases.Form;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every command with several keys gives the same reply and leaves the same values with six groups
 * as with one, also while slots move. {@code LargeValuesOverGroupsTest} has the real limits.
 */
@NullMarked
@Tag("integration")
final class SeveralGroupsTest extends Scenario {
  private static final int GROUPS = 6;
  private static final long DEFAULT_PIECE = 1 << 20;

  /** A router fetches the values of at most 16 pieces, and sends a longer command in pieces. */
  private static final long SMALLEST_PIECE = 256;

  /** An estimate of the time that a move takes. */
  private long moveNanos = 10 * MILLI;

  private long seed = TestSeed.FIRST_WORLD;

  /** The router's own commands with keys are the forms: scripts and WATCH. */
  @Test
  void everyCommandWithSeveralKeysHasACase() {
    Set<String> covered =
        SeveralKeyCases.all().stream().map(each -> each.row().name()).collect(Collectors.toSet());
    assertEquals(
        List.of(),
        CommandTable.standard().rows().stream()
            .filter(row -> row.hasKeys() && row.across() != Across.NONE && !row.isInternal())
            .map(CommandSpec::name)
            .filter(name -> !covered.contains(name))
            .toList());
  }

  @ParameterizedTest
  @EnumSource(names = "ALONE")
  void belowTheLimits(Form form) {
    compare(form, 200, DEFAULT_PIECE);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = "ALONE", mode = EnumSource.Mode.EXCLUDE)
  void otherFormsBelowTheLimits(Form form) {
    compare(form, 200, DEFAULT_PIECE);
  }

  @ParameterizedTest
  @EnumSource
  void aboveLoweredLimits(Form form) {
    compare(form, 5_000, SMALLEST_PIECE);
  }

  /** The router of this seed has a negative monotonic clock, and a move refuses its first locks. */
  @Test
  void anAttemptWithoutProgressKeepsItsDeadline() {
    seed = 3_668_480_813_000L;
    compare(Form.ALONE, 5_000, SMALLEST_PIECE);
  }

  /** From 256 KiB on, an ordinary transaction stages values, in pieces of 512 KiB. */
  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"ALONE", "MULTI", "SCRIPT"})
  void aboveOnePiece(Form form) {
    compare(form, 600 << 10, 16 << 10);
  }

  private void compare(Form form, int bytes, long pieceBytes) {
    routerSettings = config -> config.with(RouterConfig.PIECE_BYTES, pieceBytes);
    List<Case> cases = SeveralKeyCases.of(form);
    begin(GROUPS);
    List<String> names = IntStream.rangeClosed(1, GROUPS).mapToObj(this::key).toList();
    SeveralKeyCases runner = new SeveralKeyCases(names, bytes, this::run);
    List<String> atRest = cases.stream().map(each -> outcome(runner, form, each, false)).toList();
    List<String> moving = cases.stream().map(each -> outcome(runner, form, each, true)).toList();
    pass(2 * SECOND);
    world.watch().checkEqual();
    world.close();

    begin(1);
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < cases.size(); i++) {
      String expected = outcome(runner, form, cases.get(i), false);
      if (!expected.equals(atRest.get(i)) || !expected.equals(moving.get(i))) {
        differences.add(
            "%s%n  one group %s%n  at rest   %s%n  moving    %s"
                .formatted(cases.get(i), expected, atRest.get(i), moving.get(i)));
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  private void begin(int groups) {
    start(
        seed,
        groups,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 16L << 20)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 1L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 4L << 20));
  }

  private String outcome(SeveralKeyCases runner, Form form, Case tested, boolean moves) {
    runner.fill(tested);
    Runnable awaitMove = moves ? beginMove(runner.keysOf(tested)) : () -> {};
    String reply = runner.reply(form, tested);
    awaitMove.run();
    return reply + runner.contents();
  }

  /** Moves the slot of one key, at a random time before the command. Returns the wait for it. */
  private Runnable beginMove(List<String> used) {
    String key = used.get(chance.below(used.size()));
    int from = groupOf(key);
    int to = 1 + (from + chance.below(GROUPS - 1)) % GROUPS;
    long began = world.time();
    world.nemesis().request(new MapChange.Depart(slotOf(key), from, to));
    long lead = moveNanos * chance.below(100) / 100;
    while (world.time() - began < lead && groupOf(key) != to) {
      pass(MILLI / 10);
    }
    return () -> {
      boolean wasLate = groupOf(key) == to;
      await("the move of " + key, () -> groupOf(key) == to);
      moveNanos = wasLate ? Math.max(MILLI, moveNanos / 2) : world.time() - began;
    };
  }

  private List<Reply> run(List<String[]> pipeline) {
    List<Reply> replies = new ArrayList<>();
    SimClient client = client();
    client.askAt(
        router(1),
        pipeline.stream().<PendingCommand>map(words -> new Collected(words, replies)).toList(),
        client::hangUp);
    await("a reply to " + pipeline.getLast()[0], () -> replies.size() == pipeline.size());
    return replies;
  }

  private static final class Collected extends PendingCommand {
    private final List<Reply> replies;

    Collected(String[] words, List<Reply> replies) {
      super(words);
      this.replies = replies;
    }

    @Override
    public void sent() {
      // Only the reply matters.
    }

    @Override
    public void replied(io.pontoon.tests.sim.base.Reply reply) {
      replies.add(reply.asClientReply());
    }

    @Override
    public void lost() {
      replies.add(new Reply('-', "ERR a lost connection", null));
    }
  }
}
