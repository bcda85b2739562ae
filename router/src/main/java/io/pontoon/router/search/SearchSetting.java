package io.pontoon.router.search;

import io.pontoon.common.command.Glob;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The options of FT.CONFIG, with Redis's names. Those that cannot be set show fixed behaviour. */
@NullMarked
enum SearchSetting {
  DEFAULT_DIALECT("1", 1, 4),
  /** For queries without a TIMEOUT of their own; 0 stands for {@code router.deadline}. */
  TIMEOUT("0", 0, Integer.MAX_VALUE),
  ON_TIMEOUT("fail"),
  MINPREFIX("2"),
  MINSTEMLEN("4"),
  MAXEXPANSIONS("200"),
  MAXPREFIXEXPANSIONS("200"),
  MAXSEARCHRESULTS("1000000"),
  MAXAGGREGATERESULTS("unlimited"),
  CURSOR_MAX_IDLE("300000");

  private final String initial;
  private final long min;
  private final long max;

  SearchSetting(String fixed) {
    this(fixed, 0, -1);
  }

  SearchSetting(String initial, long min, long max) {
    this.initial = initial;
    this.min = min;
    this.max = max;
  }

  String value(SearchCatalog catalog) {
    return catalog.settings().getOrDefault(name(), initial);
  }

  long number(SearchCatalog catalog) {
    return Long.parseLong(value(catalog));
  }

  /** FT.CONFIG. */
  static void run(SearchCall call) {
    List<String> words = call.words();
    String action = words.get(0).toUpperCase(Locale.ROOT);
    String option = words.get(1).toUpperCase(Locale.ROOT);
    switch (action) {
      case "GET", "HELP" -> list(call, option);
      case "SET" -> set(call, option, words.subList(2, words.size()));
      default -> throw new SearchException("No such configuration action");
    }
  }

  private static void list(SearchCall call, String pattern) {
    List<SearchSetting> found =
        Stream.of(values()).filter(each -> Glob.matches(pattern, each.name())).toList();
    RespWriter out = call.writer();
    if (out.resp3()) {
      out.map(found.size());
    } else {
      out.array(found.size());
    }
    for (SearchSetting setting : found) {
      if (!out.resp3()) {
        out.array(2);
      }
      out.simple(setting.name());
      out.bulk(setting.value(call.catalog()));
    }
    call.reply(out);
  }

  private static void set(SearchCall call, String option, List<String> values) {
    SearchSetting setting =
        Stream.of(values())
            .filter(each -> each.name().equals(option))
            .findFirst()
            .orElseThrow(() -> new SearchException("Invalid option"));
    if (values.size() != 1) {
      throw new SearchException("ERR FT.CONFIG SET takes one option and one value");
    }
    String value = values.getFirst();
    if (setting.max < setting.min) {
      if (!value.equalsIgnoreCase(setting.initial)) {
        throw new SearchException(
            "Not modifiable at runtime: " + option + " is always " + setting.initial);
      }
      call.replyOk();
      return;
    }
    long number = value.matches("[0-9]{1,10}") ? Long.parseLong(value) : -1;
    if (number < setting.min || number > setting.max) {
      throw new SearchException(
          "Value is outside acceptable bounds: "
              + option
              + " takes "
              + setting.min
              + " to "
              + setting.max);
    }
    call.change(catalog -> catalog.withSetting(option, Long.toString(number)));
  }
}
