package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Queues in all groups, into which clients put items, and at all of which others wait for some. No
 * item is taken twice, and none is lost: those that are missing in the end are no more than the
 * takes of which nobody knows what became.
 */
final class SharedQueues implements SharedTask {
  private static final int QUEUES = 3;

  private final Spread spread;
  private final Set<String> put = new TreeSet<>();
  private final Set<String> perhapsPut = new TreeSet<>();
  private final Set<String> taken = new TreeSet<>();
  private int perhapsTaken;
  private int made;

  SharedQueues(Spread spread) {
    this.spread = spread;
  }

  private String queue(int number) {
    return spread.key("queue" + number % QUEUES);
  }

  @Override
  public List<Request> next(Asker client) {
    int first = client.below(QUEUES);
    String one = queue(first);
    String other = queue(first + 1);
    String third = queue(first + 2);
    String timeout = "0." + (1 + client.below(9));
    return switch (client.below(9)) {
      case 0 -> new Take().alone("BLPOP", one, other, third, timeout);
      case 1 -> new Take().alone("BRPOP", one, other, timeout);
      case 2 -> new Take().alone("BLMPOP", timeout, "3", one, other, third, "LEFT");
      case 3 -> new Move().alone("BLMOVE", one, other, "LEFT", "RIGHT", timeout);
      default -> new Put("item" + ++made).alone("RPUSH", one, "item" + made);
    };
  }

  private final class Put extends Deed {
    private final String item;

    Put(String item) {
      this.item = item;
    }

    @Override
    void begins() {
      perhapsPut.add(item);
    }

    @Override
    void done(List<Reply> replies) {
      perhapsPut.remove(item);
      put.add(item);
    }

    @Override
    void refused() {
      perhapsPut.remove(item);
    }
  }

  /** Whatever becomes of it, the item is in one of the queues. */
  private static final class Move extends Deed {
    @Override
    void done(List<Reply> replies) {
      // there was one, or none
    }
  }

  private final class Take extends Deed {
    @Override
    void done(List<Reply> replies) {
      take(replies.getFirst());
    }

    private void take(Reply reply) {
      if (reply.parts() != null) {
        reply.parts().forEach(this::take);
      } else if (reply.text() != null && reply.text().startsWith("item")) {
        boolean known = put.contains(reply.text()) || perhapsPut.contains(reply.text());
        if (!known || !taken.add(reply.text())) {
          throw new BrokenPromise(
              known ? "an item twice" : "an item from nowhere", reply.text() + " was taken");
        }
      }
    }

    @Override
    void unknown() {
      perhapsTaken++;
    }
  }

  @Override
  public List<String[]> last() {
    List<String[]> commands = new ArrayList<>();
    for (int i = 0; i < QUEUES; i++) {
      commands.add(new String[] {"LRANGE", queue(i), "0", "-1"});
    }
    return commands;
  }

  @Override
  public void judge(List<Reply> ends) {
    Set<String> missing = new TreeSet<>(put);
    missing.removeAll(taken);
    for (Reply queue : ends) {
      for (Reply item : queue.parts()) {
        missing.remove(item.text());
        if (taken.contains(item.text())) {
          throw new BrokenPromise("an item twice", item.text() + " was taken and is still there");
        }
      }
    }
    if (missing.size() > perhapsTaken) {
      throw new BrokenPromise(
          "a lost item", missing + " are missing, and " + perhapsTaken + " takes are unknown");
    }
  }
}
