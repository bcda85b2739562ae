package io.pontoon.node.lane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.node.lane.wire.SnapshotChunk;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.server.HandTurnedNode;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader repeats its offer to a slow follower, and then sends chunks a second time. */
class IncomingSnapshotsTest {
  private final HandTurnedNode node = new HandTurnedNode(1, 1);
  private final Replica replica = node.lane(0).replicas().find(1);
  private final ArrayDeque<LaneMessage> fromDisk = new ArrayDeque<>();
  private final List<LaneMessage.SnapshotLoaded> loads = new ArrayList<>();
  private final IncomingSnapshots incoming =
      new IncomingSnapshots(node.lane(0).parts(), fromDisk::add, (stream, position, state) -> {});
  private final SnapshotChunk offer;
  private final SnapshotChunk wholeFile;

  IncomingSnapshotsTest() throws IOException {
    replica.snapshots().want();
    for (int i = 0; i < 10; i++) {
      node.pass(100);
    }
    SnapshotId id = replica.snapshots().newest();
    try (SnapshotReader file = node.lane(0).parts().snapshots().open(id)) {
      offer = SnapshotChunk.offer(2, 1, 9, id, file.fingerprint(), file.size());
      file.startAt(0);
      byte[] bytes = file.nextPiece(SnapshotChunk.BYTES_MAX);
      wholeFile = new SnapshotChunk(2, 1, 9, id, file.fingerprint(), file.size(), 0, bytes);
    }
  }

  private void arrives(SnapshotChunk chunk) {
    incoming.onChunk(replica, chunk, node.monotonicNanos());
    node.settle();
  }

  private void handleOneFromDisk() {
    LaneMessage message = fromDisk.remove();
    if (message instanceof LaneMessage.ChunkStored stored) {
      incoming.onStored(stored, node.monotonicNanos());
    } else {
      loads.add((LaneMessage.SnapshotLoaded) message);
    }
    node.settle();
  }

  /**
   * A second load of the snapshot would free the state that the replica already uses from the first
   * load.
   */
  @Test
  void aSnapshotWhoseChunksArriveTwiceIsLoadedOnce() {
    arrives(offer);
    handleOneFromDisk();
    arrives(offer);
    arrives(wholeFile);
    handleOneFromDisk(); // asks for the file again from its start
    arrives(wholeFile);
    while (!fromDisk.isEmpty()) {
      handleOneFromDisk();
    }

    assertEquals(1, loads.size());
    assertNull(loads.getFirst().failure());
    StateMachine loaded = incoming.onLoaded(loads.getFirst());
    assertNotNull(loaded);
    loaded.close();
  }
}
