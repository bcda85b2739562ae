package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.check.History;
import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.queue.Publications;
import io.pontoon.tests.check.queue.Publications.Message;
import io.pontoon.tests.check.queue.Publications.Subscription;
import io.pontoon.tests.check.serial.Anomaly;
import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.check.serial.OrderExemption;
import io.pontoon.tests.check.serial.Serializability;
import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import io.pontoon.tests.together.Access.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Records what pipelining clients send and receive, and checks it. One thread at a time. */
@NullMarked
public final class PipelineHistory {
  /**
   * One connection of a client.
   *
   * @param number unique among all connections
   * @param name describes it in a report
   * @param quorum whether it reads at {@code QUORUM}, where a read of several keys is not atomic
   */
  public record Connection(int number, String name, boolean quorum) {}

  private final History clock;
  private final boolean faultless;
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<Message> messages = new ArrayList<>();

  /** The reads that show every key that a command was to write. */
  private final Set<Access> readBacks = new LinkedHashSet<>();

  private final List<String> enqueued = new ArrayList<>();

  /** By queue item, the command that received it. */
  private final Map<String, String> dequeued = new HashMap<>();

  private int unansweredPops;
  private long answered;

  /**
   * Starts an empty history.
   *
   * @param clock in nanoseconds
   * @param faultless whether the cluster suffers no faults: then no message or item may be lost
   */
  public PipelineHistory(History clock, boolean faultless) {
    this.clock = clock;
    this.faultless = faultless;
  }

  /** How many commands, scripts and transactions have had a successful reply. */
  public long answered() {
    return answered;
  }

  List<Access> readBacks() {
    return List.copyOf(readBacks);
  }

  List<Request> command(Connection by, Call call) {
    return new Recorded(by, List.of(call), call.summary(), false).alone(call.command());
  }

  List<Request> transaction(Connection by, List<Call> calls, boolean watched) {
    String summary =
        calls.stream().map(Call::summary).collect(Collectors.joining("; ", "MULTI; ", "; EXEC"));
    return new Recorded(by, calls, summary, watched)
        .transaction(calls.stream().map(Call::command).toList());
  }

  /** {@code LPOP}, {@code BLPOP} or an {@code LRANGE} of what is left in a queue at the end. */
  List<Request> dequeue(Connection by, Consumer<String> onItem, String... words) {
    return new Dequeue(by, onItem, words).alone(words);
  }

  /** A subscriber has received this message just now. */
  public void received(Connection by, String channel, String text) {
    long now = clock.mark();
    String description = by.name() + ", at " + seconds(now) + ": receives message " + text;
    List<Step> steps = List.of(Access.received(channel, text));
    transactions.add(new Transaction(unordered(), steps, now, now, Fate.ANSWERED, description));
  }

  /** A client of its own, for an entry that has no place in its connection's order. */
  private int unordered() {
    return -1 - transactions.size();
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.6f s", nanos / 1e9);
  }

  /** A command or transaction that becomes one entry of the history. */
  private abstract class Entry extends Deed {
    final Connection by;
    final String summary;
    long sent;

    Entry(Connection by, String summary) {
      this.by = by;
      this.summary = summary;
    }

    @Override
    void begins() {
      sent = clock.mark();
    }

    Transaction add(List<Step> steps, Fate fate) {
      long now = clock.mark();
      String end =
          switch (fate) {
            case ANSWERED -> "answered";
            case REFUSED -> "refused";
            case UNKNOWN -> "INDETERMINATE or disconnected";
          };
      String description =
          by.name() + ", sent " + seconds(sent) + ", " + end + " " + seconds(now) + ": " + summary;
      long returned = fate == Fate.UNKNOWN ? Operation.NEVER : now;
      answered += fate == Fate.ANSWERED ? 1 : 0;
      Transaction whole = new Transaction(by.number(), steps, sent, returned, fate, description);
      if (by.quorum() && steps.size() > 1 && steps.stream().allMatch(Read.class::isInstance)) {
        for (Step step : steps) {
          transactions.add(
              new Transaction(unordered(), List.of(step), sent, returned, fate, description));
        }
      } else {
        transactions.add(whole);
      }
      return whole;
    }
  }

  private final class Recorded extends Entry {
    private final List<Call> calls;
    private final List<Access> accesses;
    private final boolean watched;

    Recorded(Connection by, List<Call> calls, String summary, boolean watched) {
      super(by, summary);
      this.calls = calls;
      this.accesses = calls.stream().flatMap(call -> call.accesses().stream()).toList();
      this.watched = watched;
      accesses.stream().filter(Access::stores).map(Access::readBack).forEach(readBacks::add);
    }

    @Override
    boolean mayBeWatched() {
      return watched;
    }

    /** The {@code EVAL} that was to load the source may have failed. */
    @Override
    boolean explains(Reply error) {
      return error.text().startsWith("NOSCRIPT");
    }

    @Override
    void done(List<Reply> replies) {
      List<Reply> each = new ArrayList<>();
      for (int i = 0; i < calls.size(); i++) {
        each.addAll(calls.get(i).split(replies.get(i)));
      }
      List<Step> steps = new ArrayList<>();
      for (int i = 0; i < accesses.size(); i++) {
        steps.add(accesses.get(i).answered(each.get(i)));
      }
      Transaction transaction = add(steps, Fate.ANSWERED);
      for (int i = 0; i < accesses.size(); i++) {
        ended(accesses.get(i), each.get(i).isError() ? Fate.UNKNOWN : Fate.ANSWERED, transaction);
      }
    }

    @Override
    void refused() {
      failed(Fate.REFUSED);
    }

    @Override
    void unknown() {
      failed(Fate.UNKNOWN);
    }

    private void failed(Fate fate) {
      Transaction transaction = add(accesses.stream().map(Access::unanswered).toList(), fate);
      accesses.forEach(access -> ended(access, fate, transaction));
    }

    /** Replies come in order, so messages are numbered in the order sent. */
    private void ended(Access access, Fate fate, Transaction transaction) {
      if (access.verb() == Verb.PUBLISH) {
        boolean guaranteed = faultless || summary.startsWith("PUBLISH");
        messages.add(
            new Message(
                access.element(),
                by.number(),
                messages.size(),
                sent,
                fate,
                guaranteed,
                transaction.description()));
      } else if (access.verb() == Verb.ENQUEUE && fate == Fate.ANSWERED) {
        enqueued.add(access.element());
      }
    }
  }

  private final class Dequeue extends Entry {
    private final Consumer<String> onItem;
    private final String name;
    private final String firstQueue;

    Dequeue(Connection by, Consumer<String> onItem, String... words) {
      super(by, String.join(" ", words));
      this.onItem = onItem;
      this.name = words[0];
      this.firstQueue = words[1];
    }

    @Override
    void done(List<Reply> replies) {
      Reply reply = replies.getFirst();
      List<String> texts = reply.parts() == null ? List.of() : reply.texts();
      if (name.equals("BLPOP") && !texts.isEmpty()) {
        took(texts.getFirst(), texts.subList(1, texts.size()));
      } else if (!texts.isEmpty()) {
        took(firstQueue, texts);
      } else if (reply.text() != null) {
        took(firstQueue, List.of(reply.text()));
      }
    }

    private void took(String queue, List<String> items) {
      List<Step> steps = items.stream().map(item -> Access.received(queue, item)).toList();
      String description = add(steps, Fate.ANSWERED).description();
      for (String item : items) {
        String before = dequeued.put(item, description);
        if (before != null) {
          throw new BrokenPromise(
              "an element twice", item + "\n  " + before + "\n  " + description);
        }
        onItem.accept(item);
      }
    }

    @Override
    void unknown() {
      unansweredPops++;
    }
  }

  /**
   * Checks the whole history, after {@link Pipelines#finalReads}.
   *
   * @throws BrokenPromise when one Redis could not have produced it
   */
  public void check(
      ConnectionOrder order, OrderExemption exemption, List<Subscription> subscriptions) {
    List<Anomaly> found = Serializability.check(transactions, order, exemption);
    if (!found.isEmpty()) {
      throw new BrokenPromise(found.getFirst().kind().toString(), found.getFirst().why());
    }
    Publications.check(messages, subscriptions)
        .ifPresent(
            violation -> {
              throw new BrokenPromise(violation.kind(), violation.seen());
            });
    List<String> missing = enqueued.stream().filter(item -> !dequeued.containsKey(item)).toList();
    if (faultless && missing.size() > unansweredPops) {
      throw new BrokenPromise(
          "lost elements", missing + " are gone, and " + unansweredPops + " pops had no reply");
    }
  }
}
