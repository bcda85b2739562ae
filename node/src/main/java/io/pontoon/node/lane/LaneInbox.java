package io.pontoon.node.lane;

import io.pontoon.common.env.Scheduler;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Messages from other threads to a lane, and whether its loop has been asked to run it. All methods
 * but {@link #begin} and {@link #poll}: any thread.
 */
final class LaneInbox {
  private final LinkedBlockingQueue<LaneMessage> messages = new LinkedBlockingQueue<>();
  private final AtomicBoolean asked = new AtomicBoolean();
  private final Scheduler loop;
  private final Runnable cycle;
  private final int framesMax;
  private volatile boolean closed;

  /**
   * @param framesMax a frame is refused when so many messages wait
   */
  LaneInbox(Scheduler loop, Runnable cycle, int framesMax) {
    this.loop = loop;
    this.cycle = cycle;
    this.framesMax = framesMax;
  }

  /** Adds a message that must not be lost. */
  void tell(LaneMessage message) {
    messages.add(message);
    if (closed) {
      discard();
    } else {
      wake();
    }
  }

  /** Adds a frame; false when too many messages wait, and the caller still owns the frame. */
  boolean offer(LaneMessage.FrameArrived frame) {
    if (messages.size() >= framesMax) {
      return false;
    }
    tell(frame);
    return true;
  }

  /** Makes sure that the lane runs. */
  void wake() {
    if (!asked.get() && asked.compareAndSet(false, true)) {
      loop.execute(cycle);
    }
  }

  /** A cycle begins: messages that arrive from now on ask for another one. */
  void begin() {
    asked.set(false);
  }

  /** The next message; null when there is none. */
  LaneMessage poll() {
    return messages.poll();
  }

  /** Releases the messages that will never be read. On the lane's thread. */
  private void discard() {
    for (LaneMessage left = poll(); left != null; left = poll()) {
      switch (left) {
        case LaneMessage.FrameArrived frame -> frame.body().release();
        case LaneMessage.FromSelf frame -> frame.body().release();
        default -> {}
      }
    }
  }

  int size() {
    return messages.size();
  }

  /** Releases what is waiting, and all that other lanes still hand over. */
  void close() {
    closed = true;
    discard();
  }
}
