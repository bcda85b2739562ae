package io.pontoon.node.lane;

import io.pontoon.node.replica.Replica;
import java.util.LinkedHashSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The followers of a lane that have committed entries left to apply. Owned by the lane. */
@NullMarked
final class FollowerBacklogs {
  private final LinkedHashSet<Replica> behind = new LinkedHashSet<>();

  /** Remembers a replica that has done its work, if it has a backlog. */
  void track(Replica replica) {
    if (replica.hasBacklog()) {
      behind.add(replica);
    }
  }

  /** Applies all backlogs, each after {@code prepare}. Returns whether there were any. */
  boolean apply(Consumer<Replica> prepare) {
    boolean any = false;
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
