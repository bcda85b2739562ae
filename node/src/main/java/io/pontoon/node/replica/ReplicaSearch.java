package io.pontoon.node.replica;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.catalog.QueryGroups;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.Replies;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.search.GroupIndexes;
import io.pontoon.node.replica.search.GroupQueries;
import io.pontoon.node.replica.search.LaneIndexes;
import io.pontoon.node.replica.search.Slice;
import io.pontoon.node.replica.search.StepContext;
import io.pontoon.node.replica.search.StepRequest;
import io.pontoon.node.replica.search.WriterDelay;
import io.pontoon.node.store.KeyUse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs search on one replica. Each query step arrives as a plain read in its own batch. Once the
 * read is confirmed as consistent, the step may wait for its turn on the lane, since it can only
 * see a later state.
 */
@NullMarked
public final class ReplicaSearch {
  private static final int STEP = CommandTable.standard().internal("search_step").id();

  /**
   * The limit on the total size of the waiting query steps, in bytes. A step waits here until the
   * other groups of its query have confirmed their reads.
   */
  private static final int PROVING_BYTES_MAX = 4 << 20;

  /** The indexes and queries over one state machine. */
  private record Attached(
      KeyspaceStateMachine machine, GroupIndexes indexes, GroupQueries queries) {}

  private final Replica replica;
  private final ReplicaHost host;
  private final LocalReads reads;
  private final LaneIndexes lane;
  private final WriterDelay writerDelay = new WriterDelay();
  private int provingBytes;

  /**
   * The last log index at the time when the replica loaded its current state machine. Entries up to
   * it count as a replay.
   */
  private long replayedUpTo;

  /** The current indexes and queries; null in the meta group, and after {@link #close}. */
  private @Nullable Attached attached;

  ReplicaSearch(Replica replica, ReplicaHost host, LocalReads reads) {
    this.replica = replica;
    this.host = host;
    this.reads = reads;
    this.lane = host.searchIndexes();
  }

  /** Starts indexing this state machine instead of the previous one. */
  void follow(StateMachine machine) {
    close();
    if (machine instanceof KeyspaceStateMachine keys) {
      GroupIndexes indexes = new GroupIndexes(replica.group(), keys.searchState(), lane);
      keys.indexes(indexes);
      replayedUpTo = replica.lastIndex();
      attached = new Attached(keys, indexes, new GroupQueries(lane));
    }
  }

  void close() {
    if (attached != null) {
      attached.queries.close();
      attached.indexes.close();
      attached = null;
    }
  }

  /**
   * Handles a batch of confirmed reads if it is a query step, and returns whether it was.
   *
   * @param mayWait whether the reply may be sent after this call
   */
  boolean serve(EncodedCommands commands, BatchOrigin origin, boolean mayWait) {
    if (commands.count() != 1
        || CommandCodec.id(commands.bytes(), commands.from()) != STEP
        || attached == null) {
      return false;
    }
    byte[] command = Arrays.copyOfRange(commands.bytes(), commands.from(), commands.to());
    Args args = new Args();
    CommandCodec.readArgs(command, 0, command.length, args);
    if (args.count() == 0) {
      return false; // This is a query's fence, which a router resends as a read if a disk is full.
    }
    Step step;
    try {
      step =
          new Step(
              StepRequest.of(args, replica.group()), origin, CommandCodec.isNoTouch(command, 0));
    } catch (IllegalArgumentException damaged) {
      RespWriter out = new RespWriter(128);
      out.error(GroupQueries.damaged(damaged));
      reply(origin, out);
      return true;
    }
    if (leavesQueriesToOthers()) {
      origin.reply(ReplyBatch.Status.BEHIND, replica.leaderNode());
    } else if (!mayWait) {
      step.answer(new Slice(host::monotonicNanos, Slice.NANOS));
    } else if (provingBytes > PROVING_BYTES_MAX) {
      origin.reply(ReplyBatch.Status.BUSY, replica.leaderNode());
    } else {
      step.proveOthers();
    }
    return true;
  }

  /**
   * Whether a batch is a single long read that resumes after an earlier time slice; see {@link
   * CommandCodec#SLICED}.
   */
  static boolean isLaterSlice(EncodedCommands commands) {
    byte[] bytes = commands.bytes();
    return commands.count() == 1
        && (CommandCodec.flags(bytes, commands.from()) & CommandCodec.SLICED) != 0
        && CommandCodec.runFlags(bytes, commands.from()) == 0
        && CommandTable.standard().byId(CommandCodec.id(bytes, commands.from())).has(Trait.SLICED);
  }

  /**
   * Queues a resumed long read for the lane's next search turn, so that many such reads delay other
   * commands no more than one does.
   */
  void serveInTurn(EncodedCommands commands, BatchOrigin origin, Consumer<EncodedCommands> read) {
    byte[] command = Arrays.copyOfRange(commands.bytes(), commands.from(), commands.to());
    Consumer<Slice> step =
        slice -> {
          if (attached == null) {
            origin.reply(ReplyBatch.Status.NOT_LEADER, 0);
          } else {
            read.accept(new EncodedCommands(command, 0, command.length, 1));
            slice.countCommand();
          }
        };
    if (!host.inSearchTurn(replica, command.length, step)) {
      origin.reply(ReplyBatch.Status.BUSY, replica.leaderNode());
    }
  }

  private boolean leavesQueriesToOthers() {
    return !replica.leads() && isRestoring();
  }

  private static void reply(BatchOrigin origin, RespWriter out) {
    Replies replies = new Replies();
    replies.add(out);
    origin.reply(replies);
  }

  /**
   * A query step that is waiting. It first waits until the query's other groups have confirmed
   * their reads, and then for its turn on the lane.
   */
  private final class Step {
    private final StepRequest request;
    private final BatchOrigin origin;
    private final List<QueryGroups.Member> members;
    private final List<ReadTerms> terms = new ArrayList<>();
    private final @Nullable ReplicaSearch[] proved;
    private final int bytes;
    private final boolean isNoTouch;
    private final long replicationNanos = host.timer().replication();
    private int unanswered;

    Step(StepRequest request, BatchOrigin origin, boolean isNoTouch) {
      this.isNoTouch = isNoTouch;
      this.request = request;
      this.origin = origin;
      QueryGroups groups = request.groups();
      members = groups == null ? List.of() : groups.members();
      proved = new ReplicaSearch[members.size()];
      bytes = request.args().array().length;
      if (groups != null) {
        members.forEach(member -> terms.add(ReadTerms.of(groups.terms(), member.atLeast())));
        proved[0] = ReplicaSearch.this;
      }
    }

    void proveOthers() {
      provingBytes += bytes;
      unanswered = 1;
      for (int i = 1; i < members.size(); i++) {
        int place = i;
        Replica other = host.sibling(members.get(i).group());
        if (other != null && !other.search().leavesQueriesToOthers()) {
          unanswered++;
          other
              .search()
              .reads
              .prove(
                  terms.get(i),
                  origin.epoch(),
                  isProved -> {
                    proved[place] = isProved ? other.search() : null;
                    answered();
                  });
        }
      }
      answered();
    }

    private void answered() {
      if (--unanswered == 0) {
        provingBytes -= bytes;
        if (!host.inSearchTurn(replica, bytes, this::answer)) {
          origin.reply(ReplyBatch.Status.BUSY, replica.leaderNode());
        }
      }
    }

    void answer(Slice slice) {
      if (attached == null) {
        origin.reply(ReplyBatch.Status.NOT_LEADER, 0);
        return;
      }
      List<StepContext.Proved> groups = new ArrayList<>(proved.length);
      for (int place = 0; place < proved.length; place++) {
        ReplicaSearch other = proved[place];
        if (other != null) {
          other.addTo(groups, place, isNoTouch);
        }
      }
      RespWriter out = new RespWriter(512);
      GroupQueries queries = attached.queries;
      StepContext context = new StepContext(slice, replica.now(), origin.strong(), groups);
      long nanos = host.timer().apart(() -> queries.step(request, context, out));
      Replies replies = new Replies();
      replies.add(out);
      host.timer().report(replicationNanos, nanos, replies);
      origin.reply(replies);
    }
  }

  private void addTo(List<StepContext.Proved> groups, int place, boolean isNoTouch) {
    if (attached != null) {
      boolean reserved = attached.machine.runs().hidesAny(replica.appliedIndex());
      groups.add(
          new StepContext.Proved(
              place,
              attached.indexes,
              replica.stampNow(),
              reserved,
              replica::appliedIndex,
              new Reads(attached.machine.keyspace().use(), isNoTouch)));
    }
  }

  /**
   * Tracks the keys that a query reads at this replica. A follower reports them to its leader as
   * used.
   */
  private final class Reads implements StepContext.KeyReads {
    private final KeyUse use;
    private final boolean isNoTouch;

    Reads(KeyUse use, boolean isNoTouch) {
      this.use = use;
      this.isNoTouch = isNoTouch;
    }

    @Override
    public void begin() {
      use.ignores(isNoTouch);
      replica.uses().beforeReads();
    }

    @Override
    public void end() {
      replica.uses().afterReads();
      use.ignores(false);
    }
  }

  /** Returns whether the replica has indexes, whose memory must then be counted again. */
  boolean onTick(long millis) {
    if (attached == null) {
      return false;
    }
    if (hasQueries()) {
      attached.queries.expire(replica.now());
    }
    attached.indexes.tick(replica.now(), millis);
    replayedUpTo = Math.min(replayedUpTo, replica.lastIndex()); // A leader may truncate the log.
    return attached.indexes.tickVectorSets(replica.appliedIndex() >= replayedUpTo)
        || !attached.indexes.isEmpty();
  }

  /**
   * Called after the replica's work. Returns whether the replica should run again after the
   * indexes' next turn.
   */
  public boolean review() {
    return writerDelay().isUnderPressure() || (attached != null && !attached.indexes.isSettled());
  }

  /** The delay that the entries applied so far impose on writers. */
  WriterDelay writerDelay() {
    if (attached != null && !attached.indexes.isEmpty()) {
      attached.indexes.review();
      writerDelay.measured(
          attached.indexes.backlogBytes(), lane.backlogBytes(), lane.pendingBytes(), replica.now());
    } else if (writerDelay.isUnderPressure()) {
      writerDelay.measured(0, 0, 0, replica.now());
    }
    return writerDelay;
  }

  /** See {@link WriterDelay#batchBytes}; it may be called while an entry is applied. */
  int batchBytes() {
    return writerDelay.batchBytes();
  }

  /** See {@link GroupIndexes#isRestoring}. */
  public boolean isRestoring() {
    return attached != null && attached.indexes.isRestoring();
  }

  /** See {@link GroupIndexes#delaysArrival}. */
  boolean isIndexing(int slot) {
    return attached != null && attached.indexes.delaysArrival(slot);
  }

  boolean hasIndexes() {
    return attached != null && !attached.indexes.isEmpty();
  }

  public boolean hasQueries() {
    return attached != null && !attached.queries.isEmpty();
  }

  /** The replica's share of the indexes' memory. */
  public long bytes() {
    return attached == null ? 0 : attached.indexes.bytes();
  }

  /** The keys of the saved graphs that this replica keeps. */
  public List<Long> graphKeys() {
    return attached == null ? List.of() : attached.indexes.graphKeys();
  }
}
