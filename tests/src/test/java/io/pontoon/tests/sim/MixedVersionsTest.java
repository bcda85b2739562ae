package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterVersion;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * A cluster that the version before has founded is upgraded process by process, under load and
 * faults, while somebody says {@code UPGRADE FINISH} all the time: it is refused until nobody is
 * left who would not understand the others.
 */
final class MixedVersionsTest {
  private static final long SECOND = 1_000_000_000;
  private static final int BEFORE = ClusterVersion.CURRENT - 1;
  private static final long ENDS = 7 * SECOND;

  private static final EnumSet<FaultKind> FAULTS =
      EnumSet.of(
          FaultKind.KILL,
          FaultKind.RESTART,
          FaultKind.HAND_OVER,
          FaultKind.SNAPSHOT,
          FaultKind.MOVE,
          FaultKind.SLOTS,
          FaultKind.LOSS);

  private final SimWorld world = world();
  private final SimClient operator =
      new SimClient(world, world.plan().clients(), world.workload(), 0, SECOND);
  private final List<String> refusals = new ArrayList<>();
  private boolean finished;
  private boolean tried;

  private static SimWorld world() {
    Plan plan = Plan.draw(1, new Settings(3, 2, 4, 3, ENDS, FAULTS));
    return new SimWorld(
        plan.with(plan.nodeConfig().with(NodeConfig.CLUSTER_VERSION, BEFORE)), new Trace(false));
  }

  @Test
  void newCommandsWorkOnceAllProcessesKnowThem() {
    world.processes().forEach(process -> process.knows(BEFORE));
    long at = SECOND;
    for (SimNode node : world.nodes()) {
      world.at(at += SECOND * 4 / 5, () -> upgrade(node));
    }
    for (SimRouter router : world.routers()) {
      world.at(at += SECOND * 4 / 5, () -> upgrade(router));
    }
    operator.rest();
    world.at(SECOND, this::finish);
    try {
      world.run();
    } finally {
      world.close();
    }
    assertTrue(finished, refusals::toString);
    assertTrue(
        refusals.stream().anyMatch(text -> text.contains("of an older version")),
        refusals::toString);
    assertTrue(tried, "no new command was carried out");
  }

  private static void upgrade(SimProcess process) {
    process.knows(ClusterVersion.CURRENT);
    process.die(SimProcess.End.KILLED);
    if (process instanceof SimRouter router) {
      router.start();
    }
  }

  private void finish() {
    boolean allKnow =
        world.nodes().stream().allMatch(node -> node.knows() == ClusterVersion.CURRENT)
            && world.routers().stream().allMatch(one -> one.knows() == ClusterVersion.CURRENT);
    ask(
        reply -> {
          if (reply.isError()) {
            refusals.add(reply.text());
          } else {
            assertTrue(allKnow, "finished though some are of the version before");
            finished = true;
          }
        },
        "UPGRADE",
        "FINISH");
  }

  /** Says it, then tries a new command, then begins again. */
  private void ask(Consumer<Reply> then, String... words) {
    operator.ask(
        List.of(new Question(then, words), new Question(this::tried, newCommand())),
        () -> {
          if (!finished || !tried) {
            world.after(SECOND / 5, this::finish);
          } else {
            operator.hangUp();
          }
        });
  }

  private void tried(Reply reply) {
    boolean refused = reply.isError() && reply.text().contains("UPGRADE FINISH");
    assertTrue(refused || finished, () -> "carried out: " + reply);
    tried |= !refused;
  }

  /** Something that came with the newest version: a script. */
  private static String[] newCommand() {
    return new String[] {"EVAL", "return redis.call('incr', KEYS[1])", "1", "new"};
  }

  private static final class Question extends PendingCommand {
    private final Consumer<Reply> then;

    Question(Consumer<Reply> then, String... words) {
      super(words);
      this.then = then;
    }

    @Override
    void sent() {
      // nothing is remembered
    }

    @Override
    void replied(Reply reply) {
      then.accept(reply);
    }

    @Override
    void lost() {
      // it is asked again
    }
  }
}
