package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.queue.QueueHistory;
import io.pontoon.tests.check.queue.QueueHistory.Wanted;
import io.pontoon.tests.sim.ClientSockets;
import io.pontoon.tests.sim.ProcessRun;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The {@linkplain QueueWorker queue workers} of a world, and the producers that push unique
 * elements for them. {@link QueueAudit} checks what they saw.
 */
@NullMarked
final class QueueClients implements Work {
  private static final long MILLI = 1_000_000;
  private static final int FIRST_WORKER = 3_000;
  private static final int FIRST_OTHER = 4_000;
  private static final int PRODUCERS = 3;

  private final SimWorld world;
  private final QueueHistory history = new QueueHistory();
  private final List<QueueWorker> workers = new ArrayList<>();
  private final List<SimClient> producers = new ArrayList<>();

  /**
   * The kinds of blocking commands in this world. The mix varies, so that rare kinds occur together
   * in some worlds.
   */
  private final List<BlockingCall.Kind> kinds = new ArrayList<>();

  private final Set<String> streamsWithGroup = new HashSet<>();
  private final Set<ProcessRun> routers = new LinkedHashSet<>();
  private int others;
  private int elements;

  QueueClients(SimWorld world, int count) {
    this.world = world;
    SimRandom random = world.chance().stream("queues");
    kinds.add(BlockingCall.Kind.POP);
    for (int i = 0; i < 4; i++) {
      kinds.add(random.pick(List.of(BlockingCall.Kind.values())));
    }
    for (int i = 0; i < count; i++) {
      workers.add(new QueueWorker(world, this, FIRST_WORKER + i));
    }
    long pause = random.magnitude(30 * MILLI, 400 * MILLI);
    for (int i = 0; count > 0 && i < PRODUCERS; i++) {
      producers.add(new SimClient(world, FIRST_OTHER + others++, this, 0, pause));
    }
  }

  List<QueueWorker> workers() {
    return workers;
  }

  List<SimClient> producers() {
    return producers;
  }

  /** Workers and producers. */
  List<SimClient> clients() {
    List<SimClient> all = new ArrayList<>(producers);
    workers.forEach(worker -> all.add(worker.client()));
    return all;
  }

  QueueHistory history() {
    return history;
  }

  /** Tells the history which routers have died so far. */
  void recordDeaths() {
    for (ProcessRun router : routers) {
      if (router.isOver()) {
        history.routerDied(router.toString(), router.endedAt());
      }
    }
  }

  boolean hasDeadRouter() {
    return routers.stream().anyMatch(ProcessRun::isOver);
  }

  /** The history's name of the router that a client is connected to. */
  String routerOf(SimClient client) {
    ProcessRun router = client.socket().processRun();
    routers.add(router);
    return router.toString();
  }

  boolean hasGroup(String stream) {
    return streamsWithGroup.contains(stream);
  }

  BlockingCall.Kind kind(SimRandom random) {
    BlockingCall.Kind kind = random.pick(kinds);
    boolean possible =
        kind != BlockingCall.Kind.GROUP_READ || streamsWithGroup.containsAll(QueueKeys.STREAMS);
    return possible ? kind : BlockingCall.Kind.POP;
  }

  /**
   * Sends a command on a new connection to the same router as {@code beside}, if that router still
   * accepts connections.
   */
  void administer(ClientSockets.Socket beside, PendingCommand command) {
    SimClient admin = new SimClient(world, FIRST_OTHER + others++, this, 0, 0);
    admin.rest();
    if (!beside.processRun().isOver() && admin.connect(beside.at())) {
      admin.ask(List.of(command), admin::hangUp);
    }
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    SimRandom random = client.chance();
    List<PendingCommand> commands = new ArrayList<>();
    for (String stream : QueueKeys.STREAMS) {
      if (kinds.contains(BlockingCall.Kind.GROUP_READ) && !hasGroup(stream)) {
        commands.add(createGroup(stream));
      }
    }
    commands.add(push(client, key(random), random.chance(0.8) ? 1 : 2 + random.below(3)));
    return commands;
  }

  private PendingCommand createGroup(String stream) {
    return new Exchange(
        "XGROUP CREATE " + stream + " g 0 MKSTREAM",
        reply -> {
          if (!reply.isError() || reply.text().startsWith("BUSYGROUP")) {
            streamsWithGroup.add(stream);
          }
        });
  }

  /**
   * Picks a key to push to. It is usually a key that a worker waits for, or the destination of that
   * worker's blocking move.
   */
  private String key(SimRandom random) {
    Wanted wanted = random.pick(workers).waitsFor();
    if (wanted == null || random.chance(0.15)) {
      return random.pick(QueueKeys.ALL);
    }
    String key = random.pick(wanted.keys());
    String destination = wanted.destinations().getOrDefault(key, key);
    return QueueKeys.DESTINATIONS.contains(destination) && random.chance(0.3) ? destination : key;
  }

  /**
   * Builds a command that adds {@code count} new elements to a key, or just one if the key is a
   * stream.
   */
  PendingCommand push(SimClient client, String key, int count) {
    boolean stream = QueueKeys.STREAMS.contains(key);
    boolean sorted = QueueKeys.SORTED_SETS.contains(key);
    String toList = client.chance().chance(0.5) ? "LPUSH" : "RPUSH";
    List<String> words =
        new ArrayList<>(
            stream ? List.of("XADD", key, "*", "f") : List.of(sorted ? "ZADD" : toList, key));
    List<String> added = new ArrayList<>();
    for (int i = stream ? 1 : count; i > 0; i--) {
      added.add(QueueKeys.ELEMENT + ++elements);
      if (sorted) {
        words.add(Double.toString(client.chance().below(100) / 4.0));
      }
      words.add(added.getLast());
    }
    return new PendingCommand(words.toArray(String[]::new)) {
      private final List<QueueHistory.Push> pushes = new ArrayList<>();

      @Override
      public void sent() {
        added.forEach(each -> pushes.add(history.push(key, each, routerOf(client), world.now())));
      }

      @Override
      public void replied(Reply reply) {
        if (!reply.isError()) {
          pushes.forEach(push -> push.acknowledged(world.now()));
        } else if (!reply.isIndeterminate()) {
          expectTransient(this, reply);
          pushes.forEach(QueueHistory.Push::refused);
        }
      }

      @Override
      public void lost() {
        // the elements may have been added, or may yet be
      }
    };
  }

  /** Fails the world on an error that no fault and no {@code CLIENT UNBLOCK} explains. */
  void expectTransient(PendingCommand command, Reply error) {
    boolean explained =
        error.isIndeterminate()
            || world.isRefusal(error)
            || error.text().startsWith("TRYAGAIN")
            || error.text().startsWith("UNBLOCKED");
    if (!explained) {
      throw new SimFailure("unexpected error", command + " got " + error);
    }
  }
}
