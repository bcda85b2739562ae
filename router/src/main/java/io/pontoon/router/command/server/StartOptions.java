package io.pontoon.router.command.server;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.OwnSubmitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.status.RouterFacts;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the start values of a process's CONFIG options once. The cluster remembers the last start
 * value of each option, and only a different one is applied, so a restart does not undo {@code
 * CONFIG SET}. Used on one loop.
 */
@NullMarked
public final class StartOptions {
  private static final Logger log = LoggerFactory.getLogger(StartOptions.class);
  private static final long RETRY_NANOS = 400_000_000;

  /**
   * The most options in one request to the meta group. Each option takes four words, and a request
   * has at most 512.
   */
  private static final int BATCH_MAX = 100;

  private final RouterFacts facts;
  private final RouterLoop loop;
  private final SearchHandlers search;

  /** The cluster-wide options that do not match the cluster's remembered start values yet. */
  private final SortedMap<String, String> pending = new TreeMap<>();

  private Runnable serveClients = () -> {};
  private long waitsUntil;
  private @Nullable String problem;

  public StartOptions(RouterFacts facts, RouterLoop loop, SearchHandlers search) {
    this.facts = facts;
    this.loop = loop;
    this.search = search;
  }

  /**
   * Applies the start values; the loop must have a cluster map. Runs {@code then} when the values
   * are in force, or when attempts have failed for as long as the router's deadline. Failed
   * attempts are repeated until the router stops.
   */
  public void apply(Runnable then) {
    serveClients = then;
    beginWait();
    pending.putAll(facts.config().options());
    new ConfigParameters(facts).setOwn(pending);
    pending.keySet().removeIf(name -> !isOfSearch(name) && !isOfCluster(name));
    attempt();
  }

  private static boolean isOfSearch(String name) {
    return name.startsWith(SearchSetting.CONFIG_PREFIX);
  }

  private static boolean isOfCluster(String name) {
    return ConfigOption.find(name).scope().isOfCluster();
  }

  private void attempt() {
    ClusterMap map = loop.clusterClient().table().map();
    pending.keySet().removeIf(name -> isApplied(name, map.settings()));
    if (map.clusterId() == 0) {
      beginWait(); // A cluster that has not formed yet could execute no command anyway.
    }
    if (pending.isEmpty()) {
      endWait();
    } else if (map.effectiveVersion() < ClusterVersion.START_OPTIONS) {
      failed("they need a newer cluster version: upgrade all members, then run UPGRADE FINISH");
    } else {
      applyBatch();
    }
  }

  /**
   * Applies the next batch of pending options. Search options come last, because a full cluster
   * accepts no write to the search catalog until a new memory limit has made room.
   */
  private void applyBatch() {
    SortedMap<String, String> batch = new TreeMap<>();
    pending.entrySet().stream()
        .filter(one -> !isOfSearch(one.getKey()))
        .limit(BATCH_MAX)
        .forEach(one -> batch.put(one.getKey(), one.getValue()));
    if (!batch.isEmpty()) {
      change(batch);
      return;
    }
    Map<SearchSetting, String> ofSearch = new EnumMap<>(SearchSetting.class);
    for (SearchSetting option : SearchSetting.values()) {
      if (pending.containsKey(option.configName())) {
        ofSearch.put(option, pending.get(option.configName()));
      }
    }
    // Change the search catalog first, and record the start values afterwards. After a crash
    // between the two steps, both are then repeated.
    search.setOptions(ofSearch, new Step(() -> change(new TreeMap<>(pending))));
  }

  private boolean isApplied(String name, ClusterSettings settings) {
    return settings.startValue(name).equals(Optional.ofNullable(pending.get(name)));
  }

  private void change(SortedMap<String, String> batch) {
    new SettingsChange(
            settings -> changes(batch, settings),
            new OwnSubmitter(loop.clusterClient(), loop::now),
            facts,
            () -> log.info("the start values of options are applied: {}", batch),
            new Step(() -> {
              pending.keySet().removeAll(batch.keySet());
              attempt();
            }))
        .request();
  }

  /** Each value is stored twice in one change: as the option, and as its last start value. */
  private SortedMap<String, String> changes(Map<String, String> batch, ClusterSettings settings) {
    SortedMap<String, String> changes = new TreeMap<>();
    batch.forEach((name, value) -> {
      if (!isApplied(name, settings)) {
        changes.put(ClusterSettings.START_PREFIX + name, value);
        if (!isOfSearch(name)) {
          changes.put(name, value);
        }
      }
    });
    return changes;
  }

  private void failed(String why) {
    if (loop.now() - waitsUntil >= 0) {
      if (!Objects.equals(why, problem)) {
        log.warn("the start values of {} are not applied yet: {}", pending.keySet(), why);
      }
      problem = why;
      endWait();
    }
    if (!loop.isStopping()) {
      loop.later(RETRY_NANOS, this::attempt);
    }
  }

  private void beginWait() {
    waitsUntil = loop.now() + facts.config().get(RouterConfig.DEADLINE) * 1_000_000L;
  }

  private void endWait() {
    Runnable then = serveClients;
    serveClients = () -> {};
    then.run();
  }

  private final class Step implements ReplySink {
    private final Runnable next;

    Step(Runnable next) {
      this.next = next;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      loop.later(0, next);
    }

    @Override
    public void onError(Failure failure) {
      failed(failure.text());
    }
  }
}
