package io.pontoon.router.command.pubsub;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.message.MessageBus;
import io.pontoon.router.message.TrackingOptions;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientTracking;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * CLIENT TRACKING, CACHING, GETREDIR and TRACKINGINFO:
 * https://redis.io/docs/latest/develop/reference/client-side-caching/. One for each loop.
 */
public final class TrackingCommands {
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  private final MessageBus bus;

  public TrackingCommands(MessageBus bus) {
    this.bus = bus;
  }

  public void register(Handlers handlers) {
    handlers.bind("client|tracking", request -> request.afterEarlier(this::tracking));
    handlers.bind(
        "client|caching",
        request ->
            reply(
                request,
                (tracking, to) ->
                    caching(tracking, request.args(), request.reply().parts() != null, to)));
    handlers.bind(
        "client|getredir",
        request -> reply(request, (tracking, to) -> to.integer(ClientTracking.redirect(tracking))));
    handlers.bind("client|trackinginfo", request -> reply(request, TrackingCommands::info));
    handlers.onQueued("client|caching", TrackingCommands::cachingQueued);
  }

  private static void reply(Request request, BiConsumer<ClientTracking, RespWriter> write) {
    RespWriter to = new RespWriter(128).protocol(request.client().state().resp3);
    write.accept(request.client().tracking(), to);
    request.reply().onReply(to.array(), 0, to.length());
  }

  /** It applies to the commands that are queued behind it. */
  private static void cachingQueued(Request request) {
    ClientTracking tracking = request.client().tracking();
    if (tracking != null) {
      tracking.exception |= tracking.allowsException(request.args().is(1, "YES"));
    }
  }

  private void tracking(Request request) {
    ClientContext client = request.client();
    PendingReply pendingReply = request.reply();
    TrackingOptions options;
    try {
      TrackingOptions asked = TrackingOptions.parse(request.args());
      options =
          asked.on()
              ? asked.after(client.tracking() == null ? null : client.tracking().options)
              : asked;
    } catch (IllegalArgumentException wrong) {
      client.fail(pendingReply, wrong.getMessage());
      return;
    }
    ReplySink sink = client.blocked().until(pendingReply);
    Consumer<ClientContext> withTarget =
        target -> {
          if (target == null) {
            sink.onError(Failure.of("ERR The client ID you want redirect to does not exist"));
          } else if (options.on()) {
            bus.whenGettingInvalidations(
                () -> {
                  begin(client, options, target, pendingReply);
                  sink.onReply(OK, 0, OK.length);
                },
                error -> sink.onError(Failure.of(error)));
          } else {
            if (client.tracking() != null) {
              client.pushes().endTracking();
            }
            sink.onReply(OK, 0, OK.length);
          }
        };
    options
        .redirect()
        .ifPresentOrElse(
            id -> client.loop().clients().find(client.loop(), id, withTarget),
            () -> withTarget.accept(client));
  }

  private void begin(
      ClientContext client, TrackingOptions options, ClientContext target, PendingReply reply) {
    if (client.isClosed()) {
      return;
    }
    ClientTracking tracking =
        client.tracking() == null ? new ClientTracking(client, bus.tracking()) : client.tracking();
    tracking.options = options;
    tracking.target = target;
    tracking.broken = false;
    tracking.exception &= tracking.allowsException(true) || tracking.allowsException(false);
    client.pushes().tracking = tracking;
    bus.tracking().add(tracking, options.prefixes());
    if (reply.parts() != null) { // the reads of its transaction have run, and were not tracked
      client.pushes().awaitReply(reply);
      tracking.invalidateAll();
    }
  }

  /** {@code wasQueued}: then it has had its effect on the commands that were queued behind it. */
  private static void caching(
      ClientTracking tracking, Args args, boolean wasQueued, RespWriter to) {
    boolean yes = args.is(1, "YES");
    if (tracking == null) {
      to.error(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    } else if (!yes && !args.is(1, "NO")) {
      to.error("ERR syntax error");
    } else if (!tracking.allowsException(yes)) {
      to.error(
          "ERR CLIENT CACHING %s is only valid when tracking is enabled in %s mode."
              .formatted(yes ? "YES" : "NO", yes ? "OPTIN" : "OPTOUT"));
    } else {
      tracking.exception = !wasQueued;
      to.ok();
    }
  }

  private static void info(ClientTracking tracking, RespWriter to) {
    List<String> flags = tracking == null ? List.of("off") : flags(tracking);
    List<String> prefixes = tracking == null ? List.of() : tracking.options.prefixes();
    to.map(3);
    to.bulk("flags");
    to.set(flags.size());
    flags.forEach(to::bulk);
    to.bulk("redirect");
    to.integer(ClientTracking.redirect(tracking));
    to.bulk("prefixes");
    to.array(prefixes.size());
    prefixes.forEach(to::bulk);
  }

  private static List<String> flags(ClientTracking tracking) {
    List<String> flags = new ArrayList<>(List.of("on"));
    for (TrackingOptions.Flag flag : tracking.options.flags()) {
      flags.add(flag.name().toLowerCase(Locale.ROOT));
      if (tracking.exception && flag != TrackingOptions.Flag.NOLOOP) {
        flags.add(flag == TrackingOptions.Flag.OPTIN ? "caching-yes" : "caching-no");
      }
    }
    if (tracking.broken) {
      flags.add("broken_redirect");
    }
    return flags;
  }
}
