package io.pontoon.router.search;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.CatalogPatch;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads, changes and writes the {@link SearchKey} in a planned transaction. */
@NullMarked
final class CatalogChange implements Procedure {
  private final SearchContext context;
  private final UnaryOperator<SearchCatalog> change;
  private final boolean publishesAtCommit;

  /** What the latest run has written. */
  private @Nullable SearchCatalog written;

  /** How that differs from the catalog before; null below cluster version 9. */
  private byte @Nullable [] patch;

  /** A repeated run does not trust the loop's copy, which may be why the first has failed. */
  private boolean hasRun;

  private boolean creates;

  private CatalogChange(
      SearchContext context, UnaryOperator<SearchCatalog> change, boolean publishesAtCommit) {
    this.context = context;
    this.change = change;
    this.publishesAtCommit = publishesAtCommit;
  }

  /** {@code then} takes OK or an error; outside a transaction, when the groups have the change. */
  static void run(
      SearchContext context,
      SearchPort port,
      UnaryOperator<SearchCatalog> change,
      Consumer<byte[]> then) {
    boolean isPart = port.transaction() != QueryStep.NO_TRANSACTION;
    CatalogChange procedure = new CatalogChange(context, change, isPart);
    port.transact(
        procedure,
        reply -> {
          if (isPart || procedure.written == null || ReplyScan.isError(reply, 0)) {
            then.accept(reply);
          } else {
            context.catalog.publish(
                procedure.written, procedure.patch, procedure.creates, () -> then.accept(reply));
          }
        });
  }

  /** {@code then} learns whether it has succeeded; if not, the next complete query tries again. */
  static void markBackfilled(
      SearchContext context, SearchPort port, long id, Consumer<Boolean> then) {
    List<Consumer<Boolean>> waiting = context.marking.get(id);
    if (waiting != null) {
      waiting.add(then);
      return;
    }
    List<Consumer<Boolean>> own = new ArrayList<>(List.of(then));
    context.marking.put(id, own);
    run(
        context,
        port,
        catalog -> {
          IndexEntry index = catalog.byId(id);
          return index == null ? catalog : catalog.with(index.backfilled());
        },
        reply -> {
          context.marking.remove(id);
          own.forEach(each -> each.accept(!ReplyScan.isError(reply, 0)));
        });
  }

  @Override
  public void run(Planner planner, Consumer<byte[]> result) {
    written = null;
    if (hasRun || publishesAtCommit) {
      read(planner, result);
      return;
    }
    hasRun = true;
    planner.call(
        context.table.find("getrange"),
        0,
        SearchCall.revisionRange(),
        true,
        reply -> {
          SearchCatalog cached = context.catalog.current();
          if (SearchKey.revision(SearchCall.bulk(reply)) == cached.revision()) {
            write(planner, cached, result);
          } else {
            read(planner, result);
          }
        });
  }

  private void read(Planner planner, Consumer<byte[]> result) {
    planner.call(
        context.table.find("get"),
        0,
        SearchCall.keyAnd(),
        true,
        reply -> write(planner, SearchCatalog.decode(SearchCall.bulk(reply)), result));
  }

  private void write(Planner planner, SearchCatalog before, Consumer<byte[]> result) {
    RespWriter out = new RespWriter(64);
    SearchCatalog changed = before;
    context.clusterTime.read(planner);
    try {
      changed = checked(change.apply(before));
      out.ok();
    } catch (SearchException refused) {
      out.error(context.reply(refused));
    }
    if (changed.equals(before)) {
      result.accept(out.toBytes());
      return;
    }
    SearchCatalog next = changed.next(context.unixMillis());
    SearchCatalog.Encoded old = before.encoded();
    SearchCatalog.Encoded value = next.encoded();
    if (value.bytes().length > SearchCatalog.BYTES_MAX) {
      result.accept(Failure.of(tooLarge(next)).reply());
      return;
    }
    boolean grows = value.bytes().length > old.bytes().length;
    if (grows && planner.isOverMemory()) {
      result.accept(Failure.of(CommandErrors.OUT_OF_MEMORY).reply());
      return;
    }
    written = next;
    patch = context.hasFeatures() ? CatalogPatch.between(old, value) : null;
    creates = next.indexes().size() > before.indexes().size();
    if (publishesAtCommit) {
      long transaction = planner.transaction();
      Set<Long> defined = context.defining.computeIfAbsent(transaction, _ -> new TreeSet<>());
      next.indexes().stream()
          .map(IndexEntry::id)
          .filter(id -> before.byId(id) == null)
          .forEach(defined::add);
      planner.afterAbort(() -> context.defining.remove(transaction));
      planner.afterCommit(() -> context.defining.remove(transaction));
      planner.afterCommit(() -> context.catalog.publish(next, patch, false, () -> {}));
    }
    int flags = grows ? 0 : CommandCodec.ALLOW_OOM;
    if (patch == null) {
      planner.call(
          context.table.find("set"), flags, SearchCall.keyAnd(value.bytes()), false, result);
    } else {
      planner.call(
          context.table.internal("search_patch"), flags, SearchCall.keyAnd(patch), false, result);
    }
  }

  private static SearchCatalog checked(SearchCatalog catalog) {
    if (catalog.indexes().size() > SearchCatalog.INDEXES_MAX) {
      throw new SearchException(
          "ERR a cluster can have at most "
              + SearchCatalog.INDEXES_MAX
              + " indexes; drop one first");
    }
    if (CatalogShare.dictionaries(catalog, _ -> true) > SearchCatalog.DICTIONARIES_MAX) {
      throw new SearchException(
          "ERR a cluster can have at most "
              + SearchCatalog.DICTIONARIES_MAX
              + " dictionaries; empty one first");
    }
    return catalog;
  }

  private static String tooLarge(SearchCatalog catalog) {
    return "ERR the definitions and aliases of all indexes would exceed 4 MiB"
        + (catalog.lists().isEmpty() ? "" : ", with synonyms and dictionaries")
        + "; drop some first";
  }
}
