package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Accounts in two databases. Money is moved between those of one, and both databases are emptied
 * and exchanged as a whole. So each always adds up to nothing, and has as many keys as are found:
 * half of such a command would show.
 */
final class WholeDatabases implements SharedTask {
  private static final int ACCOUNTS = 8;
  private static final String[] DATABASES = {"5", "6"};

  private final Spread spread;

  WholeDatabases(Spread spread) {
    this.spread = spread;
  }

  private List<String> accounts() {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      all.add(spread.key("deposit" + i));
    }
    return all;
  }

  @Override
  public boolean locksAllKeys() {
    return true;
  }

  @Override
  public List<Request> next(Asker client) {
    String[] select = {"SELECT", DATABASES[client.below(2)]};
    List<String> some = accounts();
    Collections.swap(some, 0, client.below(ACCOUNTS));
    Collections.swap(some, 1, 1 + client.below(ACCOUNTS - 1));
    String amount = Integer.toString(1 + client.below(100));
    String[] decrease = {"DECRBY", some.get(0), amount};
    String[] increase = {"INCRBY", some.get(1), amount};
    // The TTL outlasts every run, but commands wait differently for a key that has one.
    String[] expire =
        client.keepsVolatileKeys()
            ? new String[] {"EXPIRE", some.get(1), "100000000"}
            : new String[] {"PERSIST", some.get(1)};
    String[] flush = {"FLUSHDB"};
    return switch (client.below(12)) {
      case 0 -> new Change().alone("SWAPDB", "5", "6");
      case 1 -> new Change().transaction(List.of(select, flush));
      case 2 -> new Change().transaction(List.of(select, decrease, flush, decrease, increase));
      case 3, 4, 5 -> {
        List<Request> requests = new ArrayList<>(new Change().alone(select));
        requests.addAll(new Audit(false).alone(Watched.words("MGET", some)));
        yield requests;
      }
      case 6, 7 -> {
        List<String[]> commands = new ArrayList<>(List.of(select, new String[] {"DBSIZE"}));
        some.forEach(account -> commands.add(new String[] {"GET", account}));
        yield new Audit(true).transaction(commands);
      }
      default -> new Change().transaction(List.of(select, decrease, increase, expire));
    };
  }

  private static final class Change extends Deed {
    @Override
    void done(List<Reply> replies) {
      for (Reply reply : replies) {
        if (reply.isError()) {
          throw new BrokenPromise("half a transaction", replies.toString());
        }
      }
    }
  }

  private static final class Audit extends Deed {
    private final boolean counts;

    Audit(boolean counts) {
      this.counts = counts;
    }

    @Override
    void done(List<Reply> replies) {
      List<Reply> balances =
          counts ? replies.subList(2, replies.size()) : replies.getFirst().parts();
      long sum = 0;
      int there = 0;
      for (Reply balance : balances) {
        sum += Watched.number(balance);
        there += balance.text() == null ? 0 : 1;
      }
      if (sum != 0 || counts && there != replies.get(1).number()) {
        throw new BrokenPromise("half a database", replies.toString());
      }
    }
  }

  /** All that can be judged was so before: nothing in the other databases is left of it. */
  @Override
  public List<String[]> last() {
    return List.of();
  }

  @Override
  public void judge(List<Reply> ends) {
    // see last
  }
}
