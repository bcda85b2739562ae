package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.search.Document.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A client that writes its own documents: alone, in transactions and scripts over several groups,
 * and in transactions that abort. Acknowledgements trigger queries.
 */
@NullMarked
final class Writer implements Work {
  private static final int DOCUMENTS = 10;

  /** Runs two commands; the first has {@code ARGV[1]} words. */
  private static final String SCRIPT =
      "local n = ARGV[1] + 1 redis.call(unpack(ARGV, 2, n)) redis.call(unpack(ARGV, n + 1))"
          + " return 1";

  private final SimWorld world;
  private final SearchWork work;
  private final List<Document> own = new ArrayList<>();
  private final boolean mayLockAllKeys;

  Writer(SimWorld world, SearchWork work) {
    this.world = world;
    this.work = work;
    this.mayLockAllKeys = !world.plan().isPlacementOnly();
    for (int i = 0; i < DOCUMENTS; i++) {
      own.add(work.newDocument());
    }
  }

  @Override
  public SimProcess server(SimWorld in, SimRandom random) {
    return in.router(random);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    own.replaceAll(document -> document.isInDoubt() ? work.newDocument() : document);
    SimRandom random = client.chance();
    int first = random.below(DOCUMENTS);
    Document one = own.get(first);
    Document other = own.get((first + 1 + random.below(DOCUMENTS - 1)) % DOCUMENTS);
    Version version = next(one, random);
    int kind = random.below(10);
    if (kind < 4) {
      return List.of(new Write(List.of(version), one.command(version)));
    }
    Version second = next(other, random);
    List<Version> both = List.of(version, second);
    if (kind == 4) {
      return List.of(new Write(both, script(one, version, other, second)));
    }
    List<PendingCommand> commands = new ArrayList<>();
    if (kind == 5) {
      // Changing the watched key aborts the transaction, after other groups may have prepared it.
      String watched = "abort" + client.number() + ":" + random.below(8);
      commands.add(new Exchange("WATCH " + watched, reply -> {}));
      commands.add(new Exchange("INCR " + watched, reply -> {}));
    }
    commands.add(new Exchange("MULTI", reply -> {}));
    commands.add(new Write(List.of(), one.command(version)));
    commands.add(new Write(List.of(), other.command(second)));
    if (kind == 6 && mayLockAllKeys && random.chance(0.1) && work.hasIndex()) {
      commands.addAll(searchingTransaction(work.query(random), both));
    } else {
      commands.add(new Write(both, "EXEC"));
    }
    return List.copyOf(commands);
  }

  private Version next(Document document, SimRandom random) {
    return document.add(random.chance(0.15) ? 0 : work.newNumber());
  }

  private static String[] script(Document one, Version version, Document other, Version second) {
    String[] first = one.command(version);
    List<String> words = new ArrayList<>(List.of("EVAL", SCRIPT, "2", one.key(), other.key()));
    words.add(Integer.toString(first.length));
    words.addAll(List.of(first));
    words.addAll(List.of(other.command(second)));
    return words.toArray(String[]::new);
  }

  /** A transaction with writes and a query, which must see those writes. */
  private List<PendingCommand> searchingTransaction(Query query, List<Version> versions) {
    Write exec = new Write(versions, "EXEC");
    exec.then =
        reply -> query.check(reply.elements().getLast(), versions.getFirst().sent, versions);
    return List.of(new Write(List.of(), query.words()), exec);
  }

  /** A write command, whose reply tells whether its document versions were written. */
  private final class Write extends PendingCommand {
    private final List<Version> versions;
    private Consumer<Reply> then = reply -> work.acknowledged();

    Write(List<Version> versions, String... words) {
      super(words);
      this.versions = versions;
    }

    @Override
    public void sent() {
      versions.forEach(version -> version.sent = world.now());
    }

    @Override
    public void replied(Reply reply) {
      if (reply.isError()) {
        SearchWork.requireTransient(words()[0], reply);
      }
      if (versions.isEmpty() || reply.isIndeterminate()) {
        return;
      }
      boolean isAborted =
          words()[0].equals("EXEC") && (reply.elements() == null || reply.elements().isEmpty());
      if (reply.isError() || isAborted) {
        versions.forEach(version -> version.isRefused = true);
      } else {
        versions.forEach(version -> version.acknowledged = world.now());
        then.accept(reply);
      }
    }

    @Override
    public void lost() {
      // The outcome stays unknown.
    }
  }
}
