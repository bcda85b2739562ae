package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.LastRead;
import io.pontoon.router.read.Level;
import io.pontoon.router.read.NearCache;
import io.pontoon.router.read.ReadMeters;
import io.pontoon.router.read.ReadTrace;
import io.pontoon.router.read.ServedBy;
import io.pontoon.router.request.state.ClientState;
import java.util.ArrayList;
import java.util.List;

/** One loop's near cache of replies, and the counters and origin of its reads. */
public final class CachedReads {
  private final Consistency usual;
  private final ReadMeters meters;
  private final NearCache.ForLoop near;
  private final KeyCursor keys = new KeyCursor();
  private final RespWriter writer = new RespWriter(256);

  /** {@code usual}: the consistency level of new clients. */
  public CachedReads(Consistency usual, ReadMeters meters, NearCache.ForLoop near) {
    this.usual = usual;
    this.meters = meters;
    this.near = near;
  }

  Consistency usual() {
    return usual;
  }

  public ReadMeters meters() {
    return meters;
  }

  private boolean mayKeep(Consistency consistency, CommandSpec spec, Args args) {
    return consistency.isBounded() && near.isOn() && NearCache.mayKeep(spec, args);
  }

  /** Replies from the near cache if it has a reply that is new enough; returns whether it had. */
  public boolean answered(
      ClientContext client,
      Consistency consistency,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply,
      long now) {
    if (!mayKeep(consistency, spec, args)) {
      return false;
    }
    ClientState state = client.state();
    byte[] reply = near.find(spec, args, state.resp3, now, consistency.maxLagMillis());
    if (reply == null) {
      return false;
    }
    state.lastRead.note(Level.ANY, 0, ServedBy.CACHE, 0);
    client.answer(pendingReply, reply, 0, reply.length);
    return true;
  }

  /**
   * The sink for the reply to a read: the client and, if the reply may be cached, the near cache
   * too.
   */
  public ReplySink sink(
      ClientContext client,
      Consistency consistency,
      CommandSpec spec,
      Args args,
      PendingReply pendingReply,
      long now) {
    return mayKeep(consistency, spec, args)
        ? new Keeping(client, spec.id(), args.bytes(0), pendingReply, now)
        : pendingReply;
  }

  private final class Keeping implements ReplySink {
    private final ClientContext client;
    private final int command;
    private final byte[] key;
    private final PendingReply pendingReply;
    private final boolean resp3;
    private final long sentAt;

    Keeping(ClientContext client, int command, byte[] key, PendingReply pendingReply, long sentAt) {
      this.client = client;
      this.command = command;
      this.key = key;
      this.pendingReply = pendingReply;
      this.resp3 = client.state().resp3;
      this.sentAt = sentAt;
    }

    @Override
    public Timing timing() {
      return pendingReply.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return pendingReply.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      ReplySource replySource = client.clusterClient().replySource();
      if (replySource.isNow()
          && replySource.isKnownCurrent()
          && Signal.of(from, offset, length) == null) {
        long asOf = replySource.currentAsOf();
        near.keep(command, resp3, key, 0, key.length, from, offset, length, sentAt, asOf);
      }
      pendingReply.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      pendingReply.onError(failure);
    }
  }

  /**
   * The sink for the reply to a write. Cached replies for its keys are removed when it is sent, and
   * again when its reply comes: a replica that lags could have returned the old value meanwhile.
   */
  public ReplySink afterWrite(CommandSpec spec, Args args, ReplySink sink) {
    return near.isUsed() ? new Forgetting(spec, args.copy(), sink) : sink;
  }

  private final class Forgetting implements ReplySink {
    private final CommandSpec spec;
    private final Args args;
    private final ReplySink sink;

    Forgetting(CommandSpec spec, Args args, ReplySink sink) {
      this.spec = spec;
      this.args = args;
      this.sink = sink;
    }

    @Override
    public Timing timing() {
      return sink.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      wrote(spec, args);
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
    }

    @Override
    public ReplySink onOverdue(Failure failure) {
      return sink.onOverdue(failure);
    }

    @Override
    public boolean isForClient() {
      return sink.isForClient();
    }

    @Override
    public void onMoved() {
      sink.onMoved();
    }
  }

  /** A write is sent: removes the cached replies for its keys. */
  public void wrote(CommandSpec spec, Args args) {
    if (!near.isUsed()) {
      return;
    }
    if (spec.route() == CommandSpec.Route.EVERY_GROUP) {
      near.invalidateAll();
      return;
    }
    if (!KeyReach.STANDARD.isExact(spec, args)) {
      near.outdateAll();
      return;
    }
    for (keys.reset(spec, args); keys.next(); ) {
      if (keys.spec().isWritten()) {
        near.invalidate(args.array(), args.offset(keys.index()), args.length(keys.index()));
      }
    }
  }

  /** The writes of a script or transaction that the router plans. */
  public final class PlannedWrites {
    /** With more writes than this, all cached replies are removed. */
    private static final int KEPT_MAX = 256;

    /** The same happens with more bytes than this, because the copies include the values. */
    private static final int KEPT_BYTES_MAX = 256 << 10;

    private record Write(CommandSpec spec, Args args) {}

    private final List<Write> writes = new ArrayList<>(0);
    private long bytes;

    public void add(CommandSpec spec, Args args) {
      if (spec.isWrite() && near.isUsed() && writes.size() <= KEPT_MAX) {
        bytes += CommandCodec.sizeBound(args);
        if (bytes <= KEPT_BYTES_MAX) {
          writes.add(new Write(spec, args.copy()));
        }
      }
    }

    /** They are committed: removes the cached replies for their keys. */
    public void committed() {
      if (writes.size() > KEPT_MAX || bytes > KEPT_BYTES_MAX) {
        near.outdateAll();
      } else {
        writes.forEach(write -> wrote(write.spec, write.args));
      }
    }
  }

  /** Records who served a read, for its client and in the counters. */
  void note(ClientState state, Level level, ReplySource replySource, long nanos) {
    LastRead last = state.lastRead;
    if (replySource.isNow()) {
      ServedBy by = replySource.leads() ? ServedBy.LEADER : ServedBy.FOLLOWER;
      last.note(level, replySource.node(), by, replySource.index());
    }
    if (last.level() == level) {
      meters.read(level, last.by(), Math.max(0, nanos));
    }
  }

  /** The reply, preceded by an attribute with its origin. */
  byte[] traced(ClientState state, byte[] from, int offset, int length) {
    writer.truncate(0);
    writer.protocol(state.resp3);
    ReadTrace.write(state.lastRead, writer);
    writer.raw(from, offset, length);
    return writer.toBytes();
  }
}
