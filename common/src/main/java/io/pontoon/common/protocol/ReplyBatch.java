package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;

/**
 * The answer to one {@link ClientBatch}: what became of it and, when it was carried out, a reply
 * for each command in its order, each as a length (varint) and RESP bytes, and then its {@link
 * BatchTimes}, if any. Read from a {@link Frame#REPLY} frame by moving this cursor; one instance
 * serves many.
 */
public final class ReplyBatch {
  /** Nothing is known of how old the state is. */
  public static final int UNKNOWN_LAG = -1;

  /**
   * In place of a request's id: nobody has asked just now. The replies are those of commands that
   * have waited ({@code Signal.Blocked}), each behind the id of its command, 8 bytes.
   */
  public static final long LATE = 0;

  /** In place of a request's id: the bytes are a {@code NoticeBatch} from a mailbox. */
  public static final long NOTICES = Long.MIN_VALUE;

  /** Bytes of an answer besides its replies. */
  public static final int HEADER = 4 + 8 + 1 + 4 + 8 + 4 + 4 + 1 + 4 + 4;

  /** What became of a batch. */
  public enum Status {
    /**
     * Carried out; the replies are here. To plain reads there may be fewer than commands, but one
     * at least: the rest was left to be asked for again.
     */
    OK,
    /**
     * Nothing was done: this replica does not lead the group. The hint names the node that does, or
     * 0.
     */
    NOT_LEADER,
    /**
     * It was proposed, then leadership was lost: ask the new leader with the same session and
     * sequence number.
     */
    UNSETTLED,
    /** Nothing was done: a queue or the log is full. */
    BUSY,
    /**
     * Nothing was done: a batch of this session with a smaller sequence number has not come yet.
     */
    GAP,
    /**
     * Nothing was done now, and the session is not known. Whether it was, and this was done before,
     * cannot be told.
     */
    NO_SESSION,
    /**
     * Nothing was done: the group no longer owns these slots, or does not exist here. Fetch the
     * map.
     */
    STALE_MAP,
    /** Nothing was done: larger than a log entry may be. */
    TOO_BIG,
    /** Nothing was read: this replica cannot meet the {@link ReadTerms} soon; another may. */
    BEHIND,
    /** Nothing was read: no majority confirmed it in time. */
    NO_QUORUM,
    /** Nothing was read: not every voter has it. The hint names the node of one that has not. */
    VOTER_MISSING,
    /** Nothing was done: the leader's disk has no room for more, and will not soon. */
    DISK_FULL,
    /**
     * The batch is proposed, and its final answer follows. The bytes are the places (varints) of
     * the watches that it confirms; see {@link ClientBatch#CONFIRM_WATCHES}.
     */
    LOGGED;

    private static final Status[] ALL = values();
  }

  /** The hint of an OK reply in which changes are marked; see {@link ClientBatch#MARK_CHANGES}. */
  public static final int CHANGES_MARKED = 1;

  /**
   * In place of {@link #CHANGES_MARKED} if, in addition, the leader's state was current throughout
   * its lane's cycle. A frame holds the reads of one cycle, so all its replies with this hint show
   * the same moment.
   */
  public static final int MARKED_AND_CURRENT = 3;

  private int group;
  private long requestId;
  private Status status;
  private int leaderHint;
  private long index;
  private int lagMillis;
  private int load;
  private boolean leads;
  private int count;
  private int length;

  /**
   * Appends an answer to the body of a {@link Frame#REPLY} frame. {@code replies} holds {@code
   * count} times length and bytes.
   */
  public static void write(
      ByteBuf frame,
      int group,
      long requestId,
      Status status,
      int leaderHint,
      long index,
      int lagMillis,
      int load,
      boolean leads,
      int count,
      byte[] replies,
      int offset,
      int length) {
    frame
        .writeInt(group)
        .writeLong(requestId)
        .writeByte(status.ordinal())
        .writeInt(leaderHint)
        .writeLong(index)
        .writeInt(lagMillis)
        .writeInt(load)
        .writeBoolean(leads)
        .writeInt(count)
        .writeInt(length);
    frame.writeBytes(replies, offset, length);
  }

  /**
   * Moves to the next answer of the frame; its replies are the next {@link #length} bytes of {@code
   * body}, which the caller reads or skips.
   *
   * @throws IllegalArgumentException when the bytes cannot be an answer
   */
  public boolean next(ByteBuf body) {
    if (!body.isReadable()) {
      return false;
    }
    if (body.readableBytes() < HEADER) {
      throw new IllegalArgumentException("damaged answer: " + body.readableBytes() + " bytes left");
    }
    group = body.readInt();
    requestId = body.readLong();
    int ordinal = body.readUnsignedByte();
    leaderHint = body.readInt();
    index = body.readLong();
    lagMillis = body.readInt();
    load = body.readInt();
    leads = body.readBoolean();
    count = body.readInt();
    length = body.readInt();
    if (ordinal >= Status.ALL.length
        || length < 0
        || length > body.readableBytes()
        || count < 0
        || count > length) {
      throw new IllegalArgumentException(
          "damaged answer: status " + ordinal + ", " + count + " replies in " + length + " bytes");
    }
    status = Status.ALL[ordinal];
    return true;
  }

  public int group() {
    return group;
  }

  public long requestId() {
    return requestId;
  }

  public Status status() {
    return status;
  }

  /**
   * The id of the node that leads the group as far as the answering one knows; 0 when it does not
   * know.
   */
  public int leaderHint() {
    return leaderHint;
  }

  /**
   * The size of batches that a leader with busy search indexes asks for, by a negative hint; else
   * 0.
   */
  public int preferredBytes() {
    return Math.max(0, -leaderHint);
  }

  /** The log index up to which the replica had applied; for writes at least their own. */
  public long index() {
    return index;
  }

  /**
   * How long before the answer, at the most, the state was known to be current; 0 at a leader,
   * {@link #UNKNOWN_LAG} when that was not asked.
   */
  public int lagMillis() {
    return lagMillis;
  }

  /**
   * How much waited at the replica's lane when it answered: batches taken and not yet answered, and
   * messages not yet read.
   */
  public int load() {
    return load;
  }

  /** Whether the replica led its group. */
  public boolean leads() {
    return leads;
  }

  public int count() {
    return count;
  }

  public int length() {
    return length;
  }
}
