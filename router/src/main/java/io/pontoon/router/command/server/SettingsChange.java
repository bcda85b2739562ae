package io.pontoon.router.command.server;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.ScatterGather;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One {@code CONFIG SET} of the cluster's settings. The meta group changes the map; then this loop
 * awaits that map, and each group's word that its log has the settings. So whatever is sent after
 * the OK, through any router, is carried out under them. Used on one loop.
 */
final class SettingsChange {
  private static final String UNCONFIRMED =
      "INDETERMINATE not all groups have confirmed the settings; they may still take effect";

  private final Function<ClusterSettings, SortedMap<String, String>> plan;
  private final Submitter submitter;
  private final ClusterClient cluster;
  private final RouterFacts facts;
  private final Runnable whenInForce;
  private final ReplySink sink;
  private final long deadline;
  private SortedMap<String, String> values;
  private Consumer<RespWriter> success = RespWriter::ok;

  /**
   * @param plan gives the normalized values by name; it is asked again after a conflicting change
   * @param submitter reads at the leaders
   */
  SettingsChange(
      Function<ClusterSettings, SortedMap<String, String>> plan,
      Submitter submitter,
      RouterFacts facts,
      Runnable whenInForce,
      ReplySink sink) {
    this.plan = plan;
    this.submitter = submitter;
    this.cluster = submitter.clusterClient();
    this.facts = facts;
    this.whenInForce = whenInForce;
    this.sink = sink;
    this.deadline = facts.clock().monotonicNanos() + cluster.deadline();
  }

  /** Replaces the reply OK. */
  SettingsChange replying(Consumer<RespWriter> reply) {
    success = reply;
    return this;
  }

  /**
   * Asks the meta group. The request names the revision that it has found, so it may be repeated.
   */
  void request() {
    values = plan.apply(settings());
    if (values.isEmpty()) {
      inForce();
      return;
    }
    long found = settings().revision();
    List<String> words = new ArrayList<>(List.of("CONFIG", "SET", Long.toString(found)));
    values.forEach((name, value) -> Collections.addAll(words, name, value));
    cluster
        .admin()
        .askForChange(
            words,
            true,
            result -> {
              if (result.done()) {
                awaitMap(found, Long.parseLong(result.text()));
              } else {
                again(this::request);
              }
            });
  }

  private ClusterSettings settings() {
    return cluster.table().map().settings();
  }

  /** {@code newest}: the meta group's revision when it was asked. */
  private void awaitMap(long found, long newest) {
    ClusterSettings settings = settings();
    ClusterSettings ofGroups = settings.ofGroups(cluster.table().map().version());
    if (settings.revision() < newest || !settings.hasChanged(values.keySet(), found)) {
      cluster.mapIsStale();
      again(() -> awaitMap(found, newest));
    } else if (!values.keySet().stream()
        .allMatch(name -> settings.find(name).equals(Optional.of(values.get(name))))) {
      again(this::request); // another client's change came first
    } else if (ofGroups.hasChanged(values.keySet(), found)) {
      awaitGroups(ofGroups.revision());
    } else {
      inForce();
    }
  }

  private void awaitGroups(long revision) {
    Runnable again = () -> again(() -> awaitGroups(revision));
    ScatterGather revisions = new ScatterGather().restartWhenMoved(again);
    CommandSpec question = facts.table().internal("settings_revision");
    Args none = new Args();
    none.reset(new byte[0]);
    for (int group : cluster.table().groups()) {
      revisions.send(submitter, group, question, none, CommandCodec.ROUGHLY);
    }
    revisions.gather(
        replies -> {
          if (Arrays.stream(replies).allMatch(reply -> ReplyScan.number(reply, 0) >= revision)) {
            inForce();
          } else {
            again.run();
          }
        },
        failure -> again.run());
  }

  private void again(Runnable step) {
    if (facts.clock().monotonicNanos() - deadline >= 0) {
      sink.onError(Failure.of(UNCONFIRMED));
    } else {
      cluster.later(step);
    }
  }

  private void inForce() {
    whenInForce.run();
    RespWriter to = new RespWriter(128);
    success.accept(to);
    sink.onReply(to.array(), 0, to.length());
  }
}
