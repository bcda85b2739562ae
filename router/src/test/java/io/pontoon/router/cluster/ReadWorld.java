package io.pontoon.router.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.group.Batch;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.FollowerReads;
import io.pontoon.router.cluster.group.NodeSender;
import io.pontoon.router.cluster.group.ReadSettings;
import io.pontoon.router.cluster.group.RouteMeters;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.read.ReadMeters;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Three replicas of one group as the reads of one loop see them; the test answers for them. */
public final class ReadWorld implements NodeSender {
  public static final int GROUP = 1;
  private static final long MILLI = 1_000_000;

  /** A batch on its way to a node. */
  public record Request(int node, long requestId, ReadTerms terms, int count) {}

  private final Metrics metrics = new Metrics(MetricName.Of.ROUTER, "test");
  private final ReadMeters readMeters = new ReadMeters(metrics);
  public final ReplySource replySource = new ReplySource();
  final List<Request> requests = new ArrayList<>();
  public final List<String> heard = new ArrayList<>();
  public final List<MovedCommand> sentOn = new ArrayList<>();
  public final List<MovedCommand> throughLog = new ArrayList<>();
  public final boolean[] up = {false, true, true, true};
  public final boolean[] suspected = new boolean[up.length];
  ClusterMap map;
  public final FollowerReads reads;
  public long epoch = 1;
  public int leader = 1;
  public long now = -1_000_000_000_000L;

  public ReadWorld(ReadSettings settings) {
    List<NodeInfo> nodes =
        List.of(
            new NodeInfo(1, "127.0.0.1", 7001, "a"),
            new NodeInfo(2, "127.0.0.1", 7002, "b"),
            new NodeInfo(3, "127.0.0.1", 7003, "c"));
    map = Bootstrap.map("test", nodes, 1, 3, 150);
    reads =
        new FollowerReads(
            ClientSettings.withDeadline(1_000),
            settings,
            this,
            RouteMeters.of(metrics),
            readMeters,
            replySource);
    reads.follow(map);
  }

  @Override
  public Sent send(
      int node, int group, long requestId, long session, long seq, long acked, Batch batch) {
    if (!up[node]) {
      return Sent.DOWN;
    }
    requests.add(new Request(node, requestId, ReadTerms.of(session, acked), batch.count()));
    return Sent.YES;
  }

  @Override
  public boolean isSuspected(int node) {
    return suspected[node];
  }

  @Override
  public void mapIsStale() {}

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public void reroute(MovedCommand command, long time) {
    sentOn.add(command);
  }

  @Override
  public void moved(MovedCommand read, long time) {
    reads.moved(read, time);
  }

  @Override
  public int leader(int group) {
    return leader;
  }

  @Override
  public void readThroughLog(int group, List<MovedCommand> locked, long time) {
    throughLog.addAll(locked);
  }

  /** Adds a returned read again, with its own deadline. */
  public void resend(MovedCommand read) {
    Args args = new Args();
    read.args(args);
    reads.add(
        GROUP, read.mode(), 0, ReadTerms.NO_BOUND, 1, 0, args, read.sink(), now, read.deadline());
  }

  public long hedges() {
    return metrics.count(MetricName.READ_EVENTS, "hedge");
  }

  public long hedgesWon() {
    return metrics.count(MetricName.READ_EVENTS, "hedge-won");
  }

  public void add(ReadTerms.Mode mode, String name) {
    add(mode, 0, ReadTerms.NO_BOUND, name);
  }

  public void add(ReadTerms.Mode mode, long atLeast, int lag, String name) {
    Args args = new Args();
    args.reset(name.getBytes(StandardCharsets.US_ASCII));
    args.add(0, name.length());
    ReplySink sink =
        new ReplySink() {
          @Override
          public void onReply(byte[] from, int offset, int length) {
            heard.add(new String(from, offset, length, StandardCharsets.US_ASCII).trim());
          }

          @Override
          public void onError(Failure failure) {
            heard.add("-" + failure.text());
          }
        };
    if (!reads.add(GROUP, mode, atLeast, lag, 1, 0, args, sink, now)) {
      throw new AssertionError("refused");
    }
  }

  /** Sends what waits; returns what has left. */
  public List<Request> flush() {
    int before = requests.size();
    reads.flush(now);
    return List.copyOf(requests.subList(before, requests.size()));
  }

  public Request only() {
    List<Request> sent = flush();
    if (sent.size() != 1) {
      throw new AssertionError("not one request but " + sent);
    }
    return sent.getFirst();
  }

  /** Time passes in steps of the loop's timer; returns what has left meanwhile. */
  public List<Request> pass(long millis) {
    int before = requests.size();
    for (long i = 0; i < millis; i++) {
      now += MILLI;
      reads.onTimer(now);
    }
    return List.copyOf(requests.subList(before, requests.size()));
  }

  public void answer(Request request, String... texts) {
    byte[][] replies = new byte[texts.length][];
    for (int i = 0; i < texts.length; i++) {
      replies[i] =
          texts[i] == null
              ? new Signal.Moved(0).reply()
              : (texts[i] + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }
    answer(request, Status.OK, 0, 100, 0, replies);
  }

  public void refuse(Request request, Status status, int hint) {
    answer(request, status, hint, 0, 0);
  }

  public void answer(
      Request request, Status status, int hint, long index, int load, byte[]... replies) {
    byte[] bytes = new byte[4096];
    int length = 0;
    for (byte[] reply : replies) {
      length = Varint.write(bytes, length, reply.length);
      System.arraycopy(reply, 0, bytes, length, reply.length);
      length += reply.length;
    }
    ByteBuf frame = Unpooled.buffer();
    boolean leads = request.node == leader;
    ReplyBatch.write(
        frame,
        GROUP,
        request.requestId,
        status,
        hint,
        index,
        0,
        load,
        leads,
        replies.length,
        bytes,
        0,
        length);
    ReplyBatch answer = new ReplyBatch();
    answer.next(frame);
    replySource.begin(request.node, answer);
    GroupReply reply = GroupReply.of(answer, bytes, 0, length, 1);
    reads.onReply(request.node, answer.group(), answer.load(), reply, now);
    replySource.end();
  }
}
