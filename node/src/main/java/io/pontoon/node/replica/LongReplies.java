package io.pontoon.node.replica;

import io.pontoon.common.protocol.LongReply;
import io.pontoon.node.store.NativeBytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replies that one replica holds outside the heap until their routers have fetched them; see
 * {@link LongReply}. Not replicated. Owned by the replica's lane.
 */
@NullMarked
public final class LongReplies {
  static final String NO_ROOM =
      "BUSY large replies under way take as much memory as a node's heap (-Xmx); not executed, try"
          + " again";

  /** A router that has not asked for a reply for so long is gone. */
  private static final long IDLE_NANOS = 10_000_000_000L;

  /** Bytes held by all replicas of the process. */
  private static final AtomicLong HELD = new AtomicLong();

  private static final class Held {
    final NativeBytes bytes;
    long usedAt;

    Held(NativeBytes bytes, long usedAt) {
      this.bytes = bytes;
      this.usedAt = usedAt;
    }
  }

  private final Map<Long, Held> replies = new HashMap<>();
  private long now;

  /** Whether the reply to a read may be added. That to a write always is. */
  static boolean hasRoom(int length) {
    long held = HELD.get();
    return held == 0 || held + length <= Runtime.getRuntime().maxMemory();
  }

  /** A duty cycle begins, at this time of the monotonic clock. */
  void time(long nanos) {
    now = nanos;
  }

  /** Takes over a reply. */
  void put(long id, NativeBytes bytes) {
    remove(id);
    replies.put(id, new Held(bytes, now));
    HELD.addAndGet(bytes.length());
  }

  /** Null when it is not held; else it is held for a while longer. */
  public @Nullable NativeBytes find(long id) {
    Held held = replies.get(id);
    if (held == null) {
      return null;
    }
    held.usedAt = now;
    return held.bytes;
  }

  public void remove(long id) {
    Held held = replies.remove(id);
    if (held != null) {
      HELD.addAndGet(-held.bytes.length());
      held.bytes.release();
    }
  }

  /** Frees the replies whose routers are gone. */
  void expire() {
    if (!replies.isEmpty()) {
      Map.copyOf(replies).entrySet().stream()
          .filter(each -> now - each.getValue().usedAt > IDLE_NANOS)
          .forEach(each -> remove(each.getKey()));
    }
  }

  void clear() {
    Map.copyOf(replies).keySet().forEach(this::remove);
  }
}
