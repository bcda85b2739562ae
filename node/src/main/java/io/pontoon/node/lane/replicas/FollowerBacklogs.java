package io.pontoon.node.lane.replicas;

import io.pontoon.node.replica.Replica;
import java.util.LinkedHashSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The followers of a lane that have committed entries left to apply. Owned by the lane. */
@NullMarked
public final class FollowerBacklogs {
  /**
   * A follower with more unapplied entries than this applies them even while the lane's clients
   * wait for a commit. Waiting for an idle moment is not enough, because the lane may never become
   * idle.
   */
  private static final int POSTPONED_MAX = 2;

  private final LinkedHashSet<Replica> behind = new LinkedHashSet<>();
  private final LinkedHashSet<Replica> committing = new LinkedHashSet<>();
  private boolean isLong;

  /** Tracks a replica whose backlog is due. Called after the replica's work. */
  public void track(Replica replica) {
    if (replica.hasDueBacklog()) {
      behind.add(replica);
      isLong |= replica.backlog() > POSTPONED_MAX;
    }
    if (replica.awaitsCommit()) {
      committing.add(replica);
    }
  }

  /**
   * Whether the followers should apply their backlogs now. They wait while a leader on this lane
   * awaits a commit, because applying would delay that leader's clients. After the commit the lane
   * is usually idle until those clients send more. A long backlog does not wait.
   */
  public boolean isDue() {
    committing.removeIf(leader -> !leader.awaitsCommit());
    return isLong || committing.isEmpty();
  }

  /**
   * Applies the backlog of each follower, after passing the follower to {@code prepare}. Returns
   * whether there was any backlog.
   */
  public boolean apply(Consumer<Replica> prepare) {
    boolean any = false;
    isLong = false;
    while (!behind.isEmpty()) {
      Replica replica = behind.removeFirst();
      if (replica.hasBacklog()) {
        prepare.accept(replica);
        replica.catchUp();
        any = true;
      }
    }
    return any;
  }
}
