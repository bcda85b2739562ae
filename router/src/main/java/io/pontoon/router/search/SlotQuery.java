package io.pontoon.router.search;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryGroups;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.Countdown;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one query on every slot exactly once. Each lane answers for the slots that its groups serve
 * and names the others, which are then requested from their new owners. In each round every
 * unfinished lane works on the query for one slice of time, so a query whose client has left simply
 * stops.
 */
@NullMarked
final class SlotQuery {
  private static final long PAUSE_NANOS_MIN = 200_000;
  private static final long PAUSE_NANOS_MAX = 20_000_000;

  /**
   * A query on a new index returns partial results after it has waited this long for the backfill.
   */
  private static final long PARTIAL_AFTER_NANOS = 1_000_000_000;

  /** Without a TIMEOUT, a query waits this long for an index that no replica has ready. */
  private static final long BACKFILL_NANOS_MAX = 600_000_000_000L;

  /**
   * A query in a transaction waits this long for a backfill. After that, the transaction releases
   * its locks.
   */
  private static final long LOCKED_BACKFILL_NANOS = 5_000_000;

  private static final Failure BUILDING =
      Failure.of(
          "TRYAGAIN the index is still being built; FT.INFO shows its progress; not executed");

  private static final int BODY_BYTES_MAX = 8 << 20;

  private static final int SPLIT_PARTS = 16;

  /** The most parts into which a query is split by repeatedly halving its parts. */
  private static final int PARTS_MAX = 256;

  /**
   * The size of the largest result that is accepted without reserving heap for it in the router.
   */
  private static final int UNRESERVED_MAX = 64 << 10;

  private final SearchCall call;
  private final SearchContext context;
  private final ClusterClient cluster;
  private final IndexEntry index;
  private final QueryKind kind;

  /** The arguments that every step's request has after the list of slots. */
  private final List<byte[]> body = new ArrayList<>();

  private final Consumer<List<byte[]>> then;
  private final List<byte[]> results = new ArrayList<>();

  /** The unfinished parts. A lane works on its parts one after the other. */
  private final ArrayDeque<Part> parts = new ArrayDeque<>();

  /** The slots that have neither a result nor a part. */
  private final BitSet missing = new BitSet();

  private long rulesRevision;
  private long reserved;
  private @Nullable Failure failure;
  private boolean isStale;

  /** Whether the last round has made progress, and so the next one need not wait. */
  private boolean advanced;

  private long advancedAt;

  /**
   * Whether any part has ever waited for an index backfill. {@code backfillSince} is when the
   * waiting began. {@code awaitsBackfill} is whether a part waited in the last round.
   */
  private boolean awaitedBackfill;

  private long backfillSince;
  private boolean awaitsBackfill;
  private boolean isPartial;

  SlotQuery(
      SearchCall call,
      IndexEntry index,
      QueryKind kind,
      List<String> words,
      byte[] extra,
      Consumer<List<byte[]>> then) {
    this.call = call;
    this.context = call.context();
    this.cluster = context.loop.clusterClient();
    this.index = index;
    this.kind = kind;
    this.then = then;
    body.add(index.encode());
    body.add(extra);
    words.forEach(word -> body.add(word.getBytes(StandardCharsets.ISO_8859_1)));
    if (body.stream().mapToLong(each -> each.length + 5L).sum() > BODY_BYTES_MAX) {
      throw new SearchException(
          "ERR the query, its parameters and the keys of its rows exceed 8 MiB; ask for less at"
              + " once");
    }
  }

  void start() {
    RouteTable routes = cluster.table();
    rulesRevision = routes.map().rules().revision();
    advancedAt = context.loop.now();
    results.clear();
    parts.clear();
    missing.clear();
    release();
    if (kind == QueryKind.CHECK) {
      missing.set(routes.rules().slot(SearchKey.name()));
    } else {
      addParts(context.allSlots(routes), routes);
    }
    round();
  }

  private void addParts(List<GroupSlots> groups, RouteTable routes) {
    GroupSlots.byLane(groups, cluster, call.port())
        .forEach((lane, its) -> parts.add(new Part(lane, its, routes, false)));
  }

  private void round() {
    RouteTable routes = cluster.table();
    if (call.port().isOver()) {
      release();
      call.abandon();
      return;
    }
    if (routes.map().rules().revision() != rulesRevision) {
      start(); // new prefix rules have put keys in other slots
      return;
    }
    if (!missing.isEmpty()) {
      addParts(GroupSlots.of(missing, routes), routes);
      missing.clear();
    }
    advanced = false;
    awaitsBackfill = false;
    List<Part> asked = takeFirstOfEachLane();
    Runnable replied = new Countdown(asked.size(), this::afterRound);
    asked.forEach(part -> part.ask(replied));
  }

  private List<Part> takeFirstOfEachLane() {
    Set<Long> lanes = new TreeSet<>();
    List<Part> first = new ArrayList<>();
    for (Iterator<Part> each = parts.iterator(); each.hasNext(); ) {
      Part part = each.next();
      if (lanes.add(part.lane)) {
        first.add(part);
        each.remove();
      }
    }
    return first;
  }

  private void afterRound() {
    boolean isComplete = parts.isEmpty() && missing.isEmpty();
    if (!isComplete && failure == null) {
      failure = overdue();
    }
    if (call.port().isOver()) {
      release();
      call.abandon();
    } else if (isStale) {
      call.onStale();
    } else if (failure != null) {
      call.fail(failure.text());
    } else if (isComplete) {
      call.onAnswered(index, kind, isPartial, () -> then.accept(results));
    } else if (holdsLocksForBackfill()) {
      call.port().retryTransaction(BUILDING);
    } else {
      if (!missing.isEmpty()) {
        cluster.mapIsStale();
      }
      long idle = context.loop.now() - advancedAt;
      call.port()
          .later(
              advanced
                  ? 0
                  : Math.clamp(
                      idle / 4,
                      PAUSE_NANOS_MIN,
                      kind == QueryKind.KEYS ? PAUSE_NANOS_MIN : PAUSE_NANOS_MAX),
              this::round);
    }
  }

  private boolean holdsLocksForBackfill() {
    return awaitsBackfill
        && call.isInTransaction()
        && !isUncommitted()
        && kind != QueryKind.KEYS
        && context.loop.now() - backfillSince > LOCKED_BACKFILL_NANOS;
  }

  /**
   * Whether the query's own transaction has created or altered the index. The index is then not
   * committed, so the groups cannot build it outside that transaction.
   */
  private boolean isUncommitted() {
    return context.defining.getOrDefault(call.port().transaction(), Set.of()).contains(index.id());
  }

  private @Nullable Failure overdue() {
    long now = context.loop.now();
    advancedAt = advanced ? now : advancedAt;
    isPartial |=
        awaitsBackfill
            && now - backfillSince > PARTIAL_AFTER_NANOS
            && context.unixMillis() < index.partialUntil();
    if (awaitsBackfill && !call.isInTransaction() && now - backfillSince < BACKFILL_NANOS_MAX) {
      advancedAt = Math.max(advancedAt, now - 4 * PAUSE_NANOS_MAX);
      if (!call.hasTimeout()) {
        call.restartDeadline();
      }
    }
    if (!call.isOverdue() && now < cluster.copies().extend(advancedAt + cluster.deadline())) {
      return null;
    }
    if (call.lateGroup() != 0) {
      return Failure.silent(call.lateGroup());
    }
    if (awaitsBackfill) {
      return BUILDING;
    }
    if (parts.isEmpty()) {
      return Failure.SLOTS_MOVED;
    }
    return Failure.of(
        advanced || call.hasTimeout()
            ? SearchCall.TIMED_OUT
            : "BUSY transactions or other queries held the index until the deadline; not executed");
  }

  void release() {
    cluster.large().giveBack(reserved);
    reserved = 0;
  }

  /**
   * A part of the query: some slots of the groups that one lane searches. Its requests are
   * addressed to the first of these groups.
   */
  private final class Part implements ReplySink {
    private static final byte[] NONE = {};

    private final long id = context.randomness.nextLong();
    private final int group;
    private final long lane;
    private final List<GroupSlots> groups;
    private final RouteTable routes;
    private final boolean isSplit;
    private Runnable replied = () -> {};
    private long askedAt;
    private int node;
    private boolean isBegun;
    private boolean needsFence;
    private boolean fenced;
    private byte[] result = NONE;
    private int offset;
    private long stamp;

    Part(long lane, List<GroupSlots> groups, RouteTable routes, boolean isSplit) {
      this.lane = lane;
      this.groups = groups;
      this.group = groups.getFirst().group();
      this.routes = routes;
      this.isSplit = isSplit;
    }

    void ask(Runnable whenReplied) {
      replied = whenReplied;
      askedAt = context.loop.now();
      if (groups.stream().anyMatch(each -> cluster.link(each.group()) == null)) {
        onMoved();
      } else if (needsFence) {
        new Fence(call, groups, this::onFenced).send();
      } else if (!call.port().step(group, node, context.step, args(), this)) {
        onError(Failure.busy(group));
      }
    }

    private void onFenced(Fence fence) {
      Failure cause = fence.failure();
      if (cause != null) {
        onError(cause);
      } else if (fence.hasMoved()) {
        onMoved();
      } else {
        needsFence = false;
        fenced = true;
        proceed(true);
        replied.run();
      }
    }

    private byte[] encodeGroups() {
      int catalogSlot = routes.rules().slot(SearchKey.name());
      List<QueryGroups.Member> members = new ArrayList<>(groups.size());
      for (GroupSlots each : groups) {
        members.add(
            new QueryGroups.Member(
                each.group(),
                each.isWhole() ? NONE : each.slots().toByteArray(),
                each.count(),
                each.slots().get(catalogSlot),
                call.port().terms(each.group()).atLeast()));
      }
      return new QueryGroups(call.port().terms(group).word(), members).encode();
    }

    private void askAgain() {
      groups.forEach(each -> missing.or(each.slots()));
    }

    private Args args() {
      boolean isJoint = routes.map().version() >= ClusterVersion.JOINT_QUERIES;
      QueryStep step =
          new QueryStep(
              id,
              kind,
              offset,
              routes.slotsEpoch(),
              call.revision(),
              call.isConfirmed(),
              fenced,
              isPartial,
              isSplit,
              call.port().transaction(),
              isJoint);
      List<byte[]> words = new ArrayList<>(2 + body.size());
      words.add(MessageCodec.encode(step));
      if (!isBegun) {
        words.add(isJoint ? encodeGroups() : groups.getFirst().slots().toByteArray());
        words.addAll(body);
      }
      return Args.of(words);
    }

    @Override
    public void onReply(byte[] from, int at, int length) {
      if (ReplyScan.isError(from, at)) {
        onError(Failure.ofReply(from, at));
        return;
      }
      call.answered(group, context.loop.now() - askedAt);
      node = cluster.replySource().node();
      int size = (int) ReplyScan.number(from, at);
      take(
          MessageCodec.decode(
              StepReply.class, ByteBuffer.wrap(from, ReplyScan.afterLine(from, at), size).slice()));
      replied.run();
    }

    private void take(StepReply reply) {
      if (reply.outdated()) {
        groups.forEach(each -> call.onOutdated(each.group()));
      }
      isBegun = reply.status() != StepReply.Status.FENCE;
      switch (reply.status()) {
        case RESULT -> takePiece(reply);
        case WORKING -> proceed(true);
        case WAITING -> {
          if (reply.copying()) {
            cluster.copies().note(context.loop.now());
          }
          proceed(false);
        }
        case BACKFILLING -> {
          backfillSince = awaitedBackfill ? backfillSince : context.loop.now();
          awaitedBackfill = true;
          awaitsBackfill = true;
          proceed(false);
        }
        case FENCE -> {
          needsFence = true;
          proceed(true);
        }
        case STALE -> isStale = true;
        case LOST -> askAgain();
        case SLOT_LEFT -> split(results.size() + parts.size() < PARTS_MAX ? 2 : 1, isSplit);
        case SPLIT -> split(SPLIT_PARTS, true);
      }
    }

    private void proceed(boolean atOnce) {
      parts.addFirst(this);
      advanced |= atOnce;
    }

    private void takePiece(StepReply reply) {
      if (offset == 0) {
        if (reply.length() > UNRESERVED_MAX && !reserve(reply.length())) {
          return;
        }
        result = reply.piece().length >= reply.length() ? reply.piece() : new byte[reply.length()];
        stamp = reply.stamp();
      } else if (reply.stamp() != stamp || reply.length() != result.length) {
        askAgain();
        return;
      }
      System.arraycopy(reply.piece(), 0, result, offset, reply.piece().length);
      offset += reply.piece().length;
      if (offset < reply.length()) {
        proceed(true);
        return;
      }
      missing.or(BitSet.valueOf(reply.refused()));
      ByteReader applied = new ByteReader(reply.applied(), 0, reply.applied().length);
      for (int i = 0; applied.hasMore(); i++) {
        long index = applied.nextVarint() - 1;
        if (index < 0) {
          missing.or(groups.get(i).slots());
        } else {
          call.port().saw(groups.get(i).group(), index);
        }
      }
      if (reply.length() >= 0) {
        results.add(result);
        advanced = true;
      }
    }

    /**
     * Reserves heap for a result of {@code length} bytes, and returns whether it could. The
     * reservation covers several copies, because the result is copied for decoding and again for
     * the reply.
     */
    private boolean reserve(int length) {
      long bytes = (long) LargeLimits.COPIES * length;
      if (!cluster.large().take(bytes)) {
        failure = Failure.of(cluster.large().refusal(reserved + bytes));
        return false;
      }
      reserved += bytes;
      return true;
    }

    /**
     * Splits this part into about {@code count} smaller ones. Smaller parts finish sooner, so they
     * are less likely to be interrupted by slot moves, and the index can be updated between them.
     */
    private void split(int count, boolean isFinal) {
      for (GroupSlots each : groups) {
        each.split(Math.ceilDiv(count, groups.size()))
            .forEach(some -> parts.add(new Part(lane, List.of(some), routes, isFinal)));
      }
      advanced = true;
    }

    @Override
    public void onError(Failure cause) {
      if (failure == null) {
        failure = cause;
      }
      replied.run();
    }

    @Override
    public void onMoved() {
      askAgain();
      replied.run();
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
