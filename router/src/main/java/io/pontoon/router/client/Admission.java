package io.pontoon.router.client;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.limit.Limiter;
import io.pontoon.router.limit.LoadShedder;
import io.pontoon.router.limit.RateLimitReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Admission control of one loop: what the limits of {@code router.limit} need to know of commands
 * and of all connections. Each connection has its {@link ClientAdmission}.
 */
final class Admission {
  /** Commands by which a connection says who it is, or leaves: its user may not be settled. */
  private static final Set<String> GREETINGS = Set.of("auth", "hello", "signup", "quit", "reset");

  /**
   * Commands that change what the following ones mean. A client may have sent those already: if
   * MULTI were refused they would run one by one, and after SELECT in the wrong database.
   */
  private static final Set<String> OF_THE_CONNECTION =
      Set.of(
          "multi",
          "exec",
          "discard",
          "watch",
          "unwatch",
          "select",
          "consistency",
          "readonly",
          "readwrite",
          "asking",
          "client|reply",
          "client|session",
          "client|tracking",
          "client|caching",
          "client|no-touch",
          "unsubscribe",
          "punsubscribe",
          "sunsubscribe");

  private final Limiter.ForLoop limiter;
  private final boolean hasQuotas;
  private final List<ClientConnection> connections;

  /** By the row's id. */
  private final boolean[] greets;

  private final boolean[] isNeverRefused;
  private final boolean[] mayBlock;

  /** {@code connections}: the loop's own list. */
  Admission(Limiter.ForLoop limiter, CommandTable table, List<ClientConnection> connections) {
    this.limiter = limiter;
    this.hasQuotas = limiter.hasQuotas();
    this.connections = connections;
    int rows = table.rows().getLast().id() + 1;
    this.greets = new boolean[rows];
    this.isNeverRefused = new boolean[rows];
    this.mayBlock = new boolean[rows];
    for (CommandSpec spec : table.rows()) {
      greets[spec.id()] = GREETINGS.contains(spec.name());
      isNeverRefused[spec.id()] =
          greets[spec.id()]
              || OF_THE_CONNECTION.contains(spec.name())
              || spec.name().equals("ratelimit");
      mayBlock[spec.id()] = spec.has(CommandSpec.Flag.BLOCKING);
    }
  }

  Limiter.ForLoop limiter() {
    return limiter;
  }

  boolean hasQuotas() {
    return hasQuotas;
  }

  boolean greets(CommandSpec spec) {
    return greets[spec.id()];
  }

  boolean isNeverRefused(CommandSpec spec) {
    return isNeverRefused[spec.id()];
  }

  boolean mayBlock(int command) {
    return mayBlock[command];
  }

  /** Every 100 ms. */
  void onTimer(long now) {
    LoadShedder shedder = limiter.shedder();
    shedder.endInterval(now);
    if (shedder.isOverloaded()) {
      Map<LoadShedder.Flow, Integer> waiting = new HashMap<>();
      connections.forEach(connection -> connection.admission().countIfWaiting(waiting));
      shedder.divide(waiting);
    }
    if (hasQuotas) {
      List.copyOf(connections).forEach(connection -> connection.admission().checkQuota(now));
    }
  }

  /** {@code RATELIMIT}. */
  void report(ClientConnection client, PendingReply pendingReply) {
    long writes = 0;
    long commands = -1; // not this one
    for (ClientConnection connection : connections) {
      PendingReply first = connection.replies().firstUnanswered();
      for (PendingReply each = first; each != null; each = each.next) {
        commands += each.answered ? 0 : 1;
        writes += !each.answered && each.writes >= 0 ? 1 : 0;
      }
    }
    RespWriter to = new RespWriter(1024).protocol(client.state().resp3);
    ClientQuota quota = client.admission().quota();
    RateLimitReply.write(to, limiter.shedder(), writes, commands, quota, client.now());
    client.answer(pendingReply, to.array(), 0, to.length());
  }
}
