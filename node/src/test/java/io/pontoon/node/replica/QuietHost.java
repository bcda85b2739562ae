package io.pontoon.node.replica;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;

/**
 * A host whose writes are always durable by the next cycle, that takes no snapshots and sends
 * nothing.
 */
class QuietHost implements ReplicaHost {
  /** A disk that is never full. */
  static final LogSpace ENOUGH =
      new LogSpace() {
        @Override
        public boolean admits(Replica replica, DiskEffect effect, long bytes) {
          return true;
        }

        @Override
        public Status refusal(Replica replica, DiskEffect effect, long bytes) {
          return Status.DISK_FULL;
        }

        @Override
        public GrowthRoom room(Replica replica) {
          return GrowthRoom.UNBOUNDED;
        }

        @Override
        public Claim claim(Replica replica, long bytes) {
          throw new AssertionError("an unbounded room needs no claim");
        }

        @Override
        public boolean accepts(Replica replica, Message.Append append) {
          return true;
        }

        @Override
        public boolean takesRewrite(long bytes, boolean usesReserve) {
          return true;
        }

        @Override
        public boolean isFull(int node) {
          return false;
        }
      };

  private final ReplicaMeters meters = ReplicaMeters.of(new Metrics(MetricName.Of.NODE, "1"));

  /** The number of the latest write. */
  long persisted;

  @Override
  public void persist(Replica replica, Ready.Persist persist) {
    persisted = persist.number();
  }

  @Override
  public void send(Replica replica, Message message) {}

  @Override
  public void sendPiece(int node, int group, io.pontoon.node.migration.SlotChange.Piece piece) {}

  @Override
  public void inquire(int node, int group, io.pontoon.node.transaction.Inquiry inquiry) {}

  @Override
  public void replyToPiece(int node, int group, io.pontoon.node.migration.SlotReply reply) {}

  @Override
  public void sendRulePiece(int node, int group, RuleStep.Piece piece) {}

  @Override
  public void replyToRulePiece(int node, int group, RuleReply reply) {}

  @Override
  public void reportRules(MapChange.RulesReported report) {}

  @Override
  public void arrived(io.pontoon.common.topology.SlotMove move, long bytes, int keys) {}

  @Override
  public ReplicaMeters meters() {
    return meters;
  }

  @Override
  public boolean mayWriteSnapshot(long bytes) {
    return false;
  }

  @Override
  public LogSpace logSpace() {
    return ENOUGH;
  }

  @Override
  public long wallAhead() {
    return 0;
  }

  @Override
  public boolean overMemory() {
    return false;
  }

  @Override
  public void digesting(Replica replica) {}

  @Override
  public void onSoftState(Replica replica, Ready.SoftState softState) {}

  @Override
  public void transfer(Replica replica, Ready.Transfer transfer) {}

  @Override
  public void writeSnapshot(Replica replica, SnapshotId id, StateMachine.SnapshotSource source) {}

  @Override
  public void cancelSnapshot(Replica replica) {}

  @Override
  public void dispose(StateMachine machine) {}

  @Override
  public void startsBehind(SnapshotId id, boolean logFollows) {}
}
