package io.pontoon.router.request;

import io.pontoon.common.acl.Denial;
import io.pontoon.common.acl.Permissions;
import io.pontoon.common.acl.User;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.router.audit.AuditRecord;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.auth.AclLog;
import io.pontoon.router.message.Subscriber;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.ClientState.Standing;
import io.pontoon.router.request.state.EarlyLogin;
import io.pontoon.router.request.state.Transaction;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Whether a connection's user may run a command. Every command passes here: from a router's or a
 * node's port, queued by MULTI, or called by a script that a router runs. One for each loop.
 */
public final class Authorization {
  private static final String NO_AUTH = "NOAUTH Authentication required.";
  private static final String LOADING = "LOADING Pontoon is loading its users; not executed";
  private static final String APPLYING =
      "LOADING Pontoon is applying the start values of its options; not executed";
  private static final String RULES_CHANGED =
      "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC"
          + " call.";
  private static final String ONLY_AT_ROUTERS =
      "ERR a user with a private keyspace is served by routers, not at a node's port";

  /**
   * For who comes before the users are known: what tells nothing of them, the cluster or keys. If
   * MULTI were refused, the commands behind it could be executed one by one once the map has come;
   * if DISCARD were, they would be queued.
   */
  private static final Permissions HARMLESS =
      User.stored("", List.of("+@connection", "-@admin", "+info", "+time", "+multi", "+discard"))
          .permissions();

  private static final Permissions HANDSHAKE =
      User.stored("", List.of("+@connection", "-@admin", "-ping", "+info")).permissions();

  private final RouterLoop loop;
  private final AccessControl access;
  private final boolean isNodePort;
  private final CommandSpec ping;
  private final CommandSpec monitor;
  private final CommandSpec tracking;
  private final CompoundCommand compound;
  private final KeyCursor cursor = new KeyCursor();

  Authorization(RouterLoop loop, AccessControl access, CommandTable table, boolean isNodePort) {
    this.loop = loop;
    this.access = access;
    this.isNodePort = isNodePort;
    this.compound = new CompoundCommand(table);
    this.ping = table.find("ping");
    this.monitor = table.find("monitor");
    this.tracking = table.find("client|tracking");
  }

  /** The error when the client may not run the command, which fits its arity; else null. */
  public String refusal(ClientContext client, CommandSpec spec, Args args) {
    ClientState state = client.state();
    if (spec.has(CommandSpec.Flag.BLOCKING)) {
      client.blocked().command(spec, args.copy());
    }
    if (state.isUnrestricted() || spec.has(CommandSpec.Flag.NO_AUTH)) {
      return null;
    }
    if (state.standing() == Standing.UNKNOWN) {
      return beforeUsersAreKnown(state.earlyLogin, spec, args);
    }
    if (state.standing() == Standing.ANONYMOUS) {
      loop.auditor().denied(client, spec, false, AuditRecord.UNAUTHENTICATED);
      return NO_AUTH;
    }
    if (isNodePort && state.keyspace() != null) {
      loop.auditor().denied(client, spec, false, "port");
      return ONLY_AT_ROUTERS;
    }
    String denied = denied(client, spec, args, context(client));
    return denied != null ? "NOPERM " + denied : sortError(client, spec, args, false);
  }

  /** Whether this error of {@link #refusal} is in the audit log already. */
  static boolean isDenial(String refusal) {
    return refusal != null
        && (refusal.startsWith("NOPERM ")
            || refusal.equals(NO_AUTH)
            || refusal.equals(ONLY_AT_ROUTERS));
  }

  private String sortError(ClientContext client, CommandSpec spec, Args args, boolean isInScript) {
    String error = client.state().permissions().sortError(spec, args);
    if (error != null) {
      loop.auditor().denied(client, spec, isInScript, Denial.Reason.KEY.word());
    }
    return error;
  }

  /** Whether libraries send this command at connect. */
  boolean isHandshake(CommandSpec spec, Args args) {
    return HANDSHAKE.check(spec, args, cursor) == null;
  }

  private String beforeUsersAreKnown(EarlyLogin early, CommandSpec spec, Args args) {
    if (early != null && spec.id() != ping.id() && HARMLESS.check(spec, args, cursor) == null) {
      Denial denial = early.user.permissions().check(spec, args, cursor);
      return denial == null ? null : "NOPERM " + denial.message(early.user.name());
    }
    if (access.hasStartValues()) {
      return LOADING;
    }
    boolean isApplying = access.hasStartOptions() && loop.clusterClient().table() != null;
    // Scripts that wait for PONG must not go on too early.
    if (HARMLESS.check(spec, args, cursor) == null && !(isApplying && spec.id() == ping.id())) {
      return null;
    }
    return isApplying ? APPLYING : Routing.NO_MAP;
  }

  private static String context(ClientContext client) {
    return client.transaction().isOpen() ? "multi" : "toplevel";
  }

  /** As {@link #refusal}, for a call of the client's script. */
  public String refusalInScript(ClientContext client, CommandSpec spec, Args args) {
    ClientState state = client.state();
    if (state.isUnrestricted()) {
      return null;
    }
    String denied = denied(client, spec, args, "lua");
    return denied != null
        ? "ERR ACL failure in script: " + denied
        : sortError(client, spec, args, true);
  }

  /** The error when the client's user has changed since MULTI and forbids a queued command. */
  public String refusalAtExec(ClientContext client) {
    Transaction transaction = client.transaction();
    Permissions before = transaction.permissions();
    Permissions now = client.state().permissions();
    if (now == before || now.encoded().equals(before.encoded())) {
      return null;
    }
    // What was queued without restrictions was not kept, and cannot be checked.
    if (!now.keyspace().equals(before.keyspace())
        || !now.isUnrestricted() && transaction.asSent().count() != transaction.queued()) {
      return RULES_CHANGED;
    }
    AtomicBoolean denied = new AtomicBoolean();
    transaction
        .asSent()
        .forEach(
            compound,
            (spec, args) -> denied.set(denied.get() || refusal(client, spec, args) != null));
    return denied.get() ? RULES_CHANGED : null;
  }

  /** Why the user may not, which is logged; null when it may. */
  private String denied(ClientContext client, CommandSpec spec, Args args, String context) {
    ClientState state = client.state();
    Denial denial = state.permissions().check(spec, args, cursor);
    cursor.forget();
    if (denial == null) {
      return null;
    }
    loop.counters().denied(denial.reason()).increment();
    loop.auditor().denied(client, spec, context.equals("lua"), denial.reason().word());
    log(
        client,
        new AclLog.Denied(denial.reason().word(), context, denial.object(), state.userName()));
    return denial.message(state.userName());
  }

  void loginFailed(ClientContext client, String user) {
    loop.counters().loginsFailed().increment();
    log(client, new AclLog.Denied("auth", context(client), "AUTH", user));
  }

  private void log(ClientContext client, AclLog.Denied denied) {
    access.log().add(denied, ClientFields.line(client));
  }

  /** The client's permissions have changed: ends what it has begun and may do no more. */
  void review(ClientContext client) {
    ClientState state = client.state();
    if (state.isUnrestricted()) {
      return;
    }
    Permissions permissions = state.permissions();
    BlockedClient blocked = client.blocked();
    if (client.isSubscribed() && !maySubscribe(permissions, client.pushes().subscriber)
        || state.monitors && permissions.check(monitor, new Args(), cursor) != null
        || client.tracking() != null && permissions.check(tracking, new Args(), cursor) != null) {
      client.dismiss();
    } else if (blocked.waiting() != null
        && blocked.waiting().hasKeys()
        && refusal(client, blocked.command(), blocked.args()) instanceof String refusal) {
      blocked.waiting().end(refusal);
    }
  }

  private static boolean maySubscribe(Permissions permissions, Subscriber subscriber) {
    for (ChannelKind kind : ChannelKind.values()) {
      if (!subscriber.all(
          kind, name -> permissions.allowsChannel(name, kind == ChannelKind.PATTERN))) {
        return false;
      }
    }
    return true;
  }
}
