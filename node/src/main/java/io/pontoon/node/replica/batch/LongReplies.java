package io.pontoon.node.replica.batch;

import io.pontoon.common.protocol.LongReply;
import io.pontoon.node.store.memory.NativeBytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replies that one replica holds outside the heap until their routers have fetched them; see
 * {@link LongReply}. Not replicated. Owned by the replica's lane.
 */
@NullMarked
public final class LongReplies {
  /** A reply is dropped if its router has not asked for it for this long. */
  private static final long IDLE_NANOS = 10_000_000_000L;

  /** Bytes that all replicas of the process have copied for replies. */
  private static final AtomicLong COPIED = new AtomicLong();

  /**
   * One held reply. For a long string it consists of a header, the stored value itself, and a line
   * end.
   */
  public static final class Held {
    private final byte[] head;
    private final NativeBytes body;
    private final int tail;
    private long usedAt;

    /**
     * {@code head} is the bulk string header for {@code body}, or empty if the body is the entire
     * reply.
     */
    public Held(byte[] head, NativeBytes body) {
      this.head = head;
      this.body = body;
      this.tail = head.length == 0 ? 0 : 2;
    }

    public int length() {
      return head.length + body.length() + tail;
    }

    private int copied() {
      return head.length == 0 ? body.length() : 0;
    }

    /**
     * Passes a byte range of the reply to {@code to}, as buffers that share its memory. The range
     * must be within the reply.
     */
    public void writeTo(int at, int count, Consumer<ByteBuffer> to) {
      int end = at + count;
      int bodyEnd = head.length + body.length();
      if (at < head.length) {
        to.accept(ByteBuffer.wrap(head, at, Math.min(end, head.length) - at));
      }
      int from = Math.max(at, head.length);
      if (from < Math.min(end, bodyEnd)) {
        body.writeTo(from - head.length, Math.min(end, bodyEnd) - from, to);
      }
      from = Math.max(at, bodyEnd);
      if (from < end) {
        to.accept(ByteBuffer.wrap(head, head.length - tail + from - bodyEnd, end - from));
      }
    }
  }

  private final Map<Long, Held> replies = new HashMap<>();
  private long now;
  private long holds;

  /** Whether there is room to hold the reply to a read. Replies to writes are always held. */
  public static boolean hasRoom(long length) {
    long copied = COPIED.get();
    return copied == 0 || copied + length <= Runtime.getRuntime().maxMemory();
  }

  /** Sets the monotonic time at the start of a cycle. */
  public void time(long nanos) {
    now = nanos;
  }

  /** Holds a copy of a reply, and returns an ID that no earlier replica on this node has used. */
  long hold(byte[] from, int offset, int length) {
    NativeBytes bytes = new NativeBytes(length);
    bytes.write(0, from, offset, length);
    long id = now * 0x9e3779b97f4a7c15L + ++holds;
    put(id, new Held(new byte[0], bytes));
    return id;
  }

  /** Takes ownership of a reply. */
  public void put(long id, Held reply) {
    remove(id);
    reply.usedAt = now;
    replies.put(id, reply);
    COPIED.addAndGet(reply.copied());
  }

  /** Returns a reply and restarts its timeout; null if it is not held. */
  public @Nullable Held find(long id) {
    Held held = replies.get(id);
    if (held != null) {
      held.usedAt = now;
    }
    return held;
  }

  public void remove(long id) {
    Held held = replies.remove(id);
    if (held != null) {
      COPIED.addAndGet(-held.copied());
      held.body.release();
    }
  }

  /** Frees the replies whose routers are gone. */
  public void expire() {
    if (!replies.isEmpty()) {
      Map.copyOf(replies).entrySet().stream()
          .filter(each -> now - each.getValue().usedAt > IDLE_NANOS)
          .forEach(each -> remove(each.getKey()));
    }
  }

  public void clear() {
    Map.copyOf(replies).keySet().forEach(this::remove);
  }
}
