package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.ReplySink;
import org.jspecify.annotations.NullMarked;

/**
 * One command of a client as it passes through the router.
 *
 * <p>The dispatcher reuses one instance, and the arguments point into the buffer of the socket
 * read. So a request is valid only until the method that received it returns; whatever continues
 * later uses {@link #keep}.
 */
@NullMarked
public final class Request {
  private ClientContext client;
  private ClientSession session;
  private CommandSpec spec;
  private Args args;
  private PendingReply reply;
  private boolean kept;

  public Request(
      ClientContext client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply reply) {
    this.client = client;
    this.session = session;
    this.spec = spec;
    this.args = args;
    this.reply = reply;
  }

  /** Turns the dispatcher's instance into the next command. */
  public Request reuse(
      ClientContext client,
      ClientSession session,
      CommandSpec spec,
      Args args,
      PendingReply reply) {
    assert !kept;
    this.client = client;
    this.session = session;
    this.spec = spec;
    this.args = args;
    this.reply = reply;
    return this;
  }

  /**
   * Replaces the arguments with {@code stored}, in which the keys have the form that nodes store,
   * including any prefixes.
   */
  public void useStoredKeys(Args stored) {
    args = stored;
  }

  /**
   * Makes this request's timing include every part that is later sent through the request's
   * session.
   */
  public void timeParts() {
    session = session.timedBy(reply.timing());
  }

  public ClientContext client() {
    return client;
  }

  /** The session that sends to groups at this command's consistency level and in its database. */
  public ClientSession session() {
    return session;
  }

  /** The row to execute. The row that the client named is {@code reply().command}. */
  public CommandSpec spec() {
    return spec;
  }

  public Args args() {
    return args;
  }

  public PendingReply reply() {
    return reply;
  }

  /** This request with its own copy of the arguments; it stays valid until it is answered. */
  public Request keep() {
    if (kept) {
      return this;
    }
    Request own = with(spec, args.copy());
    own.kept = true;
    return own;
  }

  /** Returns a request for another command, whose reply becomes this request's reply. */
  public Request with(CommandSpec other, Args its) {
    return new Request(client, session, other, its, reply);
  }

  /** A command that is executed on behalf of this one; {@code sink} gets its reply. */
  public Request part(CommandSpec other, Args its, ReplySink sink) {
    return new Request(client, session, other, its, client.partOf(reply, sink));
  }

  /**
   * Runs {@code then} when the client's earlier commands have their replies. The client's later
   * commands are held back meanwhile.
   */
  public void afterEarlier(Handler then) {
    Request own = keep();
    client.afterAll(reply, () -> then.run(own));
  }

  /** Holds the client's next commands until the returned sink has got this request's reply. */
  public ReplySink holdUntilReply() {
    return client.blocked().until(reply);
  }

  /** Replies with RESP bytes, which must not change until the loop's tick has ended. */
  public void answer(byte[] resp) {
    client.answer(reply, resp, 0, resp.length);
  }

  /** Rejects the command: nothing was executed. */
  public void fail(String error) {
    client.fail(reply, error);
  }
}
