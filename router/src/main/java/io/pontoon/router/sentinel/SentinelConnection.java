package io.pontoon.router.sentinel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.audit.Actor;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.audit.AuditRecord;
import io.pontoon.router.audit.AuditRecord.Command;
import io.pontoon.router.audit.AuditRecord.Outcome;
import io.pontoon.router.sentinel.SentinelEvents.Event;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One client of the Sentinel port. Used on its event loop. */
@NullMarked
final class SentinelConnection extends SimpleChannelInboundHandler<ByteBuf> {
  /**
   * {@code views} gives the view for a client of a local address; null while no master is known.
   */
  record Source(
      Function<InetSocketAddress, @Nullable SentinelView> views,
      Supplier<RedisVersion> version,
      AuditLog audit) {}

  private static final RespReader.Limits LIMITS = new RespReader.Limits(512, 256, 4096, 128 << 10);

  /** The connection is closed after this many wrong passwords, which slows down guessing. */
  private static final int FAILURES_MAX = 3;

  private static final Set<String> BEFORE_LOGIN = Set.of("auth", "hello", "quit");
  private static final Pattern COMMANDS =
      Pattern.compile("sentinel|p?(un)?subscribe|ping|client|info|command|role");

  /** The time that a client library is assumed to need to finish connecting. */
  private static final long CONNECTING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time that a busy application is assumed to need to reconnect all its clients. */
  private static final long RECONNECTING_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Channel channel;
  private final InetSocketAddress local;
  private final InetSocketAddress remote;
  private final Source source;
  private final byte @Nullable [] passwordDigest;
  private final long id;
  private final RespReader reader = new RespReader(LIMITS, _ -> true);
  private final Args args = new Args();
  private final Subscribed subscribed = new Subscribed();

  private boolean resp3;
  private boolean isLoggedIn;
  private boolean isEnding;
  private int failures;
  private String clientName = "";
  private String library = "";
  private boolean isHeld;
  private final List<byte[]> heldInput = new ArrayList<>();
  private @Nullable Event delayed;
  private @Nullable Long watchesSince;

  SentinelConnection(Channel channel, Source source, byte @Nullable [] passwordDigest, long id) {
    this.channel = channel;
    this.local = (InetSocketAddress) channel.localAddress();
    this.remote = (InetSocketAddress) channel.remoteAddress();
    this.source = source;
    this.passwordDigest = passwordDigest;
    this.id = id;
    this.isLoggedIn = passwordDigest == null;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf input) {
    if (isHeld) {
      heldInput.add(ByteBufUtil.getBytes(input));
      channel.config().setAutoRead(false);
    } else {
      take(ByteBufUtil.getBytes(input));
    }
  }

  /**
   * Suspends or resumes executing this connection's commands. While suspended, the first input is
   * buffered and the socket is not read further.
   */
  void hold(boolean holds) {
    isHeld = holds;
    if (!holds && !heldInput.isEmpty()) {
      channel.config().setAutoRead(true);
      heldInput.forEach(this::take);
      heldInput.clear();
    }
  }

  private void take(byte[] bytes) {
    if (isEnding) {
      return;
    }
    reader.feed(bytes, 0, bytes.length);
    RespWriter to = new RespWriter(256).protocol(resp3);
    RespReader.Outcome outcome = reader.next(args);
    for (; outcome == RespReader.Outcome.COMMAND && !isEnding; outcome = reader.next(args)) {
      String name =
          new String(
              reader.array(),
              reader.nameOffset(),
              reader.nameLength(),
              StandardCharsets.ISO_8859_1);
      execute(name, IntStream.range(0, args.count()).mapToObj(args::text).toList(), to);
    }
    if (outcome == RespReader.Outcome.ERROR && !isEnding) {
      to.error("ERR " + reader.error());
    }
    isEnding |= outcome != RespReader.Outcome.NEED_MORE;
    send(to);
  }

  private void send(RespWriter replies) {
    var written = channel.writeAndFlush(Unpooled.wrappedBuffer(replies.toBytes()));
    if (isEnding) {
      var _ = written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  /** Stops reading from a client while it does not read its replies. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    channel.config().setAutoRead(channel.isWritable());
  }

  void close() {
    var _ = channel.close();
  }

  /**
   * Publishes the events for a change of the view to this client. After a master's death, {@code
   * +switch-master} is delayed for some libraries.
   *
   * <p>ioredis reconnects by itself, and gives up permanently if that message arrives during the
   * reconnect. So ioredis gets the message seconds later, as it would from Redis's Sentinel. A
   * library that gives no name gets a shorter delay: it may be an older ioredis, or it may need the
   * message to switch masters.
   */
  void publish(SentinelView before, SentinelView after, boolean masterHasDied) {
    if (subscribed.count() == 0) {
      return;
    }
    long delay =
        library.matches("io(redis|valkey).*")
            ? RECONNECTING_NANOS
            : library.isEmpty() ? CONNECTING_NANOS : 0;
    for (Event event :
        SentinelEvents.between(
            before.seenAt(local, before.self()), after.seenAt(local, after.self()))) {
      boolean isSwitch = event.channel().equals(SentinelEvents.SWITCH_MASTER);
      if (isSwitch) {
        publishDelayed(delayed);
      }
      if (isSwitch && masterHasDied && delay > 0) {
        delayed = event;
        var _ =
            channel.eventLoop().schedule(() -> publishDelayed(event), delay, TimeUnit.NANOSECONDS);
      } else {
        publish(event.channel(), event.message());
      }
    }
  }

  private void publishDelayed(@Nullable Event event) {
    if (event != null && event.equals(delayed)) {
      delayed = null;
      publish(event.channel(), event.message());
    }
  }

  /**
   * Closes this connection if it is a node-redis subscription to failure events. Called on the
   * master while another router can serve.
   *
   * <p>node-redis listens to only one Sentinel, without a timeout. If the master hung, its Sentinel
   * would hang too, and node-redis would never learn of the failover. Closing the subscription
   * makes node-redis move to another Sentinel, but only after node-redis has finished connecting.
   */
  void sendWatcherElsewhere(long now) {
    if (library.startsWith("node-redis") && subscribed.hasPattern("[-+]sdown")) {
      if (watchesSince == null) {
        watchesSince = now;
      } else if (now - watchesSince >= CONNECTING_NANOS) {
        close();
      }
    }
  }

  private void publish(String event, String message) {
    if (subscribed.count() > 0 && !channel.isWritable()) {
      var _ = channel.close(); // the client asks for the master when it reconnects
    } else if (subscribed.count() > 0) {
      RespWriter to = new RespWriter(256).protocol(resp3);
      subscribed.deliver(event, message, to);
      send(to);
    }
  }

  private void execute(String typed, List<String> words, RespWriter to) {
    String name = typed.toLowerCase(Locale.ROOT);
    if (!isLoggedIn && !BEFORE_LOGIN.contains(name)) {
      // Any other word may be a password that was typed as a command.
      String known = COMMANDS.matcher(name).matches() ? name.toUpperCase(Locale.ROOT) : "(unknown)";
      source
          .audit()
          .add(AuditRecord.denied(actor(null), Command.named(known), AuditRecord.UNAUTHENTICATED));
      to.error("NOAUTH Authentication required.");
      return;
    }
    if (words.isEmpty() && name.matches("auth|client|sentinel|p?subscribe")) {
      to.error("ERR wrong number of arguments for '" + name + "' command");
      return;
    }
    SentinelView view = source.views().apply(local);
    if (view == null && (name.equals("hello") || name.equals("client"))) {
      // Fail the handshake while no master is known, because Lettuce asks only the first Sentinel
      // whose handshake succeeds.
      to.error(SentinelView.NO_MASTER);
      isEnding = true;
      return;
    }
    switch (name) {
      case "sentinel" -> sentinel(view, words, to);
      case "subscribe", "psubscribe", "unsubscribe", "punsubscribe" ->
          subscribed.change(name, words, to);
      case "ping" -> ping(words, to);
      case "auth" -> auth(words, to);
      case "hello" -> hello(words, to);
      case "client" -> client(words, to);
      case "info" ->
          to.bulk(
              view == null
                  ? SentinelView.infoWithoutMaster(source.version().get().text())
                  : view.info(source.version().get().text()));
      case "command" -> to.array(0);
      case "role" -> {
        to.array(2);
        to.bulk("sentinel");
        List<String> masters = view == null ? List.of() : List.of(view.name());
        to.array(masters.size());
        masters.forEach(to::bulk);
      }
      case "quit" -> {
        to.ok();
        isEnding = true;
      }
      default ->
          to.error(
              "ERR unknown command '"
                  + shown(typed)
                  + "', this is the Sentinel port; send data commands to the master");
    }
  }

  private Actor actor(@Nullable String user) {
    return Actor.at(remote, "sentinel", local).as(user);
  }

  private void sentinel(@Nullable SentinelView view, List<String> words, RespWriter to) {
    // FAILOVER is the only change that this port knows, and it is always refused.
    if (words.getFirst().equalsIgnoreCase("failover")) {
      Command failover = Command.named("SENTINEL FAILOVER");
      source.audit().add(new AuditRecord(actor("default"), failover, Outcome.ERROR, "NOGOODSLAVE"));
    }
    if (view == null) {
      SentinelView.replyWithoutMaster(words, to);
    } else {
      view.reply(words, to);
    }
  }

  /** Makes a client's word safe to quote in an error line. */
  static String shown(String word) {
    return word.substring(0, Math.min(word.length(), 128)).replaceAll("[\r\n]", " ");
  }

  private void ping(List<String> words, RespWriter to) {
    if (subscribed.count() > 0 && !resp3) {
      to.array(2);
      to.bulk("pong");
      to.bulk(words.isEmpty() ? "" : words.getFirst());
    } else if (words.isEmpty()) {
      to.simple("PONG");
    } else {
      to.bulk(words.getFirst());
    }
  }

  private void auth(List<String> words, RespWriter to) {
    if (words.size() > 2) {
      to.error("ERR syntax error");
    } else if (words.size() == 1 && passwordDigest == null) {
      to.error(
          "ERR AUTH <password> called without any password configured for the default user. Are"
              + " you sure your configuration is correct?");
    } else if (logIn(words.size() == 1 ? "default" : words.getFirst(), words.getLast(), to)) {
      to.ok();
    }
  }

  /** Logs the client in, and writes the error if that fails. */
  private boolean logIn(String user, String password, RespWriter to) {
    byte[] digest = PasswordHash.digest(password.getBytes(StandardCharsets.ISO_8859_1));
    if (user.equals("default")
        && (passwordDigest == null || MessageDigest.isEqual(digest, passwordDigest))) {
      isLoggedIn = true;
      source.audit().add(AuditRecord.login(actor(user)));
      return true;
    }
    source
        .audit()
        .add(AuditRecord.refusedLogin(actor(user.equals("default") ? user : null), "WRONGPASS"));
    to.error("WRONGPASS invalid username-password pair or user is disabled.");
    isEnding = ++failures == FAILURES_MAX;
    return false;
  }

  private void hello(List<String> words, RespWriter to) {
    if (!words.isEmpty() && !words.getFirst().matches("[23]")) {
      to.error("NOPROTO unsupported protocol version");
      return;
    }
    for (int at = 1; at < words.size(); ) {
      if (words.get(at).equalsIgnoreCase("auth") && at + 2 < words.size()) {
        if (!logIn(words.get(at + 1), words.get(at + 2), to)) {
          return;
        }
        at += 3;
      } else if (words.get(at).equalsIgnoreCase("setname") && at + 1 < words.size()) {
        clientName = words.get(at + 1);
        at += 2;
      } else {
        to.error("ERR Syntax error in HELLO option '" + shown(words.get(at)) + "'");
        return;
      }
    }
    if (!isLoggedIn) {
      to.error("NOAUTH HELLO must be called with the client already authenticated");
      return;
    }
    resp3 = words.isEmpty() ? resp3 : words.getFirst().equals("3");
    to.protocol(resp3).map(6);
    List.of("server", "redis", "version", source.version().get().text(), "proto").forEach(to::bulk);
    to.integer(resp3 ? 3 : 2);
    to.bulk("id");
    to.integer(id);
    List.of("mode", "sentinel", "modules").forEach(to::bulk);
    to.array(0);
  }

  private void client(List<String> words, RespWriter to) {
    switch (words.getFirst().toLowerCase(Locale.ROOT) + " " + words.size()) {
      case "setname 2" -> {
        clientName = words.getLast();
        to.ok();
      }
      case "getname 1" -> {
        if (clientName.isEmpty()) {
          to.nil();
        } else {
          to.bulk(clientName);
        }
      }
      case "setinfo 3" -> {
        library = words.get(1).equalsIgnoreCase("lib-name") ? words.getLast() : library;
        to.ok();
      }
      case "id 1" -> to.integer(id);
      default ->
          to.error("ERR unknown subcommand '" + shown(words.getFirst()) + "'. Try CLIENT HELP.");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = channel.close();
  }
}
