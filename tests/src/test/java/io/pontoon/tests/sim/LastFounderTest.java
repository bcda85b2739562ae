package io.pontoon.tests.sim;

import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A founder whose settings name only nodes that have left. */
@Tag("integration")
final class LastFounderTest extends Scenario {
  @Test
  void itRejoinsBySeedsWithAnEmptyDiskAtANewAddress() {
    start(1);
    check("SET k v", "+OK");
    SimNode last = world.nodes().get(1);
    for (int id : new int[] {1, 3}) {
      SimNode joined = world.joins();
      await("a new node", () -> joined.core() != null && joined.core().isInMap());
      remove(world.machines().get(id - 1));
    }

    last.moves();
    last.wipe();
    await("a stranded node", last::isStranded);
    world.nemesis().heal();

    await("the rejoin", () -> last.core() != null && last.core().isInMap());
    check("GET k", "$v");
  }

  private void remove(SimNode node) {
    node.leaving();
    await(
        "the removal",
        () -> {
          NodeInfo info = world.nodes().get(world.nodes().size() - 1).core().map().node(node.id());
          if (info != null) {
            world
                .nemesis()
                .request(
                    info.isActive()
                        ? new MapChange.Intended(node.id(), NodeInfo.State.LEAVING)
                        : new MapChange.Removed(node.id()));
          }
          return info == null;
        });
    world.leaves(node);
  }
}
