package io.pontoon.router.auth;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.router.cluster.ClusterClient;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a router's start values in force when it starts, and again when its ACL file has changed.
 * Used on one loop; the file is read on the thread that hashes.
 */
final class Seeder {
  private static final Logger log = LoggerFactory.getLogger(Seeder.class);
  private static final long POLL_NANOS = 400_000_000;

  private final AccessControl access;
  private final RouterConfig config;
  private final ClusterClient cluster;
  private final Scheduler loop;
  private StartValues values;

  /** Null when the values are in force. */
  private Seeding seeding;

  /**
   * What the file held at the last look. A change counts once it is seen twice, and so is whole.
   */
  private StartValues seen;

  private String problem;

  Seeder(
      AccessControl access,
      RouterConfig config,
      StartValues values,
      ClusterClient cluster,
      Scheduler loop) {
    this.access = access;
    this.config = config;
    this.cluster = cluster;
    this.loop = loop;
    this.values = values;
    this.seeding = new Seeding(access, values);
  }

  /** The loop must have a map. */
  void begin() {
    if (seeding == null) {
      poll();
    } else {
      Seeding current = seeding;
      new UsersUpdate(access, cluster, loop, this, users -> plan(current, users), this::ended)
          .begin();
    }
  }

  private UserChange plan(Seeding current, Users users) {
    UserChange change = current.unlessInForce(users);
    if (!change.equals(UserChange.NONE)) {
      access.users().pending(change);
    }
    return change;
  }

  private void ended(String error) {
    if (error == null) {
      log.info("the configured users {} are applied", values);
      access.users().pending(UserChange.NONE);
      seeding = null;
    }
    report(
        error == null ? null : "the configured users apply at this router only, for now: " + error);
    poll();
  }

  private void poll() {
    if (access.isClosed()) {
      return;
    }
    if (StartValues.hasFile(config)) {
      loop.schedule(this::look, POLL_NANOS);
    } else if (seeding != null) {
      loop.schedule(this::begin, POLL_NANOS);
    }
  }

  private void look() {
    if (!access.hashing().submit(this, () -> loop.execute(read()))) {
      poll();
    }
  }

  /** What the loop is to do next. */
  private Runnable read() {
    try {
      StartValues found = StartValues.read(config);
      return () -> found(found);
    } catch (AclException wrong) {
      return () -> {
        report("the ACL file was rejected, and users are unchanged: " + wrong.getMessage());
        poll();
      };
    }
  }

  private void found(StartValues found) {
    if (found.equals(seen) && !found.equals(values)) {
      values = found;
      seeding = new Seeding(access, found);
    }
    seen = found;
    begin();
  }

  private void report(String now) {
    if (now != null && !Objects.equals(now, problem)) {
      log.warn(now);
    }
    problem = now;
  }
}
