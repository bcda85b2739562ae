package io.pontoon.node.lane.replicas;

import io.pontoon.common.topology.GroupInfo;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this node that must not vote or serve: those of an old copy of the data
 * directory, and those whose data conflicts with their group's. Their files stay until the cluster
 * map removes them. Lanes check it before they pass a frame to a replica. Thread-safe.
 */
@NullMarked
public final class Quarantine {
  private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

  /**
   * One quarantined replica.
   *
   * @param conflict its data differs from its group's and may be the only copy of some writes, so
   *     it is not replaced automatically
   */
  public record Held(int group, int replica, boolean conflict) {}

  /**
   * The quarantine state at one moment.
   *
   * @param all whether the directory is an old copy, and the node does not yet know which replicas
   *     it had after the copy was made
   * @param listedAt the epoch of the map from which those replicas were last determined
   * @param byGroup the quarantined replicas whose ids are known
   */
  public record State(boolean all, long listedAt, Map<Integer, Held> byGroup) {
    public State {
      byGroup = Map.copyOf(byGroup);
    }

    public static State of(boolean all, long listedAt, Collection<Held> replicas) {
      Map<Integer, Held> byGroup = new HashMap<>();
      replicas.forEach(held -> byGroup.put(held.group(), held));
      return new State(all, listedAt, byGroup);
    }

    public boolean isEmpty() {
      return !all && byGroup.isEmpty();
    }

    /**
     * Whether a replica is quarantined. The flag {@code all} does not apply to a group's only
     * replica, because no other node can have newer data of that group.
     */
    public boolean holds(GroupInfo group, int replica) {
      Held held = byGroup.get(group.id());
      return (held != null && held.replica() == replica) || (all && group.replicas().size() > 1);
    }
  }

  private final AtomicReference<State> state;
  private final Runnable onChange;

  /** {@code onChange} runs on the thread that made the change. */
  public Quarantine(State stored, Runnable onChange) {
    this.state = new AtomicReference<>(stored);
    this.onChange = onChange;
  }

  public State state() {
    return state.get();
  }

  /** Returns whether the state has changed. {@code change} may be called more than once. */
  public boolean update(UnaryOperator<State> change) {
    while (true) {
      State before = state.get();
      State after = change.apply(before);
      if (after.equals(before)) {
        return false;
      }
      if (state.compareAndSet(before, after)) {
        onChange.run();
        return true;
      }
    }
  }

  /** Quarantines a replica whose data differs from its group's, for the reason {@code why}. */
  public void conflict(int group, int replica, String why) {
    boolean isNew =
        update(before -> {
          Map<Integer, Held> more = new HashMap<>(before.byGroup());
          more.put(group, new Held(group, replica, true));
          return new State(before.all(), before.listedAt(), more);
        });
    if (isNew) {
      log.error(
          "group {}: replica {} stops serving: {}. Its files are kept for 'pontoon recover'; copy"
              + " the data directory before you replace it",
          group,
          replica,
          why);
    }
  }
}
