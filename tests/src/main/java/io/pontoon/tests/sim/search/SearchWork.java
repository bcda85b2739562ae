package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The documents, indexes and searching clients of a world. */
@NullMarked
public final class SearchWork implements Work {
  private static final int WRITERS = 3;
  private static final int SEARCHERS = 2;
  private static final int FIRST_CLIENT = 7_000;
  private static final long MILLI = 1_000_000;
  private static final long ANSWERS_WITHIN = 30_000 * MILLI;
  private static final int FINAL_QUERIES = 20;

  /** Keys whose slots and prefixes the injected faults should target. */
  public static final List<String> KEYS = IntStream.range(0, 30).mapToObj(SearchWork::key).toList();

  /** The first words of the errors that faults can cause. */
  private static final Set<String> TRANSIENT =
      Set.of(
          "CLUSTERDOWN",
          "BUSY",
          "OOM",
          "MISCONF",
          "TRYAGAIN",
          "EXECABORT",
          "INDETERMINATE",
          "Timeout");

  private final SimWorld world;
  private final Indexes indexes = new Indexes();
  private final List<Document> hashes = new ArrayList<>();
  private final List<Document> jsons = new ArrayList<>();
  private final List<SimClient> clients = new ArrayList<>();

  /**
   * A client that searches right after each write is acknowledged, when the write's transaction may
   * still be only prepared in some groups.
   */
  private final SimClient follower;

  final QueryFailures failures;

  private int lastNumber;
  private int checked;

  public SearchWork(SimWorld world) {
    this.world = world;
    this.failures = new QueryFailures(world);
    long think = world.plan().thinkNanos();
    add(indexes, 200 * MILLI);
    for (int i = 0; i < WRITERS; i++) {
      add(new Writer(world, this), think);
    }
    for (int i = 0; i < SEARCHERS; i++) {
      add(this, 2 * think);
    }
    this.follower = add(this, think);
    follower.rest();
    world.coverage().buildsIndex(indexes::isBuilding);
  }

  private SimClient add(Work work, long thinkNanos) {
    clients.add(new SimClient(world, FIRST_CLIENT + clients.size(), work, 0, thinkNanos));
    return clients.getLast();
  }

  public List<SimClient> clients() {
    return clients;
  }

  /** How many results were checked. */
  public int queries() {
    return checked;
  }

  private static String key(int serial) {
    return Document.PREFIX + ":" + serial % 5 + ":" + serial;
  }

  Document newDocument() {
    int serial = hashes.size() + jsons.size();
    Document document = new Document(key(serial), serial % 2 == 1);
    documents(document.isJson()).add(document);
    return document;
  }

  List<Document> documents(boolean isJson) {
    return isJson ? jsons : hashes;
  }

  int newNumber() {
    return ++lastNumber;
  }

  int lastNumber() {
    return lastNumber;
  }

  boolean hasIndex() {
    return !indexes.complete().isEmpty();
  }

  Query query(SimRandom random) {
    return new Query(world, this, random.pick(indexes.complete()), random);
  }

  void checked() {
    checked++;
  }

  /** Called when a write is acknowledged. */
  void acknowledged() {
    if (follower.isIdle() && hasIndex() && follower.chance().chance(0.4)) {
      follower.ask(batch(follower, 1), () -> {});
    }
  }

  @Override
  public SimProcess server(SimWorld in, SimRandom random) {
    return in.router(random);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    if (!hasIndex()) {
      return List.of(new Exchange("PING", reply -> {}));
    }
    PendingCommand search = new Search(query(client.chance()));
    if (client.chance().chance(0.2)) {
      search.says(List.of("CONSISTENCY", "QUORUM"));
    }
    return List.of(search);
  }

  /** In the healed world, indexes must become complete, and queries must be answered again. */
  public void check() {
    long deadline = world.time() + ANSWERS_WITHIN;
    SimClient creator = clients.getFirst();
    while (!indexes.areComplete()) {
      if (world.time() > deadline) {
        throw new SimFailure("no answer", "an index is incomplete long after the last fault");
      }
      if (creator.isIdle()) {
        creator.ask(indexes.batch(creator, 1), () -> {});
      }
      world.until(world.time() + 20 * MILLI);
    }
    int wanted = checked + FINAL_QUERIES;
    while (checked < wanted) {
      if (world.time() > deadline) {
        throw new SimFailure("no answer", "queries fail long after the last fault");
      }
      if (follower.isIdle()) {
        follower.ask(batch(follower, 1), () -> {});
      }
      world.until(world.time() + 20 * MILLI);
    }
  }

  static boolean isTransient(Reply reply) {
    return reply.isError() && TRANSIENT.contains(reply.text().split(" ", 2)[0]);
  }

  static void requireTransient(String command, Reply error) {
    if (!isTransient(error)) {
      throw new SimFailure("an error for no reason", command + " got " + error);
    }
  }

  /** The value after a name in a flat list of pairs. */
  static String valueOf(Reply pairs, String name) {
    List<Reply> all = pairs.elements() == null ? List.of() : pairs.elements();
    for (int i = 0; i + 1 < all.size(); i += 2) {
      if (name.equals(all.get(i).text())) {
        return all.get(i + 1).text();
      }
    }
    throw new SimFailure("a wrong document", "a reply lacks " + name + ": " + pairs);
  }

  private final class Search extends PendingCommand {
    private final Query query;
    private long sent;

    Search(Query query) {
      super(query.words());
      this.query = query;
    }

    @Override
    public void sent() {
      sent = world.now();
    }

    @Override
    public void replied(Reply reply) {
      query.check(reply, sent, List.of());
    }

    @Override
    public void lost() {
      // A query has no effect.
    }
  }
}
