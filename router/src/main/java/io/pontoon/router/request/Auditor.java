package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.router.audit.Actor;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.audit.AuditRecord;
import io.pontoon.router.audit.AuditRecord.Command;
import io.pontoon.router.audit.AuditedCommands;
import io.pontoon.router.audit.PendingCalls;
import io.pontoon.router.audit.PendingCalls.Call;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.ClientState.Standing;
import io.pontoon.router.request.state.Transaction;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Turns the logins and commands of a loop's clients into records of the {@link AuditLog}. */
@NullMarked
public final class Auditor {
  static final String SCRIPT = "script";

  private final AuditLog log;

  /**
   * Whether each command may need an audit record, indexed by row ID. All entries are false while
   * auditing is off, so the check costs only one array access.
   */
  private final boolean[] watched;

  Auditor(AuditLog log, CommandTable table) {
    this.log = log;
    this.watched = new boolean[table.rows().getLast().id() + 1];
    for (CommandSpec row : table.rows()) {
      watched[row.id()] =
          log.isEnabled()
              && (AuditedCommands.isAudited(row)
                  || row.has(Trait.EXECUTES_QUEUE)
                  || row.has(Trait.SEARCH));
    }
  }

  /**
   * Arranges for the command to be recorded with its outcome, if it is audited.
   *
   * @param args as the client has sent them
   * @param refusal the gate's error; null if the command has passed
   */
  public void dispatched(Request request, CommandSpec spec, Args args, @Nullable String refusal) {
    if (watched[spec.id()]) {
      watch(request, spec, args, refusal);
    }
  }

  private void watch(Request request, CommandSpec spec, Args args, @Nullable String refusal) {
    ClientContext client = request.client();
    Transaction transaction = client.transaction();
    if (spec.has(Trait.EXECUTES_QUEUE)) {
      request.reply().audit = transaction.audited;
      transaction.audited = null;
    } else if (!isOfInterest(client, spec) || Authorization.isDenial(refusal)) {
      return;
    } else if (refusal == null && transaction.queues(spec)) {
      transaction.audited = transaction.audited == null ? newCalls() : transaction.audited;
      transaction.audited.add(call(client, spec, args, database(client), "multi"));
    } else {
      request.reply().audit = newCalls();
      request.reply().audit.add(call(client, spec, args, database(client), null));
    }
  }

  /**
   * Whether the command may need an audit record. A search command of a restricted user may need
   * one, because search handlers check permissions themselves and report a denial in their reply.
   */
  private static boolean isOfInterest(ClientContext client, CommandSpec spec) {
    return AuditedCommands.isAudited(spec)
        || (spec.has(Trait.SEARCH) && !client.state().isUnrestricted());
  }

  /** Returns the audit call for a command that a script runs; null if it needs no record. */
  public @Nullable Call inScript(ClientContext client, CommandSpec spec, Args args, int database) {
    return watched[spec.id()] && isOfInterest(client, spec)
        ? call(client, spec, args, database, SCRIPT)
        : null;
  }

  public PendingCalls newCalls() {
    return new PendingCalls(log);
  }

  /**
   * Builds the audit call for a command. A command of a user with a private keyspace never counts
   * as a change of the cluster. Such a command affects only that keyspace, and its record must not
   * displace the records of operators' changes.
   */
  private static Call call(
      ClientContext client, CommandSpec spec, Args args, int database, @Nullable String context) {
    boolean isChange = AuditedCommands.isChange(spec, args) && client.state().keyspace() == null;
    return new Call(
        actor(client),
        new Command(
            spec.title(), AuditedCommands.arguments(spec, args), database, context, isChange),
        "multi".equals(context) ? client.transaction().queued() : PendingCalls.WHOLE,
        !AuditedCommands.isAudited(spec));
  }

  void denied(ClientContext client, CommandSpec spec, boolean isInScript, String reason) {
    if (log.isEnabled()) {
      String context = isInScript ? SCRIPT : client.transaction().isOpen() ? "multi" : null;
      Command command = new Command(spec.title(), List.of(), database(client), context, false);
      log.add(AuditRecord.denied(actor(client), command, reason));
    }
  }

  /**
   * Records a login. {@code user} is null unless it exists, since an unknown name may be a
   * password.
   */
  void login(ClientContext client, @Nullable String user, @Nullable String error) {
    if (log.isEnabled()) {
      Actor actor = actor(client).as(user);
      log.add(
          error == null
              ? AuditRecord.login(actor)
              : AuditRecord.refusedLogin(actor, AuditRecord.codeOf(error)));
    }
  }

  /** Records an attempt to log in that has failed before its password could be checked. */
  public void refusedLogin(ClientContext client, String error) {
    login(client, null, error);
  }

  /**
   * Called when a client has left. Its pending commands may still get their replies, or may be
   * dropped without one.
   */
  void left(ClientContext client) {
    PendingReply first = log.isEnabled() ? client.replies().firstUnanswered() : null;
    for (PendingReply each = first; each != null; each = each.next) {
      if (each.audit != null) {
        client.loop().later(2 * client.clusterClient().deadline(), each.audit::abandon);
      }
    }
  }

  private static int database(ClientContext client) {
    return client.transaction().database(client.state().database);
  }

  private static Actor actor(ClientContext client) {
    ClientState state = client.state();
    boolean isKnown =
        state.standing() != Standing.ANONYMOUS && state.standing() != Standing.UNKNOWN;
    return new Actor(
        isKnown ? state.userName() : null,
        state.address(),
        client.transport().protocol(),
        state.localAddress());
  }
}
