package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.SeedErrors;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.command.multi.Transactions;
import io.pontoon.router.command.server.ConsistencyCommand;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import java.util.EnumSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a command may run here and now. Every command of every front passes these checks
 * in order; the first that fails gives the error. One for each loop.
 */
@NullMarked
final class Gate {
  /** The checks, in the order in which they are made. */
  private enum Check {
    /** The user may run the command, on these keys and channels. */
    PERMISSION,
    /** The command has the right number of arguments. */
    ARITY,
    /** A subscriber in RESP2 sends only the commands that are allowed while subscribed. */
    SUBSCRIBER,
    /** Inside MULTI, the command can be part of a transaction. */
    TRANSACTION,
    /** The command's own consistency level, if it has one, is valid for it. */
    LEVEL,
    /** The cluster's map is known, and all members support the command. */
    CLUSTER,
    /** If the cluster is or was a standby, this client may write. */
    STANDBY,
    /** At a node's own port, the node serves its slot. */
    REDIRECT,
    /** Rate limits and load shedding admit it. Last, because it charges the command. */
    QUOTA
  }

  private static final Check[] ALL = Check.values();

  /**
   * The checks for a substitute: a command that a handler runs in place of the client's command.
   * The client's command has already passed the remaining checks, and has been charged to the
   * client's quota.
   */
  private static final Check[] OF_SUBSTITUTE =
      EnumSet.range(Check.ARITY, Check.REDIRECT).toArray(Check[]::new);

  private final CommandTable table;
  private final RouterLoop loop;
  private final @Nullable Redirects redirects;

  /** {@code redirects} is null for a router process, which serves all keys. */
  Gate(CommandTable table, RouterLoop loop, @Nullable Redirects redirects) {
    this.table = table;
    this.loop = loop;
    this.redirects = redirects;
  }

  /** The error for a command that a client has sent; null when it may run. */
  @Nullable String refusal(Request request) {
    return firstRefusal(ALL, request);
  }

  /** Like {@link #refusal}, for a command that a handler runs in place of the client's. */
  @Nullable String refusalOfSubstitute(Request request) {
    return firstRefusal(OF_SUBSTITUTE, request);
  }

  private @Nullable String firstRefusal(Check[] checks, Request request) {
    for (Check check : checks) {
      // A switch, not a virtual call: the JIT compiler inlines all checks into this loop.
      String refusal =
          switch (check) {
            case PERMISSION -> permission(request);
            case ARITY -> arity(request);
            case SUBSCRIBER -> subscriber(request);
            case TRANSACTION -> transaction(request);
            case LEVEL -> level(request);
            case CLUSTER -> cluster(request.spec());
            case STANDBY -> standby(request);
            case REDIRECT -> redirect(request);
            case QUOTA -> request.client().admission().refusal(request.spec(), request.args());
          };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /** Rules apply to the row that the client named. Keys can be found only with the right arity. */
  private @Nullable String permission(Request request) {
    CommandSpec named = table.byId(request.reply().command);
    return named.accepts(request.args().count())
        ? loop.authorization().refusal(request.client(), named, request.args())
        : null;
  }

  private static @Nullable String arity(Request request) {
    CommandSpec spec = request.spec();
    int count = request.args().count();
    if (spec.accepts(count) && (spec.hasWholeKeys(count) || isQueued(request))) {
      return null;
    }
    return request.client().loop().clients().settings().isSeedCompatible()
        ? SeedErrors.wrongArity(spec)
        : CommandErrors.wrongArity(spec);
  }

  private static @Nullable String subscriber(Request request) {
    return !request.client().onlyListens() || request.spec().has(Trait.WHILE_SUBSCRIBED)
        ? null
        : "ERR Can't execute "
            + request.spec().quoted()
            + ": only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this"
            + " context";
  }

  private @Nullable String transaction(Request request) {
    if (!isQueued(request)) {
      return null;
    }
    return hasOwnLevel(request) ? Transactions.ONE_LEVEL : Transactions.refusal(request.spec());
  }

  private static @Nullable String level(Request request) {
    return hasOwnLevel(request)
        ? ConsistencyCommand.refusal(request.spec(), request.session().consistency())
        : null;
  }

  private @Nullable String cluster(CommandSpec spec) {
    // A command that the router answers itself needs no cluster map, provided that every supported
    // cluster version has the command. Scripts and subscriptions do need the map.
    boolean isLocal =
        spec.route() == CommandSpec.Route.ROUTER && spec.clusterVersion() < ClusterVersion.FLOOR;
    // INFO and HELLO have the flag LOADING. PING lacks it, and so shows the refusal to probes.
    String refusal = loop.clients().refusal();
    if (refusal != null && !(isLocal && spec.has(CommandSpec.Flag.LOADING))) {
      return refusal;
    }
    if (isLocal) {
      return null;
    }
    RouteTable routes = loop.clusterClient().table();
    if (routes == null) {
      return Routing.NO_MAP;
    }
    return spec.clusterVersion() <= routes.map().effectiveVersion()
        ? null
        : "ERR "
            + spec.quoted()
            + " needs a newer cluster version: upgrade all members, then run UPGRADE FINISH";
  }

  private @Nullable String standby(Request request) {
    long run = request.client().state().standbyRun;
    if (!loop.standby().refuses(run) || !mayWrite(request)) {
      return null;
    }
    return run == 0
        ? "READONLY You can't write against a read only standby; use its source, or run 'pontoon"
            + " promote'"
        : Standby.FENCED;
  }

  /** A script counts as a write, unless it is called in its read-only form. */
  private static boolean mayWrite(Request request) {
    CommandSpec spec = request.spec();
    return spec.isWrite()
        || (spec.has(Trait.EXECUTES_QUEUE) && request.client().transaction().writes())
        || (spec.has(Trait.PAUSED_AS_WRITE)
            && !spec.has(CommandSpec.Flag.READONLY)
            && !spec.has(CommandSpec.Flag.PUBSUB));
  }

  private @Nullable String redirect(Request request) {
    return redirects == null || request.spec().route() == CommandSpec.Route.ROUTER
        ? null
        : redirects.of(request, loop.clusterClient().table());
  }

  private static boolean isQueued(Request request) {
    return request.client().transaction().queues(request.spec());
  }

  private static boolean hasOwnLevel(Request request) {
    return !request.session().untimed().equals(request.client().session());
  }
}
