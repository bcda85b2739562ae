package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.Operation.Action;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import java.util.List;

/**
 * What clients ask of keys that expire soon: they read and set a few of them, often both in one
 * pipeline. Only these clients use these keys.
 */
final class ExpiringWork implements Work.OfSingleCommands {
  static final int CLIENTS = 3;
  private static final int KEYS = 2;
  private static final int COMMANDS_A_GENERATION = 150;

  private final Journal journal;
  private long asked;
  private long values;

  ExpiringWork(Journal journal) {
    this.journal = journal;
  }

  @Override
  public List<PendingCommand> begin(SimClient client) {
    return List.of();
  }

  @Override
  public PendingCommand next(SimClient client) {
    String key = "e" + asked++ / COMMANDS_A_GENERATION + ":" + client.chance().below(KEYS);
    return client.chance().chance(0.6)
        ? journal.one(client.number(), key, Action.GET, null)
        : journal.setExpiring(
            client.number(), key, "e" + ++values, client.chance().magnitude(5, 2_000));
  }
}
