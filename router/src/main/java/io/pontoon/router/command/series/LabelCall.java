package io.pontoon.router.command.series;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.series.LabelQuery;
import io.pontoon.common.series.QueryPhase;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesReplies;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.search.Caller;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Executes one {@link LabelQuery}: asks the groups, checks the user's keys, and merges by key. */
@NullMarked
final class LabelCall {
  private static final String DENIED =
      "NOPERM TSDB: current user doesn't have read permission to one or more keys that match the"
          + " specified filter";

  /** Sends {@code series_query} to all groups. */
  interface Groups {
    void ask(Args args, Consumer<byte[][]> then);
  }

  /** What a group has returned for one series; see {@link QueryPhase}. */
  record Found(String key, String text, ByteBuffer payload) {}

  private final Groups groups;
  private final boolean inSlices;
  private final Consumer<Runnable> later;
  private final Caller caller;
  private final Consumer<byte[]> done;
  private final String prefix;
  private final List<byte[]> words = new ArrayList<>();

  /**
   * {@code later} schedules work for another turn of the loop, and {@code done} receives the reply.
   */
  LabelCall(
      Groups groups,
      boolean inSlices,
      Consumer<Runnable> later,
      Caller caller,
      Consumer<byte[]> done) {
    this.groups = groups;
    this.inSlices = inSlices;
    this.later = later;
    this.caller = caller;
    this.done = done;
    String keyspace = caller.permissions().keyspace();
    prefix = keyspace.isEmpty() ? "" : PrefixRules.PRIVATE_KEYSPACE + keyspace + ":";
  }

  void start(CommandSpec spec, Args args) {
    LabelQuery query;
    try {
      query = new LabelQuery(spec, args);
    } catch (SeriesException wrong) {
      fail(wrong.reply());
      return;
    }
    IntStream.range(0, args.count()).forEach(i -> words.add(args.bytes(i)));
    Collections.addAll(words, ByteStrings.bytes(spec.title()), ByteStrings.bytes(prefix));
    Consumer<List<Found>> results =
        buckets -> ask(QueryPhase.RESULTS, buckets, found -> reply(query, found));
    if (query.wantsLatest) {
      ask(QueryPhase.SOURCES, List.of(), sources -> ask(QueryPhase.OPEN_BUCKETS, sources, results));
    } else {
      results.accept(List.of());
    }
  }

  private void ask(QueryPhase phase, List<Found> before, Consumer<List<Found>> then) {
    new LabelPhase(groups, inSlices, words, phase, done, then).start(before);
  }

  /**
   * Builds the reply. As in Redis, TS.QUERYINDEX also lists keys that the user may not read, just
   * as KEYS does.
   */
  private void reply(LabelQuery query, List<Found> found) {
    found.replaceAll(
        each -> new Found(each.key.substring(prefix.length()), each.text, each.payload));
    if (!query.listsKeys
        && !found.stream().allMatch(each -> caller.permissions().readsKey(each.key))) {
      fail(DENIED);
      return;
    }
    RespWriter out = new RespWriter(256).protocol(caller.resp3());
    if (query.grouping != null) {
      reduce(new Reduction(query, query.grouping, found, out), out);
      return;
    } else if (query.listsKeys) {
      out.set(found.size());
    } else {
      SeriesReplies.entries(found.size(), out);
    }
    for (Found each : found) {
      ByteBuffer part = each.payload;
      out.raw(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    done.accept(out.toBytes());
  }

  private void reduce(Reduction reduction, RespWriter out) {
    if (reduction.step()) {
      done.accept(out.toBytes());
    } else {
      later.accept(() -> reduce(reduction, out));
    }
  }

  private void fail(String error) {
    done.accept(Failure.of(error).reply());
  }
}
