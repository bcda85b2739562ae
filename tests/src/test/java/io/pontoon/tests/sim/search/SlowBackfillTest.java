package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.sim.SimNode;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backfills that take long, because the index is large and the nodes are slow. */
@Tag("long")
final class SlowBackfillTest extends SearchScenario {
  private static final int DOCUMENTS = 60_000;

  private void fill() {
    for (int from = 0; from < DOCUMENTS; from += 2000) {
      check(
          "EVAL for\ti=%d,%d\tdo\tredis.call('hset','d:'..i,'n',i)end\treturn(1) 0"
              .formatted(from, from + 1999),
          ":1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET a b", "FT.CREATE other PREFIX 1 o: SCHEMA n NUMERIC"})
  void aTransactionReleasesItsLocksMeanwhile(String first) {
    start(8, 1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    fill();
    slow(leader(1), 400);
    check(CREATE, "+OK");
    Supplier<String> exec =
        send(client(), router(1), "MULTI; " + first + "; " + COUNT + "; GET n; EXEC").getLast();
    for (int n = 1; n <= 5; n++) {
      check("INCR n", ":" + n);
    }
    assertEquals("[+OK, [:" + DOCUMENTS + "], $5]", reply(exec));
  }

  @Test
  void aLearnerGetsItsVoteAfterwards() {
    start(9, 1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    check(CREATE, "+OK");
    fill();
    checkCount(DOCUMENTS);
    Replica source = world.watch().replicasOf(1).getFirst();
    int from = leader(1).id();
    SimNode target = world.nodes().get(from % 3);
    slow(target, 400);
    world.nemesis().request(new MapChange.Move(1, from, target.id()));
    Supplier<Stream<Replica>> added =
        () -> world.watch().replicasOf(1).stream().filter(each -> !each.equals(source));
    await("a rebuild", () -> added.get().anyMatch(each -> each.search().isRestoring()));
    await("a vote", () -> added.get().anyMatch(each -> each.config().isVoter(each.replica())));
    assertFalse(added.get().anyMatch(each -> each.search().isRestoring()));
    checkCount(DOCUMENTS);
  }
}
