package io.pontoon.common.command.wire;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A group's message to a router, in place of a command's RESP reply or before it. {@link #of} is
 * the only decoder, and {@link Marker} is the table of the bytes.
 */
@NullMarked
public sealed interface Signal
    permits Refusal,
        ScriptRefusal,
        Signal.Moved,
        Signal.NotTried,
        Signal.NeedsOtherKeys,
        Signal.TooLarge,
        Signal.NeedsOrder,
        Signal.LockWait,
        Signal.Copying,
        Signal.Blocked,
        Signal.Resend,
        Signal.Cancelled,
        Signal.PushProposed,
        Signal.TokenReturned,
        Signal.InPieces,
        Signal.Changed,
        Signal.WatchesFailed,
        Signal.Publishes {
  /**
   * Decodes a group's reply. Returns null for a plain reply or error, and allocates nothing then.
   */
  static @Nullable Signal of(byte[] reply, int offset, int length) {
    if (length <= 0) {
      return null;
    }
    int first = reply[offset] & 0xff;
    if (first < ' ') {
      return Marker.read(reply, offset, length);
    }
    return first == '-' ? Marker.readError(reply, offset, length) : null;
  }

  static @Nullable Signal of(byte[] reply) {
    return of(reply, 0, reply.length);
  }

  /** Decodes the text of an error; null for an ordinary error. */
  static @Nullable Signal ofError(String text) {
    return Marker.ERRORS.get(text);
  }

  /** Encodes the signal. */
  byte[] reply();

  /**
   * The command was not executed, because the group does not own its slot, or the router's map is
   * too old. The router sends it to the slot's owner.
   */
  record Moved(int slot) implements Signal {
    /**
     * A special slot number. It means that the group skipped this command because it had already
     * redirected an earlier command.
     */
    public static final int FOLLOWS = 0xffff;

    @Override
    public byte[] reply() {
      return Marker.MOVED.begin(0).putChar((char) slot).array();
    }
  }

  /** The group did not execute this command of a pipeline, so the router sends it again. */
  record NotTried() implements Signal {
    @Override
    public byte[] reply() {
      return Marker.NOT_TRIED.begin(0).array();
    }
  }

  /**
   * The command was not executed, because it reaches keys that it does not name and that its group
   * may not hold. The router plans it as a transaction.
   *
   * @param links the links of a read's key, which save the router a round trip; null for other
   *     commands, and before cluster version 10
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record NeedsOtherKeys(byte @Nullable [] links) implements Signal {
    /**
     * The error's text. It is replicated, so its wording must not change. A client sees it only if
     * one MULTI block both restores a series with compaction rules from a backup and renames it.
     */
    public static final String ERROR =
        "ERR TSDB: the key has compaction rules; send the command outside MULTI and CLIENT SESSION";

    public NeedsOtherKeys() {
      this(null);
    }

    @Override
    public byte[] reply() {
      return links == null
          ? Marker.error(ERROR)
          : Marker.LINKS.begin(links.length).put(links).array();
    }
  }

  /**
   * The command's values are too large to send to another group in one message. The router copies
   * them in pieces where it can, and otherwise passes the error on to the client.
   */
  record TooLarge(String error) implements Signal {
    public static final String VALUES =
        "ERR the values are larger than 16 MiB together, the most that is gathered from several"
            + " shard groups; give their keys one hash tag, as in {tag}key";

    public static final String EXPIRING_FIELDS =
        "ERR a large hash with fields that expire cannot go to another shard group; give the keys"
            + " one hash tag, as in {tag}key";

    @Override
    public byte[] reply() {
      return Marker.error(error);
    }
  }

  /**
   * A read that bypassed the log has encountered a transaction's lock. The router sends it again
   * through the log.
   */
  record NeedsOrder() implements Signal {
    @Override
    public byte[] reply() {
      return Marker.NEEDS_ORDER.begin(0).array();
    }
  }

  /** The command waits for a transaction's lock. Its reply will arrive later, under this ID. */
  record LockWait(long id) implements Signal {
    @Override
    public byte[] reply() {
      return Marker.LOCK_WAIT.begin(0).putLong(id).array();
    }
  }

  /**
   * A command still waits for a lock, while a transaction of its group is copying values. It is
   * sent only when the router asks, from cluster version 11 on.
   */
  record Copying() implements Signal {
    @Override
    public byte[] reply() {
      return Marker.COPYING.begin(0).array();
    }
  }

  /**
   * A blocking command has found nothing and waits at its group. Its reply will arrive later.
   *
   * @param timeoutMillis 0 for no timeout
   * @param rewritten the command in the form in which it must be resent; null if it is unchanged
   * @param nil the client's reply at the timeout
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Blocked(long timeoutMillis, byte @Nullable [] rewritten, byte[] nil) implements Signal {
    @Override
    public byte[] reply() {
      if (rewritten == null) {
        return Marker.BLOCKED.begin(nil.length).putLong(timeoutMillis).put(nil).array();
      }
      return Marker.BLOCKED_REWRITTEN
          .begin(rewritten.length + nil.length)
          .putLong(timeoutMillis)
          .putInt(rewritten.length)
          .put(rewritten)
          .put(nil)
          .array();
    }
  }

  /**
   * Sent instead of a waiting command's reply if the group does not know the waiting command, or no
   * longer owns its slot. The router sends the command again.
   *
   * @param ticket restores the command's place among the blocked ones; 0 if it has none
   */
  record Resend(long ticket) implements Signal {
    public Resend() {
      this(0);
    }

    @Override
    public byte[] reply() {
      return ticket == 0
          ? Marker.RESEND.begin(0).array()
          : Marker.RESEND.begin(Long.BYTES).putLong(ticket).array();
    }
  }

  /** A waiting command was cancelled before it was executed. */
  record Cancelled() implements Signal {
    @Override
    public byte[] reply() {
      return Marker.CANCELLED.begin(0).array();
    }
  }

  /**
   * The leader is proposing a write that will probably make it a waiting command's turn at this
   * key. The command keeps waiting, and the signal may be lost.
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record PushProposed(byte[] key) implements Signal {
    @Override
    public byte[] reply() {
      return Marker.PUSH_PROPOSED.begin(key.length).put(key).array();
    }
  }

  /**
   * No lane has used the token of a waiting command's {@code StoredPop}, and none will. The command
   * keeps waiting, and the signal may be lost.
   */
  record TokenReturned() implements Signal {
    @Override
    public byte[] reply() {
      return Marker.TOKEN_RETURNED.begin(0).array();
    }
  }

  /**
   * The reply is too long for one frame. The node holds it, and the router fetches it in pieces.
   *
   * @param id identifies it at the replica that replied; replicas of other groups may use the same
   *     ID
   * @param length of the reply in bytes
   * @param ofWrite whether its command may have changed something
   * @param isString whether it is one bulk string
   */
  record InPieces(long id, int length, boolean ofWrite, boolean isString) implements Signal {
    @Override
    public byte[] reply() {
      return Marker.IN_PIECES
          .begin(0)
          .putLong(id)
          .putInt(length)
          .put((byte) (ofWrite ? 1 : 0))
          .put((byte) (isString ? 1 : 0))
          .array();
    }
  }

  /**
   * Precedes the reply to a read if the read's keys may have changed since the log index that the
   * router sent with it.
   */
  record Changed() implements Signal {
    public static final int BYTES = 1;

    @Override
    public byte[] reply() {
      return Marker.CHANGED.begin(0).array();
    }
  }

  /**
   * Replaces {@link Refusal#CHANGED} for a part with several watches, and lists the IDs of those
   * that have failed.
   */
  record WatchesFailed(List<Long> watches) implements Signal {
    @Override
    public byte[] reply() {
      ByteBuffer ids = ByteBuffer.allocate(Long.BYTES * watches.size());
      watches.forEach(ids::putLong);
      return Marker.WATCHES_FAILED.begin(ids.capacity()).put(ids.array()).array();
    }
  }

  /**
   * Begins the reply of a script or an EXEC that has published messages. It is followed by {@code
   * length} bytes of PUBLISH commands, and then by the actual reply.
   */
  record Publishes(int length) implements Signal {
    public static final int BYTES = 1 + Integer.BYTES;

    @Override
    public byte[] reply() {
      return Marker.PUBLISHES.begin(0).putInt(length).array();
    }
  }
}
