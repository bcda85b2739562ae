package io.pontoon.router.command.server;

import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.cluster.ControlClient;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.health.Finding;
import io.pontoon.router.health.Problem;
import io.pontoon.router.health.Verdict;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One INFO that needs data from the nodes. It requests all of it in parallel, and never fails.
 *
 * <p>Client libraries send INFO when they connect, and some never recover from an error. So a call
 * stops waiting for groups once the verdict says that one cannot serve, and shows the last known
 * counts. A timeout alone would not do, because a healthy but busy cluster must give exact counts.
 */
@NullMarked
final class InfoCall {
  /** How long the groups get before the verdict is consulted, and again after each verdict. */
  private static final long PATIENCE_NANOS = 150_000_000;

  private final InfoCommand command;
  private final Set<String> sections;
  private final ClientContext client;
  private final ReplySink sink;
  private final ControlClient admin;
  private final List<String> toFetch;
  private final boolean showsKeys;
  private final boolean usesTotals;
  private final long began;
  private final Map<String, Map<String, Object>> fetched = new TreeMap<>();

  private @Nullable ClusterStatus status;
  private long @Nullable [] keys;
  private boolean awaitsKeys;
  private boolean awaitsStatus;
  private boolean isOverdue;
  private boolean isAnswered;

  InfoCall(InfoCommand command, Set<String> sections, ClientContext client, ReplySink sink) {
    this.command = command;
    this.sections = sections;
    this.client = client;
    this.sink = sink;
    this.admin = client.clusterClient().admin();
    this.toFetch = FetchedInfo.among(sections, client);
    // Most of the counted keys belong to other users than one with a private keyspace.
    this.showsKeys = sections.contains("keyspace") && client.state().keyspace() == null;
    this.usesTotals = !InfoReply.needsReplicas(sections) && admin.prefersTotals();
    this.began = command.facts().clock().monotonicNanos();
  }

  /** Whether the reply needs anything from the nodes. */
  boolean asksNodes() {
    return showsKeys || InfoReply.needsStatus(sections) || !toFetch.isEmpty();
  }

  void start() {
    awaitsKeys = showsKeys;
    if (InfoReply.needsStatus(sections) || (showsKeys && usesTotals)) {
      requestStatus(this::takeFirstStatus);
    }
    if (showsKeys && !usesTotals) {
      countKeys();
    }
    for (String section : toFetch) {
      command
          .fetching()
          .fetch(
              section,
              client,
              fields -> {
                fetched.putIfAbsent(section, fields);
                proceed();
              });
    }
    if (!isAnswered) {
      client.loop().later(PATIENCE_NANOS, this::checkHealth);
    }
  }

  private void requestStatus(Consumer<ClusterStatus> then) {
    awaitsStatus = true;
    Consumer<ClusterStatus> take =
        cluster -> {
          awaitsStatus = false;
          status = cluster;
          then.accept(cluster);
          proceed();
        };
    if (usesTotals) {
      admin.askTotals(take);
    } else {
      admin.askStatus(take);
    }
  }

  /** The groups are asked for their counts only if the totals lack them. */
  private void takeFirstStatus(ClusterStatus cluster) {
    if (showsKeys && usesTotals) {
      long[] counted = cluster.keys();
      if (counted == null) {
        countKeys();
      } else {
        takeKeys(counted);
      }
    }
  }

  private void countKeys() {
    if (client.clusterClient().table() == null) {
      takeKeys(null);
    } else {
      command.fanOut().keyspace(client.session(Consistency.STRONG), this::takeKeys);
    }
  }

  private void takeKeys(long @Nullable [] counted) {
    awaitsKeys = false;
    keys = counted;
    if (counted != null) {
      command.lastKeyCount().record(counted, began);
    } else if (status == null && !awaitsStatus && !isAnswered) {
      requestStatus(_ -> {}); // Stale counts are shown with the verdict.
    }
    proceed();
  }

  private void checkHealth() {
    isOverdue = true;
    proceed();
    if (!isAnswered && !awaitsStatus) {
      requestStatus(_ -> {});
    }
    if (!isAnswered) {
      client.loop().later(PATIENCE_NANOS, this::checkHealth);
    }
  }

  private void proceed() {
    if (isAnswered) {
      return;
    }
    boolean isComplete = !awaitsKeys && fetched.size() == toFetch.size();
    boolean needsStatus = InfoReply.needsStatus(sections) || (showsKeys && keys == null);
    if (isComplete ? status != null || !needsStatus : isOverdue && waitsInVain()) {
      answer();
    }
  }

  /** Whether the last status shows that the missing data cannot come. */
  private boolean waitsInVain() {
    if (status == null) {
      return false;
    }
    Verdict verdict = client.loop().clients().health().verdict(status);
    Finding leaderless = verdict.find(Problem.NO_LEADER).orElse(null);
    boolean awaitsOnlyMeta =
        !awaitsKeys && toFetch.stream().allMatch(s -> s.equals("migration") || isFetched(s));
    return verdict.find(Problem.CLUSTER_DOWN).isPresent()
        || (leaderless != null
            && (awaitsOnlyMeta || leaderless.severity() == Finding.Severity.OUTAGE));
  }

  private boolean isFetched(String section) {
    return fetched.containsKey(section);
  }

  private void answer() {
    isAnswered = true;
    for (String section : toFetch) {
      fetched.computeIfAbsent(section, name -> FetchedInfo.withoutAnswer(name, client));
    }
    String text =
        command.info().text(sections, keyspace(), status, fetched, client.loop().clients());
    AdminCommands.answer(text, client.state().resp3, sink);
  }

  private KeyspaceInfo keyspace() {
    if (!showsKeys) {
      return KeyspaceInfo.HIDDEN;
    }
    long now = command.facts().clock().monotonicNanos();
    return keys == null
        ? KeyspaceInfo.lastKnown(command.lastKeyCount().get(), now)
        : KeyspaceInfo.current(keys);
  }
}
