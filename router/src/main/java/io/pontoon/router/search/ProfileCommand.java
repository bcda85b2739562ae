package io.pontoon.router.search;

import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.NestedReply;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.result.ClauseProfile;
import io.pontoon.common.search.result.Survey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * FT.PROFILE: runs a query, then counts the matches of its clauses. The cluster appears as one
 * shard, so the profile does not depend on the number of groups.
 */
@NullMarked
final class ProfileCommand {
  static final String NO_CURSOR = "FT.PROFILE does not support cursor";

  private final SearchCall call;
  private final long began;

  private ProfileCommand(SearchCall call) {
    this.call = call;
    this.began = call.now();
  }

  static void run(SearchCall call) {
    List<String> all = call.words();
    Words words = new Words(all);
    List<String> arguments = new ArrayList<>(List.of(words.next()));
    boolean searches = words.accept("SEARCH");
    boolean isHybrid = !searches && words.accept("HYBRID");
    if (!searches && !isHybrid && !words.accept("AGGREGATE")) {
      throw new SearchException("No `SEARCH` or `AGGREGATE` provided, nor `HYBRID`");
    }
    words.accept("LIMITED"); // Ignored: a pattern's terms are never listed, only counted.
    if (!words.accept("QUERY") || !words.hasNext()) {
      throw new SearchException("The QUERY keyword is expected, followed by a query");
    }
    arguments.addAll(all.subList(words.position(), all.size()));
    ProfileCommand profile = new ProfileCommand(call);
    if (searches) {
      QueryCommands.search(call, arguments, profile::reply);
    } else if (isHybrid) {
      new HybridCommand(call, arguments).profile(profile::replyToHybrid);
    } else {
      AggregateCommand aggregation = new AggregateCommand(call, arguments);
      SearchException.refuse(aggregation.hasCursor(), NO_CURSOR);
      aggregation.start(result -> profile.reply(aggregation.query(), result));
    }
  }

  private Map<String, Object> elapsed() {
    boolean showsTime =
        SearchSetting._PRINT_PROFILE_CLOCK.value(call.catalog().settings()).equals("true");
    return showsTime ? Map.of("Total profile time", (call.now() - began) / 1e6) : Map.of();
  }

  /**
   * Passes on the profile of a query that has run, which begins with the entries of {@code head}.
   */
  private void count(
      PreparedQuery query, Map<String, Object> head, Consumer<Map<String, Object>> then) {
    Map<String, Object> shard = new LinkedHashMap<>(head);
    List<String> late = call.withTimeoutWarning(List.of());
    call.timeout(0); // TIMEOUT limits only the query, not the counting
    query.withStatistics(statistics -> {
      List<String> warnings = new ArrayList<>(late);
      warnings.addAll(statistics.warnings(query.query()));
      shard.put("Warning", warnings.isEmpty() ? List.of("None") : warnings);
      query.survey(
          Survey.COUNTS,
          statistics,
          answers -> {
            ClauseProfile clauses = new ClauseProfile(query.query(), statistics, answers);
            shard.put("Iterators profile", clauses.describe());
            shard.put(
                "Result processors profile",
                List.of(pairs("Type", "Index", "Results processed", clauses.matches())));
            then.accept(shard);
          });
    });
  }

  private void reply(PreparedQuery query, RespWriter result) {
    RespWriter out = call.writer();
    if (out.resp3()) {
      out.map(2);
      out.simple("Results");
    } else {
      out.array(2);
    }
    out.raw(result.array(), 0, result.length());
    count(query, elapsed(), shard -> finish(out, shard, Map.of()));
  }

  /** For FT.HYBRID, the profile is one more entry of the reply itself. */
  private void replyToHybrid(Map<String, PreparedQuery> queries, RespWriter result) {
    RespWriter out = call.writer();
    int size = (int) ReplyScan.number(result.array(), 0) + 1;
    if (out.resp3()) {
      out.map(size);
    } else {
      out.array(size);
    }
    int first = ReplyScan.afterLine(result.array(), 0);
    out.raw(result.array(), first, result.length() - first);
    Map<String, Object> elapsed = elapsed();
    count(
        Objects.requireNonNull(queries.get("SEARCH")),
        Map.of(),
        text ->
            count(
                Objects.requireNonNull(queries.get("VSIM")),
                Map.of(),
                vector -> finish(out, pairs("SEARCH", text, "VSIM", vector), elapsed)));
  }

  private void finish(RespWriter out, Map<String, Object> shard, Map<String, Object> coordinator) {
    if (out.resp3()) {
      out.simple("Profile");
    }
    NestedReply.write(pairs("Shards", List.of(shard), "Coordinator", coordinator), out);
    call.reply(out);
  }

  private static Map<String, Object> pairs(String first, Object one, String second, Object other) {
    Map<String, Object> pairs = new LinkedHashMap<>();
    pairs.put(first, one);
    pairs.put(second, other);
    return pairs;
  }
}
