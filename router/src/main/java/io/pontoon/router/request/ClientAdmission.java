package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.WriteSize;
import io.pontoon.common.resp.Args;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.cluster.BatchSize;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.limit.ClientShare;
import io.pontoon.router.limit.LoadShedder;
import io.pontoon.router.limit.MemoryQuota;
import io.pontoon.router.request.state.WriteSession;
import io.pontoon.router.script.ScriptCatalog;
import java.util.Map;

/**
 * Holds one connection to its quotas and its fair share: refuses a command before anything of it is
 * done, or has the next ones wait in the socket. Used on the connection's loop.
 */
public final class ClientAdmission {
  private final RouterLoop loop;
  private final Admission admission;
  private final ClientContext client;
  private final ClientQuota quota;
  private final ClientShare share;
  private final LoadShedder shedder;
  private TenantAdmission tenant;

  /** Whether it stands still behind a command that its rates did not allow. */
  private boolean delayed;

  /** The flow in which it has a place during an overload; else null. */
  private LoadShedder.Flow placedIn;

  /** The last wait that was ended for its time: its group may take a while to confirm that. */
  private BlockedClient.Waiting ended;

  /** The number of its newest command when a group last deferred one. */
  private long deferredUpTo;

  /** {@code quota} has counted the connection for its address. */
  ClientAdmission(RouterLoop loop, ClientContext client, ClientQuota quota) {
    this.loop = loop;
    this.admission = loop.admission();
    this.client = client;
    this.quota = quota;
    this.share = admission.limiter().newShare();
    this.shedder = admission.limiter().shedder();
  }

  /**
   * The connection is about to log in as this user. Returns null, and it counts for that user from
   * now on; or the error when the user has too many connections, and nothing has changed.
   */
  String logIn(String user) {
    return quota.logIn(user, loop.now());
  }

  /**
   * Charges a command that may run otherwise, before it takes its number in a session. Returns the
   * error when a limit refuses it; else null.
   */
  public String refusal(CommandSpec spec, Args args) {
    if (shedder.isOverloaded() && isShed(spec)) {
      return LoadShedder.OVERLOADED;
    }
    // A backup that this process saves is not a client to be held back.
    return admission.hasQuotas() && !AccessControl.isOwn(client.state().account())
        ? charge(spec, args)
        : tenantRefusal(spec, args);
  }

  private String tenantRefusal(CommandSpec spec, Args args) {
    return client.state().keyspace() == null || isRepeated(spec)
        ? null
        : tenant().refusal(spec, args);
  }

  /** Whether the command belongs to a write whose kept reply it will get. */
  private boolean isRepeated(CommandSpec spec) {
    return client.numbers() != null
        && client.numbers().isNextDone()
        && (client.transaction().isOpen() || WriteSession.isWrite(spec));
  }

  public MemoryQuota memoryQuota() {
    return client.state().keyspace() == null ? MemoryQuota.NONE : tenant();
  }

  /** Created at first use, since most connections have no private keyspace. */
  public TenantAdmission tenant() {
    if (tenant == null) {
      tenant = new TenantAdmission(loop, client, quota);
    }
    return tenant;
  }

  /** A connection that has a place keeps it for its pipeline: that is left to back-pressure. */
  private boolean isShed(CommandSpec spec) {
    boolean ofGroups = spec.route() != CommandSpec.Route.ROUTER || ScriptCatalog.isInvocation(spec);
    if (placedIn != null || !ofGroups || mayRepeat()) {
      return false;
    }
    LoadShedder.Flow flow = flow();
    placedIn = shedder.enter(flow, loop.now()) ? flow : null;
    return placedIn == null;
  }

  private String charge(CommandSpec spec, Args args) {
    // Not on connecting: who is about to log in must not need a connection of the default user.
    String tooMany = spec.has(Trait.HANDSHAKE) ? null : logIn(client.state().userName());
    if (tooMany != null) {
      client.closeWhenWritten();
      return tooMany;
    }
    String full = tenantRefusal(spec, args);
    if (full != null) {
      return full;
    }
    long bytes = WriteSize.ofArguments(args);
    if (!spec.has(Trait.NEVER_RATE_LIMITED) && !mayRepeat()) {
      return quota.admit(bytes, loop.now()) ? null : ClientQuota.RATE_LIMITED;
    }
    long delay = quota.admitAnyway(bytes, loop.now());
    if (delay > 0) {
      delayed = true;
      loop.later(delay, () -> delayed = false);
    }
    return null;
  }

  /** A write that is sent again may have been executed: no error may say that it was not. */
  private boolean mayRepeat() {
    return client.numbers() != null && client.numbers().isCatchingUp();
  }

  /** Behind each command: whether the next must wait, now that so many have no reply. */
  boolean mustPause(int underWay) {
    return share.isUsedUp(underWay, loop.now())
        || delayed
        || (tenant != null && tenant.mustPause());
  }

  /** Whether it may go on after a pause, now that so many commands have no reply. */
  boolean mayResume(int underWay) {
    return (tenant == null || tenant.mayResume(underWay))
        && share.hasRoom(underWay, loop.now())
        && !delayed;
  }

  /** A command has a reply of so many bytes that is no error, {@code took} nanoseconds after it. */
  void succeeded(PendingReply command, int length, long took) {
    if (admission.hasQuotas()) {
      quota.replied(length, loop.now());
    }
    if (tellsOfDelay(command)) {
      share.answered(command.writes >= 0, took, client.replies().size(), loop.now());
      // Writers that leaders slow down for their search indexes are no overload.
      if (!isDeferred(command)
          && loop.clusterClient().batchSize().bytes(loop.now()) == BatchSize.ANY) {
        shedder.answered(took, command.next == null);
      }
    }
  }

  /**
   * A group has deferred its slow command. That command and those behind it do not delay other
   * clients, so load shedding ignores them.
   */
  public void deferred() {
    deferredUpTo = client.state().commands;
  }

  private boolean isDeferred(PendingReply command) {
    return command.number <= deferredUpTo;
  }

  /** A command has an error for its reply, {@code took} nanoseconds after it. */
  void failed(PendingReply command, long took) {
    if (tellsOfDelay(command) && command.next == null) {
      shedder.failed(took, loop.now());
    }
  }

  private boolean tellsOfDelay(PendingReply command) {
    return (command.writes >= 0 || command.level != null) && !admission.mayBlock(command.command);
  }

  /** All its commands have their replies. */
  void caughtUp() {
    if (placedIn != null) {
      shedder.leave(placedIn);
      placedIn = null;
    }
  }

  /** During an overload: counts it for its flow if a group has yet to answer it. */
  void countIfWaiting(Map<LoadShedder.Flow, Integer> waiting) {
    PendingReply first = client.replies().firstUnanswered();
    boolean waits = first != null && !isDeferred(first) && client.blocked().waiting() == null;
    placedIn = waits ? flow() : null;
    if (waits) {
      waiting.merge(placedIn, 1, Integer::sum);
    }
  }

  private LoadShedder.Flow flow() {
    return new LoadShedder.Flow(client.state().userName(), client.state().host());
  }

  /** Every 100 ms: ends the connection if it has too much unread, and a wait that is too long. */
  void checkQuota(long now) {
    String unread = quota.checkOutput(client.transport().unsentBytes());
    if (unread != null) {
      client.disconnect(unread);
      return;
    }
    BlockedClient.Waiting waiting = client.blocked().waiting();
    if (waiting != null && waiting != ended && client.replies().size() > 0) {
      String tooLong = quota.checkTime(now - client.replies().last().since);
      if (tooLong != null) {
        ended = waiting;
        loop.wake();
        waiting.end(tooLong);
      }
    }
  }

  public ClientQuota quota() {
    return quota;
  }
}
