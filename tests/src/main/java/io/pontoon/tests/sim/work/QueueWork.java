package io.pontoon.tests.sim.work;

import io.pontoon.tests.sim.Evictions;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Two queues of one slot, into which clients push elements and from which others take them, and
 * wait for them if need be. No element is taken twice, and none is lost: those that are missing in
 * the end are no more than the commands of which nobody knows what became of them.
 */
final class QueueWork {
  private static final String[] QUEUES = {"{queue}0", "{queue}1"};

  private final Set<String> pushed = new LinkedHashSet<>();

  /** Nobody knows whether these were pushed. */
  private final Set<String> perhapsPushed = new LinkedHashSet<>();

  private final Set<String> taken = new LinkedHashSet<>();
  private int perhapsTaken;
  private long elements;
  private final Evictions evictions;

  QueueWork(Evictions evictions) {
    this.evictions = evictions;
  }

  PendingCommand next(SimRandom chance) {
    String queue = QUEUES[chance.below(2)];
    String other = QUEUES[chance.below(2)];
    String timeout = chance.chance(0.2) ? "4" : "0." + (1 + chance.below(9));
    return switch (chance.below(12)) {
      case 0, 1, 2, 3, 4 -> push(chance.chance(0.5) ? "LPUSH" : "RPUSH", queue);
      case 5, 6 -> new Take(1, "BLPOP", queue, timeout);
      case 7 -> new Take(1, "BRPOP", queue, other, timeout);
      case 8 -> new Take(1, "BLMPOP", timeout, "2", queue, other, "LEFT", "COUNT", "2");
      case 9 -> new Take(1, "LPOP", queue);
      default -> new Move("BLMOVE", queue, other, "LEFT", "RIGHT", timeout);
    };
  }

  private PendingCommand push(String command, String queue) {
    String element = "q" + ++elements;
    return new PendingCommand(command, queue, element) {
      @Override
      public void sent() {
        perhapsPushed.add(element);
      }

      @Override
      public void replied(Reply reply) {
        if (!reply.isIndeterminate()) {
          perhapsPushed.remove(element);
        }
        if (!reply.isError()) {
          pushed.add(element);
        }
        wasAnswered();
      }

      @Override
      public void lost() {
        // it may have been pushed, or yet be
      }
    };
  }

  /** Shows what is left. */
  PendingCommand left(Set<String> left, int queue) {
    return new PendingCommand("LRANGE", QUEUES[queue], "0", "-1") {
      @Override
      public void sent() {
        // nothing to remember
      }

      @Override
      public void replied(Reply reply) {
        reply.elements().forEach(element -> left.add(element.text()));
        wasAnswered();
      }

      @Override
      public void lost() {
        throw new SimFailure("no answer", "a queue cannot be read in the end");
      }
    };
  }

  /** {@code left}: what is in the queues when all is over. */
  void judge(Set<String> left) {
    Set<String> missing = new LinkedHashSet<>(pushed);
    missing.removeAll(taken);
    missing.removeAll(left);
    if (missing.size() > perhapsTaken && Stream.of(QUEUES).noneMatch(evictions::has)) {
      throw new SimFailure(
          "lost elements",
          missing + " were pushed and not taken, and " + perhapsTaken + " takes are unknown");
    }
    for (String element : left) {
      if (taken.contains(element)) {
        throw new SimFailure("an element twice", element + " was taken and is still there");
      }
    }
  }

  /** Takes elements; those of an array that are no key are elements. */
  private final class Take extends PendingCommand {
    private final int most;

    Take(int most, String... words) {
      super(words);
      this.most = words[0].equals("BLMPOP") ? 2 : most;
    }

    @Override
    public void sent() {
      // nothing to remember
    }

    @Override
    public void replied(Reply reply) {
      if (reply.isIndeterminate()) {
        perhapsTaken += most;
      } else if (!reply.isError()) {
        take(reply);
      }
      wasAnswered();
    }

    private void take(Reply reply) {
      if (reply.elements() != null) {
        reply.elements().forEach(this::take);
      } else if (reply.text() != null && !reply.text().startsWith("{")) {
        boolean known = pushed.contains(reply.text()) || perhapsPushed.contains(reply.text());
        if (!known || !taken.add(reply.text())) {
          throw new SimFailure(
              known ? "an element twice" : "an element from nowhere",
              reply.text() + " came to " + this);
        }
      }
    }

    @Override
    public void lost() {
      perhapsTaken += most;
    }
  }

  /** Whatever becomes of it, the element is in one of the queues. */
  private static final class Move extends PendingCommand {
    Move(String... words) {
      super(words);
    }

    @Override
    public void sent() {
      // nothing to remember
    }

    @Override
    public void replied(Reply reply) {
      wasAnswered();
    }

    @Override
    public void lost() {
      // the element stays
    }
  }
}
