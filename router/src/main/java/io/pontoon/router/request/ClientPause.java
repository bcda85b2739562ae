package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * {@code CLIENT PAUSE} on one loop: each client stops before its first command that is held back.
 */
public final class ClientPause {

  /** A timer is never further ahead, so that pauses which were ended leave none behind for long. */
  private static final long CHECK_NANOS = 10_000_000;

  private final RouterLoop loop;
  private final Map<ClientContext, Runnable> held = new LinkedHashMap<>();
  private boolean on;
  private boolean all;
  private boolean timerArmed;
  private long until;

  ClientPause(RouterLoop loop) {
    this.loop = loop;
  }

  /** A pause that is under way gets neither shorter nor milder. */
  void begin(long millis, boolean ofAll) {
    long end = loop.clockNow() + TimeUnit.MILLISECONDS.toNanos(millis);
    until = on && until - end > 0 ? until : end;
    all = ofAll || on && all;
    on = true;
    if (!timerArmed) {
      check();
    }
  }

  private void check() {
    long left = until - loop.clockNow();
    timerArmed = on && left > 0 && !loop.isStopping();
    if (timerArmed) {
      loop.later(Math.min(left, CHECK_NANOS), this::check);
    } else {
      end();
    }
  }

  /** The clients go on, in the order in which they were stopped. */
  void end() {
    on = false;
    Map<ClientContext, Runnable> released = new LinkedHashMap<>(held);
    held.clear();
    loop.counters().pausedClients(held.size());
    released.forEach((client, release) -> {
      if (!client.isClosing()) {
        release.run();
      }
    });
  }

  /** Whether this command must wait. */
  public boolean holds(ClientContext client, CommandSpec spec) {
    return on
        && (all
            || spec.isWrite()
            || spec.has(Trait.PAUSED_AS_WRITE)
            || spec.has(Trait.EXECUTES_QUEUE) && client.transaction().writes());
  }

  /** Stops a client until the pause ends; then {@code command} runs. */
  public void hold(ClientContext client, Runnable command) {
    BlockedClient.Hold hold = client.blocked().hold();
    held.put(client, () -> hold.release(command));
    loop.counters().pausedClients(held.size());
  }

  void left(ClientContext client) {
    held.remove(client);
    loop.counters().pausedClients(held.size());
  }
}
