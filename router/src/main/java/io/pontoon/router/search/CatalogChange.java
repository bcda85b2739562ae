package io.pontoon.router.search;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.CatalogEdit;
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
  private @Nullable CatalogWrite written;

  /**
   * Whether the procedure has run before. A repeated run does not use the loop's cached catalog,
   * because a stale cache may have made the first run fail.
   */
  private boolean hasRun;

  private boolean creates;

  private CatalogChange(
      SearchContext context, UnaryOperator<SearchCatalog> change, boolean publishesAtCommit) {
    this.context = context;
    this.change = change;
    this.publishesAtCommit = publishesAtCommit;
  }

  /**
   * Runs the change. {@code then} gets OK or an error; outside a transaction, only once the groups
   * have the change.
   */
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
            context.catalog.publish(procedure.written, procedure.creates, () -> then.accept(reply));
          }
        });
  }

  /**
   * Marks an index as backfilled. {@code then} learns whether that succeeded; if not, the next
   * complete query tries again.
   */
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
    SearchCatalog cached = context.catalog.current();
    if (hasRun || publishesAtCommit || cached.log().hasRecords()) {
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
          if (SearchKey.revision(SearchCall.bulk(reply)) == cached.revision()) {
            write(planner, cached, result);
          } else {
            read(planner, result);
          }
        });
  }

  private void read(Planner planner, Consumer<byte[]> result) {
    CatalogRead.run(
        context.catalog.expectedBy(planner.transaction()),
        (command, args, then) -> planner.call(context.table.find(command), 0, args, true, then),
        current -> write(planner, current, result),
        () -> planner.retry(0, CatalogRead.UNREADABLE));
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
    if (changed.hasSameContent(before)) {
      result.accept(out.toBytes());
      return;
    }
    boolean grows = changed.bytes() > before.bytes();
    String refusal = grows ? refusal(planner, changed) : null;
    if (refusal != null) {
      result.accept(Failure.of(refusal).reply());
      return;
    }
    written = CatalogWrite.of(context, before, changed.next(context.unixMillis()));
    creates = changed.indexes().size() > before.indexes().size();
    if (publishesAtCommit) {
      noteDefined(planner, changed);
      context.catalog.draft(planner, written);
    }
    execute(planner, written.calls(), grows ? 0 : CommandCodec.ALLOW_OOM, result, out.toBytes());
  }

  private void noteDefined(Planner planner, SearchCatalog changed) {
    long transaction = planner.transaction();
    Set<Long> defined = context.defining.computeIfAbsent(transaction, _ -> new TreeSet<>());
    for (CatalogEdit edit : changed.edits()) {
      if (edit instanceof CatalogEdit.AddIndex(IndexEntry index)) {
        defined.add(index.id());
      } else if (edit instanceof CatalogEdit.PutIndex(long old, IndexEntry index)
          && old != index.id()) {
        defined.add(index.id());
      }
    }
    planner.afterAbort(() -> context.defining.remove(transaction));
    planner.afterCommit(() -> context.defining.remove(transaction));
  }

  /** Executes the calls in order. {@code result} gets the first error, or else {@code ok}. */
  private static void execute(
      Planner planner,
      List<CatalogWrite.Call> calls,
      int flags,
      Consumer<byte[]> result,
      byte[] ok) {
    if (calls.isEmpty()) {
      result.accept(ok);
      return;
    }
    planner.call(
        calls.getFirst().spec(),
        flags,
        calls.getFirst().args(),
        false,
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            result.accept(reply);
          } else {
            // Only the first call adds bytes, so the others must not fail for lack of memory.
            execute(planner, calls.subList(1, calls.size()), CommandCodec.ALLOW_OOM, result, ok);
          }
        });
  }

  /** The error if the changed catalog is too large; otherwise null. */
  private @Nullable String refusal(Planner planner, SearchCatalog changed) {
    boolean isLogged = context.catalog.isLogged(changed);
    SearchCatalog copied = isLogged ? changed.forGroups() : changed;
    if (copied.bytes() > SearchCatalog.BYTES_MAX) {
      return tooLarge(copied, SearchCatalog.BYTES_MAX);
    }
    if (changed.bytes() > SearchCatalog.TOTAL_BYTES_MAX) {
      return tooLarge(changed, SearchCatalog.TOTAL_BYTES_MAX);
    }
    return planner.isOverMemory() ? CommandErrors.OUT_OF_MEMORY : null;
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

  private static String tooLarge(SearchCatalog catalog, int bytesMax) {
    return "ERR the definitions and aliases of all indexes would exceed "
        + (bytesMax >> 20)
        + " MiB"
        + (catalog.lists().isEmpty() ? "" : ", with synonyms and dictionaries")
        + "; drop some first";
  }
}
