package io.pontoon.router.cluster;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends one large command to a group in pieces, and then has the group execute it; see {@link
 * UploadHeader}. Each piece is an ordinary write with its own deadline, so it is resent to a new
 * leader, and other clients' commands pass between the pieces. Until the last step nothing is
 * executed.
 *
 * <p>Commands added to the link later overtake it. A caller that needs ordering must wait for its
 * reply.
 */
@NullMarked
final class Upload {
  /**
   * The send window, in pieces. The next piece is sent only while the group's link has less
   * unanswered data than this.
   */
  private static final int WINDOW = 3;

  private static final int PIECE = CommandTable.standard().internal("upload").id();
  private static final int RUN = CommandTable.standard().internal("run_upload").id();
  private static final int DROP = CommandTable.standard().internal("drop_upload").id();

  private final ClusterClient cluster;
  private final GroupLink link;
  private final long id;
  private final int command;
  private final int flags;
  private final Args args;
  private final ReplySink sink;
  private final CommandPieces pieces;
  private final long epoch;
  private final long began;
  private final byte[] buffer;
  private final Args piece = new Args();

  /**
   * The command's original deadline if it is being resent because its slot has moved; otherwise
   * null.
   */
  private final @Nullable Long followsUntil;

  private int sent;
  private int stored;
  private int inFlight;

  /** Whether a piece was not stored, so that those after it must be sent again. */
  private boolean gap;

  private boolean over;

  Upload(
      ClusterClient cluster,
      GroupLink link,
      long id,
      MovedCommand.Large command,
      ReplySink sink,
      @Nullable Long followsUntil) {
    this.cluster = cluster;
    this.link = link;
    this.id = id;
    this.command = command.id();
    this.flags = command.flags();
    this.args = command.args();
    this.sink = sink;
    this.followsUntil = followsUntil;
    this.pieces = new CommandPieces(this.command, flags, args);
    this.epoch = cluster.epoch();
    this.began = cluster.now();
    this.buffer = new byte[UploadHeader.BYTES + cluster.large().pieceBytes()];
  }

  /** Sends the first pieces; returns false, and nothing is done, if the link's queue is full. */
  boolean begin() {
    return sendPiece();
  }

  private boolean sendPiece() {
    int count = Math.min(buffer.length - UploadHeader.BYTES, pieces.length() - sent);
    new UploadHeader(id, pieces.length(), args.count(), sent).write(buffer);
    pieces.copy(sent, count, buffer, UploadHeader.BYTES);
    piece.reset(buffer);
    piece.add(0, UploadHeader.BYTES);
    piece.add(UploadHeader.BYTES, count);
    if (!link.add(PIECE, 0, true, null, piece, new Stored(sent + count), cluster.now())) {
      return false;
    }
    sent += count;
    inFlight++;
    return true;
  }

  /** Called when a piece has been answered. */
  private void proceed() {
    if (sink.isCancelled()) {
      fail(Failure.of("TRYAGAIN the command was cancelled; not executed"));
    }
    if (over || (gap && inFlight > 0)) {
      return;
    }
    if (gap) {
      gap = false;
      sent = stored;
    }
    boolean added = true;
    if (stored == pieces.length() && inFlight == 0) {
      int plain = flags & ~CommandCodec.ORDERED_READ;
      added = link.add(RUN, plain, true, null, numbers(id, epoch), new Result(), cluster.now());
    }
    long window = (long) WINDOW * cluster.large().pieceBytes();
    while (added && sent < pieces.length() && (inFlight == 0 || link.waitingBytes() < window)) {
      added = sendPiece();
    }
    if (!added && inFlight == 0) {
      fail(Failure.busy(link.group()));
    }
  }

  private static Args numbers(long... values) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * values.length);
    Args numbers = new Args();
    numbers.reset(bytes.array());
    for (long value : values) {
      numbers.add(bytes.position(), Long.BYTES);
      bytes.putLong(value);
    }
    return numbers;
  }

  private void fail(Failure failure) {
    if (!over) {
      over = true;
      drop();
      sink.onError(failure);
    }
  }

  /** Tells the group to free the pieces. If this request is lost, they expire after a while. */
  private void drop() {
    new Drop(cluster, link, id).send();
  }

  /** The group's reply to a piece: how many bytes it has, or -1. */
  private final class Stored implements ReplySink {
    private final int end;

    Stored(int end) {
      this.end = end;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ReplyScan.isError(from, offset)) {
        onError(Failure.ofReply(from, offset));
      } else if (from[offset + 1] == '-') {
        onError(Failure.of("TRYAGAIN the pieces of a large command have expired; not executed"));
      } else {
        stored = Math.max(stored, (int) ReplyScan.number(from, offset));
        gap |= stored < end;
        sink.onPieceStored();
        inFlight--;
        proceed();
      }
    }

    @Override
    public void onError(Failure failure) {
      inFlight--;
      fail(failure.isIndeterminate() ? Failure.silent(link.group()) : failure);
    }

    /**
     * Called when the group has returned this piece unexecuted, because the slot of an earlier
     * command has moved.
     */
    @Override
    public void onMoved() {
      gap = true;
      inFlight--;
      proceed();
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }

  /** The reply to the command itself. */
  private final class Result implements ReplySink {
    @Override
    public Timing timing() {
      return sink.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      fail(failure);
    }

    @Override
    public @Nullable ReplySink onOverdue(Failure failure) {
      return sink.onOverdue(failure);
    }

    @Override
    public boolean isForClient() {
      return sink.isForClient();
    }

    @Override
    public void onMoved() {
      long now = cluster.now();
      long until = followsUntil != null ? followsUntil : now + (now - began) + cluster.deadline();
      if (now - until >= 0) {
        fail(Failure.SLOTS_MOVED);
      } else {
        drop();
        cluster.reroute(new MovedCommand.Large(command, flags, args).moved(until, sink), now);
      }
    }
  }

  /** The request has no reference to the upload, whose heap is given back before the reply. */
  private record Drop(ClusterClient cluster, GroupLink link, long id) implements ReplySink {
    void send() {
      link.add(DROP, 0, true, null, numbers(id), this, cluster.now());
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      // nobody waits for the reply to the drop request
    }

    @Override
    public void onError(Failure failure) {
      // the group frees the pieces when they expire
    }

    @Override
    public void onMoved() {
      send();
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
