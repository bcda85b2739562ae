package io.pontoon.router.request;

import io.pontoon.common.command.option.Standby;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The clients of one loop that write to a standby for a run. While the loop may hold a command of
 * one of them, its batches carry the stamp of the oldest run. The groups can therefore refuse a
 * fenced run, however old this router's map is, and however late a batch arrives.
 */
@NullMarked
public final class StandbyWriters {
  private static final long POLL_NANOS = 50_000_000;

  private final RouterLoop loop;
  private final List<ClientContext> writers = new ArrayList<>();
  private boolean isPolling;

  StandbyWriters(RouterLoop loop) {
    this.loop = loop;
  }

  /** Returns false if the client must not write yet, because an older run still has commands. */
  public boolean add(ClientContext client, long run) {
    client.state().standbyRun = run;
    writers.remove(client);
    if (!loop.standby().refuses(run)) {
      writers.add(client);
    }
    return update() >= run || loop.standby().refuses(run);
  }

  /** A client that has left gets no replies, so only time shows that its commands have ended. */
  void left(ClientContext client) {
    if (writers.contains(client)) {
      // A command joins a batch before its deadline, and the batch then has a deadline too.
      loop.later(
          isBusy(client) ? 2 * loop.clusterClient().deadline() : 0,
          () -> {
            writers.remove(client);
            update();
          });
    }
  }

  private static boolean isBusy(ClientContext client) {
    return client.replies().size() > 0 && !client.replies().isComplete();
  }

  private boolean isFenced(ClientContext client) {
    return loop.standby().refuses(client.state().standbyRun);
  }

  /**
   * Forgets the fenced clients that have all their replies. Returns the oldest run that is left.
   */
  long update() {
    writers.removeIf(client -> isFenced(client) && !isBusy(client));
    if (!isPolling && writers.stream().anyMatch(this::isFenced)) {
      isPolling = true;
      loop.later(
          POLL_NANOS,
          () -> {
            isPolling = false;
            update();
          });
    }
    long oldest = writers.stream().mapToLong(client -> client.state().standbyRun).min().orElse(0);
    loop.clusterClient().stamp(Standby.stamp(oldest));
    return oldest;
  }
}
