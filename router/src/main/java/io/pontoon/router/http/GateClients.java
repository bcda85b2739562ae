package io.pontoon.router.http;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The HTTP clients of one router loop. The loop calls this class at each tick, as it does for its
 * RESP connections.
 */
@NullMarked
final class GateClients implements RouterLoop.Front {
  private final RouterLoop loop;
  private final Set<GateClient> joined = new LinkedHashSet<>();
  private final Set<GateClient> paused = new LinkedHashSet<>();
  private final Queue<GateClient> answered = new ArrayDeque<>();
  private final Queue<Runnable> continuations = new ArrayDeque<>();

  GateClients(RouterLoop loop) {
    this.loop = loop;
    loop.scheduler().execute(() -> loop.add(this));
  }

  RouterLoop loop() {
    return loop;
  }

  void joined(GateClient client) {
    joined.add(client);
  }

  void left(GateClient client) {
    joined.remove(client);
    paused.remove(client);
  }

  void paused(GateClient client) {
    paused.add(client);
  }

  void answered(GateClient client) {
    answered.add(client);
    loop.wake();
  }

  /** Runs at the end of this tick, when the buffers of its replies are no longer in use. */
  void afterReplies(Runnable continuation) {
    continuations.add(continuation);
  }

  @Override
  public void writeReplies() {
    while (!answered.isEmpty()) {
      answered.remove().takeReplies();
    }
  }

  @Override
  public void afterTick() {
    while (!continuations.isEmpty()) {
      continuations.remove().run();
    }
    if (!paused.isEmpty()) {
      List<GateClient> waiting = List.copyOf(paused);
      paused.clear();
      waiting.forEach(GateClient::resume);
    }
  }

  @Override
  public void onTimer(long now) {
    afterTick();
    if (loop.isStopping()) {
      List.copyOf(joined).forEach(GateClient::leaveIfIdle);
    }
  }

  @Override
  public void configure(ClusterSettings settings) {}
}
