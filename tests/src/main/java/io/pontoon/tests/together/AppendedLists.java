package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.check.History;
import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.serial.Anomaly;
import io.pontoon.tests.check.serial.Serializability;
import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Transactions of one to four commands that append to lists or read them. */
final class AppendedLists implements SharedTask {
  private static final int LISTS = 5;

  /** Then others take the place of these lists, so that none grows long. */
  private static final int TRANSACTIONS_A_GENERATION = 100;

  private final Spread spread;

  /** Of positions in time only. */
  private final History clock;

  private final List<Transaction> history = new ArrayList<>();
  private final Set<String> keys = new TreeSet<>();
  private long ended;
  private int asked;
  private int elements;

  AppendedLists(History clock, Spread spread) {
    this.spread = spread;
    this.clock = clock;
  }

  @Override
  public List<Request> next(Asker client) {
    List<Request> commands = new ArrayList<>(one(client));
    while (client.percent(20) && commands.size() < 20) {
      commands.addAll(one(client));
    }
    return commands;
  }

  private List<Request> one(Asker client) {
    int generation = asked++ / TRANSACTIONS_A_GENERATION;
    List<Step> steps = new ArrayList<>();
    for (int i = client.below(4); i >= 0; i--) {
      String key = spread.key("list" + generation + ":" + client.below(LISTS));
      keys.add(key);
      boolean reads = client.percent(50);
      steps.add(reads ? new Read(key, null) : new Append(key, "e" + ++elements, 0));
    }
    Recorded deed = new Recorded(client.number(), steps);
    List<String[]> commands = steps.stream().map(AppendedLists::command).toList();
    if (spread.drawsScript(client)) {
      return deed.script(client, commands);
    }
    return commands.size() == 1 && client.percent(50)
        ? deed.alone(commands.getFirst())
        : deed.transaction(commands);
  }

  private static String[] command(Step step) {
    return switch (step) {
      case Append append -> new String[] {"RPUSH", append.key(), append.element()};
      case Read read -> new String[] {"LRANGE", read.key(), "0", "-1"};
    };
  }

  private final class Recorded extends Deed {
    private final int client;
    private final List<Step> steps;
    private long invoked;

    Recorded(int client, List<Step> steps) {
      this.client = client;
      this.steps = steps;
    }

    @Override
    void begins() {
      invoked = clock.mark();
    }

    @Override
    void done(List<Reply> replies) {
      List<Step> seen = new ArrayList<>();
      for (int i = 0; i < steps.size(); i++) {
        seen.add(answered(steps.get(i), replies.get(i)));
      }
      history.add(new Transaction(client, seen, invoked, clock.mark(), Fate.ANSWERED));
    }

    @Override
    void refused() {
      history.add(new Transaction(client, steps, invoked, clock.mark(), Fate.REFUSED));
    }

    @Override
    void unknown() {
      history.add(new Transaction(client, steps, invoked, Operation.NEVER, Fate.UNKNOWN));
    }
  }

  private static Step answered(Step step, Reply reply) {
    if (reply.isError()) {
      throw new BrokenPromise("half a transaction", step + " was answered by " + reply);
    }
    return switch (step) {
      case Append append ->
          new Append(append.key(), append.element(), Integer.parseInt(reply.text()));
      case Read read -> new Read(read.key(), reply.parts().stream().map(Reply::text).toList());
    };
  }

  @Override
  public List<String[]> last() {
    ended = clock.mark();
    return keys.stream().map(key -> command(new Read(key, null))).toList();
  }

  @Override
  public void judge(List<Reply> ends) {
    int i = 0;
    for (String key : keys) {
      Step read = answered(new Read(key, null), ends.get(i++));
      history.add(new Transaction(-1, List.of(read), ended, clock.mark(), Fate.ANSWERED));
    }
    List<Anomaly> found = Serializability.check(history);
    if (!found.isEmpty()) {
      throw new BrokenPromise(found.getFirst().kind().toString(), found.getFirst().why());
    }
  }
}
