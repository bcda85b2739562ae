package io.pontoon.router.command.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.Routing;
import io.pontoon.router.search.SearchPort;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Procedure;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The {@link SearchPort} of an FT command that a client has sent outside MULTI and scripts. */
@NullMarked
final class ClientPort implements SearchPort {
  private final Request request;
  private final ClientContext client;
  private final ClientSession session;
  private final Routing routing;
  private final CommandSpec get;
  private final RetryDriver<PlannedTransaction> planned;

  ClientPort(
      Request request, Routing routing, CommandSpec get, RetryDriver<PlannedTransaction> planned) {
    this.request = request;
    this.client = request.client();
    this.session =
        request.spec().has(CommandSpec.Flag.READONLY)
            ? request.session()
            : client.session(Consistency.STRONG).timedBy(request.reply().timing());
    this.routing = routing;
    this.get = get;
    this.planned = planned;
  }

  @Override
  public Timing timing() {
    return session.timing();
  }

  @Override
  public long transaction() {
    return QueryStep.NO_TRANSACTION;
  }

  /**
   * Whether the command should stop because its client has left. A write never stops early, as in
   * Redis.
   */
  @Override
  public boolean isOver() {
    return (client.isClosed() || client.transport().hasGivenUp()) && !request.spec().isWrite();
  }

  @Override
  public void onGiveUp(Runnable action) {
    // The action is never needed, because this port always calls its callbacks.
  }

  @Override
  public void beforeQuery(Runnable then) {
    then.run();
  }

  @Override
  public boolean step(int group, int node, CommandSpec spec, Args args, ReplySink sink) {
    return session.readAlone(group, node, spec, args, new Observed(session, sink));
  }

  @Override
  public ReadTerms terms(int group) {
    return session.terms(group);
  }

  @Override
  public void saw(int group, long index) {
    client.state().sessionIndexes.saw(group, index);
  }

  @Override
  public void retryTransaction(Failure late) {
    throw new IllegalStateException("the command is in no transaction");
  }

  @Override
  public void call(CommandSpec spec, Args args, Consumer<byte[]> then) {
    PendingReply part = client.partOf(request.reply(), new Copied(then));
    Request inner = new Request(client, session, spec, args, part);
    if (spec.isWrite()) {
      routing.byKeys(inner);
      return;
    }
    int group = client.clusterClient().table().groupOf(args.bytes(0));
    String refused = session.submit(group, spec, args, part, 0);
    if (refused != null) {
      part.onError(Failure.of(refused));
    }
  }

  @Override
  public void transact(Procedure procedure, Consumer<byte[]> then) {
    Args key = Args.of(List.of(SearchKey.name()));
    planned.run(new PlannedTransaction(session, get, key, procedure, new Copied(then)));
  }

  @Override
  public void afterCommit(Runnable action) {
    action.run();
  }

  @Override
  public void afterAbort(Runnable action) {}

  @Override
  public void later(long nanos, Runnable then) {
    client.loop().later(nanos, then);
  }

  private record Copied(Consumer<byte[]> then) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      then.accept(Arrays.copyOfRange(from, offset, offset + length));
    }

    @Override
    public void onError(Failure failure) {
      then.accept(failure.reply());
    }
  }

  /**
   * Passes on each reply, and reports the reply's log index to the client's session. The client's
   * later reads then never see older data.
   */
  private record Observed(ClientSession session, ReplySink sink) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      session.answered();
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
    }

    @Override
    public void onMoved() {
      sink.onMoved();
    }
  }
}
