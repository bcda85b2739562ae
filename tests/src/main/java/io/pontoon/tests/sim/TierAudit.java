package io.pontoon.tests.sim;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.index.Cell;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks a quiet cluster: each cold file has a stub, and each node's sums equal what its keyspaces
 * hold.
 */
@NullMarked
public final class TierAudit {
  private static final long STEP_NANOS = 100_000_000;

  /** A snapshot keeps its files until it is written, or until its receiver has timed out. */
  private static final long SETTLES_NANOS = 30_000_000_000L;

  /** The catalogs of functions and of search outlive a flush, and may go cold again. */
  private static final int CATALOGS = 2;

  private static final int CLIENT = 9_500;

  private final SimWorld world;

  public TierAudit(SimWorld world) {
    this.world = world;
  }

  /** Runs the world until all of it holds, and fails if that takes too long. */
  public void check() {
    long deadline = world.time() + SETTLES_NANOS;
    for (SimNode node : world.nodes()) {
      for (SimFailure failure = failure(node); failure != null; failure = failure(node)) {
        if (world.time() > deadline) {
          throw failure;
        }
        world.until(world.time() + STEP_NANOS);
      }
    }
    for (GroupInfo group : world.watch().map().groups()) {
      List<Replica> replicas = world.watch().replicasOf(group.id());
      long cold = replicas.stream().filter(TierAudit::hasStubs).count();
      world
          .coverage()
          .count(RareEvent.GROUP_WITH_HOT_AND_COLD_REPLICAS, cold > 0 && cold < replicas.size());
    }
  }

  /**
   * Flushes all keys, after which only the catalogs may have files. Other clients must have left.
   */
  public void checkAfterFlush(Work work) {
    SimClient client = new SimClient(world, CLIENT, work, 0, 0);
    client.rest();
    long deadline = world.time() + SETTLES_NANOS;
    for (SimNode node : world.nodes()) {
      while (node.tiering().usage().coldValues() > CATALOGS) {
        if (world.time() > deadline) {
          throw new SimFailure(
              "stale cold files", node + " has " + node.tiering().files() + " after FLUSHALL");
        }
        if (client.isIdle()) {
          Exchange flush = new Exchange("FLUSHALL", _ -> {});
          client.askAt(world.routers().getFirst(), List.of(flush), () -> {});
        }
        world.until(world.time() + STEP_NANOS);
      }
    }
    client.hangUp();
    check();
  }

  private static boolean hasStubs(Replica replica) {
    Tiering tiering = replica.machine().tiering();
    return tiering != null && tiering.values().stubs() > 0;
  }

  /** Whether a node is writing a long value in a file, which has no hashes until it is cold. */
  static boolean hasMappedCells(SimNode node) {
    return keyspaces(node).stream()
        .map(Keyspace::tiering)
        .anyMatch(tiering -> tiering != null && tiering.values().mapped().files() > 0);
  }

  private static List<Keyspace> keyspaces(SimNode node) {
    List<Keyspace> all = new ArrayList<>();
    for (Lane lane : Objects.requireNonNull(node.core()).lanes().all()) {
      for (int i = 0; i < lane.replicas().size(); i++) {
        if (lane.replicas().at(i).machine() instanceof KeyspaceStateMachine machine) {
          all.add(machine.keyspace());
        }
      }
    }
    return all;
  }

  private static @Nullable SimFailure failure(SimNode node) {
    if (node.core() == null) {
      return null;
    }
    Holdings held = new Holdings();
    keyspaces(node).forEach(held::add);
    TierUsage usage = node.tiering().usage();
    if (!usage.equals(held.reported)
        || usage.coldValues() != held.stubs
        || usage.coldBytes() != held.coldBytes) {
      return new SimFailure(
          "wrong tier sums",
          "%s has %s; its keyspaces report %s, and hold %d stubs of %d bytes"
              .formatted(node, usage, held.reported, held.stubs, held.coldBytes));
    }
    List<String> files = node.tiering().files();
    return files.size() == held.files
        ? null
        : new SimFailure("stale cold files", node + " needs " + held.files + " of " + files);
  }

  /** What a walk over a node's keyspaces finds. */
  private static final class Holdings {
    TierUsage reported = TierUsage.NONE;
    long stubs;
    long coldBytes;
    int files;

    void add(Keyspace keyspace) {
      Tiering tiering = keyspace.tiering();
      if (tiering == null) {
        return;
      }
      reported = reported.replace(TierUsage.NONE, tiering.usage());
      Set<Integer> numbers = new HashSet<>();
      keyspace.digest(cell -> visit(cell, tiering, numbers));
      files += numbers.size() + tiering.values().mapped().files();
    }

    private long visit(long cell, Tiering tiering, Set<Integer> numbers) {
      if (Cell.isStub(cell)) {
        stubs++;
        coldBytes += Cell.valueLength(cell);
        numbers.add(tiering.values().fileNumber(cell));
      }
      return 0;
    }
  }
}
