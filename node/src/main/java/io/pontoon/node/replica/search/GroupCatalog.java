package io.pontoon.node.replica.search;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.CatalogLog;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which indexes a replica feeds: those in its group's copy of the catalog, the predecessors
 * of altered ones, and temporarily those known only from queries.
 */
@NullMarked
final class GroupCatalog {
  /** An index that the group's catalog lacks is dropped when no query has used it for this long. */
  private static final long UNLISTED_NANOS = 30_000_000_000L;

  /** For this long after a drop, a query that was already running does not recreate the index. */
  private static final long DROPPED_NANOS = 3_000_000_000L;

  /**
   * An index whose definition came with a query: the query's catalog revision, and the last use.
   */
  private record Unlisted(long revision, long usedAt) {}

  private final GroupIndexes owner;
  private final Map<Long, Feed> feeds = new LinkedHashMap<>();
  private final Map<Long, Unlisted> unlisted = new TreeMap<>();
  private final Map<Long, Long> droppedAt = new TreeMap<>();

  /** The feeds that have a predecessor. */
  private final List<Feed> altered = new ArrayList<>(0);

  /**
   * The feeds that are still being rebuilt, although their indexes may already have answered
   * queries on other replicas.
   */
  private final Set<Feed> rebuilding = new LinkedHashSet<>();

  private SearchCatalog catalog = SearchCatalog.EMPTY;
  private long now;

  GroupCatalog(GroupIndexes owner) {
    this.owner = owner;
  }

  SearchCatalog catalog() {
    return catalog;
  }

  Collection<Feed> feeds() {
    return feeds.values();
  }

  boolean isEmpty() {
    return feeds.isEmpty() && droppedAt.isEmpty();
  }

  /**
   * Reloads the group's copy of the catalog.
   *
   * @param isLive whether the change was made after the replica's start
   * @param isFresh whether the client that made the change is still waiting for its reply
   */
  void follow(boolean isLive, boolean isFresh) {
    SearchCatalog before = catalog;
    try {
      byte[] value = owner.state().definitions().write();
      SearchCatalog continued = CatalogLog.continued(before, value, before.log().tagOffset());
      catalog = continued == null ? SearchCatalog.decode(value) : continued;
    } catch (IllegalArgumentException damaged) {
      catalog = SearchCatalog.EMPTY; // queries carry their own definitions
    }
    List<IndexEntry> changed = withoutCommonEnds(catalog.indexes(), before.indexes());
    List<IndexEntry> old = withoutCommonEnds(before.indexes(), catalog.indexes());
    boolean keepsAllFeeds = old.isEmpty() && unlisted.isEmpty() && altered.isEmpty();
    unlisted.values().removeIf(index -> index.revision <= catalog.revision());
    List<Feed> former = keepsAllFeeds ? List.of() : unlist(old, changed);
    for (IndexEntry entry : changed) {
      try {
        Feed feed = feeds.get(entry.id());
        if (feed == null) {
          // SKIPINITIALSCAN applies only when the index is created, not when it is rebuilt.
          boolean isCreated =
              isFresh
                  && entry.equals(catalog.indexes().getLast())
                  && entry.partialUntil() != 0
                  && old.stream().noneMatch(each -> each.isNamed(entry.keyspace(), entry.name()));
          feed = add(entry, isLive, !isCreated, former);
        }
        feed.entry(entry);
        feed.isListed = true;
      } catch (SearchException refused) {
        // Queries on this index will report the error.
      }
    }
    if (!keepsAllFeeds) {
      dropUnused();
    }
  }

  /**
   * Returns {@code own} without the entries at its start and end that {@code other} shares. A
   * catalog change keeps the other entry objects, so identity is enough.
   */
  @SuppressWarnings("ReferenceEquality")
  private static List<IndexEntry> withoutCommonEnds(List<IndexEntry> own, List<IndexEntry> other) {
    int most = Math.min(own.size(), other.size());
    int head = 0;
    while (head < most && own.get(head) == other.get(head)) {
      head++;
    }
    int tail = 0;
    while (head + tail < most
        && own.get(own.size() - 1 - tail) == other.get(other.size() - 1 - tail)) {
      tail++;
    }
    return own.subList(head, own.size() - tail);
  }

  /**
   * Marks the feeds of the indexes that were removed from the catalog, and returns all feeds that
   * the catalog lacks.
   */
  private List<Feed> unlist(List<IndexEntry> old, List<IndexEntry> changed) {
    Set<Long> listed = changed.stream().map(IndexEntry::id).collect(Collectors.toSet());
    for (IndexEntry entry : old) {
      Feed feed = feeds.get(entry.id());
      if (feed != null && feed.isListed && !listed.contains(entry.id())) {
        droppedAt.put(entry.id(), now);
        feed.isListed = false;
      }
    }
    return feeds().stream()
        .filter(feed -> !feed.isListed && !listed.contains(feed.entry().id()))
        .toList();
  }

  private Feed add(IndexEntry entry, boolean isNew, boolean scans, Collection<Feed> earlier) {
    Feed feed = Feed.open(owner, entry, isNew);
    for (Feed other : earlier) {
      if (!other.isScanning()
          && other.predecessor == null
          && Alterations.extendsSchema(entry, other.entry())) {
        feed.predecessor = other;
      }
    }
    if (feed.predecessor != null) {
      altered.add(feed);
    } else if (!feed.isFirstBuild()) {
      rebuilding.add(feed);
    }
    feeds.put(entry.id(), feed);
    owner.added(
        feed, scans || !feed.index().definition().has(IndexDefinition.Option.SKIPINITIALSCAN));
    return feed;
  }

  private boolean isNamed(Feed feed) {
    return feed.isListed || unlisted.containsKey(feed.entry().id());
  }

  /**
   * Whether the feed is from before an FT.ALTER, and is kept only until the altered index is ready.
   */
  boolean isPredecessor(Feed feed) {
    return altered.stream().anyMatch(each -> isNamed(each) && feed.equals(each.predecessor));
  }

  private void dropUnused() {
    feeds().stream()
        .filter(feed -> !isNamed(feed) && !isPredecessor(feed))
        .toList()
        .forEach(this::drop);
  }

  private void drop(Feed feed) {
    feeds.remove(feed.entry().id());
    rebuilding.remove(feed);
    owner.dropped(feed);
    switchWhere(each -> each.equals(feed) || feed.equals(each.predecessor));
  }

  /**
   * Switches the altered indexes that {@code isDue} accepts to their new schema, by dropping the
   * link to the feed from before FT.ALTER. Returns whether there were any.
   */
  private boolean switchWhere(Predicate<Feed> isDue) {
    List<Feed> due = altered.isEmpty() ? List.of() : altered.stream().filter(isDue).toList();
    for (Feed feed : due) {
      feed.predecessor = null;
      owner.lane().activate(feed.index());
    }
    return altered.removeAll(due);
  }

  /** Replaces feeds by empty ones, which read all keys again. */
  void rebuild(Predicate<Feed> isOutdated) {
    for (Feed feed : feeds().stream().filter(isOutdated).toList()) {
      drop(feed);
      if (isNamed(feed)) {
        add(feed.entry(), feed.isFirstBuild(), true, List.of()).isListed = feed.isListed;
      }
    }
    dropUnused();
  }

  /** Whether a query names an index that a later catalog has dropped or altered. */
  boolean hasReplaced(IndexEntry entry, QueryStep step) {
    return catalog.revision() > step.revision()
        && catalog.byId(entry.id()) == null
        && (!step.confirmed()
            || (droppedAt.containsKey(entry.id())
                && !feeds.containsKey(entry.id())
                && !step.isInTransaction()));
  }

  /** The feed for a query. It is opened if this replica does not have it yet. */
  Feed use(IndexEntry entry, long revision, long nanos) {
    Feed feed = feeds.get(entry.id());
    // The query may know before the group's catalog that the index's first backfill has ended.
    // Adopt that fact, because only a first backfill pauses for lack of memory.
    if (feed != null && entry.partialUntil() == 0 && feed.entry().partialUntil() != 0) {
      feed.entry(feed.entry().backfilled());
    }
    if (feed != null && (feed.isListed || isPredecessor(feed))) {
      return feed;
    }
    unlisted.put(entry.id(), new Unlisted(revision, nanos));
    return feed == null ? add(entry, true, true, feeds()) : feed;
  }

  boolean isRebuilding() {
    rebuilding.removeIf(Feed::isReady);
    return !rebuilding.isEmpty()
        && rebuilding.stream()
            .anyMatch(feed -> feed.index().feeds().stream().noneMatch(Feed::isPaused));
  }

  /** Drops the feeds that neither the catalog nor a query wants any more. */
  void tick(long nanos) {
    now = nanos;
    if (isEmpty()) {
      return;
    }
    droppedAt.values().removeIf(at -> now - at > DROPPED_NANOS);
    boolean hasExpired = unlisted.values().removeIf(index -> now - index.usedAt > UNLISTED_NANOS);
    if (switchWhere(Feed::isReady) || hasExpired) {
      dropUnused();
    }
  }

  void close() {
    List.copyOf(feeds()).forEach(this::drop);
  }
}
