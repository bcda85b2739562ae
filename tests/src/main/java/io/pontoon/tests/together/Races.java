package io.pontoon.tests.together;

import io.pontoon.tests.together.Access.Verb;
import io.pontoon.tests.together.PipelineHistory.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Generates short pipelines on a few keys, with few kinds of commands (swarm testing). In the full
 * mix of {@link Pipelines}, three clients rarely use the same key with the same feature, and most
 * commands wait behind a script or a lock that hides the race. Not thread-safe.
 */
@NullMarked
public final class Races {
  /** What clients use in addition to plain reads and writes. */
  public enum Feature {
    NOTHING,
    TRANSACTIONS,
    PATTERNS,
    EXPIRY,
    BLOCKING_MOVES,
    MESSAGES,
    SLOW_SCRIPTS
  }

  /** A number of messages that is more than a router publishes in one step. */
  private static final int MANY_MESSAGES = 260;

  private final Pipelines source;
  private final PipelineHistory history;
  private final Feature feature;
  private final List<String> tags;
  private final int transactionPercent;

  /** {@code random} draws the hash tags and the share of transactions. */
  public Races(Pipelines source, PipelineHistory history, Feature feature, Asker random) {
    this.source = source;
    this.history = history;
    this.feature = feature;
    this.tags = source.tagsApart(random);
    this.transactionPercent =
        switch (feature) {
          case NOTHING, SLOW_SCRIPTS -> 0;
          case TRANSACTIONS, MESSAGES -> 40;
          case PATTERNS, EXPIRY, BLOCKING_MOVES -> random.pick(List.of(0, 50));
        };
  }

  public Feature feature() {
    return feature;
  }

  /** The hash tags of all keys that these pipelines use. */
  public List<String> tags() {
    return tags;
  }

  /** A writer's next pipeline: the requests of each command or transaction. */
  public List<List<Request>> pipeline(Asker client, Connection by) {
    List<List<Request>> pipeline = source.begin(feature == Feature.PATTERNS ? tags : List.of());
    List<String> used =
        client.percent(feature == Feature.MESSAGES ? 70 : 35) ? List.of(client.pick(tags)) : tags;
    for (int i = 1 + client.below(3); i >= 0; i--) {
      pipeline.add(
          client.percent(transactionPercent)
              ? transaction(client, by, used)
              : history.command(by, call(client, client.pick(used))));
    }
    return pipeline;
  }

  /** An observer's commands, mostly reads, which alternate between the groups. */
  public List<List<Request>> observe(Asker client, Connection by) {
    List<List<Request>> reads = new ArrayList<>();
    int first = client.below(tags.size());
    for (int i = 0; i < 3; i++) {
      reads.add(history.command(by, read(client, tags.get((first + i) % tags.size()))));
    }
    return reads;
  }

  /** A blocking move between two of the keys that these pipelines use. */
  public List<Request> move(Asker client, Connection by, Consumer<String> onItem) {
    String tag = tags.getFirst();
    return history.move(by, onItem, Pipelines.queue(tag), source.list(client, tag), "0.3");
  }

  private List<Request> transaction(Asker client, Connection by, List<String> used) {
    if (client.percent(feature == Feature.TRANSACTIONS ? 40 : 10)) {
      return new Renaming().requests("name" + client.below(1_000_000), used);
    }
    List<Call> calls = new ArrayList<>();
    if (feature == Feature.MESSAGES && client.percent(3)) {
      calls.addAll(times(MANY_MESSAGES, () -> Call.unchecked("PUBLISH", "unheard", "x")));
    }
    calls.addAll(times(2 + client.below(2), () -> call(client, client.pick(used))));
    return history.transaction(by, calls, false);
  }

  private Call call(Asker client, String tag) {
    if (client.percent(50)) {
      return Call.plain(write(client, tag));
    }
    return switch (feature) {
      case NOTHING, PATTERNS -> Call.plain(write(client, tag));
      case TRANSACTIONS -> read(client, tag);
      case EXPIRY ->
          Call.plain(client.percent(15) ? source.lease(client, tag) : lease(client, tag));
      case BLOCKING_MOVES -> Call.plain(client.percent(10) ? enqueue() : write(client, tag));
      case MESSAGES ->
          client.percent(20)
              ? source.script(client, List.of(write(client, tag), source.publish()))
              : Call.plain(source.publish());
      case SLOW_SCRIPTS -> PipelineScripts.slow(write(client, tag));
    };
  }

  private Access enqueue() {
    return source.write(Verb.ENQUEUE, Pipelines.queue(tags.getFirst()));
  }

  private Access write(Asker client, String tag) {
    return feature == Feature.BLOCKING_MOVES
        ? source.write(Verb.RPUSH, source.list(client, tag))
        : source.write(Verb.APPEND, source.string(client, tag));
  }

  private Call read(Asker client, String tag) {
    if (feature == Feature.BLOCKING_MOVES && tag.equals(tags.getFirst()) && client.percent(50)) {
      return Call.plain(enqueue());
    } else if (feature == Feature.BLOCKING_MOVES) {
      return Call.plain(new Access(Verb.LRANGE, source.list(client, tag), ""));
    } else if (feature == Feature.PATTERNS && source.isIndexed(tag) && client.percent(60)) {
      return source.sortWithinSlot(client, tag);
    } else if (feature == Feature.EXPIRY && client.percent(60)) {
      Access lease = lease(client, tag);
      return client.percent(30) ? Call.plain(lease) : Call.mget(List.of(lease, get(client, tag)));
    }
    return Call.plain(get(client, tag));
  }

  private Access get(Asker client, String tag) {
    return new Access(Verb.GET, source.string(client, tag), "");
  }

  private Access lease(Asker client, String tag) {
    List<String> recent = source.recentLeases(tag);
    return recent.isEmpty() ? get(client, tag) : new Access(Verb.GET_LEASE, recent.getFirst(), "");
  }

  private static List<Call> times(int count, Supplier<Call> call) {
    return Stream.generate(call).limit(count).toList();
  }
}
