package io.pontoon.router.search;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.transaction.plan.Planner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Renews TEMPORARY indexes when they are used, and drops them with their documents when they have
 * expired. Every loop that knows an index does this, so each step is a transaction that reads the
 * catalog again. A late step thus cannot delete the documents of a new index with the same name.
 */
@NullMarked
final class TemporaryIndexes {
  /**
   * The expiry time that marks an index whose documents are being deleted. Such an index can no
   * longer be renewed.
   */
  private static final long DOOMED = 0;

  private static final long SLACK_MILLIS_MIN = 500;
  private static final long PAUSE_NANOS = 500_000_000;
  private static final int KEYS_OF_BATCH = 1024;

  private final SearchContext context;

  /** The last use of each index that needs a renewal, in monotonic nanoseconds by its ID. */
  private final Map<Long, Long> uses = new TreeMap<>();

  private boolean isBusy;
  private long pausedAt;

  TemporaryIndexes(SearchContext context) {
    this.context = context;
  }

  /**
   * Returns the expiry time of an index that was used at {@code usedAt}. A quarter is added to the
   * configured idle time, so that only few uses have to rewrite the catalog.
   */
  static long expiry(IndexDefinition definition, long usedAt) {
    long idle = definition.idleSeconds() * 1000;
    return usedAt + idle + Math.max(SLACK_MILLIS_MIN, idle / 4);
  }

  void onUse(SearchCatalog catalog, KnownIndex index) {
    long idle = index.definition().idleSeconds() * 1000;
    if (idle > 0 && catalog.expiresAt(index.entry()) < context.clusterTime.estimate() + idle) {
      uses.put(index.entry().id(), context.loop.now());
    }
  }

  /** Called every 100 ms. */
  void onTimer() {
    if (isBusy) {
      return;
    }
    if (!uses.isEmpty()) {
      Map<Long, Long> batch = new TreeMap<>(uses);
      transact(
          call -> call.change(catalog -> renewed(catalog, batch)),
          () -> batch.forEach(uses::remove));
    } else if (Math.abs(context.loop.now() - pausedAt) > PAUSE_NANOS) {
      SearchCatalog catalog = context.catalog.current();
      if (!catalog.lists().isEmpty() && isPaused()) {
        catalog
            .expiredAt(Long.MAX_VALUE)
            .forEach(
                index -> onUse(catalog, new KnownIndex(index, context.catalog.definition(index))));
      }
      if (expired(catalog, context.clusterTime.estimate()).isEmpty()) {
        pausedAt = context.loop.now();
      } else {
        transact(this::deleteBatch, () -> {});
      }
    }
  }

  private SearchCatalog renewed(SearchCatalog before, Map<Long, Long> batch) {
    SearchCatalog catalog = before;
    for (long id : batch.keySet()) {
      IndexEntry index = catalog.byId(id);
      if (index != null && catalog.expiresAt(index) != DOOMED) {
        long expiry = expiry(context.catalog.definition(index), context.clusterTime.now());
        catalog = catalog.withExpiry(index, Math.max(expiry, catalog.expiresAt(index)));
      }
    }
    return catalog;
  }

  /**
   * Whether an import has paused all expiry. Indexes count as used during the pause, because
   * clients still send their queries to the server that is being imported.
   */
  private boolean isPaused() {
    return context.loop.clusterClient().table().map().settings().number("expiry-paused-until")
        > context.unixMillis();
  }

  private List<IndexEntry> expired(SearchCatalog catalog, long unixMillis) {
    return catalog.lists().isEmpty() || isPaused() ? List.of() : catalog.expiredAt(unixMillis);
  }

  private void deleteBatch(SearchCall call) {
    List<IndexEntry> due = expired(call.catalog(), context.clusterTime.now());
    if (due.isEmpty()) {
      call.replyOk();
      return;
    }
    IndexEntry entry = due.getFirst();
    KnownIndex index = new KnownIndex(entry.backfilled(), context.catalog.definition(entry));
    call.scatter(
        index,
        QueryKind.KEYS,
        List.of(Integer.toString(KEYS_OF_BATCH)),
        new byte[0],
        results -> delete(call, entry, results));
  }

  private static void delete(SearchCall call, IndexEntry index, List<byte[]> results) {
    List<byte[]> keys = new ArrayList<>();
    for (byte[] result : results) {
      for (ByteReader from = new ByteReader(result, 0, result.length);
          from.hasMore() && keys.size() < KEYS_OF_BATCH; ) {
        keys.add(Database.named(0, SearchCall.bytes(index.keyPrefix() + from.nextText())));
      }
    }
    Runnable change =
        () ->
            call.change(catalog ->
                keys.size() < KEYS_OF_BATCH
                    ? catalog.without(index)
                    : catalog.withExpiry(index, DOOMED));
    if (keys.isEmpty()) {
      change.run();
    } else {
      call.execute("del", Args.of(keys), _ -> change.run());
    }
  }

  private void transact(SearchCommand step, Runnable committed) {
    isBusy = true;
    Function<Planner, SearchCommand> handler =
        planner ->
            call -> {
              context.clusterTime.read(planner);
              call.port().afterCommit(committed);
              call.port().afterCommit(() -> learn(call.catalog()));
              step.run(call);
            };
    context.own.run(handler, new Outcome());
  }

  /** Adopts a catalog in which another loop may have renewed or dropped the index. */
  private void learn(SearchCatalog read) {
    if (read.revision() > context.catalog.current().revision()) {
      context.catalog.adopt(read);
    }
  }

  /** Receives the result of a step. After a failure the timer tries again. */
  private final class Outcome implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      isBusy = false;
    }

    @Override
    public void onError(Failure failure) {
      isBusy = false;
      pausedAt = context.loop.now();
    }
  }
}
