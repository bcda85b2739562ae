package io.pontoon.node.replica.search;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.common.search.catalog.StepReply.Status;
import io.pontoon.node.search.SearchIndex;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queries in progress at one replica. One whose router has stopped asking is dropped. */
@NullMarked
public final class GroupQueries {
  private static final Logger log = LoggerFactory.getLogger(GroupQueries.class);

  private static final long IDLE_NANOS = 5_000_000_000L;

  /** An evaluation keeps its index from changing, so it is given up sooner. */
  private static final long IDLE_EVALUATION_NANOS = 500_000_000;

  /** With more changed keys than these an index is updated, and its queries begin again. */
  private static final int BACKLOG_MAX = 100_000;

  /** A query that takes no more is never refused for what others take. */
  private static final long SMALL_BYTES = 256 << 10;

  private static final int QUERIES_MAX = 16_384;

  private static final String NO_HEAP =
      "BUSY queries in progress fill a node's heap; ask for fewer rows, or raise its -Xmx; not"
          + " executed";

  private final GroupState group;
  private final GroupIndexes indexes;
  private final Map<Long, RunningQuery> running = new LinkedHashMap<>();

  public GroupQueries(GroupState group, GroupIndexes indexes) {
    this.group = group;
    this.indexes = indexes;
  }

  public boolean isEmpty() {
    return running.isEmpty();
  }

  public long heapBytes() {
    long bytes = 0;
    for (RunningQuery query : running.values()) {
      bytes += query.heapBytes();
    }
    return bytes;
  }

  /** Executes a {@code search_step}, and writes its reply. {@code args} are kept. */
  public void step(Args args, StepContext context, RespWriter out) {
    QueryStep step = null;
    try {
      if (args.count() != 1 && args.count() < QueryStep.WORDS) {
        throw new IllegalArgumentException("too few arguments");
      }
      step = MessageCodec.decode(QueryStep.class, args.bytes(0));
      out.bulk(MessageCodec.encode(answer(step, args, context)));
      return;
    } catch (SearchException refused) {
      out.error(refused.reply());
    } catch (IllegalArgumentException damaged) {
      out.error("ERR a damaged step of a query: " + damaged.getMessage());
    } catch (RuntimeException broken) {
      // A query changes no replicated state, and its retry would stop one node after the other.
      log.error("a query has failed", broken);
      out.error("ERR the query has failed, see the node's log: " + broken);
    }
    if (step != null) {
      remove(step.query());
    }
  }

  private StepReply answer(QueryStep step, Args args, StepContext context) {
    RunningQuery query = running.get(step.query());
    if (query == null && (args.count() == 1 || step.offset() != 0)) {
      return StepReply.of(Status.LOST);
    }
    IndexEntry entry = query == null ? entry(args) : query.index().entry();
    if (step.kind() == QueryKind.CHECK) {
      SearchIndex.check(IndexDefinition.parse(entry.words()));
      return new StepReply(Status.RESULT, false, new byte[0], 0, 0, new byte[0]);
    }
    SearchCatalog own = indexes.catalog();
    if (!step.confirmed() && own.revision() > step.revision() && own.byId(entry.id()) == null) {
      remove(step.query());
      return StepReply.of(Status.STALE);
    }
    LiveIndex index = indexes.use(entry, step.revision(), context.nanos());
    index.requireIntact();
    if (query == null
        && context.strong()
        && context.reserved()
        && !step.fenced()
        && !step.isInTransaction()) {
      return StepReply.of(Status.FENCE);
    }
    if (query == null || (!query.hasResult() && query.index().isRetired())) {
      remove(step.query());
      if (running.size() >= QUERIES_MAX
          || context.usage().heapLeft() < -context.usage().heapMax() / 4) {
        throw new SearchException(NO_HEAP);
      }
      query = new RunningQuery(group, index, query == null ? args : query.args(), context);
      running.put(step.query(), query);
    }
    return proceed(query, step, context).withOutdated(own.revision() < step.revision());
  }

  private static IndexEntry entry(Args args) {
    int at = args.offset(QueryStep.INDEX);
    return IndexEntry.read(new ByteReader(args.array(), at, at + args.length(QueryStep.INDEX)));
  }

  private StepReply proceed(RunningQuery query, QueryStep step, StepContext context) {
    long before = query.heapBytes();
    StepReply reply = query.step(step, context);
    long grown = query.heapBytes() - before;
    if (query.isDelivered()
        || reply.status() == Status.STALE
        || reply.status() == Status.SLOT_LEFT
        || reply.status() == Status.SPLIT) {
      remove(step.query());
    } else if (grown > 0 && grown > context.usage().heapLeft() && query.heapBytes() > SMALL_BYTES) {
      throw new SearchException(NO_HEAP);
    }
    return reply;
  }

  private void remove(long id) {
    RunningQuery query = running.remove(id);
    if (query != null) {
      query.endTask();
    }
  }

  /** At each tick. */
  public void expire(long now) {
    for (Iterator<RunningQuery> each = running.values().iterator(); each.hasNext(); ) {
      RunningQuery query = each.next();
      long idle = now - query.usedAt();
      if (idle > IDLE_EVALUATION_NANOS || query.index().backlog() > BACKLOG_MAX) {
        query.endTask();
      }
      if (idle > IDLE_NANOS) {
        each.remove();
      }
    }
  }
}
