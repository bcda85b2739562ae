package io.pontoon.router.command.blocking;

import io.pontoon.router.request.RouterLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Woken commands that need a transaction to take from their key (moves and consumer group reads
 * across groups). They all want the same locks, so those of one key go one at a time. Unlike a
 * transaction that waits for locks, a command in this queue has no deadline, and takes nothing if
 * its client leaves. One for each loop.
 */
@NullMarked
final class TakeQueue {
  /**
   * How long the next command in a key's queue waits for a slow predecessor before it starts
   * anyway.
   */
  private static final long TURN_NANOS = 1_000_000_000;

  private final RouterLoop loop;

  /** The queue for each key. The command at its head is currently trying to take an element. */
  private final Map<ByteBuffer, ArrayDeque<Place>> queues = new HashMap<>();

  TakeQueue(RouterLoop loop) {
    this.loop = loop;
  }

  /** One command's place in a queue. */
  final class Place {
    private final ByteBuffer key;
    private final Runnable take;
    private boolean ended;

    private Place(ByteBuffer key, Runnable take) {
      this.key = key;
      this.take = take;
    }

    /**
     * Joins the queue. If the queue was empty, the command immediately tries to take an element.
     */
    void enter() {
      ArrayDeque<Place> queue = queues.computeIfAbsent(key, none -> new ArrayDeque<>());
      queue.add(this);
      if (queue.size() == 1) {
        begin();
      }
    }

    private void begin() {
      loop.later(TURN_NANOS, this::end);
      take.run();
    }

    /** Leaves the queue when the command has its result, or needs none. */
    void end() {
      ArrayDeque<Place> queue = queues.get(key);
      if (!ended && queue != null && equals(queue.peek())) {
        loop.scheduler().execute(() -> advance(queue));
      }
      ended = true;
    }

    private void advance(ArrayDeque<Place> queue) {
      loop.wake();
      while (!queue.isEmpty() && queue.getFirst().ended) {
        queue.removeFirst();
      }
      if (queue.isEmpty()) {
        queues.remove(key);
      } else {
        queue.getFirst().begin();
      }
    }
  }

  /** A place that has yet to {@linkplain Place#enter enter} the key's queue. */
  Place place(byte[] key, Runnable take) {
    return new Place(ByteBuffer.wrap(key), take);
  }
}
