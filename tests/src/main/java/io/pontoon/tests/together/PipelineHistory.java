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
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import io.pontoon.tests.together.Access.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Records what pipelining clients send and receive, and checks it. Not thread-safe. */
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
  private final boolean mayStopScripts;
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<Message> messages = new ArrayList<>();

  /** The reads that together cover every key that any command tried to write. */
  private final Set<Access> readBacks = new LinkedHashSet<>();

  private final List<String> enqueued = new ArrayList<>();

  /** For each queue item, when the command that adds it was sent. */
  private final Map<String, Long> enqueuedAt = new HashMap<>();

  /** For each queue item, the command that received it. */
  private final Map<String, String> dequeued = new HashMap<>();

  /** The items that replies to moves have named. */
  private final Set<String> moved = new HashSet<>();

  private final Leases leases = new Leases();

  /** The moves without a reply, each of which may have moved any item. */
  private final List<Move> unansweredMoves = new ArrayList<>();

  private int unansweredPops;
  private int patternSorts;
  private int wokenMoves;
  private long answered;

  /**
   * Starts an empty history.
   *
   * @param clock in nanoseconds
   * @param faultless whether the cluster suffers no faults: then no message or item may be lost
   * @param mayStopScripts whether {@code maxmemory} may stop a script at its first write
   */
  public PipelineHistory(History clock, boolean faultless, boolean mayStopScripts) {
    this.mayStopScripts = mayStopScripts;
    this.clock = clock;
    this.faultless = faultless;
  }

  /** How many commands, scripts and transactions have had a successful reply. */
  public long answered() {
    return answered;
  }

  /** How many reads have found that a key had expired. */
  public int expiredReads() {
    return leases.expiredReads();
  }

  /** How many sorts have read keys through patterns. */
  public int patternSorts() {
    return patternSorts;
  }

  /** How many blocking moves have received an item that was sent after them. */
  public int wokenMoves() {
    return wokenMoves;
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

  /** {@code BLMOVE} from a queue to the end of a list. */
  List<Request> move(
      Connection by, Consumer<String> onItem, String queue, String list, String timeout) {
    String[] words = {"BLMOVE", queue, list, "LEFT", "RIGHT", timeout};
    readBacks.add(new Access(Verb.LRANGE, list, ""));
    return new Move(by, onItem, words).alone(words);
  }

  /** Records that a subscriber has just received this message. */
  public void received(Connection by, String channel, String text) {
    long now = clock.mark();
    String description = by.name() + ", at " + seconds(now) + ": receives message " + text;
    List<Step> steps = List.of(Access.received(channel, text));
    transactions.add(new Transaction(unordered(), steps, now, now, Fate.ANSWERED, description));
  }

  /**
   * Returns an unused client number, so that the checker does not order the history entry with any
   * connection's other commands.
   */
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

    /** Adds the steps to the history, and returns the entry's description. */
    String add(List<Step> steps, Fate fate) {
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
      if (steps.isEmpty()) {
        return description;
      }
      Transaction whole = new Transaction(by.number(), steps, sent, returned, fate, description);
      if (by.quorum() && steps.size() > 1 && steps.stream().allMatch(Read.class::isInstance)) {
        for (Step step : steps) {
          transactions.add(
              new Transaction(unordered(), List.of(step), sent, returned, fate, description));
        }
      } else {
        transactions.add(whole);
      }
      return description;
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
    void begins() {
      super.begins();
      for (Access access : accesses) {
        if (access.verb() == Verb.LEASE) {
          transactions.add(Leases.expiry(unordered(), access.key(), sent));
        } else if (access.verb() == Verb.ENQUEUE) {
          enqueuedAt.put(access.element(), sent);
        }
      }
    }

    @Override
    boolean mayBeWatched() {
      return watched;
    }

    /**
     * Whether the error is expected because the {@code EVAL} that should have loaded the script may
     * have failed.
     */
    @Override
    boolean explains(Reply error) {
      return error.text().startsWith("NOSCRIPT");
    }

    @Override
    void done(List<Reply> replies) {
      List<Reply> each = new ArrayList<>();
      for (int i = 0; i < calls.size(); i++) {
        each.addAll(calls.get(i).split(replies.get(i)));
        patternSorts += calls.get(i).words().getFirst().startsWith("SORT") ? 1 : 0;
      }
      List<Step> steps = new ArrayList<>();
      for (int i = 0; i < accesses.size(); i++) {
        if (stopsScript(each.get(i))) {
          continue;
        }
        Step step = accesses.get(i).answered(each.get(i));
        boolean isOfLease = accesses.get(i).verb() == Verb.GET_LEASE;
        steps.addAll(isOfLease ? leases.steps((Read) step, sent) : List.of(step));
      }
      String description = add(steps, Fate.ANSWERED);
      for (int i = 0; i < accesses.size(); i++) {
        if (stopsScript(each.get(i))) {
          stopped(accesses.get(i));
        } else {
          ended(accesses.get(i), each.get(i).isError() ? Fate.UNKNOWN : Fate.ANSWERED, description);
        }
      }
    }

    /**
     * Records an access of a script that {@code maxmemory} stopped. The script has changed no key,
     * but may have published before its first write.
     */
    private void stopped(Access access) {
      Fate fate = access.verb() == Verb.PUBLISH ? Fate.UNKNOWN : Fate.REFUSED;
      ended(access, fate, add(List.of(access.unanswered()), fate));
    }

    @Override
    void refused(Reply error) {
      if (stopsScript(error)) {
        accesses.forEach(this::stopped);
      } else {
        refused();
      }
    }

    @Override
    void refused() {
      failed(Fate.REFUSED);
    }

    @Override
    void unknown() {
      if (!mayStopScripts || calls.stream().noneMatch(Call::isScript)) {
        failed(Fate.UNKNOWN);
        return;
      }
      // Record each call and message as a separate entry. Under maxmemory, any script may have
      // stopped at its first write, even after publishing.
      for (Call call : calls) {
        List<Step> onKeys = new ArrayList<>();
        for (Access access : call.accesses()) {
          if (access.verb() == Verb.PUBLISH) {
            ended(access, Fate.UNKNOWN, add(List.of(access.unanswered()), Fate.UNKNOWN));
          } else {
            onKeys.add(access.unanswered());
          }
        }
        add(onKeys, Fate.UNKNOWN);
      }
    }

    private void failed(Fate fate) {
      String description = add(accesses.stream().map(Access::unanswered).toList(), fate);
      accesses.forEach(access -> ended(access, fate, description));
    }

    /**
     * Records the outcome of an access. Replies arrive in order, so messages are numbered in the
     * order sent.
     */
    private void ended(Access access, Fate fate, String description) {
      if (access.verb() == Verb.PUBLISH) {
        boolean guaranteed = faultless || summary.startsWith(access.command());
        messages.add(
            new Message(
                access.element(),
                by.number(),
                messages.size(),
                sent,
                fate,
                guaranteed,
                description));
      } else if (access.verb() == Verb.ENQUEUE && fate == Fate.ANSWERED) {
        enqueued.add(access.element());
      } else if (access.verb() == Verb.LEASE && fate == Fate.ANSWERED) {
        leases.written(access.key(), clock.mark());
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
      String description = add(steps, Fate.ANSWERED);
      for (String item : items) {
        noteTaken(item, description);
        onItem.accept(item);
      }
    }

    @Override
    void unknown() {
      unansweredPops++;
    }
  }

  private void noteTaken(String item, String description) {
    String before = dequeued.put(item, description);
    if (before != null) {
      throw new BrokenPromise("an element twice", item + "\n  " + before + "\n  " + description);
    }
  }

  private final class Move extends Entry {
    private final Consumer<String> onItem;
    private final String queue;
    private final String list;

    Move(Connection by, Consumer<String> onItem, String... words) {
      super(by, String.join(" ", words));
      this.onItem = onItem;
      this.queue = words[1];
      this.list = words[2];
    }

    @Override
    void done(List<Reply> replies) {
      String item = replies.getFirst().text();
      if (item != null) {
        List<Step> steps = List.of(Access.received(queue, item), new Append(list, item, 0));
        noteTaken(item, add(steps, Fate.ANSWERED));
        moved.add(item);
        wokenMoves += enqueuedAt.getOrDefault(item, 0L) > sent ? 1 : 0;
        onItem.accept(item);
      }
    }

    @Override
    void unknown() {
      unansweredMoves.add(this);
    }
  }

  /**
   * Finds queue items that appear in a list although no reply to a move named them, and attributes
   * them to moves that got no reply. If a list has more such items than such moves, the checker
   * reports the rest as never written.
   */
  private void addUnansweredMoves() {
    Map<String, Set<String>> itemsByList = new HashMap<>();
    unansweredMoves.forEach(move -> itemsByList.put(move.list, new LinkedHashSet<>()));
    for (Transaction transaction : transactions) {
      for (Step step : transaction.steps()) {
        Set<String> items = itemsByList.get(step.key());
        if (items != null && step instanceof Read read && read.seen() != null) {
          read.seen().stream()
              .filter(item -> enqueuedAt.containsKey(item) && !moved.contains(item))
              .forEach(items::add);
        }
      }
    }
    Map<String, Long> firstSent = new HashMap<>();
    unansweredMoves.forEach(move -> firstSent.merge(move.list, move.sent, Math::min));
    for (Move move : unansweredMoves) {
      Iterator<String> items = itemsByList.getOrDefault(move.list, Set.of()).iterator();
      if (items.hasNext()) {
        String item = items.next();
        items.remove();
        String description = "a move to " + move.list + " without a reply";
        noteTaken(item, description);
        List<Step> steps = List.of(new Append(move.list, item, 0));
        long sent = firstSent.getOrDefault(move.list, move.sent);
        transactions.add(
            new Transaction(unordered(), steps, sent, Operation.NEVER, Fate.UNKNOWN, description));
      }
    }
  }

  /**
   * Checks the whole history, after {@link Pipelines#finalReads}.
   *
   * @throws BrokenPromise when one Redis could not have produced it
   */
  public void check(
      ConnectionOrder order, OrderExemption exemption, List<Subscription> subscriptions) {
    addUnansweredMoves();
    List<Anomaly> found = Serializability.check(transactions, order, exemption);
    if (!found.isEmpty()) {
      throw new BrokenPromise(found.getFirst().kind().toString(), found.getFirst().why());
    }
    Publications.check(messages, subscriptions)
        .ifPresent(violation -> {
          throw new BrokenPromise(violation.kind(), violation.seen());
        });
    List<String> missing = enqueued.stream().filter(item -> !dequeued.containsKey(item)).toList();
    if (faultless && missing.size() > unansweredPops) {
      throw new BrokenPromise(
          "lost elements", missing + " are gone, and " + unansweredPops + " pops had no reply");
    }
  }
}
