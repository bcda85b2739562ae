package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.Operation.Action;
import io.pontoon.tests.sim.Evictions;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.TransactionWork;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.ConnectionState;
import io.pontoon.tests.sim.base.PendingCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * What clients ask. Keys are left behind for new ones as the work goes on, so that no key's history
 * grows too long to judge.
 */
public final class Workload implements Work.OfSingleCommands {
  private static final int REGISTERS = 8;
  private static final int COUNTERS = 3;
  private static final int LISTS = 3;
  private static final int FIELDS = 10;

  /** So long that a hash of some fields lies in pages; longer ones cost each checksum more. */
  private static final String LONG = "-".repeat(120);

  /** Of a list's elements, all alike: a list of some twenty lies in pages. */
  private static final int ELEMENT_BYTES = 60;

  private static final int COMMANDS_A_GENERATION = 700;

  private final Journal journal;
  private final LevelWork levels;
  private final TransactionWork transactions;
  private final QueueWork queues;
  private long asked;
  private long values;

  /**
   * @param levels null when no client chooses how strong its reads are
   */
  Workload(Journal journal, LevelWork levels, Evictions evictions) {
    this.transactions = new TransactionWork(evictions);
    this.queues = new QueueWork(evictions);
    this.journal = journal;
    this.levels = levels;
  }

  long asked() {
    return asked;
  }

  private String key(SimClient client, char kind, int count) {
    return kind + "" + asked / COMMANDS_A_GENERATION + ":" + client.chance().below(count);
  }

  private String value(SimClient client) {
    return "c" + client.number() + "-" + ++values;
  }

  @Override
  public ConnectionState standing(int client) {
    return levels == null ? null : levels.standing(client);
  }

  @Override
  public List<PendingCommand> begin(SimClient client) {
    return client.connectionState() == null ? List.of() : levels.begin(client);
  }

  @Override
  public PendingCommand next(SimClient client) {
    return client.connectionState() == null
        ? ordinary(client)
        : levels.next(client, () -> ordinary(client));
  }

  /** Shows what a key is in the end. */
  PendingCommand last(SimClient client, String key) {
    PendingCommand read = journal.one(client.number(), key, Action.GET, null);
    return levels == null ? read : levels.quorum(read);
  }

  QueueWork queues() {
    return queues;
  }

  private PendingCommand ordinary(SimClient client) {
    asked++;
    if (client.transactions().hasNext()) {
      return client.transactions().next();
    }
    if (client.connectionState() == null && client.chance().chance(0.06)) {
      transactions.begin(client, client.transactions());
      return client.transactions().next();
    }
    if (client.connectionState() == null && client.chance().chance(0.08)) {
      return queues.next(client.chance());
    }
    if (client.chance().chance(0.05)) {
      return CollectionWork.next(client.chance());
    }
    int number = client.number();
    int kind = client.chance().below(100);
    if (kind < 45) {
      return onRegister(client);
    }
    if (kind < 65) {
      String key = key(client, 'n', COUNTERS);
      boolean reads = client.chance().chance(0.3);
      return journal.one(number, key, reads ? Action.GET : Action.INCR, null);
    }
    if (kind < 72) {
      String key = Journal.LIST + key(client, 'l', 1);
      boolean reads = client.chance().chance(0.4);
      String element = (value(client) + LONG).substring(0, ELEMENT_BYTES - 1) + ".";
      return journal.one(number, key, reads ? Action.GET : Action.APPEND, reads ? null : element);
    }
    if (kind < 85) {
      String key = key(client, 'l', LISTS);
      boolean reads = client.chance().chance(0.4);
      return reads
          ? journal.one(number, key, Action.GET, null)
          : journal.one(number, key, Action.APPEND, value(client) + ".");
    }
    return onSeveral(client);
  }

  private PendingCommand onRegister(SimClient client) {
    int number = client.number();
    if (client.chance().chance(0.25)) {
      return onField(client);
    }
    String key = key(client, 'r', REGISTERS);
    return switch (client.chance().below(10)) {
      case 0, 1, 2, 3 -> journal.one(number, key, Action.GET, null);
      case 4, 5, 6 -> journal.one(number, key, Action.SET, value(client));
      case 7 -> journal.one(number, key, Action.GETSET, value(client));
      case 8 -> journal.one(number, key, Action.SETNX, value(client));
      default -> journal.one(number, key, Action.DEL, null);
    };
  }

  private PendingCommand onField(SimClient client) {
    int number = client.number();
    String key = key(client, 'h', 1) + Journal.FIELD + client.chance().below(FIELDS);
    return switch (client.chance().below(10)) {
      case 0, 1, 2, 3 -> journal.one(number, key, Action.GET, null);
      case 4, 5, 6 -> journal.one(number, key, Action.SET, value(client) + LONG);
      case 7 -> journal.one(number, key, Action.SETNX, value(client));
      default -> journal.one(number, key, Action.DEL, null);
    };
  }

  private PendingCommand onSeveral(SimClient client) {
    List<String> keys = new ArrayList<>();
    List<String> values = new ArrayList<>();
    for (int i = 2 + client.chance().below(3); i > 0; i--) {
      String key = key(client, 'r', REGISTERS);
      if (!keys.contains(key)) {
        keys.add(key);
        values.add(value(client));
      }
    }
    return switch (client.chance().below(4)) {
      case 0, 1 -> journal.readAll(client.number(), keys);
      case 2 -> journal.writeAll(client.number(), keys, values);
      default -> journal.deleteAll(client.number(), keys);
    };
  }
}
