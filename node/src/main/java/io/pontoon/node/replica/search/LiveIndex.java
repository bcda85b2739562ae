package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Database;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.vector.VectorIndex;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One index on one lane, which a {@link Feed} from each replica fills. It does not change while a
 * query is in progress on it. Keys are byte strings, as the index's users name them.
 */
@NullMarked
final class LiveIndex {
  private static final Logger log = LoggerFactory.getLogger(LiveIndex.class);
  private static final String NO_ROOM =
      "OOM the index does not fit a node's memory, and is built again when it does;"
          + " delete documents, drop indexes, or add memory";
  private static final int EXAMINED_AT_ONCE = 256;
  private static final int LAST_DOCUMENT_SLICES = 3;
  private static final int UNMEASURED_ONE_IN = 32;

  /**
   * The minimum size in bytes that an unlinked vector counts for, because comparing with a short
   * vector has a fixed cost too.
   */
  private static final int VECTOR_BYTES_MIN = 800;

  private final LaneIndexes lane;
  private final IndexEntry entry;
  private final IndexDefinition definition;
  private final SearchIndex index;
  private final IndexGraphs graphs;
  private final List<VectorIndex> vectors;
  private final String keyPrefix;
  private final List<byte[]> prefixes;
  private final List<Feed> feeds = new ArrayList<>(1);
  private final BitSet sources = new BitSet();

  /** The documents below this ID may belong to a feed that was dropped. */
  private int unpurged;

  /** The progress of renumbering: the documents below this ID have not been examined yet. */
  private int unmoved;

  /**
   * The upper bound of the document IDs at the last renumbering; 0 if the IDs have been dense since
   * then. Another renumbering would not help while the current bound equals this value.
   */
  private int movedEnd;

  private int scanningFeeds;
  private int queries;
  private boolean isAwaited;
  private boolean isWanted;

  /** Set while a query waits for the update in progress, so that no other update starts first. */
  private boolean yields;

  private boolean needsMaintenance;
  private boolean wasBuilt;

  /** Whether the last measurement included a backlog or a half-indexed document. */
  private boolean hadBacklog;

  private @Nullable String failure;
  private SearchUsage.Figures figures = SearchUsage.Figures.NONE;

  /** Throws a {@link SearchException} for a definition that this build cannot index. */
  LiveIndex(LaneIndexes lane, IndexEntry entry, @Nullable GraphFiles files) {
    this.lane = lane;
    this.entry = entry;
    this.definition = IndexDefinition.parse(entry.words());
    this.index = new SearchIndex(definition);
    this.vectors = List.copyOf(index.vectors().values());
    this.graphs = new IndexGraphs(files, entry, index.vectors(), this::changed);
    this.keyPrefix = entry.keyPrefix();
    this.prefixes = definition.prefixes().stream().map(each -> bytes(keyPrefix + each)).toList();
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  long id() {
    return entry.id();
  }

  String name() {
    return entry.name();
  }

  IndexDefinition definition() {
    return definition;
  }

  SearchIndex index() {
    return index;
  }

  IndexGraphs graphs() {
    return graphs;
  }

  List<Feed> feeds() {
    return feeds;
  }

  /** The IDs of the groups that feed this index, in ascending order. */
  List<Integer> groups() {
    return feeds.stream().map(feed -> feed.owner().id()).sorted().toList();
  }

  /** Converts a document key to the name that commands use. */
  byte[] name(String key) {
    return Database.named(0, bytes(keyPrefix + key));
  }

  /** Converts a name that the index {@link #covers} to a document key. */
  String key(byte[] name, int offset, int length) {
    int own = keyPrefix.length();
    return new String(name, offset + own, length - own, StandardCharsets.ISO_8859_1);
  }

  List<byte[]> prefixes() {
    return prefixes;
  }

  /** Whether the index covers the key with this name, which has no database's prefix. */
  boolean covers(byte[] name) {
    return prefixes.stream().anyMatch(prefix -> PrefixTable.begins(name, 0, name.length, prefix));
  }

  /** Adds a feed, and returns the source number that identifies its documents in the index. */
  int attach(Feed feed) {
    int source = index.documents().sources().open(sources);
    sources.set(source);
    feeds.add(feed);
    changed();
    return source;
  }

  /** No query sees the feed's documents from now on, and background work removes them. */
  void detach(Feed feed) {
    feeds.remove(feed);
    sources.clear(feed.source());
    unpurged = feed.size() > 0 ? index.documents().end() : unpurged;
    changed();
  }

  void addScanningFeeds(int more) {
    scanningFeeds += more;
    changed();
  }

  /**
   * Whether the index has ever been complete, with all documents and with graphs that cover most
   * vectors.
   */
  boolean wasBuilt() {
    return wasBuilt || failure != null;
  }

  /** Whether a backfill should wait for the graphs, because queries scan the pending vectors. */
  boolean isCongested() {
    return wasBuilt && pendingBytes() > 2 * WriterDelay.PENDING_BYTES_MAX;
  }

  /** The size of the vectors that wait to be linked, once linking has begun. */
  long pendingBytes() {
    long bytes = 0;
    for (int i = 0; graphs.hasBegun() && failure == null && i < vectors.size(); i++) {
      VectorIndex field = vectors.get(i);
      bytes += (long) field.pending() * Math.max(VECTOR_BYTES_MIN, field.options().blobBytes());
    }
    return bytes;
  }

  /** The memory that repairs in progress will free. */
  long deletedBytes() {
    long bytes = 0;
    for (VectorIndex field : vectors) {
      bytes += field.hasWork() ? field.deletedBytes() : 0;
    }
    return bytes;
  }

  /** The figures as of the last {@link #measure}. */
  SearchUsage.Figures figures() {
    return figures;
  }

  SearchUsage.Figures measure() {
    wasBuilt |= graphs.hasBegun() && pendingBytes() <= 2 * WriterDelay.PENDING_BYTES_MAX;
    long heap = index.updateBytes();
    hadBacklog = isUpdating();
    for (Feed feed : feeds) {
      hadBacklog |= feed.dirty().size() > 0;
      heap += feed.dirty().heapBytes();
    }
    figures = new SearchUsage.Figures(index.bytes(), heap, 0, index.pendingVectors());
    feeds.forEach(Feed::measure);
    return figures;
  }

  /** Whether a query is in progress, so that the index must not change. */
  boolean isInUse() {
    return queries > 0;
  }

  void addQueries(int more) {
    queries += more;
    isAwaited &= queries > 0;
    if (mayCompose()) {
      lane.activate(this);
    }
    lane.touch();
  }

  /** Records that a query is waiting for the running ones to end. */
  void await() {
    isAwaited = true;
  }

  /** Whether the running queries are delaying other queries or background work. */
  boolean isAwaited() {
    return isAwaited || isWanted;
  }

  /** Whether background work may change the index now. */
  boolean isFree() {
    return !isInUse() && !yields;
  }

  /**
   * Whether background work may change the index now. If a query is using the index, this also
   * makes new queries wait until the background work has had a turn.
   */
  boolean claim() {
    isWanted |= isInUse();
    return isFree();
  }

  /**
   * Whether a query may begin, given that the keys it waits for are indexed. It may not while a
   * document's update is in progress. No further update then starts, so that the query is next.
   */
  boolean admits(Slice slice) {
    if (isWanted && !isInUse()) {
      isWanted = false;
      yields = false;
      lane.work(slice.renewed(1));
    }
    // Other queries would start further updates, so this query gets extra time to finish the update
    // in progress.
    yields = isUpdating() && !finishUpdate(slice.renewed(LAST_DOCUMENT_SLICES));
    if (yields) {
      lane.activate(this);
    }
    lane.touch();
    return !yields && !isWanted;
  }

  /** Lets updates resume. Called at each tick, because the waiting query may never return. */
  void stopYielding() {
    yields = false;
  }

  /** Continues the update of a large document; returns whether none is in progress any more. */
  boolean finishUpdate(Slice slice) {
    while (isUpdating() && slice.take(Slice.STEP)) {
      continueUpdate(QueryTasks.budget());
    }
    return !isUpdating();
  }

  boolean isUpdating() {
    return failure == null && index.isUpdating();
  }

  void continueUpdate(Budget budget) {
    if (isUpdating()) {
      update(() -> index.continueUpdate(budget));
    }
  }

  /**
   * Runs an update. An exception fails only this index and not the node, because every replica
   * would hit the same one.
   */
  void update(Runnable change) {
    needsMaintenance = true;
    try {
      if (failure == null) {
        change.run();
        movedEnd = index.documents().end() <= index.documents().denseEnd() ? 0 : movedEnd;
      }
    } catch (RuntimeException broken) {
      log.error("search index '{}' has failed", entry.name(), broken);
      failure = broken.toString();
    }
    if (!isSmallStepOfBackfill()) {
      lane.activate(this);
    }
  }

  /**
   * Whether a measurement can be skipped. A backfill of many indexes adds only a few documents to
   * each per slice, and measuring them all after every slice would add a third to its cost.
   */
  private boolean isSmallStepOfBackfill() {
    if (scanningFeeds == 0 || hadBacklog || failure != null || isUpdating() || !vectors.isEmpty()) {
      return false;
    }
    long growth = index.bytes() - figures.indexBytes();
    return growth >= 0 && growth < figures.indexBytes() / UNMEASURED_ONE_IN;
  }

  private void changed() {
    needsMaintenance = true;
    lane.activate(this);
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** Keeps a new index empty, in place of one that did not fit. It behaves as a failed one. */
  void suspend() {
    failure = NO_ROOM;
  }

  /** Throws a {@link SearchException} if the index has failed. */
  void requireIntact() {
    if (NO_ROOM.equals(failure)) {
      throw new SearchException(NO_ROOM);
    } else if (failure != null) {
      throw new SearchException(
          "ERR the index has failed, see the node's log; drop it and create it again: " + failure);
    }
  }

  /** Whether the index has no work until a feed or a query uses it. */
  boolean isSettled() {
    return !yields
        && (failure != null
            || (unpurged == 0 && !isUpdating() && !mayMaintain() && !mayCompose() && !isSparse()));
  }

  boolean hasWork() {
    return failure == null
        && (isUpdating() || mayMaintain() || mayCompose() || mayPurge() || mayRenumber());
  }

  /**
   * Whether background work on the vector graphs may run. The work waits for the backfill to end. A
   * saved graph can be loaded only when all vectors are present and none is linked yet, so earlier
   * linking would prevent the load.
   */
  private boolean mayMaintain() {
    return needsMaintenance && (graphs.hasBegun() || scanningFeeds == 0);
  }

  private boolean mayCompose() {
    return index.composites().isBuilding() && failure == null && !lane.isFull();
  }

  /**
   * Whether the documents of dropped feeds may be removed. Unless memory is full, removal waits for
   * a running backfill. The backfill may add the same vectors again, and these can then inherit the
   * graph links of the old documents.
   */
  private boolean mayPurge() {
    return unpurged > 0 && failure == null && (scanningFeeds == 0 || lane.isFull()) && claim();
  }

  /**
   * Whether the columns should shrink, because too many of their rows belong to deleted documents.
   */
  private boolean isSparse() {
    DocumentTable documents = index.documents();
    return unmoved > 0
        || (documents.end() != movedEnd && documents.end() > documents.denseEnd() * 3L / 2);
  }

  /**
   * Whether documents may be renumbered. Changed keys go first, so that renumbering never builds a
   * backlog that delays writers.
   */
  private boolean mayRenumber() {
    return isSparse()
        && failure == null
        && scanningFeeds == 0
        && unpurged == 0
        && !isUpdating()
        && feeds.stream().allMatch(feed -> feed.dirty().size() == 0);
  }

  /** Marks the next few documents with high IDs for reindexing, which gives them lower IDs. */
  private void renumberNext() {
    DocumentTable documents = index.documents();
    if (unmoved == 0) {
      movedEnd = documents.end();
    }
    int first = unmoved == 0 ? documents.end() : Math.min(unmoved, documents.end());
    int last = Math.max(documents.denseEnd(), first - EXAMINED_AT_ONCE);
    for (int document = first - 1; document >= last; document--) {
      if (documents.live().get(document)) {
        for (Feed feed : feeds) {
          feed.markIfItHas(document);
        }
      }
    }
    unmoved = last > documents.denseEnd() ? last : 0;
  }

  /**
   * Removes the documents of dropped feeds, renumbers those of a sparse index, and builds graphs
   * and composite indexes, until the slice ends.
   */
  void maintain(Slice slice) {
    while (finishUpdate(slice) && mayPurge() && slice.take(Slice.KEY)) {
      update(this::purgeNext);
    }
    while (mayRenumber() && slice.take(Slice.KEY)) {
      renumberNext();
    }
    while (mayCompose() && !isUpdating() && slice.take(Slice.STEP)) {
      update(() -> index.composites().build(index.documents().end(), QueryTasks.budget()));
    }
    while (mayMaintain() && failure == null && slice.take(vectors.isEmpty() ? 1 : Slice.STEP)) {
      update(() -> {
        graphs.loadOnce(this::groups);
        needsMaintenance = index.maintain(QueryTasks.budget());
      });
    }
  }

  private void purgeNext() {
    DocumentTable documents = index.documents();
    unpurged = Math.min(unpurged, documents.end());
    for (int left = EXAMINED_AT_ONCE; left > 0 && unpurged > 0; left--) {
      int document = --unpurged;
      if (documents.live().get(document) && !sources.get(documents.source(document))) {
        index.beginRemoval(document, new Budget(Budget.SLICE));
        return;
      }
    }
  }
}
