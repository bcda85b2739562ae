package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Transactions on JSON documents and Bloom filters. The balances in the documents always add up to
 * zero. Each item is added to both filters or to neither, so their answers always agree.
 */
@NullMarked
final class SharedDocuments implements SharedTask {
  private static final int DOCUMENTS = 4;
  private static final int ITEMS_OF_FILTER = 200;

  /** The number of members at which an object is stored in pages instead of in its key's cell. */
  private static final int MEMBERS_OF_PAGED = 30;

  private static final String BALANCE = ".account.balance";

  private final List<String> documents;
  private final Spread spread;
  private boolean exist;
  private int items;

  SharedDocuments(Spread spread) {
    this.spread = spread;
    this.documents = IntStream.range(0, DOCUMENTS).mapToObj(i -> spread.key("ledger" + i)).toList();
  }

  private static String empty(int otherMembers) {
    return IntStream.range(0, otherMembers)
        .mapToObj(i -> "\"m" + i + "\":\"" + "+".repeat(100) + "\",")
        .collect(Collectors.joining("", "{", "\"account\":{\"balance\":0}}"));
  }

  private String filter(int item, int side) {
    return spread.key("filter" + side + ":" + item / ITEMS_OF_FILTER);
  }

  @Override
  public List<Request> next(Asker client) {
    List<String[]> commands = new ArrayList<>();
    Deed deed;
    if (!exist) {
      for (int i = 0; i < DOCUMENTS; i++) {
        commands.add(
            new String[] {
              "JSON.SET", documents.get(i), "$", empty(i % 2 * MEMBERS_OF_PAGED), "NX"
            });
      }
      deed = new Change();
    } else if (client.percent(60)) {
      int from = client.below(DOCUMENTS);
      int to = (from + 1 + client.below(DOCUMENTS - 1)) % DOCUMENTS;
      int amount = 1 + client.below(100);
      commands.add(add(documents.get(from), -amount));
      commands.add(add(documents.get(to), amount));
      items++;
      commands.add(insert(0));
      commands.add(insert(1));
      deed = new Change();
      if (client.percent(25)) {
        return vetoed(client, commands);
      }
    } else {
      int item = items - client.below(3);
      commands.add(new String[] {"BF.EXISTS", filter(item, 0), "item" + item});
      commands.add(new String[] {"BF.EXISTS", filter(item, 1), "item" + item});
      commands.addAll(last());
      deed = new Audit();
    }
    return spread.drawsScript(client) ? deed.script(client, commands) : deed.transaction(commands);
  }

  /** A transaction that a watched key aborts after other groups have prepared their parts. */
  private List<Request> vetoed(Asker client, List<String[]> commands) {
    String watched = spread.key("veto" + client.below(8));
    List<Request> requests = new ArrayList<>(new Change().alone("WATCH", watched));
    requests.addAll(new Change().alone("INCR", watched));
    requests.addAll(new Change().transaction(commands));
    return requests;
  }

  private static String[] add(String key, int amount) {
    return new String[] {"JSON.NUMINCRBY", key, BALANCE, Integer.toString(amount)};
  }

  /**
   * The command that inserts the current item into one of the two Bloom filters. Both get the same
   * items, so they also have the same false positives.
   */
  private String[] insert(int side) {
    return new String[] {
      "BF.INSERT", filter(items, side), "CAPACITY", "1000", "ITEMS", "item" + items
    };
  }

  private final class Change extends Deed {
    @Override
    boolean mayBeWatched() {
      return true;
    }

    @Override
    void done(List<Reply> replies) {
      if (replies.stream().anyMatch(Reply::isError)) {
        throw new BrokenPromise("half a transaction", replies.toString());
      }
      exist = true;
    }
  }

  private final class Audit extends Deed {
    @Override
    void done(List<Reply> replies) {
      if (Watched.number(replies.get(0)) != Watched.number(replies.get(1))) {
        throw new BrokenPromise("half a transaction", "only one filter has an item: " + replies);
      }
      judge(replies.subList(2, replies.size()));
    }
  }

  @Override
  public List<String[]> last() {
    return documents.stream().map(key -> new String[] {"JSON.GET", key, BALANCE}).toList();
  }

  @Override
  public void judge(List<Reply> ends) {
    long sum = ends.stream().mapToLong(Watched::number).sum();
    if (sum != 0) {
      throw new BrokenPromise("a wrong sum", sum + " in the documents " + ends);
    }
  }
}
