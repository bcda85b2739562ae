package io.pontoon.router.auth;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.env.Scheduler;
import io.pontoon.router.cluster.AdminResult;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One change of the cluster's users. It is computed from this loop's map, off the loop since it may
 * hash passwords, and sent to the meta group as a compare-and-set. When another change came first,
 * it is computed again. It is done when this router goes by it. Used on one loop.
 */
public final class UsersUpdate {
  private static final Logger log = LoggerFactory.getLogger(UsersUpdate.class);
  private static final String UNCONFIRMED =
      "INDETERMINATE the meta group has not confirmed the change of users; it may still take"
          + " effect";

  private final AccessControl access;
  private final ClusterClient cluster;
  private final Scheduler loop;
  private final Object sender;
  private final Function<Users, UserChange> plan;
  private final Consumer<String> then;
  private long deadline;

  /**
   * @param sender whose turn in the queue of hashes it takes
   * @param plan makes the change of the users that it is given, on another thread and perhaps
   *     several times; may return {@link UserChange#NONE} or throw {@link AclException}
   * @param then gets null when it is done, else the error
   */
  public UsersUpdate(
      AccessControl access,
      ClusterClient cluster,
      Scheduler loop,
      Object sender,
      Function<Users, UserChange> plan,
      Consumer<String> then) {
    this.access = access;
    this.cluster = cluster;
    this.loop = loop;
    this.sender = sender;
    this.plan = plan;
    this.then = then;
  }

  /** The loop must have a map. */
  public void begin() {
    Users found = users();
    if (!access.hashing().submit(sender, () -> loop.execute(planned(found)))) {
      then.accept(AccessControl.BUSY);
    }
  }

  private Users users() {
    return cluster.table().map().users();
  }

  /** What the loop is to do next. */
  private Runnable planned(Users found) {
    try {
      UserChange change = plan.apply(found);
      return change.equals(UserChange.NONE) ? () -> then.accept(null) : () -> send(change);
    } catch (AclException wrong) {
      return () -> then.accept("ERR " + wrong.getMessage());
    } catch (RuntimeException failed) { // on this thread nobody else would tell the client
      log.error("a change of users could not be computed", failed);
      return () -> then.accept("ERR the change of users has failed, see the log; not executed");
    }
  }

  private void send(UserChange change) {
    if (deadline == 0) {
      deadline = access.clock().monotonicNanos() + cluster.deadline();
    }
    cluster.admin().askForChange(change, result -> answered(change, result));
  }

  private void answered(UserChange change, AdminResult result) {
    if (result.done()) {
      awaitMap(change, Long.parseLong(result.text()));
    } else if (result.failure().is(Failure.Kind.CLUSTERDOWN)) {
      // an earlier try may have reached a leader
      then.accept(UNCONFIRMED);
    } else {
      then.accept(result.text());
    }
  }

  /** {@code newest}: the meta group's revision when it was asked. */
  private void awaitMap(UserChange change, long newest) {
    Users users = users();
    boolean late = access.clock().monotonicNanos() - deadline >= 0;
    if (users.revision() >= newest && change.isOver(users)) {
      if (change.isShownBy(users)) {
        then.accept(null);
      } else if (late) {
        then.accept(UNCONFIRMED);
      } else {
        begin();
      }
    } else if (late) {
      then.accept(UNCONFIRMED);
    } else {
      cluster.mapIsStale();
      cluster.later(() -> awaitMap(change, newest));
    }
  }
}
