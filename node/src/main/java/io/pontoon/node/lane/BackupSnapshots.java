package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupReply.Status;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.transaction.Transactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that replicas of this lane have taken for backups, and who reads their files. They
 * are the replicas' own, and later ones replace them as ever; but a file that is open stays
 * readable. Owned by the lane's thread.
 */
final class BackupSnapshots {
  private static final Logger log = LoggerFactory.getLogger(BackupSnapshots.class);

  /** One that nobody asks for any more is given up after this time. */
  private static final long IDLE_NANOS = 120_000_000_000L;

  private static final byte[] NOTHING = {};

  private final LaneContext parts;
  private final int nodeId;
  private final LaneSnapshots snapshots;
  private final Consumer<LaneMessage> tell;
  private final List<Taken> all = new ArrayList<>();

  private static final class Taken {
    final Transactions.Id backup;
    final SnapshotId snapshot;
    final byte[] part;
    boolean written;
    long usedAt;
    SnapshotReader reader; // used by the disk thread

    Taken(Transactions.Id backup, SnapshotId snapshot, byte[] part) {
      this.backup = backup;
      this.snapshot = snapshot;
      this.part = part;
    }
  }

  BackupSnapshots(
      LaneContext parts, int nodeId, LaneSnapshots snapshots, Consumer<LaneMessage> tell) {
    this.parts = parts;
    this.nodeId = nodeId;
    this.snapshots = snapshots;
    this.tell = tell;
  }

  /**
   * A router asks.
   *
   * @param replica null when there is none of this group here
   */
  void onRequest(Replica replica, BackupRequest request, PeerChannel from, long now) {
    Transactions.Id backup = new Transactions.Id(request.loop(), request.number());
    Taken taken = find(request.group(), backup);
    if (taken != null) {
      taken.usedAt = now;
    }
    switch (request.kind()) {
      case PAUSE_MOVES -> {
        // A new snapshot would cancel the one that is being written for another backup.
        boolean ready =
            replica != null && replica.slots().pause(now) && !isWritingFor(request.group());
        reply(from, request, ready ? Status.DONE : Status.LATER, NOTHING);
      }
      case TAKE -> {
        if (taken == null && replica == null) {
          reply(from, request, Status.GONE, NOTHING);
        } else if (taken == null) {
          take(replica, backup, request, from, now);
        } else {
          reply(from, request, Status.DONE, taken.part);
        }
      }
      case OPEN, READ -> {
        if (taken == null || !taken.written && !snapshots.isWriting(taken.snapshot)) {
          all.remove(taken);
          reply(from, request, Status.GONE, NOTHING);
        } else if (!taken.written) {
          reply(from, request, Status.LATER, NOTHING);
        } else {
          parts.disk().execute(() -> read(taken, request, from));
        }
      }
      case END -> {
        if (taken != null) {
          drop(taken);
        }
        reply(from, request, Status.DONE, NOTHING);
      }
    }
  }

  private boolean isWritingFor(int group) {
    return all.stream()
        .anyMatch(taken ->
            taken.snapshot.group() == group
                && !taken.written
                && snapshots.isWriting(taken.snapshot));
  }

  private Taken find(int group, Transactions.Id backup) {
    for (Taken taken : all) {
      if (taken.snapshot.group() == group && taken.backup.equals(backup)) {
        return taken;
      }
    }
    return null;
  }

  private void take(
      Replica replica, Transactions.Id backup, BackupRequest request, PeerChannel from, long now) {
    long bytes = replica.snapshots().expectedBytes();
    // A snapshot of this group that is under way gives its space to the new one.
    if (!parts.diskSpace().own().takesSnapshot(replica.snapshots().isUnderWay() ? 0 : bytes)) {
      String text = "the disk of node " + nodeId + " has no room for a snapshot of its groups";
      send(from, new BackupReply(request.id(), Status.REFUSED, text, NOTHING));
      return;
    }
    BackupPart part = replica.snapshots().takeForBackup(backup, nodeId);
    if (part == null) {
      reply(from, request, Status.LATER, NOTHING);
      return;
    }
    replica.slots().resume(); // from here on the backup's lock keeps the slots in place
    SnapshotId id = new SnapshotId(part.group(), part.index(), part.term());
    Taken taken = new Taken(backup, id, MessageCodec.encode(part));
    taken.usedAt = now;
    all.add(taken);
    if (replica.snapshots().newest().equals(id)) {
      onWritten(id);
    }
    reply(from, request, Status.DONE, taken.part);
  }

  /** A snapshot is durable. Its file is opened before a later one can replace it. */
  void onWritten(SnapshotId id) {
    for (Taken taken : all) {
      if (!taken.written && taken.snapshot.equals(id)) {
        taken.written = true;
        parts.disk().execute(() -> open(taken));
      }
    }
  }

  private void open(Taken taken) {
    try {
      taken.reader = parts.snapshots().open(taken.snapshot);
    } catch (IOException failed) {
      log.warn("the backup of group {} failed: {}", taken.snapshot.group(), failed.getMessage());
    }
  }

  private void read(Taken taken, BackupRequest request, PeerChannel from) {
    SnapshotReader reader = taken.reader;
    if (reader == null) {
      replyLater(from, request, Status.GONE, NOTHING);
      return;
    }
    try {
      byte[] bytes;
      if (request.kind() == BackupRequest.Kind.OPEN) {
        bytes =
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(reader.size())
                .putLong(reader.fingerprint())
                .array();
      } else if (request.offset() < 0 || request.offset() >= reader.size()) {
        bytes = NOTHING;
      } else {
        if (reader.pieceAt() != request.offset() || request.offset() == 0) {
          reader.startAt(request.offset());
        }
        bytes = reader.nextPiece(BackupReply.PIECE);
      }
      replyLater(from, request, Status.DONE, bytes);
    } catch (IOException failed) {
      log.warn("the backup of group {} failed: {}", taken.snapshot.group(), failed.getMessage());
      replyLater(from, request, Status.GONE, NOTHING);
    }
  }

  /** From the disk thread. */
  private void replyLater(PeerChannel to, BackupRequest request, Status status, byte[] bytes) {
    tell.accept(new LaneMessage.Call(() -> reply(to, request, status, bytes)));
  }

  private void reply(PeerChannel to, BackupRequest request, Status status, byte[] bytes) {
    send(to, new BackupReply(request.id(), status, "", bytes));
  }

  private static void send(PeerChannel to, BackupReply reply) {
    if (to.isOpen()) {
      ByteBuf frame = Frame.of(to.alloc(), Frame.BACKUP_REPLY, reply);
      to.send(frame);
    }
  }

  void tick(long now) {
    for (int i = all.size() - 1; i >= 0; i--) {
      if (now - all.get(i).usedAt > IDLE_NANOS) {
        drop(all.get(i));
      }
    }
  }

  private void drop(Taken taken) {
    all.remove(taken);
    parts.disk().execute(() -> close(taken));
  }

  private static void close(Taken taken) {
    try {
      if (taken.reader != null) {
        taken.reader.close();
        taken.reader = null;
      }
    } catch (IOException failed) {
      log.debug("snapshot of group {}: {}", taken.snapshot.group(), failed.getMessage());
    }
  }
}
