package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Items that clients put into lists and sets, and then only move: from list to list, from set to
 * set, or with a whole key to another name. Whatever becomes of a move, each item is at one place,
 * whoever looks.
 */
final class TravellingItems implements SharedTask {
  private static final int KEYS = 4;
  private static final int ITEMS = 30;

  private final Spread spread;

  /** Surely there. */
  private final Set<String> items = new TreeSet<>();

  /** Perhaps there, now or later. */
  private final Set<String> perhaps = new TreeSet<>();

  /** In which set each was last seen to go. */
  private final Map<String, Integer> sets = new HashMap<>();

  /** All names of lists that are renamed again and again, always to a new name. */
  private final List<String> bags = new ArrayList<>();

  /** Surely in one of these. */
  private final Set<String> inBags = new TreeSet<>();

  private String latestBag;

  private int made;

  TravellingItems(Spread spread) {
    this.spread = spread;
    latestBag = spread.key("bag0");
    bags.add(latestBag);
  }

  private String list(int number) {
    return spread.key("belt" + number);
  }

  private String set(int number) {
    return spread.key("pile" + number);
  }

  @Override
  public List<Request> next(Asker client) {
    int from = client.below(KEYS);
    int to = client.below(KEYS);
    if (spread.drawsScript(client) && client.percent(50)) {
      String[] there = {"RPOPLPUSH", list(from), list(to)};
      String[] on = {"RENAMENX", list(to), list(client.below(KEYS))};
      return new Move().script(client, List.of(there, client.percent(50) ? there : on));
    }
    return switch (client.below(made < ITEMS ? 20 : 16)) {
      case 0, 1, 2 -> new Move().alone("LMOVE", list(from), list(to), side(client), side(client));
      case 3, 4 -> new Move().alone("RPOPLPUSH", list(from), list(to));
      case 5, 6, 7, 8 -> sets.isEmpty() ? look() : moveMember(client, to);
      case 9 -> new Move().alone("RENAMENX", list(from), list(to));
      case 10 -> new Move().alone("RENAMENX", set(from), set(to));
      case 11, 12 -> renameBag(client);
      case 13, 14, 15 -> look();
      case 16 -> put("RPUSH", latestBag, -1);
      case 17, 18 -> put("RPUSH", list(to), -1);
      default -> put("SADD", set(to), to);
    };
  }

  private static String side(Asker client) {
    return client.percent(50) ? "LEFT" : "RIGHT";
  }

  private static class Move extends Deed {
    @Override
    void done(List<Reply> replies) {
      // it moved, or there was nothing to move
    }

    @Override
    boolean explains(Reply error) {
      return error.text().contains("no such key");
    }
  }

  private List<Request> moveMember(Asker client, int to) {
    String item = client.pick(new ArrayList<>(new TreeSet<>(sets.keySet())));
    Deed move =
        new Move() {
          @Override
          void done(List<Reply> replies) {
            sets.put(item, replies.getFirst().text().equals("1") ? to : client.below(KEYS));
          }
        };
    return move.alone("SMOVE", set(sets.get(item)), set(to), item);
  }

  /** To a name that no key ever had, so that nothing is overwritten. */
  private List<Request> renameBag(Asker client) {
    String from = client.percent(80) ? latestBag : client.pick(bags);
    String to = spread.key("bag" + bags.size());
    bags.add(to);
    Deed rename =
        new Move() {
          @Override
          void done(List<Reply> replies) {
            latestBag = to;
          }
        };
    return rename.alone("RENAME", from, to);
  }

  private List<Request> put(String command, String key, int set) {
    String item = "item" + ++made;
    Deed put =
        new Deed() {
          @Override
          void begins() {
            perhaps.add(item);
          }

          @Override
          void done(List<Reply> replies) {
            perhaps.remove(item);
            (bags.contains(key) ? inBags : items).add(item);
            if (set >= 0) {
              sets.put(item, set);
            }
          }

          @Override
          void refused() {
            perhaps.remove(item);
          }
        };
    return put.alone(command, key, item);
  }

  /** At all keys but the bag's: it has too many names. */
  private List<Request> look() {
    Deed look =
        new Deed() {
          private final Set<String> there = new TreeSet<>();

          @Override
          void begins() {
            there.addAll(items);
          }

          @Override
          void done(List<Reply> replies) {
            there.removeAll(count(replies));
            if (!there.isEmpty()) {
              throw new BrokenPromise("a lost item", there + " are not in " + replies);
            }
          }
        };
    return look.transaction(places());
  }

  private List<String[]> places() {
    List<String[]> commands = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      commands.add(new String[] {"LRANGE", list(i), "0", "-1"});
      commands.add(new String[] {"SMEMBERS", set(i)});
    }
    return commands;
  }

  private static Set<String> count(List<Reply> replies) {
    Set<String> found = new TreeSet<>();
    for (Reply reply : replies) {
      if (reply.isError()) {
        throw new BrokenPromise("no items", reply.text());
      }
      for (Reply item : reply.parts()) {
        if (!found.add(item.text())) {
          throw new BrokenPromise("an item twice", item.text() + " in " + replies);
        }
      }
    }
    return found;
  }

  @Override
  public List<String[]> last() {
    List<String[]> commands = places();
    bags.forEach(name -> commands.add(new String[] {"LRANGE", name, "0", "-1"}));
    return commands;
  }

  @Override
  public void judge(List<Reply> ends) {
    Set<String> found = count(ends);
    Set<String> missing = new TreeSet<>(items);
    missing.addAll(inBags);
    missing.removeAll(found);
    found.removeAll(items);
    found.removeAll(inBags);
    found.removeAll(perhaps);
    if (!missing.isEmpty() || !found.isEmpty()) {
      throw new BrokenPromise(
          missing.isEmpty() ? "an item from nowhere" : "a lost item",
          missing + " are missing, " + found + " are too many: " + ends);
    }
  }
}
