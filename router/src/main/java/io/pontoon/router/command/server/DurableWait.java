package io.pontoon.router.command.server;

import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.read.SessionIndexes;
import io.pontoon.router.request.BlockedClient;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.scatter.ScatterGather;
import java.util.concurrent.TimeUnit;

/**
 * {@code WAIT} and {@code WAITAOF}: asks the leaders of the groups that a client has written to on
 * how many voters its writes are durable, until there are enough or the timeout has passed. See
 * https://redis.io/docs/latest/commands/wait/. An acknowledged write is always durable on a
 * majority; this is for more.
 */
final class DurableWait implements BlockedClient.Waiting {
  private static final long AGAIN_NANOS = 5_000_000;
  private static final Args NOTHING = new Args();

  static {
    NOTHING.reset(new byte[0]);
  }

  private final ClientContext client;
  private final PendingReply pendingReply;
  private final int command;
  private final boolean aof;
  private final long local;
  private final long replicas;
  private final long began;
  private final long timeoutNanos;

  private BlockedClient.Hold hold;
  private long leastLocal = 1;
  private long leastVoters;
  private boolean isBlocked;
  private boolean isAnswered;

  /**
   * @param aof whether it is WAITAOF, whose reply counts the leader and the others separately
   * @param local 1 to wait for the leader's disk, else 0
   * @param replicas to wait for: voters with the leader, or with {@code aof} without it
   * @param millis timeout; 0 for none
   */
  DurableWait(
      ClientContext client,
      PendingReply pendingReply,
      boolean aof,
      long local,
      long replicas,
      long millis) {
    this.client = client;
    this.pendingReply = pendingReply;
    this.command = pendingReply.command;
    this.aof = aof;
    this.local = local;
    this.replicas = replicas;
    this.began = client.now();
    long asked = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
    // A command inside EXEC never blocks, as in Redis, so it reports the first count.
    this.timeoutNanos = pendingReply.whole() == pendingReply ? asked : 0;
  }

  /** Blocks the connection until the reply. */
  void begin() {
    hold = client.blocked().hold();
    ask();
  }

  private void ask() {
    SessionIndexes written = client.state().written;
    if (written.size() == 0) {
      nothingWritten();
      return;
    }
    ScatterGather parts = new ScatterGather();
    for (int i = written.size() - 1; i >= 0; i--) {
      if (client.clusterClient().table().map().group(written.group(i)) == null) {
        continue; // removed: its slots are in the logs of other groups
      }
      ReplySink sink = parts.nextPart();
      boolean added =
          client
              .clusterClient()
              .reads()
              .add(
                  written.group(i),
                  ReadTerms.Mode.DURABLE,
                  written.index(i),
                  ReadTerms.NO_BOUND,
                  command,
                  0,
                  NOTHING,
                  sink,
                  client.now());
      if (!added) {
        sink.onError(Failure.busy(written.group(i)));
      }
    }
    parts.gatherAll(this::count);
  }

  /** Without writes the reply counts every voter. */
  private void nothingWritten() {
    ClusterClient clusterClient = client.clusterClient();
    leastVoters =
        clusterClient.table().map().groups().stream()
            .filter(group -> group.id() != GroupInfo.META)
            .mapToLong(group -> group.replicas().size())
            .min()
            .orElse(0);
    answer();
  }

  private void count(byte[][] replies) {
    if (isAnswered) {
      return;
    }
    leastLocal = 1;
    leastVoters = Long.MAX_VALUE;
    for (byte[] reply : replies) {
      if (reply.length == 0 || ReplyScan.isError(reply, 0)) {
        leastLocal = 0;
        leastVoters = 0;
        continue;
      }
      // *2, then 1 if durable at the leader, then the number of voters with the leader
      int first = ReplyScan.afterLine(reply, 0);
      leastLocal = Math.min(leastLocal, ReplyScan.number(reply, first));
      leastVoters = Math.min(leastVoters, ReplyScan.number(reply, ReplyScan.after(reply, first)));
    }
    long left = timeoutNanos - (client.now() - began);
    boolean enough =
        aof ? leastLocal >= local && leastVoters - leastLocal >= replicas : leastVoters >= replicas;
    if (enough || left <= 0 || client.isClosed()) {
      answer();
    } else {
      client.loop().scheduler().schedule(this::again, Math.min(AGAIN_NANOS, left));
      block();
    }
  }

  /** Makes the client a blocked one, whose wait a disconnect or {@code CLIENT UNBLOCK} ends. */
  private void block() {
    if (!isBlocked && client.blocked().waiting() == null) {
      isBlocked = true;
      client.loop().counters().addDurableWaits(1);
      client.blocked().await(this);
      client.endWaitIfLeft();
    }
  }

  private void again() {
    if (!isAnswered) {
      client.loop().wake();
      ask();
    }
  }

  @Override
  public void end(String text) {
    if (text == null) {
      answer();
    } else {
      RespWriter reply = new RespWriter(64);
      reply.error(text);
      finish(reply);
    }
  }

  @Override
  public void left() {
    // The next count ends the wait, because it finds the client closed.
  }

  @Override
  public boolean isPop() {
    return false;
  }

  @Override
  public boolean hasBlocked() {
    return true;
  }

  @Override
  public boolean hasKeys() {
    return false;
  }

  private void answer() {
    if (leastVoters == Long.MAX_VALUE) {
      nothingWritten();
      return;
    }
    RespWriter reply = new RespWriter(64);
    if (aof) {
      reply.array(2);
      reply.integer(leastLocal);
      reply.integer(leastVoters - leastLocal);
    } else {
      reply.integer(leastVoters);
    }
    finish(reply);
  }

  private void finish(RespWriter reply) {
    isAnswered = true;
    if (isBlocked) {
      client.loop().counters().addDurableWaits(-1);
    }
    byte[] bytes = reply.toBytes();
    if (client.blocked().waiting() == this) {
      client.blocked().answer(pendingReply, bytes, 0, bytes.length);
    } else {
      client.answer(pendingReply, bytes, 0, bytes.length);
    }
    hold.releaseSoon();
  }
}
