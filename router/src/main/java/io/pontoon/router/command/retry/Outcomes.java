package io.pontoon.router.command.retry;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Outcome;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.OutcomeToken.OfCommand;
import io.pontoon.router.cluster.reply.OutcomeToken.OfTransaction;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.scatter.ReplyRecipe;
import io.pontoon.router.scatter.ScatterGather;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * {@code CLIENT OUTCOME}: what became of a write that was answered {@code INDETERMINATE}. The
 * groups know it; one that has not carried out its part never will once it was asked. One for each
 * loop.
 */
public final class Outcomes {
  private static final long AGAIN_NANOS = 100_000_000;
  private static final long KEPT_NANOS = 600_000_000_000L;

  private static final String FORGOTTEN =
      "ERR the outcome of the write has expired: outcomes are kept for ten minutes";

  private final CommandTable table;
  private final RouterLoop loop;
  private final CommandSpec outcome;
  private final CommandSpec outcomeOfPart;
  private final ClientReads own = new ClientReads();
  private final Args args = new Args();

  /** Tokens from before the upgrade have no signature, and stay valid until they expire. */
  private long unsignedUntil = Long.MIN_VALUE;

  public Outcomes(CommandTable table, RouterLoop loop) {
    this.table = table;
    this.loop = loop;
    this.outcome = table.internal("outcome");
    this.outcomeOfPart = table.internal("outcome_of_part");
  }

  public void register(Handlers handlers) {
    handlers.bind("client|outcome", this::ask);
  }

  /** Called every 100 ms. */
  public void onTimer(long now) {
    RouteTable routes = loop.clusterClient().table();
    if (routes != null && routes.map().version() < ClusterVersion.SIGNED_OUTCOMES) {
      unsignedUntil = now + KEPT_NANOS;
    }
  }

  /** Null unless a router of this cluster has issued the word. */
  private OutcomeToken verified(String word) {
    OutcomeToken token = OutcomeToken.parse(word);
    return token != null
            && (token.isSigned(word, loop.clusterClient().outcomeKey())
                || (loop.now() < unsignedUntil && token.isSigned(word, "")))
        ? token
        : null;
  }

  private void ask(Request request) {
    ClientContext client = request.client();
    PendingReply pendingReply = request.reply();
    OutcomeToken token = verified(request.args().text(1));
    RouteTable routes = loop.clusterClient().table();
    if (routes == null) {
      client.fail(pendingReply, Routing.NO_MAP);
      return;
    }
    switch (token) {
      case null ->
          client.fail(
              pendingReply,
              "ERR invalid outcome token; pass the word that follows INDETERMINATE in the error");
      case OfCommand one -> {
        Answer answer = new Answer(client, pendingReply, one);
        if (!send(one.group(), outcome, one.trace().encode(), null, one, answer)) {
          answer.say(Outcome.OPEN, null);
        }
      }
      case OfTransaction several ->
          new Several(several, new Answer(client, pendingReply, several)::say).ask();
    }
  }

  /**
   * Finds out the result of a transaction that was answered INDETERMINATE, for as long as groups
   * keep it. The sink gets the reply, or an error.
   */
  public void follow(OfTransaction token, ReplySink sink) {
    follow(token, sink, loop.now() + KEPT_NANOS);
  }

  private void follow(OfTransaction token, ReplySink sink, long until) {
    BiConsumer<Outcome, byte[]> then =
        (outcome, reply) -> {
          if (outcome == Outcome.NEVER) {
            sink.onError(
                Failure.of(
                    "CLUSTERDOWN a group did not respond within the deadline; not executed"));
          } else if (reply != null) {
            sink.onReply(reply, 0, reply.length);
          } else if (outcome != Outcome.FORGOTTEN && loop.now() - until < 0) {
            loop.later(5 * AGAIN_NANOS, () -> follow(token, sink, until));
          } else {
            sink.onError(
                token.error(
                    loop.clusterClient().outcomeKey(),
                    "the groups no longer have the transaction's reply"));
          }
        };
    new Several(token, then).ask();
  }

  /** Whether the group was asked. */
  private boolean send(
      int group, CommandSpec spec, byte[] first, byte[] second, OutcomeToken of, ReplySink sink) {
    GroupLink link = loop.clusterClient().link(group);
    args.reset(second == null ? first : join(first, second));
    args.add(0, first.length);
    if (second != null) {
      args.add(first.length, second.length);
    }
    int flags = of.resp3() ? CommandCodec.RESP3 : 0;
    return link != null && link.add(spec.id(), flags, true, own, args, sink, loop.now());
  }

  private static byte[] join(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  /** Tells a client what became of its write. */
  private static final class Answer implements ReplySink {
    private final ClientContext client;
    private final PendingReply pendingReply;
    private final OutcomeToken token;

    Answer(ClientContext client, PendingReply pendingReply, OutcomeToken token) {
      this.client = client;
      this.pendingReply = pendingReply;
      this.token = token;
    }

    /** {@code reply}: null when it is not known. */
    void say(Outcome outcome, byte[] reply) {
      if (outcome == Outcome.FORGOTTEN) {
        client.fail(pendingReply, FORGOTTEN);
        return;
      }
      boolean told = reply != null && token.resp3() == client.state().resp3;
      RespWriter to = new RespWriter(64);
      to.array(told ? 2 : 1);
      to.bulk(
          switch (outcome) {
            case DONE -> "executed";
            case NEVER -> "never";
            default -> "unknown";
          });
      if (told) {
        to.raw(reply);
      }
      client.answer(pendingReply, to.array(), 0, to.length());
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      Outcome outcome = Outcome.of(from, offset, length);
      int word = outcome == null ? 0 : outcome.word().length;
      byte[] reply = Arrays.copyOfRange(from, offset + word, offset + length);
      say(outcome == null ? Outcome.OPEN : outcome, word == length || word == 0 ? null : reply);
    }

    /** The group does not answer. */
    @Override
    public void onError(Failure failure) {
      say(Outcome.OPEN, null);
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }

  /** Asks all groups of a transaction, again and again while one has yet to hear how it ended. */
  private final class Several {
    private final BiConsumer<Outcome, byte[]> then;
    private final OfTransaction token;
    private final long deadline = loop.now() + loop.clusterClient().deadline();

    Several(OfTransaction token, BiConsumer<Outcome, byte[]> then) {
      this.then = then;
      this.token = token;
    }

    void ask() {
      List<Integer> groups = token.groups();
      ScatterGather parts = new ScatterGather().internal();
      byte[] id =
          ByteBuffer.allocate(2 * Long.BYTES).putLong(token.loop()).putLong(token.number()).array();
      for (int i = 0; i < groups.size(); i++) {
        byte[] known = ByteBuffer.allocate(Long.BYTES).putLong(token.known().get(i)).array();
        ReplySink sink = parts.nextPart();
        if (!send(groups.get(i), outcomeOfPart, id, known, token, sink)) {
          sink.onError(Failure.busy(groups.get(i)));
        }
      }
      parts.gatherAll(this::decide);
    }

    private void decide(byte[][] answers) {
      List<Outcome> outcomes = new ArrayList<>();
      List<byte[]> replies = new ArrayList<>();
      boolean allAnswered = true;
      for (byte[] answer : answers) {
        Outcome outcome = Outcome.of(answer, 0, answer.length);
        outcomes.add(outcome == null ? Outcome.OPEN : outcome);
        int word = outcome == null ? answer.length : outcome.word().length;
        replies.add(Arrays.copyOfRange(answer, word, answer.length));
        allAnswered &= answer.length > 0;
      }
      if (outcomes.contains(Outcome.NEVER)) {
        then.accept(Outcome.NEVER, null);
      } else if (outcomes.stream().allMatch(each -> each == Outcome.DONE)) {
        then.accept(Outcome.DONE, reply(replies));
      } else if (loop.now() + AGAIN_NANOS < deadline && allAnswered) {
        loop.scheduler()
            .schedule(
                () -> {
                  loop.wake();
                  ask();
                },
                AGAIN_NANOS);
      } else if (outcomes.contains(Outcome.DONE)) {
        then.accept(
            Outcome.DONE, null); // one that has committed knows that all have granted their parts
      } else {
        then.accept(outcomes.contains(Outcome.FORGOTTEN) ? Outcome.FORGOTTEN : Outcome.OPEN, null);
      }
    }

    private byte[] reply(List<byte[]> replies) {
      RespWriter to = new RespWriter(64).protocol(token.resp3());
      boolean all = replies.stream().allMatch(reply -> reply.length > 0);
      return all && ReplyRecipe.compose(token.recipe(), replies, table, to) ? to.toBytes() : null;
    }
  }
}
