package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.work.WorldClients;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster that an earlier version has founded is upgraded process by process, under load and
 * faults, while somebody says {@code UPGRADE FINISH} all the time: it is refused until nobody is
 * left who would not understand the others.
 */
@ParameterizedClass
@ValueSource(
    ints = {
      ClusterVersion.FLOOR,
      ClusterVersion.FLOOR + 1,
      ClusterVersion.REDIS_8 - 1,
      ClusterVersion.UNIQUE_PAGE_IDS - 1,
      ClusterVersion.CURRENT - 1
    })
@Tag("integration")
final class MixedVersionsTest {
  private static final long SECOND = 1_000_000_000;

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

  private final int before;
  private final SimWorld world;
  private final WorldClients clients;
  private final SimClient operator;
  private final List<String> refusals = new ArrayList<>();
  private boolean finished;
  private boolean executedBefore;
  private boolean tried;

  MixedVersionsTest(int before) {
    this.before = before;
    Plan plan = Plan.draw(1, new Settings(3, 2, 4, 3, ENDS, FAULTS));
    world =
        new SimWorld(
            plan.with(plan.nodeConfig().with(NodeConfig.CLUSTER_VERSION, before)),
            new Trace(false));
    clients = new WorldClients(world);
    operator = new SimClient(world, world.plan().clients(), clients.workload(), 0, SECOND);
  }

  @Test
  void newCommandsWorkOnceAllProcessesKnowThem() {
    world.processes().forEach(process -> process.knows(before));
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
      clients.run();
    } finally {
      world.close();
    }
    assertTrue(finished, refusals::toString);
    assertTrue(
        refusals.stream().anyMatch(text -> text.contains("runs an older version")),
        refusals::toString);
    assertTrue(tried, "no script saw TIME advance after the upgrade");
    assertTrue(executedBefore, "scripts ran during the upgrade");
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
    assertFalse(refused, () -> "rejected: " + reply);
    if (reply.isError()) {
      return;
    }
    boolean timeStandsStill = Boolean.parseBoolean(reply.text());
    if (world.nodes().stream().anyMatch(node -> node.knows() == before)) {
      assertTrue(
          timeStandsStill || before >= ClusterVersion.TIMED_SCRIPTS,
          "old replicas would compute another TIME");
      executedBefore = true;
    }
    tried |= finished && !timeStandsStill;
  }

  /**
   * It must work throughout an upgrade. Returns whether two calls of TIME are equal, as they are
   * below version 6.
   */
  private static String[] newCommand() {
    return new String[] {
      "EVAL",
      "redis.call('incr', KEYS[1]) return tostring(redis.call('time')[2] == redis.call('time')[2])",
      "1",
      "new"
    };
  }

  private static final class Question extends PendingCommand {
    private final Consumer<Reply> then;

    Question(Consumer<Reply> then, String... words) {
      super(words);
      this.then = then;
    }

    @Override
    public void sent() {
      // nothing is remembered
    }

    @Override
    public void replied(Reply reply) {
      then.accept(reply);
    }

    @Override
    public void lost() {
      // it is asked again
    }
  }
}
