package io.pontoon.router.search;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.DefinitionInfo;
import io.pontoon.common.search.NestedReply;
import io.pontoon.common.search.catalog.PartialInfo;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.result.IndexFigures;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** FT.INFO: an index's definition, and its figures summed over the groups. */
@NullMarked
final class InfoCommand {
  private static final int OWN_PAIRS = 9;

  /**
   * The number of entries in FT.INFO's reply that hold the statistics of dialects and fields.
   * Release 0.5.0 does not report them.
   */
  private static final int PAIRS_OF_REDIS_8 = 2;

  private static final List<String> COLLECTOR_FIGURES =
      List.of(
          "bytes_collected",
          "total_ms_run",
          "total_cycles",
          "average_cycle_time_ms",
          "last_run_time_ms",
          "gc_numeric_trees_missed",
          "gc_blocks_denied");

  /**
   * How long FT.INFO waits for a backfill, so that num_docs does not dip after a slot move or
   * FT.ALTER.
   */
  private static final long BACKFILL_WAIT_NANOS = 250_000_000;

  private static final long PAUSE_NANOS = 10_000_000;

  private IndexFigures figures = IndexFigures.NONE;
  private long documents;
  private long unindexedSlots;
  private long pendingVectors;

  /**
   * Sums the groups' results. A group may have several results if slots have moved to it during the
   * command, so its index figures are counted only once.
   */
  private InfoCommand(List<byte[]> results) {
    BitSet groups = new BitSet();
    for (byte[] result : results) {
      PartialInfo part = MessageCodec.decode(PartialInfo.class, result);
      documents += part.documents();
      unindexedSlots += part.unindexedSlots();
      if (!groups.get(part.group())) {
        groups.set(part.group());
        figures = figures.plus(IndexFigures.decode(part.figures()));
        pendingVectors += part.pendingVectors();
      }
    }
  }

  static void run(SearchCall call) {
    KnownIndex index = call.describedIndex(call.words().getFirst());
    ask(call, index, call.now());
  }

  private static void ask(SearchCall call, KnownIndex index, long began) {
    call.scatter(
        index,
        QueryKind.INFO,
        List.of(),
        new byte[0],
        results -> {
          InfoCommand info = new InfoCommand(results);
          if (info.unindexedSlots == 0) {
            call.markBackfilled(index.entry(), isMarked -> info.reply(call, index, !isMarked));
          } else if (call.now() - began < BACKFILL_WAIT_NANOS && !call.isOverdue()) {
            call.later(PAUSE_NANOS, () -> ask(call, index, began));
          } else {
            info.reply(call, index, true);
          }
        });
  }

  /** Writes the cursor statistics of FT.INFO. They count only the cursors of this router. */
  private static void writeCursors(SearchCall call, KnownIndex index, RespWriter out) {
    Cursors cursors = call.context().cursors;
    long visible = cursors.countVisibleTo(call.caller().permissions().keyspace(), call.catalog());
    out.simple("cursor_stats");
    out.map(4);
    out.simple("global_idle");
    out.integer(visible);
    out.simple("global_total");
    out.integer(visible);
    out.simple("index_capacity");
    out.integer(CursorCommand.limit(call));
    out.simple("index_total");
    out.integer(cursors.count(index.entry().id()));
  }

  private void reply(SearchCall call, KnownIndex index, boolean isIndexing) {
    RespWriter out = call.writer();
    boolean repliesAsRedis8 = !call.context().repliesAsRedis7();
    int own = OWN_PAIRS + (repliesAsRedis8 ? PAIRS_OF_REDIS_8 : 0);
    out.map(DefinitionInfo.pairs(index.definition()) + IndexFigures.PAIRS + own);
    DefinitionInfo.writeHead(index.definition(), repliesAsRedis8, out);
    new IndexFigures(
            documents,
            figures.terms(),
            figures.records(),
            figures.invertedBytes(),
            figures.vectorBytes(),
            figures.failures(),
            figures.lastError(),
            figures.lastErrorKey(),
            figures.details())
        .write(out);
    out.simple("total_indexing_time");
    out.number("0");
    out.simple("indexing");
    out.integer(isIndexing ? 1 : 0);
    out.simple("percent_indexed");
    out.number(DoubleText.of(1 - (double) unindexedSlots / Slots.COUNT));
    call.context().uses.add(call.catalog(), index.entry().id(), 0);
    IndexUses.Count uses = call.context().uses.of(index.entry().id());
    out.simple("number_of_uses");
    out.integer(uses.uses());
    writeUnmeasured(out);
    writeCursors(call, index, out);
    DefinitionInfo.writeStopWords(index.definition(), out);
    if (repliesAsRedis8) {
      out.simple("dialect_stats");
      NestedReply.write(uses.byDialect(), out);
    }
    figures.writeErrors(repliesAsRedis8, out);
    if (repliesAsRedis8) {
      figures.details().writeFields(index.definition(), out);
    }
    out.simple("pending_vectors");
    out.integer(pendingVectors);
    out.simple("aliases");
    out.array(index.entry().aliases().size());
    index.entry().aliases().forEach(out::bulk);
    call.reply(out);
  }

  /**
   * Writes the entries for which Pontoon has no measurements, such as those of Redis's index
   * garbage collector. Clients expect them to be present.
   */
  private static void writeUnmeasured(RespWriter out) {

    out.simple("cleaning");
    out.integer(0);
    out.simple("gc_stats");
    out.map(COLLECTOR_FIGURES.size());
    for (String name : COLLECTOR_FIGURES) {
      out.simple(name);
      out.number("0");
    }
  }
}
