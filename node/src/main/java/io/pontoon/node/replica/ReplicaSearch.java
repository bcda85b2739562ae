package io.pontoon.node.replica;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.Replies;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.search.GroupIndexes;
import io.pontoon.node.replica.search.GroupQueries;
import io.pontoon.node.replica.search.GroupState;
import io.pontoon.node.replica.search.Slice;
import io.pontoon.node.replica.search.StepContext;
import io.pontoon.node.replica.search.WriterDelay;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Search at one replica. The steps of queries arrive as plain reads, each in a batch of its own.
 * Once proved, a step may wait for its turn on the lane: it then only sees a later state.
 */
@NullMarked
public final class ReplicaSearch {
  private static final int STEP = CommandTable.standard().internal("search_step").id();

  /** The indexes and queries over one state machine. */
  private record Attached(
      KeyspaceStateMachine machine, GroupIndexes indexes, GroupQueries queries) {}

  private final Replica replica;
  private final ReplicaHost host;
  private final WriterDelay writerDelay = new WriterDelay();

  /** Null in the meta group, and after {@link #close}. */
  private @Nullable Attached attached;

  ReplicaSearch(Replica replica, ReplicaHost host) {
    this.replica = replica;
    this.host = host;
  }

  /** Begins to index this state, and frees the indexes of the one before. */
  void follow(StateMachine machine) {
    close();
    if (machine instanceof KeyspaceStateMachine keys) {
      GroupState state = keys.searchState();
      GroupIndexes indexes = new GroupIndexes(state, host.graphFiles(replica));
      keys.indexes(indexes);
      attached = new Attached(keys, indexes, new GroupQueries(state, indexes));
    }
  }

  void close() {
    if (attached != null) {
      attached.indexes.close(host.searchUsage());
      attached.indexes.measure(writerDelay);
      attached = null;
    }
  }

  /**
   * Takes a batch of proved reads if it is a step of a query; returns whether it is.
   *
   * @param mayWait whether its reply may be sent after this call
   */
  boolean serve(EncodedCommands commands, BatchOrigin origin, boolean mayWait) {
    if (commands.count() != 1
        || CommandCodec.id(commands.bytes(), commands.from()) != STEP
        || attached == null) {
      return false;
    }
    byte[] command = Arrays.copyOfRange(commands.bytes(), commands.from(), commands.to());
    if (!mayWait) {
      answer(command, origin, new Slice(host::monotonicNanos, Slice.NANOS));
    } else if (!host.inSearchTurn(
        replica, command.length, slice -> answer(command, origin, slice))) {
      origin.reply(ReplyBatch.Status.BUSY, replica.leaderNode());
    }
    return true;
  }

  private void answer(byte[] command, BatchOrigin origin, Slice slice) {
    if (attached == null) {
      origin.reply(ReplyBatch.Status.NOT_LEADER, 0);
      return;
    }
    Args args = new Args();
    CommandCodec.readArgs(command, 0, command.length, args);
    boolean reserved = attached.machine.runs().hidesAny(replica.appliedIndex());
    StepContext context =
        new StepContext(
            replica.group(),
            slice,
            replica.now(),
            replica.stampNow(),
            origin.strong(),
            reserved,
            host.overMemory(),
            host.searchUsage());
    RespWriter out = new RespWriter(512);
    attached.queries.step(args, context, out);
    measure(attached);
    Replies replies = new Replies();
    replies.add(out);
    origin.reply(replies);
  }

  private void measure(Attached search) {
    search.indexes.measure(host.searchUsage(), search.queries.heapBytes());
    search.indexes.touch();
    search.indexes.measure(writerDelay);
  }

  /** Returns whether the replica has indexes or queries, and so needs a {@link #review}. */
  boolean onTick() {
    if (attached == null || isIdle(attached)) {
      return false;
    }
    attached.queries.expire(replica.now());
    attached.indexes.expire(replica.now());
    attached.indexes.saveGraphs(replica.now());
    measure(attached);
    return true;
  }

  private static boolean isIdle(Attached search) {
    return search.indexes.isEmpty() && search.queries.isEmpty();
  }

  /** After the replica's work in a cycle; returns whether there is new {@link #work}. */
  public boolean review() {
    if (attached == null || isIdle(attached) || !attached.indexes.needsReview()) {
      return false;
    }
    boolean hasWork = attached.indexes.review(host.searchUsage(), host.overMemory());
    attached.indexes.measure(host.searchUsage(), attached.queries.heapBytes());
    return hasWork;
  }

  /** See {@link GroupIndexes#isRestoring}. */
  public boolean isRestoring() {
    return attached != null && !isIdle(attached) && attached.indexes.isRestoring(host.overMemory());
  }

  public boolean hasQueries() {
    return attached != null && !attached.queries.isEmpty();
  }

  /** The memory of the indexes. */
  public long bytes() {
    return attached == null ? 0 : attached.indexes.bytes();
  }

  WriterDelay writerDelay() {
    return writerDelay;
  }

  /** The keys of the saved graphs that this replica's indexes use. */
  public List<Long> graphKeys() {
    return attached == null ? List.of() : attached.indexes.graphKeys();
  }

  /** How many changed keys wait to be indexed. */
  public int backlog() {
    return attached == null ? 0 : attached.indexes.backlog();
  }

  /** Updates the indexes for one slice. */
  public void work(Slice slice) {
    if (attached != null) {
      attached.indexes.work(slice, host.overMemory());
      measure(attached);
    }
  }
}
