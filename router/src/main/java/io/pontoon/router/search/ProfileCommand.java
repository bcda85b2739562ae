package io.pontoon.router.search;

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
import org.jspecify.annotations.NullMarked;

/**
 * FT.PROFILE: runs a query, then counts the matches of its clauses. The cluster appears as one
 * shard, so the profile does not depend on the number of groups.
 */
@NullMarked
final class ProfileCommand {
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
    if (!searches && !words.accept("AGGREGATE")) {
      throw new SearchException("No `SEARCH` or `AGGREGATE` provided");
    }
    words.accept("LIMITED"); // The terms of a pattern are always only counted.
    if (!words.accept("QUERY") || !words.hasNext()) {
      throw new SearchException("The QUERY keyword is expected, and a query behind it");
    }
    arguments.addAll(all.subList(words.position(), all.size()));
    ProfileCommand profile = new ProfileCommand(call);
    if (searches) {
      QueryCommands.search(call, arguments, profile::count);
      return;
    }
    AggregateCommand aggregation = new AggregateCommand(call, arguments);
    if (aggregation.hasCursor()) {
      throw new SearchException("FT.PROFILE does not support cursor");
    }
    aggregation.start(result -> profile.count(aggregation.query(), result));
  }

  private void count(PreparedQuery query, RespWriter result) {
    Map<String, Object> shard = new LinkedHashMap<>();
    if (SearchSetting._PRINT_PROFILE_CLOCK.value(call.catalog().settings()).equals("true")) {
      shard.put("Total profile time", (call.now() - began) / 1e6);
    }
    call.timeout(0); // TIMEOUT limits the query, and not the counting behind it.
    query.withStatistics(
        statistics -> {
          List<String> warnings = statistics.warnings(query.query());
          shard.put("Warning", warnings.isEmpty() ? List.of("None") : warnings);
          query.survey(
              Survey.COUNTS,
              statistics,
              answers ->
                  reply(result, shard, new ClauseProfile(query.query(), statistics, answers)));
        });
  }

  private void reply(RespWriter result, Map<String, Object> shard, ClauseProfile clauses) {
    shard.put("Iterators profile", clauses.describe());
    shard.put(
        "Result processors profile",
        List.of(pairs("Type", "Index", "Results processed", clauses.matches())));
    RespWriter out = call.writer();
    if (out.resp3()) {
      out.map(2);
      out.simple("Results");
    } else {
      out.array(2);
    }
    out.raw(result.array(), 0, result.length());
    if (out.resp3()) {
      out.simple("Profile");
    }
    NestedReply.write(pairs("Shards", List.of(shard), "Coordinator", Map.of()), out);
    call.reply(out);
  }

  private static Map<String, Object> pairs(String first, Object one, String second, Object other) {
    Map<String, Object> pairs = new LinkedHashMap<>();
    pairs.put(first, one);
    pairs.put(second, other);
    return pairs;
  }
}
