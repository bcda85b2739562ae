package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.check.History;
import java.util.ArrayList;
import java.util.List;

/**
 * What clients do with several keys at once: each has a task for life, and shares it with some
 * others. That nothing of it is done by halves, lost, or seen too early is judged while they work,
 * and when all is over. One thread at a time.
 */
public final class SeveralKeys {
  private static final int KEYS_AT_ONCE = 15;

  private final List<SharedTask> tasks;
  private final BackedUp backups;
  private long carriedOut;

  /**
   * @param clock from which positions in time are taken
   */
  public SeveralKeys(Spread spread, History clock) {
    this(spread, clock, false, false);
  }

  /**
   * @param backups whether some clients take backups, which only Pontoon knows
   * @param documents whether some use JSON documents and Bloom filters
   */
  public SeveralKeys(Spread spread, History clock, boolean backups, boolean documents) {
    Bank bank = new Bank(spread);
    WritesInARow rows = new WritesInARow(spread);
    this.backups = new BackedUp(bank::audit, rows::audit);
    List<SharedTask> all = new ArrayList<>();
    if (spread != Spread.NONE) {
      all.add(new AppendedLists(clock, spread));
      all.add(bank);
      all.add(rows);
      all.add(new WatchedCounters(spread));
      all.add(new TravellingItems(spread));
      all.add(new RepeatedWrites(spread));
      all.add(new WholeDatabases(spread));
      all.add(new SharedQueues(spread));
    }
    if (spread != Spread.NONE && documents) {
      all.add(new SharedDocuments(spread));
    }
    if (spread != Spread.NONE && backups) {
      all.add(this.backups);
    }
    this.tasks = List.copyOf(all);
  }

  /** Keys that are in use. */
  public List<String> keys() {
    return tasks.stream().flatMap(task -> task.last().stream()).map(read -> read[1]).toList();
  }

  /** How many backups were fetched, and judged. */
  public int backups() {
    return backups.audited();
  }

  /** So many clients are needed, or a multiple of that. */
  public int tasks() {
    return tasks.size();
  }

  /** How many commands were surely carried out, those in transactions included. */
  public long carriedOut() {
    return carriedOut;
  }

  /** Whether the task of the client with this number locks all keys. */
  public boolean locksAllKeys(int client) {
    return tasks.get(client % tasks.size()).locksAllKeys();
  }

  /** What a client sends in one go, once all that it sent before has ended. */
  public List<Request> next(Asker client) {
    List<Request> requests = tasks.get(client.number() % tasks.size()).next(client);
    return requests.stream().<Request>map(Counted::new).toList();
  }

  private final class Counted extends Request {
    private final Request request;

    Counted(Request request) {
      super(request.words());
      this.request = request;
    }

    @Override
    public void sent() {
      request.sent();
    }

    @Override
    public void replied(Reply reply) {
      String first = words()[0];
      if (first.equals("EXEC")) {
        carriedOut += reply.parts() == null ? 0 : reply.parts().size();
      } else if (!reply.isError() && !first.equals("MULTI") && !"QUEUED".equals(reply.text())) {
        carriedOut++;
      }
      request.replied(reply);
    }

    @Override
    public void lost() {
      request.lost();
    }
  }

  /** What every key ends at: to be called when nobody asks for anything any more. */
  public Ends ends() {
    return new Ends();
  }

  /** The last reads of all tasks, asked again until they are answered. */
  public final class Ends {
    private final List<LastRead> reads = new ArrayList<>();
    private final List<Integer> ofTask = new ArrayList<>();

    private Ends() {
      for (SharedTask task : tasks) {
        List<String[]> last = task.last();
        last.forEach(command -> reads.add(new LastRead(command)));
        ofTask.add(last.size());
      }
    }

    /** How many keys have not been written and read yet. */
    public int left() {
      return (int) reads.stream().filter(LastRead::isOpen).count();
    }

    /** The commands for some of these. */
    public List<Request> open() {
      return reads.stream()
          .filter(LastRead::isOpen)
          .limit(KEYS_AT_ONCE)
          .flatMap(read -> read.requests().stream())
          .toList();
    }

    /**
     * Judges all that was done, when none is left.
     *
     * @throws BrokenPromise when no serial execution explains it
     */
    public void judge() {
      List<Reply> replies = reads.stream().map(read -> read.reply).toList();
      int from = 0;
      for (int i = 0; i < tasks.size(); i++) {
        int to = from + ofTask.get(i);
        tasks.get(i).judge(replies.subList(from, to));
        from = to;
      }
    }
  }

  /** First a write that changes nothing, then a read, of one key. */
  private static final class LastRead {
    private final String[] command;
    private boolean written;
    private Reply reply;

    LastRead(String... command) {
      this.command = command;
    }

    boolean isOpen() {
      return !written || reply == null;
    }

    List<Request> requests() {
      Deed write =
          new Deed() {
            @Override
            void done(List<Reply> replies) {
              written = true;
            }
          };
      Deed read =
          new Deed() {
            @Override
            void done(List<Reply> replies) {
              reply = replies.getFirst();
            }
          };
      List<Request> both = new ArrayList<>(write.alone("PERSIST", command[1]));
      both.addAll(read.alone(command));
      return both;
    }
  }
}
