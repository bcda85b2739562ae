package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.RespWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The replies of one batch in their wire format: each a varint length and its RESP bytes. Reused
 * for each batch.
 *
 * <p>For a batch that may be sent again the replies are kept, see {@link Sessions}; those to reads
 * only while there is room, since a client can ask again. In place of the others an empty reply is
 * kept.
 */
public final class Replies {
  private static final byte[] CHANGED = new Signal.Changed().reply();

  private static final int KEEP_MAX = 1 << 20;

  /** Replies to reads are kept up to this length in any case, and each counts for it. */
  static final int READ_CHARGE = 256;

  private static final byte[] NOT_KEPT =
      "-TRYAGAIN the reply to this read was lost; send it again\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  private final ByteWriter buffer = new ByteWriter(512);
  private int count;
  private int charge;

  /** Where the replies that are not kept begin and end. */
  private int[] gaps = new int[16];

  private int gapCount;

  /** The places of the replies to reads, except for those that are too short to be fetched. */
  private final BitSet reads = new BitSet(0);

  public void clear() {
    buffer.clear();
    count = 0;
    charge = 0;
    gapCount = 0;
    reads.clear();
    if (gaps.length > KEEP_MAX / 16) {
      gaps = new int[16];
    }
  }

  public int grownBytes() {
    return buffer.grownBytes();
  }

  public void shrink() {
    buffer.shrink();
    clear();
  }

  public void add(RespWriter reply) {
    add(reply, reply.length());
  }

  /**
   * Adds the reply to a write.
   *
   * @param length the length that it counts for, which is the same on all replicas
   */
  public void add(RespWriter reply, int length) {
    add(reply.array(), 0, reply.length());
    charge += Varint.size(length) + length;
  }

  /**
   * Adds the reply to a read, which may differ between replicas, also in length.
   *
   * @param keep whether it may be kept; the same on all replicas
   * @param longReads bytes that this replica still has for replies that are not short
   */
  public void addRead(RespWriter reply, boolean keep, long longReads) {
    int before = buffer.length();
    noteRead(reply);
    add(reply.array(), 0, reply.length());
    charge += keep ? READ_CHARGE : 1;
    if (!keep || buffer.length() - before > READ_CHARGE && buffer.length() > longReads) {
      if (gapCount == gaps.length) {
        gaps = Arrays.copyOf(gaps, gapCount * 2);
      }
      gaps[gapCount++] = before;
      gaps[gapCount++] = buffer.length();
    }
  }

  /** Adds the reply to a plain read behind {@link Signal.Changed}. */
  public void addChanged(RespWriter reply) {
    noteRead(reply);
    buffer.putVarint(CHANGED.length + reply.length());
    int at = buffer.extend(CHANGED.length + reply.length());
    System.arraycopy(CHANGED, 0, buffer.array(), at, CHANGED.length);
    System.arraycopy(reply.array(), 0, buffer.array(), at + CHANGED.length, reply.length());
    count++;
  }

  private void noteRead(RespWriter reply) {
    if (reply.length() > READ_CHARGE) {
      reads.set(count);
    }
  }

  /** Whether the long reply at this place is known to be that of a read. */
  boolean isRead(int place) {
    return reads.get(place);
  }

  /** Adds the reply of a command that has waited. */
  void addLate(long id, byte[] reply) {
    byte[] late = ByteBuffer.allocate(Long.BYTES + reply.length).putLong(id).put(reply).array();
    add(late, 0, late.length);
  }

  /** Adds {@code BatchTimes} behind the last reply. */
  void appendTimes(ByteWriter times) {
    appendTimes(times.array(), 0, times.length());
  }

  void appendTimes(byte[] from, int offset, int length) {
    int at = buffer.extend(length);
    System.arraycopy(from, offset, buffer.array(), at, length);
  }

  void add(byte[] reply, int offset, int bytes) {
    buffer.putSized(reply, offset, bytes);
    count++;
  }

  /** Restores the kept replies of a batch; a read whose reply was not kept must be sent again. */
  public void restore(Sessions.Recorded recorded) {
    clear();
    byte[] kept = recorded.replies();
    for (ByteReader left = new ByteReader(kept, 0, kept.length); left.hasMore(); ) {
      int bytes = left.nextLength();
      if (bytes == 0) {
        add(NOT_KEPT, 0, NOT_KEPT.length);
      } else {
        add(kept, left.skip(bytes), bytes);
      }
    }
  }

  /** The reply at this place among those that were kept of a batch; null when it was not. */
  public static byte[] one(Sessions.Recorded recorded, int place) {
    byte[] kept = recorded.replies();
    ByteReader left = new ByteReader(kept, 0, kept.length);
    int at = 0;
    int bytes = 0;
    for (int i = 0; i <= place; i++) {
      if (!left.hasMore()) {
        return null;
      }
      bytes = left.nextLength();
      at = left.skip(bytes);
    }
    return bytes == 0 ? null : Arrays.copyOfRange(kept, at, at + bytes);
  }

  byte[] array() {
    return buffer.array();
  }

  public int length() {
    return buffer.length();
  }

  public int count() {
    return count;
  }

  /** What the kept replies count for; the same on all replicas. */
  public int charge() {
    return charge;
  }

  /** The replies to keep. */
  public byte[] kept() {
    int bytes = buffer.length();
    for (int i = 0; i < gapCount; i += 2) {
      bytes -= gaps[i + 1] - gaps[i] - 1;
    }
    byte[] kept = new byte[bytes];
    int from = 0;
    int at = 0;
    for (int i = 0; i < gapCount; i += 2) {
      System.arraycopy(buffer.array(), from, kept, at, gaps[i] - from);
      at += gaps[i] - from + 1; // a length of 0
      from = gaps[i + 1];
    }
    System.arraycopy(buffer.array(), from, kept, at, buffer.length() - from);
    return kept;
  }
}
