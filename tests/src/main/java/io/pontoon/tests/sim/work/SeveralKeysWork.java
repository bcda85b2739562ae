package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.History;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.Asker;
import io.pontoon.tests.together.BrokenPromise;
import io.pontoon.tests.together.Request;
import io.pontoon.tests.together.SeveralKeys;
import io.pontoon.tests.together.Spread;
import java.util.ArrayList;
import java.util.List;

/** Simulated clients that work on several keys at once. */
final class SeveralKeysWork implements Work {
  /** The numbers of these clients, so that no others draw otherwise because of them. */
  private static final int FIRST_CLIENT = 1_000;

  private static final int CLIENTS_OF_A_TASK = 3;

  private final SimWorld world;
  private final SeveralKeys severalKeys;

  SeveralKeysWork(SimWorld world, Spread spread, boolean documents) {
    this.world = world;
    boolean backups = spread == Spread.ALL_GROUPS;
    this.severalKeys = new SeveralKeys(spread, History.ofOneThread(world::now), backups, documents);
  }

  List<SimClient> clients() {
    List<SimClient> clients = new ArrayList<>();
    for (int i = 0; i < severalKeys.tasks() * CLIENTS_OF_A_TASK; i++) {
      clients.add(new SimClient(world, FIRST_CLIENT + i, this, 0, world.plan().thinkNanos()));
    }
    return clients;
  }

  List<String> keys() {
    return severalKeys.keys();
  }

  long carriedOut() {
    return severalKeys.carriedOut();
  }

  /** Nodes serve only keys that they have. */
  @Override
  public SimProcess server(SimWorld in, SimRandom chance) {
    return in.router(chance);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    if (!world.mayLockAllKeys() && severalKeys.locksAllKeys(client.number())) {
      client.rest();
      return List.of(new Exchange("PING", reply -> {}));
    }
    return pending(severalKeys.next(new Asking(client, world)));
  }

  private record Asking(SimClient client, SimWorld world) implements Asker {
    @Override
    public int number() {
      return client.number();
    }

    @Override
    public int connections() {
      return client.connections();
    }

    @Override
    public boolean keepsTime() {
      return world.nemesis().keepsTime();
    }

    @Override
    public boolean keepsVolatileKeys() {
      return !world.plan().evicts();
    }

    @Override
    public int below(int bound) {
      return client.chance().below(bound);
    }
  }

  /** What every key ends at. */
  SeveralKeys.Ends ends() {
    return severalKeys.ends();
  }

  static List<PendingCommand> pending(List<Request> requests) {
    return requests.stream().<PendingCommand>map(Sent::new).toList();
  }

  private static final class Sent extends PendingCommand {
    private final Request request;

    Sent(Request request) {
      super(request.words());
      this.request = request;
    }

    @Override
    public void sent() {
      request.sent();
    }

    @Override
    public void replied(Reply reply) {
      try {
        request.replied(reply.asClientReply());
      } catch (BrokenPromise broken) {
        throw failure(broken);
      }
      wasAnswered();
    }

    @Override
    public void lost() {
      request.lost();
    }
  }

  static SimFailure failure(BrokenPromise broken) {
    return new SimFailure(broken.kind(), broken.seen(), broken);
  }
}
