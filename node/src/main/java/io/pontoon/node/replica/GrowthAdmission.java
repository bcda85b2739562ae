package io.pontoon.node.replica;

import io.pontoon.common.command.CommandTable;
import io.pontoon.node.command.DiskCheck;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.replica.batch.BatchCheck;
import io.pontoon.node.replica.batch.BatchGrowth;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.ScriptTrials;
import io.pontoon.node.replica.machine.StateMachine;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides at a leader how much its entries may add beyond their size. That comes out of the group's
 * share of its replicas' room, or else out of a claim, for which the batch waits. Owned by the
 * replica's lane.
 */
@NullMarked
final class GrowthAdmission {
  /** Growth counts against the share for one or two periods, until all nodes have reported it. */
  private static final long PERIOD_NANOS = 500_000_000;

  private static final long UNUSED = Long.MIN_VALUE;

  /** What a proposed entry may add, out of the share and out of the claim. */
  private record Pending(long index, long stamp, long shared, long claimed) {}

  private final Replica replica;
  private final ReplicaHost host;
  private final BatchCheck batchCheck = new BatchCheck(CommandTable.standard());
  private final LongSupplier wholeRoom = this::wholeRoom;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();

  // These describe the next entry.
  private boolean mayExpand;
  private boolean hasScript;
  private long nextShared;
  private long nextClaimed;

  // These are sums over the next entry and the pending ones.
  private long shared;
  private long claimed;

  private LogSpace.@Nullable Claim claim;

  /** The group's size at the first use of the claim. */
  private long sizeAtClaim = UNUSED;

  private long periodBegan = Long.MIN_VALUE / 2;
  private long sizeAtPeriod;
  private long sizeAtLastPeriod;

  GrowthAdmission(Replica replica, ReplicaHost host) {
    this.replica = replica;
    this.host = host;
  }

  /** Called with each new state machine, whose size is counted from another base. */
  void follow(StateMachine machine) {
    if (machine instanceof KeyspaceStateMachine keys) {
      keys.settings().growth().measureWith(this::room);
    }
    periodBegan = Long.MIN_VALUE / 2;
    sizeAtClaim = UNUSED;
  }

  private GrowthRoom room() {
    return host.logSpace().room(replica);
  }

  private long wholeRoom() {
    return room().whole();
  }

  /** Takes the room for a batch of the next entry; false if the batch must wait for a claim. */
  boolean admit(EncodedCommands commands) {
    if (!(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return true;
    }
    BatchGrowth growth = batchCheck.growth(commands, machine.keyspace(), wholeRoom);
    mayExpand |= growth.mayExpand();
    hasScript |= growth.hasScript();
    long tried =
        growth.hasScript() ? ScriptTrials.of(machine).bytes(commands, () -> ownRoom(machine)) : 0;
    if (growth.bytes() + tried <= DiskCheck.SMALL_BYTES) {
      return true;
    }
    if (replica.appliedIndex() == replica.lastIndex()) {
      applied(Long.MAX_VALUE); // The remaining entries were refused or overwritten.
    }
    GrowthRoom room = room();
    long bytes = Math.min(growth.bytes() + tried, room.whole());
    // Without room, apply refuses all large copies, so waiting would only delay deletions.
    if (room.whole() == Long.MAX_VALUE || bytes <= DiskCheck.SMALL_BYTES || host.overMemory()) {
      return true;
    } else if (bytes <= freeShare(room, machine)) {
      nextShared += bytes;
      shared += bytes;
      return true;
    }
    return takeClaimed(bytes, room, size(machine));
  }

  /** The room with the share that the group could take at once, perhaps out of its claim. */
  private GrowthRoom ownRoom(KeyspaceStateMachine machine) {
    GrowthRoom room = room();
    long share = freeShare(room, machine);
    if (claim != null && claim.poll() == LogSpace.Claim.State.GRANTED) {
      share = Math.max(share, claimLeft(claim, size(machine)));
    }
    return new GrowthRoom(room.disk(), room.memory(), share);
  }

  private boolean takeClaimed(long bytes, GrowthRoom room, long size) {
    if (claim != null && (claimLeft(claim, size) < bytes || hasEnded(claim) || mustYield(claim))) {
      if (claimed > 0) {
        return false;
      }
      release(claim, size);
    }
    if (claim == null) {
      // A group that keeps growing claims more each time, so that it rarely waits.
      long wanted = Math.clamp(2 * (size - sizeAtLastPeriod), bytes, room.whole());
      claim = host.logSpace().claim(replica, wanted);
    }
    if (claim.poll() != LogSpace.Claim.State.GRANTED || claimLeft(claim, size) < bytes) {
      return false;
    }
    claim.use();
    sizeAtClaim = sizeAtClaim == UNUSED ? size : sizeAtClaim;
    nextClaimed += bytes;
    claimed += bytes;
    return true;
  }

  private static boolean hasEnded(LogSpace.Claim claim) {
    return claim.poll() == LogSpace.Claim.State.ENDED;
  }

  /** A group that kept using its claim would keep the other groups waiting for good. */
  private boolean mustYield(LogSpace.Claim of) {
    return sizeAtClaim != UNUSED && of.isContended();
  }

  private long claimLeft(LogSpace.Claim of, long size) {
    return of.bytes() - claimed - addedUnderClaim(size);
  }

  private long addedUnderClaim(long size) {
    return sizeAtClaim == UNUSED ? 0 : Math.max(0, size - sizeAtClaim);
  }

  private void release(LogSpace.Claim of, long size) {
    of.release(addedUnderClaim(size));
    claim = null;
    sizeAtClaim = UNUSED;
  }

  private long freeShare(GrowthRoom room, KeyspaceStateMachine machine) {
    long size = size(machine);
    long elapsed = replica.now() - periodBegan;
    if (elapsed >= PERIOD_NANOS) {
      sizeAtLastPeriod = elapsed >= 3 * PERIOD_NANOS ? size : sizeAtPeriod;
      sizeAtPeriod = size;
      periodBegan = replica.now();
    }
    return Math.max(0, room.share() - shared - Math.max(0, size - sizeAtLastPeriod));
  }

  private static long size(KeyspaceStateMachine machine) {
    return machine.keyspace().traffic().added();
  }

  /** Called if the next entry ends a transaction, which resumes the writes that wait for it. */
  void mayResumeWrites() {
    mayExpand = true;
  }

  /** The room that the next entry states. Its scripts get half of what is left of the share. */
  GrowthRoom roomOfEntry(boolean isDiskFull) {
    if (!mayExpand || !(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return isDiskFull ? new GrowthRoom(0, Long.MAX_VALUE, Long.MAX_VALUE) : GrowthRoom.UNBOUNDED;
    }
    GrowthRoom room = room();
    long share = Long.MAX_VALUE;
    if (hasScript && room.share() != Long.MAX_VALUE) {
      long half = freeShare(room, machine) / 2;
      nextShared += half;
      shared += half;
      share = nextShared + nextClaimed;
    }
    return new GrowthRoom(isDiskFull ? 0 : room.disk(), room.memory(), share);
  }

  /** Called when the next entry is complete. If it is refused, a later one takes this index. */
  void endEntry(long index) {
    if (nextShared + nextClaimed > 0) {
      pending.add(new Pending(index, replica.stampNow(), nextShared, nextClaimed));
    }
    mayExpand = false;
    hasScript = false;
    nextShared = 0;
    nextClaimed = 0;
  }

  /** Called after an entry is applied, whose growth the group's size then shows. */
  void applied(long index) {
    if (pending.isEmpty() || !(replica.machine() instanceof KeyspaceStateMachine machine)) {
      return;
    }
    boolean usedClaim = claimed > 0;
    for (Pending head = pending.peek();
        head != null && head.index <= index && !awaitsCommit(head, machine);
        head = pending.peek()) {
      pending.poll();
      shared -= head.shared;
      claimed -= head.claimed;
    }
    if (claim != null && usedClaim && claimed == 0) {
      // An intersection may add far less than it has claimed, and the next one can use the rest.
      if (claimLeft(claim, size(machine)) > claim.bytes() / 2 && !mustYield(claim)) {
        claim.idle();
      } else {
        release(claim, size(machine));
      }
    }
  }

  /** A prepared part adds its data only at its commit. */
  private static boolean awaitsCommit(Pending entry, KeyspaceStateMachine machine) {
    return entry.claimed > 0
        && machine.transactions().parts().stream()
            .anyMatch(part -> part.isGranted() && part.stamp() <= entry.stamp);
  }
}
