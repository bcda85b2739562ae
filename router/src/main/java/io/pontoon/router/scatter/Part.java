package io.pontoon.router.scatter;

import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands that one group executes for a transaction, and its replies to them. */
@NullMarked
public final class Part {
  private static final byte[] NO_REPLIES = {};

  public final int group;
  public final CommandList commands = new CommandList();

  /** All keys of the commands in this group. */
  final TreeSet<ByteBuffer> keys = new TreeSet<>();

  /** Keys that commands with staged values use here, beside the one key that each names. */
  public final List<byte[]> unnamed = new ArrayList<>(0);

  /** Keys that clients watch in this group. */
  public final List<byte[]> watched = new ArrayList<>();

  /** The ID of the watch of each of those keys. */
  public final List<Long> watches = new ArrayList<>();

  /** The replies to its commands, in an array; empty until the group has answered. */
  public byte[] replies = NO_REPLIES;

  /** The offset of the next unread reply. */
  private int at;

  /**
   * Whether the part's last command stores the reply of a numbered write in the client's session.
   */
  boolean remembers;

  Part(int group) {
    this.group = group;
  }

  void clear() {
    commands.clear();
    remembers = false;
  }

  /** Whether the part's group has the session of a client that numbers its writes. */
  public boolean hasSession() {
    return remembers;
  }

  /**
   * The error if the client's session could not store the reply of a numbered write; otherwise
   * null.
   */
  public @Nullable Failure sessionError() {
    if (!remembers) {
      return null;
    }
    int last = ReplyScan.afterLine(replies, 0);
    for (long left = ReplyScan.number(replies, 0); left > 1; left--) {
      last = ReplyScan.after(replies, last);
    }
    return Failure.in(replies, last);
  }

  /** Frees the replies, which have been used. */
  public void forgetReplies() {
    replies = NO_REPLIES;
  }

  void rewind() {
    at = replies.length == 0 ? 0 : ReplyScan.afterLine(replies, 0);
  }

  /** The reply to the next of its commands. */
  public byte[] next() {
    return nextRange().copy();
  }

  /** Like {@link #next}, without a copy. */
  ReplyRange nextRange() {
    int from = at;
    at = ReplyScan.after(replies, from);
    return new ReplyRange(replies, from, at);
  }
}
