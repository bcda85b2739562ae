package io.pontoon.node.fault;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the frames that one connection receives, and keeps their order. Used only on the
 * connection's event loop.
 */
@NullMarked
final class DelayedFrames {
  private static final Logger log = LoggerFactory.getLogger(DelayedFrames.class);

  /** The most bytes that are delayed. Beyond this, the oldest frames are delivered early. */
  private static final long BYTES_MAX = 16 << 20;

  /** The approximate heap overhead of a delayed frame. */
  private static final int OVERHEAD = 128;

  /** The interval of the checks whether the fault has ended. */
  private static final long POLL_NANOS = 50_000_000;

  private record Held(PeerChannel from, byte kind, ByteBuf body, long due) {}

  private final InjectedFaults faults;
  private final Scheduler loop;
  private final PeerHandler handler;
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private long bytes;
  private boolean scheduled;

  DelayedFrames(InjectedFaults faults, Scheduler loop, PeerHandler handler) {
    this.faults = faults;
    this.loop = loop;
    this.handler = handler;
  }

  void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    if (held.isEmpty() && !faults.delays()) {
      handler.onFrame(from, kind, body);
      return;
    }
    bytes += body.readableBytes() + OVERHEAD;
    held.add(new Held(from, kind, body.copy(), faults.nextDue()));
    deliverDue();
  }

  /** Drops the delayed frames when the connection is closed. */
  void discard() {
    held.forEach(frame -> frame.body.release());
    held.clear();
    bytes = 0;
  }

  private void deliverDue() {
    while (!held.isEmpty()
        && (bytes > BYTES_MAX || !faults.delays() || faults.nanos() - held.getFirst().due >= 0)) {
      deliver(held.removeFirst());
    }
    if (!held.isEmpty() && !scheduled) {
      scheduled = true;
      loop.schedule(
          () -> {
            scheduled = false;
            deliverDue();
          },
          Math.clamp(held.getFirst().due - faults.nanos(), 0, POLL_NANOS));
    }
  }

  private void deliver(Held frame) {
    bytes -= frame.body.readableBytes() + OVERHEAD;
    try {
      handler.onFrame(frame.from, frame.kind, frame.body);
    } catch (RuntimeException failed) {
      log.warn("{}: link closed", frame.from, failed);
      discard();
      frame.from.close();
    } finally {
      frame.body.release();
    }
  }
}
