package io.pontoon.node.command.suggestion;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SUGGESTIONS;

import io.pontoon.common.rdb.Suggestion;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.suggestion.Completions.Completion;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** FT.SUGADD, FT.SUGGET, FT.SUGDEL and FT.SUGLEN. */
@NullMarked
final class SuggestionCommands {
  /**
   * The maximum payload size. A payload is one member of a sorted set, and is copied in one piece.
   */
  static final int PAYLOAD_MAX = 1 << 20;

  static final String PAYLOAD_TOO_LARGE = "Payload too large: the limit is 1 MiB";

  private static final String MISSING = "Expected an argument, but none provided";
  private static final int EXCERPT_MAX = 128;
  private static final int PREFIX_MAX = 100;
  private static final int DEFAULT_COUNT = 5;

  /** TRIM drops the completions whose score is lower than the best by this factor. */
  private static final int TRIM_FACTOR = 10;

  private enum Option {
    FUZZY,
    WITHSCORES,
    WITHPAYLOADS,
    TRIM,
    /** Accepted without effect, as in Redis. */
    OPTIMIZE
  }

  private SuggestionCommands() {}

  static void bind(Binder binder) {
    binder.bind("ft.sugadd", SuggestionCommands::add);
    binder.bind("ft.sugget", SuggestionCommands::get);
    binder.bind("ft.sugdel", SuggestionCommands::delete);
    binder.bind("ft.suglen", SuggestionCommands::length);
  }

  private static boolean hasAtMost(Execution x, int arguments) {
    if (x.args.count() > arguments) {
      x.reply.error("ERR wrong number of arguments for " + x.spec().quoted() + " command");
    }
    return x.args.count() <= arguments;
  }

  private static String excerpt(Execution x, int i) {
    return new String(
        x.args.array(),
        x.args.offset(i),
        Math.min(x.args.length(i), EXCERPT_MAX),
        StandardCharsets.ISO_8859_1);
  }

  private static double number(Execution x, int i) {
    return Doubles.parse(x.args.array(), x.args.offset(i), x.args.length(i));
  }

  private static void add(Execution x) {
    if (!hasAtMost(x, 6)) {
      return;
    }
    boolean increments = false;
    String payload = "";
    for (int i = 3; i < x.args.count(); i++) {
      if (x.args.is(i, "INCR")) {
        increments = true;
      } else if (!x.args.is(i, "PAYLOAD")) {
        x.reply.error("Unknown argument `" + excerpt(x, i) + "`");
        return;
      } else if (++i == x.args.count()) {
        x.reply.error("Invalid payload: " + MISSING);
        return;
      } else if (x.args.length(i) > PAYLOAD_MAX) {
        x.reply.error(PAYLOAD_TOO_LARGE);
        return;
      } else {
        payload = Texts.of(x.args.bytes(i));
      }
    }
    long entry = x.use(0, SUGGESTIONS);
    if (entry == WRONG_TYPE) {
      return;
    }
    float score = (float) number(x, 2);
    if (Float.isNaN(score)) {
      x.reply.error("ERR invalid score");
      return;
    }
    String text = Suggestions.normalized(Texts.of(x.args.bytes(1)));
    Suggestions dictionary = new Suggestions(x.keyspace, entry);
    if (score != 0 && Suggestions.isStorable(text)) {
      dictionary.put(x, new Suggestion(text, score, payload), increments);
      x.changes.changed(0);
    }
    x.reply.integer(dictionary.size());
  }

  private static void delete(Execution x) {
    long entry = x.use(0, SUGGESTIONS);
    if (entry == WRONG_TYPE) {
      return;
    }
    String text = Suggestions.normalized(Texts.of(x.args.bytes(1)));
    boolean removed =
        Suggestions.isStorable(text) && new Suggestions(x.keyspace, entry).remove(text);
    if (removed) {
      x.changes.changed(0);
    }
    x.reply.integer(removed ? 1 : 0);
  }

  private static void length(Execution x) {
    long entry = x.use(0, SUGGESTIONS);
    if (entry != WRONG_TYPE) {
      x.reply.integer(new Suggestions(x.keyspace, entry).size());
    }
  }

  private static void get(Execution x) {
    if (!hasAtMost(x, 9)) {
      return;
    }
    if (x.args.length(1) >= 2 * PREFIX_MAX) {
      x.reply.error("Invalid query length");
      return;
    }
    Set<Option> options = EnumSet.noneOf(Option.class);
    long most = readOptions(x, options);
    long entry = most == 0 ? WRONG_TYPE : x.use(0, SUGGESTIONS);
    if (entry == WRONG_TYPE) {
      return;
    }
    String prefix = Suggestions.normalized(Texts.of(x.args.bytes(1)));
    if (entry == ABSENT) {
      x.reply.array(0);
    } else if (Suggestions.characters(prefix) >= PREFIX_MAX) {
      x.reply.error("Invalid query");
    } else {
      Suggestions dictionary = new Suggestions(x.keyspace, entry);
      List<Completion> found =
          new Completions(x, dictionary, prefix, most).find(options.contains(Option.FUZZY));
      if (found != null) {
        reply(x, dictionary, options.contains(Option.TRIM) ? trimmed(found) : found, options);
      }
    }
  }

  /** Returns the value of MAX, or 0 after writing an error reply. */
  private static long readOptions(Execution x, Set<Option> options) {
    double most = DEFAULT_COUNT;
    for (int i = 2; i < x.args.count(); i++) {
      Option option = option(x, i);
      if (option != null) {
        options.add(option);
      } else if (!x.args.is(i, "MAX")) {
        x.reply.error("Unrecognized argument: " + excerpt(x, i));
        return 0;
      } else if (++i == x.args.count()) {
        x.reply.error("MAX: " + MISSING);
        return 0;
      } else {
        most = number(x, i);
        if (!(most >= 1)) {
          x.reply.error(
              Double.isNaN(most)
                  ? "MAX: Could not convert argument to expected type"
                  : "MAX: Value is outside acceptable bounds");
          return 0;
        }
      }
    }
    return (long) most;
  }

  private static @Nullable Option option(Execution x, int i) {
    return Stream.of(Option.values())
        .filter(each -> x.args.is(i, each.name()))
        .findFirst()
        .orElse(null);
  }

  private static List<Completion> trimmed(List<Completion> found) {
    float top = found.isEmpty() ? 0 : found.getFirst().score();
    return found.stream().filter(each -> top <= 0 || each.score() >= top / TRIM_FACTOR).toList();
  }

  private static void reply(
      Execution x, Suggestions dictionary, List<Completion> found, Set<Option> options) {
    boolean withScores = options.contains(Option.WITHSCORES);
    boolean withPayloads = options.contains(Option.WITHPAYLOADS);
    x.reply.array(found.size() * (1 + (withScores ? 1 : 0) + (withPayloads ? 1 : 0)));
    for (Completion each : found) {
      String payload = withPayloads ? dictionary.payload(each.text()) : "";
      if (!x.result.fits(each.text().length() + payload.length() + 64L)) {
        return;
      }
      x.reply.bulk(each.text());
      if (withScores) {
        x.reply.number(Float.isNaN(each.score()) ? "nan" : DoubleText.of(each.score()));
      }
      if (!payload.isEmpty()) {
        x.reply.bulk(payload);
      } else if (withPayloads) {
        x.reply.nil();
      }
    }
  }
}
