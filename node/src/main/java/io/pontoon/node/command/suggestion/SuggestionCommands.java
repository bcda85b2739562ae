package io.pontoon.node.command.suggestion;

import io.pontoon.common.rdb.Suggestion;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SUGGESTIONS;
import io.pontoon.common.search.Words;
import io.pontoon.node.command.suggestion.Completions.Completion;

/** FT.SUGADD, FT.SUGGET, FT.SUGDEL and FT.SUGLEN. */
@NullMarked
final class SuggestionCommands {
  /** A payload is one member of a sorted set, which is copied in one piece. */
  static final int PAYLOAD_MAX = 1 << 20;

  static final String PAYLOAD_TOO_LARGE = "Payload too large: the limit is 1 MiB";

  private static final int PREFIX_MAX = 100;
  private static final int DEFAULT_COUNT = 5;

  /** TRIM drops the completions whose score is so many times less than the best. */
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
    binder.bind("ft.sugadd", x -> refusing(x, 6, SuggestionCommands::add));
    binder.bind("ft.sugget", x -> refusing(x, 9, SuggestionCommands::get));
    binder.bind("ft.sugdel", SuggestionCommands::delete);
    binder.bind("ft.suglen", SuggestionCommands::length);
  }

  /** Runs a command that throws a {@link SearchException} before it changes or writes anything. */
  private static void refusing(Execution x, int argumentsMax, Consumer<Execution> command) {
    try {
      if (x.args.count() > argumentsMax) {
        throw new SearchException(
            "ERR wrong number of arguments for '" + x.spec().name() + "' command");
      }
      command.accept(x);
    } catch (SearchException refused) {
      x.reply.error(refused.reply());
    }
  }

  private static void add(Execution x) {
    Words words = new Words(Words.of(x.args, 1));
    String text = Suggestions.normalized(words.next());
    double score = ByteStrings.number(words.next());
    boolean increments = false;
    String payload = "";
    while (words.hasNext()) {
      if (words.accept("INCR")) {
        increments = true;
      } else if (!words.accept("PAYLOAD")) {
        throw new SearchException(
            "Unknown argument `" + SearchException.excerpt(words.next()) + "`");
      } else if (words.hasNext()) {
        payload = words.next();
      } else {
        throw new SearchException("Invalid payload: Expected an argument, but none provided");
      }
    }
    long entry = x.use(0, SUGGESTIONS);
    if (entry == WRONG_TYPE) {
      return;
    }
    if (Double.isNaN(score) || payload.length() > PAYLOAD_MAX) {
      throw new SearchException(Double.isNaN(score) ? "ERR invalid score" : PAYLOAD_TOO_LARGE);
    }
    Suggestions dictionary = new Suggestions(x.keyspace, entry);
    if ((float) score != 0 && Suggestions.isStorable(text)) {
      dictionary.put(x, new Suggestion(text, (float) score, payload), increments);
      x.changes.changed(0);
    }
    x.reply.integer(dictionary.size());
  }

  private static void delete(Execution x) {
    long entry = x.use(0, SUGGESTIONS);
    if (entry == WRONG_TYPE) {
      return;
    }
    String text = Suggestions.normalized(ByteStrings.of(x.args.bytes(1)));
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
    if (x.args.length(1) >= 2 * PREFIX_MAX) {
      throw new SearchException("Invalid query length");
    }
    Words words = new Words(Words.of(x.args, 1));
    String prefix = Suggestions.normalized(words.next());
    Set<Option> options = EnumSet.noneOf(Option.class);
    long most = DEFAULT_COUNT;
    while (words.hasNext()) {
      if (words.accept("MAX")) {
        most = count(words);
      } else {
        options.add(option(words));
      }
    }
    long entry = x.use(0, SUGGESTIONS);
    if (entry == ABSENT) {
      x.reply.array(0);
    } else if (entry != WRONG_TYPE) {
      if (Suggestions.characters(prefix) >= PREFIX_MAX) {
        throw new SearchException("Invalid query");
      }
      Suggestions dictionary = new Suggestions(x.keyspace, entry);
      List<Completion> found =
          new Completions(x, dictionary, prefix, most).find(options.contains(Option.FUZZY));
      if (found != null) {
        reply(x, dictionary, options.contains(Option.TRIM) ? trimmed(found) : found, options);
      }
    }
  }

  private static long count(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("MAX: Expected an argument, but none provided");
    }
    double count = ByteStrings.number(words.next());
    if (!(count >= 1)) {
      throw new SearchException(
          Double.isNaN(count)
              ? "MAX: Could not convert argument to expected type"
              : "MAX: Value is outside acceptable bounds");
    }
    return (long) count;
  }

  private static Option option(Words words) {
    for (Option option : Option.values()) {
      if (words.accept(option.name())) {
        return option;
      }
    }
    throw new SearchException("Unrecognized argument: " + SearchException.excerpt(words.next()));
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
