package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.FollowerReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.PipelineLimit;
import java.util.Arrays;

/**
 * Sends one client's commands to groups, for one database and at one consistency level, and keeps
 * their order. Reads below STRONG go to any replica that meets the level. Writes go to the leader,
 * and so do reads behind a write of the same client without a reply: those take a place in the log,
 * which is as strong as any level but ALL. Reads at ALL wait for the replies to the writes instead.
 */
public final class ClientSession implements Submitter {
  private final RouterLoop loop;
  private final ClientState state;
  private final Pending pending;
  private final Consistency consistency;
  private final int database;
  private Timing timing = Timing.NONE;

  /** The session that {@link #timedBy} has copied; null if this is no copy. */
  private ClientSession untimed;

  ClientSession(RouterLoop loop, ClientState state, PipelineLimit pipelineLimit) {
    this(loop, state, new Pending(pipelineLimit), state.consistency, state.database);
  }

  private ClientSession(
      RouterLoop loop, ClientState state, Pending pending, Consistency consistency, int database) {
    this.loop = loop;
    this.state = state;
    this.pending = pending;
    this.consistency = consistency;
    this.database = database;
  }

  /** Commands of one client without a reply, shared by its sessions at all levels. */
  private static final class Pending {
    /** Groups whose ids differ by a multiple share a counter: some reads are ordered needlessly. */
    private static final int COUNTERS = 64;

    private short[] writesByGroup;
    private int writes;

    /** Plain reads at leaders, by the group's id. */
    private ClientReads[] readsByGroup = {};

    private final PipelineLimit pipelineLimit;

    /** Whether a read went to a replica since the client last waited for all its replies. */
    private boolean replicaRead;

    Pending(PipelineLimit pipelineLimit) {
      this.pipelineLimit = pipelineLimit;
    }

    boolean hasWrites(int group) {
      return writes > 0 && writesByGroup[group & COUNTERS - 1] > 0;
    }

    void addWrite(int group) {
      if (writesByGroup == null) {
        writesByGroup = new short[COUNTERS];
      }
      writesByGroup[group & COUNTERS - 1]++;
      writes++;
    }

    void removeWrite(int group) {
      writesByGroup[group & COUNTERS - 1]--;
      writes--;
    }

    ClientReads readsOf(int group) {
      if (group >= readsByGroup.length) {
        readsByGroup = Arrays.copyOf(readsByGroup, group + 1);
      }
      if (readsByGroup[group] == null) {
        readsByGroup[group] = new ClientReads();
      }
      readsByGroup[group].areShort(pipelineLimit.areRepliesShort());
      return readsByGroup[group];
    }
  }

  /** The same client at another level. */
  ClientSession at(Consistency other) {
    return new ClientSession(loop, state, pending, other, state.database);
  }

  /** The same for one command, all of whose parts then count for its timing. */
  public ClientSession timedBy(Timing ofCommand) {
    ClientSession copy = new ClientSession(loop, state, pending, consistency, database);
    copy.timing = ofCommand.keep();
    copy.untimed = untimed();
    return copy;
  }

  /** This session, or the one of which it is a timed copy. */
  public ClientSession untimed() {
    return untimed == null ? this : untimed;
  }

  @Override
  public Timing timing() {
    return timing;
  }

  public Consistency consistency() {
    return consistency;
  }

  /** That of the client when this began. */
  @Override
  public int database() {
    return database;
  }

  /**
   * Whether this command must wait for the replies to all before it: a read at ALL behind a write,
   * or a write behind a read at a replica, which could otherwise return what was written after it.
   * The caller then does wait.
   */
  public boolean mustWait(CommandSpec spec) {
    if (consistency.level() == Level.ALL && isRead(spec) && pending.writes > 0) {
      return true;
    }
    if (!spec.isWrite() || !pending.replicaRead) {
      return false;
    }
    pending.replicaRead = false;
    return true;
  }

  /**
   * A read has begun that may be sent more than once: the client's next write waits for the replies
   * to all before it.
   */
  @Override
  public void readsAgain() {
    pending.replicaRead = true;
  }

  /** Whether any replica may serve this command. */
  public boolean takesReplica(CommandSpec spec) {
    return consistency.level() != Level.STRONG && isRead(spec);
  }

  /** A command that is sent in pieces goes through the log, where nothing is sliced. */
  private boolean isSliced(CommandSpec spec, Args args) {
    return spec.has(Trait.SLICED)
        && CommandCodec.sizeBound(args) <= clusterClient().large().largeFrom();
  }

  private static boolean isRead(CommandSpec spec) {
    return spec.has(CommandSpec.Flag.READONLY);
  }

  @Override
  public String submit(int group, CommandSpec spec, Args args, ReplySink sink, int more) {
    int flags = flags(spec, more);
    boolean behindWrites = !spec.isWrite() && mayFollowWrites(group);
    if (isSliced(spec, args) && !behindWrites && (more & ~CommandCodec.DEFERRABLE) == 0) {
      SlicedRead sliced = new SlicedRead(this, group, spec, args, flags(spec, 0), sink, -1);
      return submit(group, spec, args, sliced, SlicedRead.FIRST_FLAGS);
    }
    return takesReplica(spec) && (!behindWrites || consistency.level() == Level.ANY)
        ? toReplica(group, spec, args, sink, flags)
        : toLeader(clusterClient().link(group), spec, args, sink, flags, behindWrites);
  }

  /** As {@link #submit}, for a command of a run: a read takes its place in the log, too. */
  public String submitInRun(GroupLink link, CommandSpec spec, Args args, ReplySink sink, int more) {
    return toLeader(link, spec, args, sink, flags(spec, more), !spec.isWrite());
  }

  /**
   * As {@link #submit}, for a read at level STRONG, QUORUM or ALL whose changed keys are marked.
   */
  public String read(int group, CommandSpec spec, Args args, ReplySink sink) {
    GroupLink link = clusterClient().link(group);
    int flags = flags(spec, 0);
    if (!isSliced(spec, args) || link == null) {
      return read(link, group, spec, args, sink, flags);
    }
    SlicedRead sliced = new SlicedRead(this, group, spec, args, flags, sink, link.knownIndex());
    return read(link, group, spec, args, sliced, flags | SlicedRead.FIRST_FLAGS);
  }

  private String read(
      GroupLink link, int group, CommandSpec spec, Args args, ReplySink sink, int flags) {
    if (takesReplica(spec) && link != null) {
      String refused = toReplica(group, spec, args, sink, flags);
      clusterClient().reads().markChanges(group, link.knownIndex());
      return refused;
    }
    return markedAtLeader(link, spec, args, sink, flags, link == null ? 0 : link.knownIndex());
  }

  /** As {@link #read}, at the leader, and for changes after an index that was known earlier. */
  public String readSince(GroupLink link, CommandSpec spec, Args args, ReplySink sink, long index) {
    return markedAtLeader(link, spec, args, sink, flags(spec, 0), index);
  }

  private String markedAtLeader(
      GroupLink link, CommandSpec spec, Args args, ReplySink sink, int flags, long index) {
    String refused = toLeader(link, spec, args, sink, flags, false);
    if (refused == null) {
      link.markChanges(index);
    }
    return refused;
  }

  /**
   * Sends a plain read at this level in a batch of its own. The client has no write in flight.
   *
   * @param preferred the node to try first if any replica may serve it; 0 for none
   * @return false if too much waits already
   */
  public boolean readAlone(int group, int preferred, CommandSpec spec, Args args, ReplySink sink) {
    return readAlone(
        group, preferred, spec, args, sink, flags(spec, 0) & CommandCodec.NO_TOUCH, -1);
  }

  /** {@code since}: the log index after which changes of its keys are marked; -1 for none. */
  boolean readAlone(
      int group,
      int preferred,
      CommandSpec spec,
      Args args,
      ReplySink sink,
      int flags,
      long since) {
    Level level = consistency.level();
    long atLeast = atLeast(group);
    int maxLag = consistency.maxLagMillis();
    FollowerReads reads = clusterClient().reads();
    ReplySink to = timing.timed(sink);
    return reads.alone(
        group,
        preferred,
        () -> {
          boolean added =
              reads.add(
                  group, mode(level), atLeast, maxLag, spec.id(), flags, args, to, loop.now());
          if (added && since >= 0) {
            reads.markChanges(group, since);
          }
          return added;
        });
  }

  /** What a plain read at this level demands of a replica of the group. */
  public ReadTerms terms(int group) {
    ReadTerms.Mode mode = mode(consistency.level());
    return new ReadTerms(
        mode,
        atLeast(group),
        mode == ReadTerms.Mode.LOCAL ? consistency.maxLagMillis() : ReadTerms.NO_BOUND);
  }

  /** A read behind a write of this client takes a place in the log, where nothing is marked. */
  @Override
  public String submitMarked(int group, CommandSpec spec, Args args, ReplySink sink) {
    return mayFollowWrites(group)
        ? submit(group, spec, args, sink, 0)
        : read(group, spec, args, sink);
  }

  /** The reply is about to get the result of a write to this group. */
  public void wrote(PendingReply reply, int group) {
    pending.addWrite(group);
    reply.writes = group;
  }

  private int flags(CommandSpec spec, int more) {
    int flags =
        more | (state.resp3 ? CommandCodec.RESP3 : 0) | database << CommandCodec.DATABASE_SHIFT;
    if (state.noTouch && !spec.has(Trait.TOUCHES)) {
      flags |= CommandCodec.NO_TOUCH;
    }
    return flags;
  }

  /** Sends a write whose reply nobody waits for. */
  public void submitUnheard(int group, CommandSpec spec, Args args) {
    submit(group, spec, args, new Unheard(this, group), 0);
  }

  private record Unheard(ClientSession session, int group) implements ReplySink {
    @Override
    public ReplyConsumer consumer() {
      return ReplyConsumer.IN_PLACE;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      session.settled(group);
    }

    @Override
    public void onError(Failure failure) {
      session.settled(group);
    }
  }

  /** Whether a write of this client to the group is in flight, or may have been sent on to it. */
  private boolean mayFollowWrites(int group) {
    return pending.writes > 0
        && (pending.hasWrites(group) || loop.clusterClient().slotBarrier().hasRerouted(loop.now()));
  }

  private String toLeader(
      GroupLink link,
      CommandSpec spec,
      Args args,
      ReplySink sink,
      int flags,
      boolean behindWrites) {
    if (link == null) {
      return "CLUSTERDOWN Hash slot not served";
    }
    int size = CommandCodec.sizeBound(args);
    boolean split =
        size > clusterClient().large().largeFrom() && clusterClient().transfers().isSplit(args);
    if (size > ClientBatch.COMMAND_MAX && !split) {
      return clusterClient().transfers().sizeRefusal(size);
    }
    int group = link.group();
    boolean write = spec.isWrite();
    int all = behindWrites ? flags | CommandCodec.ORDERED_READ : flags;
    ReplySink to = timing.timed(write ? loop.cachedReads().afterWrite(spec, args, sink) : sink);
    boolean ordered = write || behindWrites;
    if (split
        ? !clusterClient().transfers().upload(link, spec.id(), flags, args, to, null)
        : !link.add(spec.id(), all, ordered, pending.readsOf(group), args, to, loop.now())) {
      return busy(group);
    }
    if (write) {
      loop.cachedReads().wrote(spec, args);
      pending.addWrite(group);
    }
    return null;
  }

  private String toReplica(int group, CommandSpec spec, Args args, ReplySink sink, int flags) {
    if (CommandCodec.sizeBound(args) > ClientBatch.COMMAND_MAX) { // only the log takes pieces
      return toLeader(clusterClient().link(group), spec, args, sink, flags, false);
    }
    Level level = consistency.level();
    long atLeast = atLeast(group);
    int maxLag = consistency.maxLagMillis();
    pending.replicaRead = true;
    return clusterClient()
            .reads()
            .add(
                group,
                mode(level),
                atLeast,
                maxLag,
                spec.id(),
                flags,
                args,
                timing.timed(sink),
                loop.now())
        ? null
        : busy(group);
  }

  /** The log index that a replica must have applied. */
  private long atLeast(int group) {
    Level level = consistency.level();
    return level == Level.SESSION ? state.sessionIndexes.of(group) : 0;
  }

  private ReadTerms.Mode mode(Level level) {
    return switch (level) {
      case STRONG -> ReadTerms.Mode.LEASE;
      case QUORUM -> ReadTerms.Mode.INDEX;
      case ALL -> ReadTerms.Mode.ALL;
      case SESSION ->
          // A token may know of slots that have moved since our map.
          state.sessionIndexes.epoch() > clusterClient().epoch()
              ? ReadTerms.Mode.INDEX
              : ReadTerms.Mode.LOCAL;
      case ANY -> ReadTerms.Mode.LOCAL;
    };
  }

  private static String busy(int group) {
    return Failure.busy(group).text();
  }

  @Override
  public boolean mayUpdate(String key) {
    return state.permissions().updatesKey(key);
  }

  @Override
  public boolean resp3() {
    return state.resp3;
  }

  @Override
  public void settled(int group) {
    pending.removeWrite(group);
    loop.clusterClient().replySource().showTo(state.written);
  }

  @Override
  public void sentPart(int group, Args part) {
    state.onPartSent.accept(part, group);
  }

  @Override
  public void granted() {
    loop.clusterClient().replySource().showTo(state.written);
    answered();
  }

  @Override
  public void answered() {
    loop.clusterClient().replySource().showTo(state.sessionIndexes);
  }

  @Override
  public ClusterClient clusterClient() {
    return loop.clusterClient();
  }

  @Override
  public int[] groups() {
    return loop.dispatcher().groups();
  }
}
