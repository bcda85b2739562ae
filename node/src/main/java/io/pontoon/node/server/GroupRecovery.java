package io.pontoon.node.server;

import io.pontoon.node.replica.ReplicaRecovery;
import io.pontoon.node.server.thread.StartupWorkers;
import io.pontoon.node.wal.WalReplay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Reads back what the disk holds of a node's groups before any lane turns, several groups at a
 * time. Each of the workers has groups of its own, from the first block of their snapshots to the
 * last settled entry of their logs; it makes its own way through the log, which costs less than
 * handing entries from thread to thread.
 */
final class GroupRecovery {
  private static final class Share {
    final List<ReplicaRecovery> groups = new ArrayList<>();
    long bytes;
  }

  private GroupRecovery() {}

  /**
   * Returns when all have been read.
   *
   * @throws IOException when one cannot be read; the message names it. All machines are closed then
   */
  static void run(
      List<ReplicaRecovery> groups, WalReplay log, StartupWorkers workers, StartProgress progress)
      throws IOException {
    boolean done = false;
    try {
      List<StartupWorkers.Piece> pieces = new ArrayList<>();
      List<Share> shares = shares(groups, workers.size());
      progress.expect(shares.stream().mapToLong(share -> share.bytes).sum());
      Map<Integer, Share> owners = new HashMap<>();
      shares.forEach(share -> share.groups.forEach(group -> owners.put(group.info().id(), share)));
      for (Share share : shares) {
        // The first share also verifies the entries of groups that are no longer here.
        IntPredicate wanted = id -> owners.getOrDefault(id, shares.getFirst()) == share;
        pieces.add(() -> read(share, wanted, log, progress));
      }
      workers.work(pieces);
      done = true;
    } finally {
      if (!done) {
        groups.forEach(group -> group.machine().close());
      }
    }
  }

  /** The largest first, each to whoever has least. */
  private static List<Share> shares(List<ReplicaRecovery> groups, int most) throws IOException {
    record Sized(ReplicaRecovery group, long bytes) {}
    List<Sized> all = new ArrayList<>();
    for (ReplicaRecovery group : groups) {
      all.add(new Sized(group, group.bytes()));
    }
    all.sort(Comparator.comparingLong(Sized::bytes).reversed());
    Share[] shares = new Share[Math.clamp(groups.size(), 1, most)];
    Arrays.setAll(shares, i -> new Share());
    for (Sized each : all) {
      Share least = shares[0];
      for (Share share : shares) {
        least = share.bytes < least.bytes ? share : least;
      }
      least.groups.add(each.group);
      least.bytes += each.bytes;
    }
    return List.of(shares);
  }

  private static void read(Share share, IntPredicate wanted, WalReplay log, StartProgress progress)
      throws IOException {
    int highest = 0;
    for (ReplicaRecovery group : share.groups) {
      highest = Math.max(highest, group.info().id());
    }
    ReplicaRecovery[] byId = new ReplicaRecovery[highest + 1];
    for (ReplicaRecovery group : share.groups) {
      group.loadSnapshot(progress::loaded);
      byId[group.info().id()] = group.hasLog() ? group : null;
    }
    log.run(
        wanted,
        (id, entry) -> {
          if (id < byId.length && byId[id] != null) {
            byId[id].take(entry);
            progress.replayed(entry.payload().length);
          }
        });
  }
}
