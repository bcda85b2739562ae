package io.pontoon.router.command.script;

import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.topology.GatherRequest;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.locality.SlotGathering;
import io.pontoon.router.request.ClientContext;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The state of a script, or a MULTI block with scripts, that has exceeded a limit of the router.
 * Its slots move into one group, and it then takes the paths of a cluster with one group: first one
 * log entry, then slices. If the group reports that it lacks further slots, those move too, and the
 * paths are tried again. Owned by one loop.
 */
@NullMarked
final class GatheredRun {
  /** The most rounds that add no slot. Only a race with another move of a slot causes one. */
  private static final int REPEATS_MAX = 16;

  enum Path {
    GATHER,
    ENTRY,
    SLICES,
    NONE
  }

  private final ClientContext client;
  private final Failure failure;
  private final BitSet slots;

  /** The slot whose group should get the others; negative while there are no slots. */
  private int anchor;

  private Path path = Path.GATHER;
  private int slotsGathered = -1;
  private int repeats;

  /**
   * @param failure of the router, which the client gets if no group can run the script either
   * @param anchor the slot of the latest call, which probably has the largest value
   */
  GatheredRun(ClientContext client, Failure failure, BitSet slots, int anchor) {
    this.client = client;
    this.failure = failure;
    this.slots = slots;
    this.anchor = anchor;
  }

  Failure failure() {
    return failure;
  }

  Path path() {
    return path;
  }

  int group(RouteTable routes) {
    return anchor < 0 ? routes.groups()[0] : routes.groupOf(anchor);
  }

  /** Notes the slots that a group's {@link ScriptRefusal} names. */
  void refused(byte[] reply, int offset, int length) {
    BitSet missing = ScriptRefusal.missingSlots(reply, offset, length);
    if (!missing.isEmpty()) {
      slots.or(missing);
      anchor = anchor < 0 ? missing.nextSetBit(0) : anchor;
      path = Path.GATHER;
    }
  }

  /** Chooses the next path, after the current one has ended without any effect. */
  void advance() {
    if (path == Path.GATHER
        || !SlotGathering.areTogether(slots, client.clusterClient().table().map())) {
      path = Path.GATHER;
    } else {
      path = path == Path.ENTRY ? Path.SLICES : Path.NONE;
    }
  }

  /** Moves the slots together. {@code then} is told whether the next path is the log entry. */
  void gather(Consumer<Boolean> then) {
    repeats += slots.cardinality() == slotsGathered ? 1 : 0;
    slotsGathered = slots.cardinality();
    Consumer<Boolean> gathered =
        areTogether -> {
          path = areTogether ? Path.ENTRY : Path.NONE;
          then.accept(areTogether);
        };
    if (repeats > REPEATS_MAX || slots.isEmpty()) {
      gathered.accept(repeats <= REPEATS_MAX);
    } else {
      GatherRequest request = new GatherRequest(group(client.clusterClient().table()), slots);
      new SlotGathering(client.loop(), request, client::isClosed, gathered).begin();
    }
  }
}
