package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.limit.KeyspaceUsage;
import io.pontoon.router.limit.Limiter;
import io.pontoon.router.limit.LoadShedder;
import io.pontoon.router.limit.RateLimitReply;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Admission control of one loop: what the limits of {@code router.limit} need to know of commands
 * and of all connections. Each connection has its {@link ClientAdmission}.
 */
public final class Admission {

  private final Limiter.ForLoop limiter;
  private final boolean hasQuotas;
  private final List<ClientContext> connections;

  private final CommandTable table;
  private final KeyspaceUsage keyspaces;

  /** The connections that have something in the router's {@code Holdings}. */
  private final Set<TenantAdmission> holders = new LinkedHashSet<>();

  private boolean isMeasuringSoon;

  /** {@code connections}: the loop's own list. */
  Admission(Limiter.ForLoop limiter, CommandTable table, List<ClientContext> connections) {
    this.limiter = limiter;
    this.hasQuotas = limiter.hasQuotas();
    this.connections = connections;
    this.table = table;
    this.keyspaces = new KeyspaceUsage(table);
  }

  public Limiter.ForLoop limiter() {
    return limiter;
  }

  KeyspaceUsage keyspaces() {
    return keyspaces;
  }

  /** Has the private keyspaces measured before that is due, and then runs {@code then}. */
  void afterMeasurement(RouterLoop loop, Runnable then) {
    keyspaces.await(then);
    if (!isMeasuringSoon) {
      isMeasuringSoon = true;
      loop.later(0, () -> measureSoon(loop));
    }
  }

  private void measureSoon(RouterLoop loop) {
    keyspaces.measure(loop.clusterClient(), loop.now());
    isMeasuringSoon = keyspaces.isAwaited() && !loop.isStopping();
    if (isMeasuringSoon) {
      loop.later(KeyspaceUsage.AWAITED_INTERVAL_NANOS / 2, () -> measureSoon(loop));
    }
  }

  /** Recounts a connection's holdings at each timer, until it has none. */
  void recount(TenantAdmission holder) {
    holders.add(holder);
  }

  public boolean hasQuotas() {
    return hasQuotas;
  }

  boolean mayBlock(int command) {
    return table.byId(command).has(CommandSpec.Flag.BLOCKING);
  }

  /** Every 100 ms. */
  void onTimer(long now) {
    holders.removeIf(TenantAdmission::recount);
    LoadShedder shedder = limiter.shedder();
    shedder.endInterval(now);
    if (shedder.isOverloaded()) {
      Map<LoadShedder.Flow, Integer> waiting = new HashMap<>();
      connections.forEach(connection -> connection.admission().countIfWaiting(waiting));
      shedder.divide(waiting, limiter.isCold());
    }
    if (hasQuotas) {
      List.copyOf(connections).forEach(connection -> connection.admission().checkQuota(now));
    }
  }

  /** {@code RATELIMIT}. */
  public void report(ClientContext client, PendingReply pendingReply) {
    RespWriter to = new RespWriter(1024).protocol(client.state().resp3);
    describe(client, to);
    client.answer(pendingReply, to.array(), 0, to.length());
  }

  /** Writes the load of this loop and the client's accounts. */
  public void describe(ClientContext client, RespWriter to) {
    long writes = 0;
    long commands = -1; // not this one
    for (ClientContext connection : connections) {
      PendingReply first = connection.replies().firstUnanswered();
      for (PendingReply each = first; each != null; each = each.next) {
        commands += each.answered ? 0 : 1;
        boolean isWrite = each.writes >= 0 || (each.queued && table.byId(each.command).isWrite());
        writes += !each.answered && isWrite ? 1 : 0;
      }
    }
    ClientQuota quota = client.admission().quota();
    RateLimitReply.write(to, limiter.shedder(), writes, commands, quota, client.now());
  }
}
