package io.pontoon.node.replica.search;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.common.search.catalog.StepReply.Status;
import io.pontoon.node.search.SearchIndex;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running queries whose steps are sent to one replica. A query is dropped if its router stops
 * sending steps.
 */
@NullMarked
public final class GroupQueries {
  private static final Logger log = LoggerFactory.getLogger(GroupQueries.class);

  private static final long IDLE_NANOS = 5_000_000_000L;

  /**
   * The idle timeout of a query whose evaluation has begun. It is shorter than that of other
   * queries, because an evaluation blocks updates of its index.
   */
  private static final long IDLE_EVALUATION_NANOS = 500_000_000;

  /**
   * If more changed keys than this wait for a running query, the query's evaluation is abandoned so
   * that the index can be updated. The query then restarts.
   */
  private static final int BACKLOG_MAX = 100_000;

  /** A query up to this size is never refused because of other queries' memory use. */
  private static final long SMALL_BYTES = 256 << 10;

  private static final int QUERIES_MAX = 16_384;

  private static final String NO_HEAP =
      "BUSY queries in progress fill a node's heap; ask for fewer rows, or raise its -Xmx; not"
          + " executed";

  private final LaneIndexes lane;
  private final Map<Long, RunningQuery> running = new LinkedHashMap<>();

  private long countedBytes;

  public GroupQueries(LaneIndexes lane) {
    this.lane = lane;
  }

  public boolean isEmpty() {
    return running.isEmpty();
  }

  private void countHeap() {
    long bytes = 0;
    for (RunningQuery query : running.values()) {
      bytes += query.heapBytes();
    }
    lane.addQueryBytes(bytes - countedBytes);
    countedBytes = bytes;
  }

  /** The error for a step that cannot be decoded. */
  public static String damaged(IllegalArgumentException cause) {
    return "ERR a damaged step of a query: " + cause.getMessage();
  }

  /** Executes a {@code search_step}, and writes its reply. */
  public void step(StepRequest request, StepContext context, RespWriter out) {
    try {
      out.bulk(MessageCodec.encode(answer(request, context)));
      countHeap();
      return;
    } catch (SearchException refused) {
      out.error(refused.reply());
    } catch (IllegalArgumentException damaged) {
      out.error(damaged(damaged));
    } catch (RuntimeException broken) {
      // Do not stop the node: a query changes no replicated state, and its retries would stop one
      // node after another.
      log.error("a query has failed", broken);
      out.error("ERR the query has failed, see the node's log: " + broken);
    }
    remove(request.step().query());
    countHeap();
  }

  private StepReply answer(StepRequest request, StepContext context) {
    QueryStep step = request.step();
    RunningQuery query = running.get(step.query());
    if (query == null) {
      if (request.groups() == null || step.offset() != 0) {
        return StepReply.of(Status.LOST);
      }
      IndexEntry entry = request.entry();
      if (step.kind() == QueryKind.CHECK) {
        SearchIndex.check(IndexDefinition.parse(entry.words()));
        return StepReply.of(Status.RESULT);
      }
      Status obstacle = obstacle(entry, step, context);
      if (obstacle != null) {
        return StepReply.of(obstacle);
      }
      if (running.size() >= QUERIES_MAX || lane.usage().heapLeft() < -lane.usage().heapMax() / 4) {
        throw new SearchException(NO_HEAP);
      }
      query = new RunningQuery(entry, request, context, lane.usage());
      running.put(step.query(), query);
    }
    return proceed(query, step, context).withOutdated(query.isOutdated(step.revision()));
  }

  /** The reason why a query cannot begin, or null if it can. */
  private static @Nullable Status obstacle(IndexEntry entry, QueryStep step, StepContext context) {
    boolean isReserved = false;
    for (StepContext.Proved group : context.groups()) {
      group.indexes().review();
      if (group.indexes().catalog().hasReplaced(entry, step)) {
        return Status.STALE;
      }
      isReserved |= group.reserved();
    }
    return isReserved && context.strong() && !step.fenced() && !step.isInTransaction()
        ? Status.FENCE
        : null;
  }

  private StepReply proceed(RunningQuery query, QueryStep step, StepContext context) {
    long before = query.heapBytes();
    StepReply reply = query.step(step, context);
    long grown = query.heapBytes() - before;
    if (query.isDelivered()
        || reply.status() == Status.STALE
        || reply.status() == Status.LOST
        || reply.status() == Status.SLOT_LEFT
        || reply.status() == Status.SPLIT) {
      remove(step.query());
    } else if (grown > 0 && grown > lane.usage().heapLeft() && query.heapBytes() > SMALL_BYTES) {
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

  /** Drops idle queries. Called at each tick. */
  public void expire(long now) {
    for (Iterator<RunningQuery> each = running.values().iterator(); each.hasNext(); ) {
      RunningQuery query = each.next();
      long idle = now - query.usedAt();
      if (idle > IDLE_EVALUATION_NANOS || query.heldUpKeys() > BACKLOG_MAX) {
        query.endTask();
      }
      if (idle > IDLE_NANOS) {
        each.remove();
      }
    }
    countHeap();
  }

  /** Ends all queries, which would otherwise keep the lane's indexes from changing. */
  public void close() {
    running.values().forEach(RunningQuery::endTask);
    running.clear();
    countHeap();
  }
}
