package io.pontoon.router.auth;

import io.pontoon.common.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** {@code ACL LOG}: what this router has denied lately, the newest first. Thread-safe. */
public final class AclLog {
  /** Whatever {@code acllog-max-len} says. */
  private static final int LENGTH_MAX = 1024;

  private static final int TEXT_MAX = 1024;

  /** As in Redis: the same denial is counted when it is among so many, and no older than this. */
  private static final int SEARCHED = 10;

  private static final long GROUPED_MILLIS = 60_000;

  /**
   * What was denied, in the words of {@code ACL LOG}.
   *
   * @param reason {@code auth}, {@code command}, {@code key} or {@code channel}
   * @param context {@code toplevel}, {@code multi} or {@code lua}
   */
  public record Denied(String reason, String context, String object, String user) {
    public Denied {
      object = object.substring(0, Math.min(object.length(), TEXT_MAX));
      user = user.substring(0, Math.min(user.length(), TEXT_MAX));
    }
  }

  /**
   * A denial, and how often it has come.
   *
   * @param client the line of {@code CLIENT LIST} of who met it last
   * @param created Unix time in ms, as {@code updated}
   */
  public record Entry(
      long id, Denied denied, long count, String client, long created, long updated) {}

  private record State(long nextId, List<Entry> entries) {}

  private final Clock clock;
  private final AtomicReference<State> state = new AtomicReference<>(new State(0, List.of()));
  private volatile int length = 128;

  AclLog(Clock clock) {
    this.clock = clock;
  }

  void length(long entries) {
    length = (int) Math.min(entries, LENGTH_MAX);
  }

  public void add(Denied denied, String client) {
    String line = client.substring(0, Math.min(client.length(), TEXT_MAX));
    long now = clock.wallMillis();
    state.updateAndGet(before -> added(before, denied, line, now));
  }

  private State added(State before, Denied denied, String client, long now) {
    List<Entry> entries = new ArrayList<>(before.entries);
    Entry entry = new Entry(before.nextId, denied, 1, client, now, now);
    for (int i = 0; i < Math.min(SEARCHED, entries.size()); i++) {
      Entry same = entries.get(i);
      if (same.denied.equals(denied) && Math.abs(now - same.updated) <= GROUPED_MILLIS) {
        entry = new Entry(same.id, denied, same.count + 1, client, same.created, now);
        entries.remove(i);
        break;
      }
    }
    entries.addFirst(entry);
    return new State(
        Math.max(before.nextId, entry.id + 1),
        List.copyOf(entries.subList(0, Math.min(entries.size(), length))));
  }

  public List<Entry> entries() {
    return state.get().entries;
  }

  public void reset() {
    state.updateAndGet(before -> new State(before.nextId, List.of()));
  }
}
