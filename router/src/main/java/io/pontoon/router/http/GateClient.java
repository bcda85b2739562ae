package io.pontoon.router.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.http.HttpEndpoint;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.auth.UserDirectory;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientTransport;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP connection as a client of the gate, with one command in flight at a time. It joins the
 * loop at its first request, and again whenever its credentials or the users have changed. Used on
 * its router loop.
 */
@NullMarked
final class GateClient implements ClientTransport {
  /**
   * The largest reply. It is limited because a reply is copied several times while it becomes JSON.
   */
  private static final int REPLY_BYTES_MAX = 32 << 20;

  /** The sender of a request. {@code authorization} is the value of that header, or empty. */
  record Identity(String authorization, @Nullable String certificateName, boolean isLocal) {}

  private final GateClients front;
  private final RouterLoop loop;
  private final AccessControl access;
  private final Channel channel;
  private final InetSocketAddress remote;
  private final InetSocketAddress local;

  private @Nullable ClientContext context;
  private @Nullable Identity loggedIn;
  private UserDirectory.@Nullable Snapshot usersAtLogin;
  private @Nullable List<byte[]> unsent;
  private @Nullable CompletableFuture<CommandReply> reply;

  /** The heap that is taken for the long replies of the present request. */
  private long takenHeap;

  private boolean isLocal;
  private boolean serving;
  private boolean paused;
  private boolean closing;

  GateClient(GateClients front, AccessControl access, Channel channel) {
    this.front = front;
    this.loop = front.loop();
    this.access = access;
    this.channel = channel;
    this.remote = (InetSocketAddress) channel.remoteAddress();
    this.local = (InetSocketAddress) channel.localAddress();
  }

  RouterLoop loop() {
    return loop;
  }

  /** Begins a request; completes when the client is logged in. {@link #end} must follow. */
  CompletableFuture<?> begin(Identity identity) {
    loop.wake();
    serving = true;
    // Refuse the request if the connection has already closed. Its client would otherwise join the
    // loop and never be removed.
    if (loop.isStopping() || !channel.isActive()) {
      closing = true;
      throw new ApiException(503, "the router is stopping; retry at another one; not executed");
    }
    UserDirectory.Snapshot users = access.users().current();
    if (!closing && identity.equals(loggedIn) && isSame(users, usersAtLogin)) {
      return CompletableFuture.completedFuture(identity);
    }
    leave();
    ClientContext joined = join(identity);
    if (closing) { // protected mode has queued its error
      reply = new CompletableFuture<>();
      return reply.thenApply(CommandReply::orThrow);
    }
    CompletableFuture<?> login =
        identity.authorization.isEmpty()
            ? CompletableFuture.completedFuture(joined)
            : call(authCommand(joined, identity.authorization));
    return login.thenRun(() -> {
      loggedIn = identity;
      usersAtLogin = users;
    });
  }

  /**
   * Whether both snapshots of the users are the same object. Any change of the users creates a new
   * snapshot, and comparing their content would slow every request.
   */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(UserDirectory.Snapshot now, UserDirectory.@Nullable Snapshot then) {
    return now == then;
  }

  private ClientContext join(Identity identity) {
    ClientQuota quota = loop.admission().limiter().newQuota(remote.getAddress());
    String tooMany = quota.connect(loop.now());
    if (tooMany == null && !loop.clients().enter()) {
      quota.close();
      tooMany = "ERR max number of clients reached";
    }
    closing = tooMany != null;
    if (tooMany != null) {
      loop.counters().refused().increment();
      throw ApiException.ofReply(tooMany);
    }
    isLocal = identity.isLocal;
    ClientContext joined =
        loop.join(
            this,
            NetUtil.toSocketAddressString(remote),
            NetUtil.toSocketAddressString(local),
            quota);
    context = joined;
    front.joined(this);
    HttpEndpoint.promote(channel);
    joined.state().resp3 = true;
    joined.state().libName = "http";
    joined.state().certificateName = identity.certificateName;
    loop.logins().admit(joined);
    return joined;
  }

  /** Basic authentication (RFC 7617); an empty name is the default user. */
  private List<byte[]> authCommand(ClientContext client, String header) {
    String[] parts = {};
    try {
      if (header.regionMatches(true, 0, "Basic ", 0, 6)) {
        byte[] decoded = Base64.getDecoder().decode(header.substring(6).strip());
        parts = new String(decoded, ISO_8859_1).split(":", 2);
      }
    } catch (IllegalArgumentException notBase64) {
      // Invalid Base64 is reported by the check below.
    }
    if (parts.length != 2) {
      loop.auditor().refusedLogin(client, "ERR");
      throw new ApiException(401, "the Authorization header must be Basic base64(user:password)");
    }
    String user = parts[0].isEmpty() ? "default" : parts[0];
    return words("AUTH", user.getBytes(ISO_8859_1), parts[1].getBytes(ISO_8859_1));
  }

  /** Ends a request; returns whether the connection may stay open. */
  boolean end() {
    serving = false;
    giveBackHeap();
    // An open transaction must not absorb the commands of the next request.
    if (closing || (context != null && context.transaction().isOpen())) {
      leave();
    }
    return !closing;
  }

  private void giveBackHeap() {
    if (takenHeap > 0) {
      loop.clusterClient().large().giveBack(takenHeap);
      takenHeap = 0;
    }
  }

  void leaveIfIdle() {
    if (!serving) {
      leave();
    }
  }

  /**
   * Leaves the loop when the connection has closed or must join again. A request in progress gets
   * no response.
   */
  void leave() {
    ClientContext left = context;
    context = null;
    loggedIn = null;
    unsent = null;
    reply = null;
    paused = false;
    giveBackHeap();
    if (left != null) {
      loop.wake();
      front.left(this);
      left.close();
    }
  }

  /** Builds a command. Byte arrays are used unchanged, and anything else as text. */
  static List<byte[]> words(Object... words) {
    List<byte[]> all = new ArrayList<>(words.length);
    for (Object word : words) {
      all.add(word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8));
    }
    return all;
  }

  /** Executes a command. An error reply fails the future with an {@link ApiException}. */
  CompletableFuture<CommandReply> call(List<byte[]> command) {
    if (context == null || closing) {
      throw new ApiException(503, "the connection is closing; retry; not executed");
    }
    CompletableFuture<CommandReply> future = new CompletableFuture<>();
    reply = future;
    unsent = command;
    resume();
    return future.thenApply(CommandReply::orThrow);
  }

  /** Throws unless the user may run this command. Nothing is executed. */
  void requirePermission(String command, Object... arguments) {
    String refusal =
        loop.authorization()
            .refusal(
                Objects.requireNonNull(context),
                CommandTable.standard().find(command),
                Args.of(words(arguments)));
    if (refusal != null) {
      throw ApiException.ofReply(refusal);
    }
  }

  Permissions permissions() {
    return Objects.requireNonNull(context).state().permissions();
  }

  String userName() {
    return new String(
        Objects.requireNonNull(context).state().userName().getBytes(ISO_8859_1), UTF_8);
  }

  ClusterMap map() {
    RouteTable routes = loop.clusterClient().table();
    if (routes == null) {
      throw ApiException.ofReply(Routing.NO_MAP);
    }
    return routes.map();
  }

  /** Dispatches the waiting command, unless back-pressure or a rate limit holds this client. */
  @Override
  public void resume() {
    ClientContext client = context;
    List<byte[]> command = unsent;
    if (client == null || command == null) {
      return;
    }
    if (client.blocked().isHeld() || (paused && !client.mayResume())) {
      front.paused(this);
      return;
    }
    unsent = null;
    loop.wake();
    client.state().lastNanos = loop.now();
    client.state().reads++;
    client.state().batches++;
    client.state().bytesIn += command.stream().mapToLong(word -> word.length).sum();
    byte[] name = command.getFirst();
    Args args = Args.of(command.subList(1, command.size()));
    loop.dispatcher().dispatch(client, name, 0, name.length, args);
    paused = client.mustPause();
  }

  void takeReplies() {
    ClientContext client = context;
    PendingReply next = client == null ? null : client.replies().poll();
    while (client != null && next != null) {
      CompletableFuture<CommandReply> waiting = reply;
      reply = null;
      unsent = null;
      long max = Math.min(REPLY_BYTES_MAX, loop.limits().outputMax());
      byte[] resp =
          next.length > max ? null : HeldReplies.keep(next.reply, next.offset, next.length);
      client.state().bytesOut += next.length;
      if (resp != null && next.takenHeap > 0) {
        takenHeap += LargeLimits.COPIES * next.takenHeap;
        loop.clusterClient().large().takeAnyway(LargeLimits.COPIES * next.takenHeap);
      }
      loop.recycle(next);
      if (waiting != null) {
        deliver(waiting, resp, max);
      }
      next = client.replies().poll();
    }
  }

  private void deliver(CompletableFuture<CommandReply> waiting, byte @Nullable [] resp, long max) {
    front.afterReplies(() -> {
      if (resp == null) {
        waiting.completeExceptionally(
            new ApiException(413, "the values exceed " + max + " bytes; read fewer keys"));
      } else {
        waiting.complete(new CommandReply(resp, 0));
      }
    });
  }

  @Override
  public void flushSoon() {
    front.answered(this);
  }

  @Override
  public void resumeLater() {
    front.paused(this);
  }

  @Override
  public void closeWhenWritten() {
    closing = true;
    if (!serving) {
      loop.later(0, this::leaveIfIdle);
    }
  }

  @Override
  public void closeNow() {
    closing = true;
    unsent = null;
    var _ = channel.close();
  }

  @Override
  public boolean isClosing() {
    return closing;
  }

  @Override
  public boolean isConnected() {
    return channel.isActive();
  }

  @Override
  public boolean isInputEnded() {
    return false;
  }

  @Override
  public boolean hasGivenUp() {
    return !channel.isActive();
  }

  @Override
  public boolean isLocal() {
    return isLocal;
  }

  @Override
  public String protocol() {
    return "http";
  }

  /**
   * Does nothing. The HTTP endpoint already limits the size of every request body, whether or not
   * the client has logged in.
   */
  @Override
  public void limitInput(boolean anonymous) {}

  @Override
  public long unsentBytes() {
    return 0;
  }

  @Override
  public boolean rewritesReplies() {
    return true;
  }

  @Override
  public long queryBytes() {
    return 0;
  }

  @Override
  public @Nullable UnaryOperator<byte[]> rendering() {
    return null;
  }
}
