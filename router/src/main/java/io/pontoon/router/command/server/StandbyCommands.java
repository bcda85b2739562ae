package io.pontoon.router.command.server;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** {@code STANDBY}: reads and changes the cluster's {@link Standby} state. */
@NullMarked
final class StandbyCommands {
  private static final String NO_RIGHT =
      "NOPERM STANDBY changes the whole cluster, so its user also needs +config|set";

  private final RouterFacts facts;

  StandbyCommands(RouterFacts facts) {
    this.facts = facts;
  }

  void register(LocalCommands commands) {
    commands.bindWriting("standby|get", (_, client, to) -> get(client, to));
    commands.bind("standby|room", StandbyCommands::room);
    commands.bind("standby|set", this::set);
    commands.bindWriting("standby|writer", StandbyCommands::writer);
  }

  private void get(ClientContext client, RespWriter to) {
    to.array(2);
    to.bulk(Standby.of(client.clusterClient().table().map().settings()).text());
    to.integer(facts.clock().wallMillis());
  }

  private static boolean room(Args args, ClientContext client, RespWriter to, ReplySink sink) {
    if (!hasRight(client, to)) {
      return true;
    }
    Consumer<ClusterStatus> reply =
        cluster -> {
          RespWriter own = new RespWriter(1024);
          StandbyRoom.write(cluster, own);
          sink.onReply(own.array(), 0, own.length());
        };
    client.clusterClient().admin().askStatus(reply);
    return false;
  }

  /** The command is in {@code @connection}, which the import's user has always had. */
  private static boolean hasRight(ClientContext client, RespWriter to) {
    boolean hasRight = client.state().permissions().allows("config|set");
    if (!hasRight) {
      to.error(NO_RIGHT);
    }
    return hasRight;
  }

  private boolean set(Args args, ClientContext client, RespWriter to, ReplySink sink) {
    if (!hasRight(client, to)) {
      return true;
    }
    Standby next;
    try {
      next = Standby.parse(args.text(1));
    } catch (IllegalArgumentException invalid) {
      to.error("ERR invalid state; STANDBY GET returns one");
      return true;
    }
    if (next.serial() > Standby.of(client.clusterClient().table().map().settings()).serial() + 1) {
      client.clusterClient().mapIsStale();
    }
    client.alone(
        sink,
        reply ->
            new SettingsChange(
                    settings -> values(Standby.of(settings), next),
                    client.session(Consistency.STRONG),
                    facts,
                    () -> {},
                    reply)
                .replying(own -> get(client, own))
                .request());
    return false;
  }

  /** With the stamp among them, the reply waits until every group refuses the other runs. */
  private static SortedMap<String, String> values(Standby present, Standby next) {
    SortedMap<String, String> values = new TreeMap<>();
    if (present.serial() + 1 == next.serial()) {
      values.put(Standby.SETTING, next.text());
      if (!Standby.isRoutine(next.text()) || next.run() != present.run()) {
        values.put(Standby.STAMP_SETTING, Integer.toString(Standby.stamp(next.run())));
      }
    }
    return values;
  }

  private static void writer(Args args, ClientContext client, RespWriter to) {
    long run = args.text(1).matches("[0-9]{1,18}") ? Long.parseLong(args.text(1)) : 0;
    if (run == 0) {
      to.error("ERR value is not an integer or out of range");
    } else if (!hasRight(client, to)) {
      return;
    } else if (run > client.loop().standby().run()) {
      client.clusterClient().mapIsStale();
      to.error("TRYAGAIN this router does not know that run yet");
    } else if (client.loop().standbyWriters().add(client, run)) {
      to.ok();
    } else {
      to.error("TRYAGAIN an earlier run still has commands in this router");
    }
  }

  /** The fields of INFO's section {@code standby}. */
  static Map<String, Object> info(Standby standby, long nowMillis) {
    Map<String, Object> fields = ReplyValue.map();
    fields.put("standby_state", standby.phase().word());
    if (standby.phase() != Standby.Phase.NONE) {
      fields.put("standby_source_cluster", standby.cluster());
      fields.put("standby_source_timeline", standby.timeline());
      fields.put("standby_cut_time", Instant.ofEpochMilli(standby.cutTime()));
    }
    if (standby.isStandby()) {
      fields.put("standby_read_only", standby.isReadOnly() ? 1 : 0);
      fields.put("standby_lag_seconds", Math.max(0, nowMillis - standby.cutTime()) / 1_000);
    }
    return fields;
  }
}
