package io.pontoon.router.pipeline;

import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Limits how long a {@link ReadRun} holds back its first replies. Holding them lets one socket
 * write carry all replies of the run, and the limit keeps a slow group from delaying the replies to
 * earlier reads.
 */
@NullMarked
final class HeldReads {
  private static final long NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private record Held(ReadRun run, long until) {}

  private final RouterLoop loop;
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  HeldReads(RouterLoop loop) {
    this.loop = loop;
  }

  void add(ReadRun run) {
    if (held.isEmpty()) {
      loop.later(NANOS, this::releaseDue);
    }
    held.add(new Held(run, loop.now() + NANOS));
  }

  private void releaseDue() {
    long now = loop.now();
    for (Held first = held.peek(); first != null; first = held.peek()) {
      if (first.run.isHolding() && first.until - now > 0) {
        loop.later(first.until - now, this::releaseDue);
        return;
      }
      first.run.release();
      held.remove();
    }
  }
}
