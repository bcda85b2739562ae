package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node whose map lacks a {@code CONFIG SET} evicts nothing that the new settings keep. */
@Tag("integration")
final class OutdatedMapEvictionTest extends Scenario {
  private static final int GROUPS = 6;
  private static final int KEYS = 600;
  private static final String VALUE = "v".repeat(1000);

  @ParameterizedTest
  @CsvSource({
    "maxmemory 1gb, false",
    "maxmemory 1gb, true",
    "maxmemory 0, true",
    "maxmemory 100kb maxmemory-policy noeviction, false",
    "maxmemory 100kb maxmemory-policy noeviction, true"
  })
  void noKeyIsEvicted(String change, boolean leads) {
    nodeCount = 6;
    start(1, GROUPS, config -> config);
    check("CONFIG SET maxmemory 100kb maxmemory-policy allkeys-lru", "+OK");
    pass(2 * SECOND);
    SimNode outdated = nodeWithoutMetaReplica();
    long revision = outdated.core().map().settings().revision();
    world
        .network()
        .drop((to, kind) -> to == outdated && (kind == Frame.MAP || kind == Frame.MAP_PATCH));
    outdated.downFor(10 * SECOND);
    outdated.die(SimProcess.End.KILLED);
    pass(2 * SECOND);
    check("CONFIG SET maxmemory 0", "+OK");
    pass(SECOND);
    check(
        IntStream.range(0, KEYS)
            .mapToObj(i -> "SET key" + i + " " + VALUE)
            .collect(Collectors.joining("; ")),
        "+OK");
    check("CONFIG SET " + change, "+OK");

    await("the restart", 20 * SECOND, () -> outdated.core() != null);
    pass(3 * SECOND);
    if (leads) {
      giveGroupTo(outdated);
    }
    pass(5 * SECOND);
    assertEquals(revision, outdated.core().map().settings().revision(), "its map is outdated");
    check("DBSIZE", ":" + KEYS);
  }

  /** A replica of the meta group would get the new map from its log. */
  private SimNode nodeWithoutMetaReplica() {
    ClusterMap map = world.watch().map();
    return world.nodes().stream()
        .filter(node -> map.group(GroupInfo.META).replicaOn(node.id()) == null)
        .findFirst()
        .orElseThrow();
  }

  private void giveGroupTo(SimNode node) {
    GroupInfo group =
        world.watch().map().groups().stream()
            .filter(each -> each.replicaOn(node.id()) != null)
            .findFirst()
            .orElseThrow();
    int replica = group.replicaOn(node.id()).id();
    leader(group.id()).core().lanes().transferLeadership(group.id(), replica);
    await("the transfer", () -> leader(group.id()).equals(node));
  }
}
