package io.pontoon.router.search;

import io.pontoon.common.command.Glob;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.catalog.SearchCatalog;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** FT.CONFIG, and the same options under the names that CONFIG has for them. */
@NullMarked
public final class ConfigCommand {
  private static final Map<String, String> CONFIG_WORDS =
      Map.of("true", "yes", "false", "no", SearchSetting.UNLIMITED, "2147483648");

  private ConfigCommand() {}

  static void run(SearchCall call) {
    List<String> words = call.words();
    String option = words.get(1).toUpperCase(Locale.ROOT);
    switch (words.get(0).toUpperCase(Locale.ROOT)) {
      case "GET" -> list(call, option, false);
      case "HELP" -> list(call, option, !call.context().repliesAsRedis7());
      case "SET" -> {
        SearchSetting setting = find(each -> each.names().contains(option), "Invalid option");
        if (words.size() != 3) {
          throw new SearchException("ERR FT.CONFIG SET takes one option and one value");
        }
        set(call, Map.of(setting, setting.normalize(words.get(2))));
      }
      default -> throw new SearchException("No such configuration action");
    }
  }

  /** The options that the arguments of CONFIG GET ask for. */
  public static List<SearchSetting> matching(Args args) {
    List<String> patterns = Words.of(args, 1).stream().map(ByteStrings::lowerCase).toList();
    return Stream.of(SearchSetting.values())
        .filter(each -> patterns.stream().anyMatch(glob -> Glob.matches(glob, each.configName())))
        .toList();
  }

  /** The handler that gives these options as CONFIG GET does. */
  public static SearchCommand configGet(List<SearchSetting> settings) {
    return call ->
        call.reply(values(call.context(), settings, call.catalog(), call.caller().resp3()));
  }

  static RespWriter values(
      SearchContext context, List<SearchSetting> settings, SearchCatalog catalog, boolean resp3) {
    RespWriter out = new RespWriter(256).protocol(resp3);
    out.map(settings.size());
    for (SearchSetting setting : settings) {
      String value = context.setting(setting, catalog);
      out.bulk(setting.configName());
      out.bulk(CONFIG_WORDS.getOrDefault(value, value));
    }
    return out;
  }

  /** CONFIG SET with options of search only. */
  public static void configSet(SearchCall call) {
    List<String> words = call.words();
    Map<SearchSetting, String> values = new EnumMap<>(SearchSetting.class);
    for (int i = 1; i + 1 < words.size(); i += 2) {
      String name = SearchException.excerpt(words.get(i));
      String failed = "ERR CONFIG SET failed (possibly related to argument '" + name + "') - ";
      SearchSetting setting =
          find(
              each -> each.configName().equalsIgnoreCase(name),
              ConfigOption.find(name) == null
                  ? "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'"
                  : failed + "set the search- options in a separate CONFIG SET");
      if (setting.isFixed() || values.containsKey(setting)) {
        throw new SearchException(
            failed + (setting.isFixed() ? "can't set immutable config" : "duplicate parameter"));
      }
      try {
        values.put(setting, setting.normalizeForConfig(words.get(i + 1)));
      } catch (SearchException refused) {
        throw new SearchException(failed + refused.reply());
      }
    }
    set(call, values);
  }

  private static SearchSetting find(Predicate<SearchSetting> wanted, String error) {
    return Stream.of(SearchSetting.values())
        .filter(wanted)
        .findFirst()
        .orElseThrow(() -> new SearchException(error));
  }

  private static void list(SearchCall call, String pattern, boolean describes) {
    Map<String, SearchSetting> found = new LinkedHashMap<>();
    for (SearchSetting setting : SearchSetting.values()) {
      setting.names().stream()
          .filter(name -> Glob.matches(pattern, name))
          .forEach(name -> found.put(name, setting));
    }
    RespWriter out = call.writer();
    if (out.resp3()) {
      out.map(found.size());
    } else {
      out.array(found.size());
    }
    found.forEach((name, setting) -> {
      if (!out.resp3()) {
        out.array(describes ? 5 : 2);
      }
      out.simple(name);
      if (describes) {
        if (out.resp3()) {
          out.map(2);
        }
        List.of("Description", setting.description(), "Value").forEach(out::simple);
      }
      out.bulk(call.context().setting(setting, call.catalog()));
    });
    call.reply(out);
  }

  static void set(SearchCall call, Map<SearchSetting, String> values) {
    call.change(before -> {
      SearchCatalog catalog = before;
      for (Map.Entry<SearchSetting, String> each : values.entrySet()) {
        SearchSetting setting = each.getKey();
        if (!call.context().setting(setting, before).equals(each.getValue())) {
          if (setting != SearchSetting.DEFAULT_DIALECT && setting != SearchSetting.TIMEOUT) {
            call.context().requireFeatures(setting.name());
          }
          catalog = catalog.withSetting(setting.name(), each.getValue());
        }
      }
      return catalog;
    });
  }
}
