package io.pontoon.router.console;

import com.google.gson.JsonObject;
import io.pontoon.common.acl.Permissions;
import io.pontoon.common.membership.Member;
import io.pontoon.router.activity.ClusterActivity;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.status.ArchiveView;
import io.pontoon.router.status.CommandCounters;
import io.pontoon.router.status.CommandStats;
import io.pontoon.router.status.GroupView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records traffic and events on the router's first loop, and builds one snapshot for all viewers.
 * Nodes are asked for their status only while the console has a viewer, at most once a second.
 */
@NullMarked
public final class ConsoleState {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CONTROLLER_NANOS = SECOND_NANOS / 4;

  private final RouterLoop loop;
  private final List<CommandCounters> counters;
  private final Supplier<List<Member>> members;
  private final TrafficHistory traffic = new TrafficHistory();
  private final ActivityJson activity;
  private final EventLog events = new EventLog();
  private @Nullable CompletableFuture<JsonObject> latest;
  private long latestAt;
  private long seconds;
  private String placement = "";
  private boolean isAsking;

  /** Records until the router stops. */
  public ConsoleState(
      List<RouterLoop> loops, Supplier<List<Member>> members, ClusterActivity activity) {
    this.loop = loops.getFirst();
    this.counters = loops.stream().map(RouterLoop::counters).toList();
    this.members = members;
    this.activity = new ActivityJson(loop, activity);
    loop.scheduler().execute(this::sample);
  }

  private void sample() {
    long wallMillis = loop.wallMicros() / 1000;
    ClusterClient cluster = loop.clusterClient();
    if (cluster.table() != null) {
      events.observe(cluster.table().map(), cluster::leader, members.get(), wallMillis);
    }
    if (seconds++ % TrafficHistory.INTERVAL_SECONDS == 0) {
      CommandStats total =
          counters.stream().map(CommandCounters::total).reduce(CommandStats::plus).orElseThrow();
      traffic.add(total, loop.clockNow(), wallMillis);
    }
    if (!loop.isStopping()) {
      loop.scheduler().schedule(this::sample, SECOND_NANOS);
    }
  }

  /**
   * Returns the state that this user may see. Parts of it are shared and must not be changed. May
   * be called on any thread.
   */
  public CompletableFuture<JsonObject> shownTo(Permissions user) {
    return CompletableFuture.completedFuture(user)
        .thenComposeAsync(
            _ ->
                recentSnapshot()
                    .thenCombine(activity.of(user), (shared, views) -> own(shared, views, user)),
            loop.waking());
  }

  private JsonObject own(JsonObject shared, JsonObject views, Permissions user) {
    JsonObject state = new JsonObject();
    shared.asMap().forEach(state::add);
    state.add("events", events.toJson(user));
    state.add("activity", views);
    return state;
  }

  private CompletableFuture<JsonObject> recentSnapshot() {
    if (latest != null && (!latest.isDone() || loop.now() - latestAt < SECOND_NANOS)) {
      return latest;
    }
    CompletableFuture<ClusterStatus> status = new CompletableFuture<>();
    loop.clusterClient().admin().askStatus(status::complete);
    latestAt = loop.now();
    latest = status.thenCombine(askController(), this::toJson);
    return latest;
  }

  /**
   * Requests the controller's status. The console must also show a cluster without a controller, so
   * a late answer is used for the next snapshot.
   */
  private CompletableFuture<String> askController() {
    CompletableFuture<String> text = new CompletableFuture<>();
    if (!isAsking && loop.clusterClient().table() != null) {
      isAsking = true;
      loop.clusterClient()
          .admin()
          .askForChange(
              List.of("REBALANCE", "STATUS"),
              true,
              answer -> {
                isAsking = false;
                placement = answer.done() ? answer.text() : "";
                text.complete(placement);
              });
    }
    loop.scheduler().schedule(() -> text.complete(placement), CONTROLLER_NANOS);
    return text;
  }

  /** The fields of {@code INFO archive}. */
  private static JsonObject archive(ClusterStatus cluster) {
    JsonObject json = new JsonObject();
    ArchiveView.of(cluster)
        .forEach((name, value) -> {
          if (value instanceof Number number) {
            json.addProperty(name, number);
          } else {
            json.addProperty(name, value.toString());
          }
        });
    return json;
  }

  private JsonObject toJson(ClusterStatus cluster, String rebalanceStatus) {
    JsonObject state = new JsonObject();
    state.addProperty("time", loop.wallMicros() / 1000);
    state.add("traffic", traffic.toJson());
    state.add("placement", PlacementJson.of(rebalanceStatus));
    if (cluster.map() != null) {
      List<GroupView> groups = GroupView.of(cluster);
      state.addProperty("cluster", cluster.map().cluster());
      state.add("nodes", TopologyJson.nodes(cluster, members.get()));
      state.add("groups", TopologyJson.groups(cluster.map(), groups));
      state.add("ring", TopologyJson.ring(cluster.map()));
      state.add("moves", TopologyJson.moves(cluster.map()));
      state.add("archive", archive(cluster));
    }
    VerdictJson.add(loop.clients().health().verdict(cluster), state);
    return state;
  }
}
