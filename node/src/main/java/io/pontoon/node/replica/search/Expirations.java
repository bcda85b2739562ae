package io.pontoon.node.replica.search;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.catalog.StepReply.Status;
import io.pontoon.node.search.SearchIndex;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the expired documents that a query must wait for. A query skips all other expired documents
 * on its own, so a mass expiry of keys does not delay it.
 */
@NullMarked
final class Expirations {
  private static final int MARKED_AT_ONCE = 256;

  private final SearchIndex index;
  private final boolean mayFence;
  private final @Nullable QueriedGroup[] bySource;
  private int marked;
  private boolean needsFence;

  private Expirations(SearchIndex index, List<QueriedGroup> groups, boolean mayFence) {
    this.index = index;
    this.mayFence = mayFence;
    bySource =
        new QueriedGroup
            [1 + groups.stream().mapToInt(group -> group.feed().source()).max().orElse(0)];
    groups.forEach(group -> bySource[group.feed().source()] = group);
  }

  /** Returns what the query must wait for, or null if it can proceed. */
  static @Nullable Status obstacle(SearchIndex index, List<QueriedGroup> groups, boolean mayFence) {
    if (mayFence ? index.deadlines().isEmpty() : !index.deadlines().hasAnyOfField()) {
      return null;
    }
    Expirations found = new Expirations(index, groups, mayFence);
    long latest = groups.stream().mapToLong(group -> group.expiryTime(mayFence)).max().orElse(0);
    index.deadlines().visitExpired(latest, found::visit);
    if (found.needsFence) {
      return Status.FENCE;
    }
    return found.marked > 0 ? Status.WORKING : null;
  }

  private boolean visit(int document) {
    int source = index.documents().source(document);
    QueriedGroup group = source < bySource.length ? bySource[source] : null;
    if (group == null) {
      return true;
    }
    if (!index.deadlines().hasExpired(document, group.expiryTime(false))) {
      // As for other reads, a document is gone only when the log's time has passed its expiry.
      needsFence = mayFence && index.deadlines().hasExpired(document, group.expiryTime(true));
    } else if (index.deadlines().isOfField(document)) {
      group.feed().mark(ByteStrings.of(index.documents().key(document)));
      group.awaitAllChanges();
      marked++;
    }
    return !needsFence && marked < MARKED_AT_ONCE;
  }
}
