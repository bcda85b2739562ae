package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Accounts that begin at nothing and may be overdrawn. Money is only moved between them, so that
 * they always add up to nothing, whoever looks.
 */
final class Bank implements SharedTask {
  private static final int ACCOUNTS = 20;

  /**
   * Reads both balances and writes them back: without isolation another's transfer would be lost.
   */
  private static final String TRANSFER =
      "local a, b = KEYS[1], KEYS[2] or ARGV[2]"
          + " redis.call('set', a, (redis.call('get', a) or 0) - ARGV[1])"
          + " redis.call('set', b, (redis.call('get', b) or 0) + ARGV[1]) return 1";

  private final Spread spread;
  private final Map<Integer, Watched> watches = new HashMap<>();

  Bank(Spread spread) {
    this.spread = spread;
  }

  private String account(int number) {
    return spread.key("account" + number);
  }

  private List<String> accounts() {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      all.add(account(i));
    }
    return all;
  }

  @Override
  public List<Request> next(Asker client) {
    Watched watched = watches.remove(client.number());
    if (watched != null && watched.isWhole(client)) {
      return moveWatched(client, watched);
    }
    List<String> some = accounts();
    for (int i = 0; i < 3; i++) {
      Collections.swap(some, i, i + client.below(ACCOUNTS - i));
    }
    if (spread.drawsScript(client)) {
      return script(client, some);
    }
    return switch (client.below(20)) {
      case 0, 1 -> new Audit().transaction(some.stream().map(Bank::get).toList());
      case 2, 3 -> new Audit().alone(Watched.words("MGET", some));
      case 4, 5, 6, 7, 8 -> {
        Watched begun = new Watched(client, some.subList(0, 2));
        watches.put(client.number(), begun);
        yield begun.commands();
      }
      default -> new Movement().transaction(move(client, some));
    };
  }

  private List<Request> script(Asker client, List<String> some) {
    String amount = Integer.toString(1 + client.below(100));
    String[] declared = {"EVAL", TRANSFER, "2", some.get(0), some.get(1), amount};
    String[] undeclared = {"EVAL", TRANSFER, "1", some.get(1), amount, some.get(2)};
    return switch (client.below(8)) {
      case 0 -> new Audit().script(client, some.stream().map(Bank::get).toList());
      case 1 -> new Movement().transaction(List.of(declared, undeclared));
      case 2, 3, 4 -> new Movement().alone(declared);
      default -> new Movement().alone(undeclared);
    };
  }

  private static List<String[]> move(Asker client, List<String> from) {
    int amount = 1 + client.below(100);
    int part = client.percent(30) ? client.below(amount + 1) : 0;
    List<String[]> commands = new ArrayList<>();
    commands.add(new String[] {"DECRBY", from.get(0), Integer.toString(amount)});
    commands.add(new String[] {"INCRBY", from.get(1), Integer.toString(amount - part)});
    if (part > 0) {
      commands.add(new String[] {"INCRBY", from.get(2), Integer.toString(part)});
    }
    return commands;
  }

  private static List<Request> moveWatched(Asker client, Watched watched) {
    int amount = 1 + client.below(100);
    String[] first = {"SET", watched.key(0), Long.toString(watched.value(0) - amount)};
    String[] second = {"SET", watched.key(1), Long.toString(watched.value(1) + amount)};
    return new Movement().transaction(List.of(first, second));
  }

  private static String[] get(String key) {
    return new String[] {"GET", key};
  }

  @Override
  public List<String[]> last() {
    return accounts().stream().map(Bank::get).toList();
  }

  @Override
  public void judge(List<Reply> ends) {
    long sum = 0;
    for (Reply balance : ends) {
      sum += Watched.number(balance);
    }
    if (sum != 0) {
      throw new BrokenPromise("a wrong sum", sum + " in " + ends);
    }
  }

  /** What a backup holds of it. */
  void audit(Map<String, String> dump) {
    judge(accounts().stream().map(key -> new Reply('$', dump.get(key), null)).toList());
  }

  /** Whatever becomes of it, no money is lost. */
  private static final class Movement extends Deed {
    @Override
    boolean mayBeWatched() {
      return true;
    }

    @Override
    void done(List<Reply> replies) {
      for (Reply reply : replies) {
        // Each script moves its money as a whole, and the audits would show half of one.
        if (reply.isError() && !stopsScript(reply)) {
          throw new BrokenPromise("half a transaction", replies.toString());
        }
      }
    }
  }

  private final class Audit extends Deed {
    @Override
    boolean mayBeWatched() {
      return true;
    }

    @Override
    void done(List<Reply> replies) {
      judge(replies.size() == 1 ? replies.getFirst().parts() : replies);
    }
  }
}
