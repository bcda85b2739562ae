package io.pontoon.tests.sim.work;

import io.pontoon.common.acl.PasswordHash;
import io.pontoon.tests.sim.ProcessRun;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An operator who keeps changing a user, and clients that work as that user. Each revision of the
 * user has its own password and keys. These rules are checked:
 *
 * <ul>
 *   <li>a router grants only revisions that were sent and not refused, and never an earlier one
 *       after a later one, also on connections that are already open;
 *   <li>a denied write has no effect;
 *   <li>in the end every router has the last acknowledged revision, and no deleted user.
 * </ul>
 */
@NullMarked
final class UserWork {
  private static final long MILLI = 1_000_000;
  private static final long SPREADS_WITHIN = 15_000 * MILLI;
  private static final int FIRST_CLIENT = 11_000;
  private static final int MEMBERS = 2;

  /**
   * One test user. It is not changed again after a change with an unknown outcome, which may take
   * effect at any time.
   */
  private static final class User {
    final String name;
    final Set<Integer> refused = new HashSet<>();

    /** For each run of a router, the latest revision that it has granted. */
    final Map<ProcessRun, Integer> granted = new HashMap<>();

    int sent;
    int acknowledged;
    boolean isDeleted;

    User(int number) {
      this.name = "user" + number;
    }

    String auth(int revision) {
      return "AUTH " + name + " secret" + revision;
    }
  }

  private final SimWorld world;
  private final List<User> users = new ArrayList<>(List.of(new User(0)));
  private final ArrayDeque<String> deniedKeys = new ArrayDeque<>();
  private final List<SimClient> clients = new ArrayList<>();
  private int keys;

  UserWork(SimWorld world) {
    this.world = world;
    clients.add(new SimClient(world, FIRST_CLIENT, new Operator(), 0, 700 * MILLI));
    for (int i = 1; i <= MEMBERS; i++) {
      clients.add(new SimClient(world, FIRST_CLIENT + i, new Member(), 0, 100 * MILLI));
    }
  }

  List<SimClient> clients() {
    return clients;
  }

  /**
   * Hashes a password, so that the router need not. A router's hashing is slow, and its random salt
   * would make the simulation nondeterministic.
   */
  private static String hashed(String password) {
    byte[] digest = PasswordHash.digest(password.getBytes(StandardCharsets.US_ASCII));
    return PasswordHash.of(digest, 0, new byte[PasswordHash.SALT_BYTES]).text();
  }

  private interface AtRouter extends Work {
    @Override
    default SimProcess server(SimWorld in, SimRandom random) {
      return in.router(random);
    }
  }

  private final class Operator implements AtRouter {
    @Override
    public List<PendingCommand> batch(SimClient client, int count) {
      List<PendingCommand> commands = new ArrayList<>();
      while (!deniedKeys.isEmpty()) {
        String key = deniedKeys.remove();
        commands.add(new Exchange("GET " + key, reply -> requireMissing(key, reply)));
      }
      User user = users.getLast();
      if (user.acknowledged > 0 && client.chance().chance(0.1)) {
        users.add(new User(users.size()));
        commands.add(
            new Exchange("ACL DELUSER " + user.name, reply -> user.isDeleted = !reply.isError()));
      } else {
        commands.add(new Change(user, ++user.sent));
      }
      return commands;
    }

    private void requireMissing(String key, Reply reply) {
      if (!reply.isError() && reply.text() != null) {
        throw new SimFailure("a denied write", key + " was written despite NOPERM");
      }
    }
  }

  private final class Change extends PendingCommand {
    private final User user;
    private final int revision;

    Change(User user, int revision) {
      super(
          "ACL",
          "SETUSER",
          user.name,
          "reset",
          "on",
          "#" + hashed("secret" + revision),
          "~acl" + revision + ":*",
          "+set");
      this.user = user;
      this.revision = revision;
    }

    @Override
    public void sent() {
      // The revision was already recorded as sent when it was generated.
    }

    @Override
    public void replied(Reply reply) {
      if (reply.isIndeterminate()) {
        lost();
      } else if (reply.isError()) {
        user.refused.add(revision);
      } else {
        user.acknowledged = revision;
      }
    }

    @Override
    public void lost() {
      users.add(new User(users.size()));
    }
  }

  private final class Member implements AtRouter {
    private @Nullable User authenticated;

    @Override
    public List<PendingCommand> batch(SimClient client, int count) {
      SimRandom random = client.chance();
      User known = authenticated;
      User user = known == null || random.chance(0.1) ? users.getLast() : known;
      int revision = user.sent + random.pick(List.of(-2, -1, -1, 0, 0, 0, 0, 1));
      if (!user.equals(known) || random.chance(0.1)) {
        return List.of(new Attempt(client, user, revision, user.auth(revision).split(" ")));
      }
      return List.of(
          new Attempt(client, user, revision, "SET", "acl" + revision + ":" + keys++, "1"));
    }

    @Override
    public void disconnected(boolean byServer) {
      authenticated = null;
    }

    /** A command that only one revision of the user permits. */
    private final class Attempt extends PendingCommand {
      private final SimClient client;
      private final User user;
      private final int revision;

      /** The latest revision that the router had granted when this was sent. */
      private int floor;

      Attempt(SimClient client, User user, int revision, String... words) {
        super(words);
        this.client = client;
        this.user = user;
        this.revision = revision;
      }

      @Override
      public void sent() {
        floor = user.granted.getOrDefault(client.socket().processRun(), 1);
      }

      @Override
      public void replied(Reply reply) {
        if (!reply.isError()) {
          if (revision < floor || revision > user.sent || user.refused.contains(revision)) {
            throw new SimFailure(
                "a wrong permission", user.name + " may " + this + " after revision " + floor);
          }
          authenticated = user;
          user.granted.merge(client.socket().processRun(), revision, Math::max);
        } else if (reply.text().startsWith("NOPERM")) {
          deniedKeys.add(words()[1]);
          world
              .coverage()
              .count(RareEvent.COMMAND_DENIED_AFTER_USER_CHANGE, revision > 0 && revision < floor);
        }
      }

      @Override
      public void lost() {
        // Without a reply, nothing is known about the permission.
      }
    }
  }

  /** In the healed world, waits until every router has the users as they were acknowledged. */
  void check() {
    SimClient client = clients.getLast();
    long deadline = world.time() + SPREADS_WITHIN;
    for (SimRouter router : world.routers()) {
      for (User user : users) {
        boolean isCertain = user.isDeleted || user.equals(users.getLast());
        while (isCertain && user.acknowledged > 0 && !isAsAcknowledged(client, router, user)) {
          if (world.time() > deadline) {
            throw new SimFailure(
                "a lost user change",
                router.name()
                    + " lacks the last change of "
                    + user.name
                    + " long after the last fault");
          }
        }
      }
    }
  }

  private boolean isAsAcknowledged(SimClient client, SimRouter router, User user) {
    boolean[] isRight = {false};
    if (client.isIdle()) {
      Exchange auth =
          new Exchange(
              user.auth(user.acknowledged),
              reply ->
                  isRight[0] =
                      user.isDeleted ? reply.text().startsWith("WRONGPASS") : !reply.isError());
      client.askAt(router, List.of(auth), () -> {});
    }
    long deadline = world.time() + SPREADS_WITHIN;
    do {
      world.until(world.time() + 10 * MILLI);
    } while (!client.isIdle() && world.time() < deadline);
    return isRight[0];
  }
}
