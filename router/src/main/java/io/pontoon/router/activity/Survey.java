package io.pontoon.router.activity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.ring.Database;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.status.KeyRates;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.SlowLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The merged reports of all processes for one view. Immutable. */
@NullMarked
public final class Survey {
  /** One process's answer. If {@code report} is null, {@code reason} says why. */
  record Part(Source source, @Nullable Report report, String reason) {
    static Part silent(Source source) {
      return new Part(source, null, "no answer in time");
    }
  }

  private record From<T>(Source source, T entry) {}

  private final View view;
  private final int count;
  private final SlowOrder slowOrder;
  private final @Nullable RouteTable routes;
  private final List<Part> parts;

  Survey(View view, int count, SlowOrder slowOrder, @Nullable RouteTable routes, List<Part> parts) {
    this.view = view;
    this.count = count;
    this.slowOrder = slowOrder;
    this.routes = routes;
    this.parts = parts;
  }

  /**
   * Returns the part of the view that this user may see, as values for {@link ReplyValue}. Text
   * that clients have chosen is in byte arrays.
   */
  public Map<String, Object> shownTo(Permissions user) {
    List<Object> missing = new ArrayList<>();
    List<Object> answered = new ArrayList<>();
    for (Part part : parts) {
      Map<String, Object> fields = ReplyValue.map();
      fields.put("router", part.source.name());
      fields.put("address", part.source.address());
      if (part.report == null) {
        fields.put("reason", part.reason);
        missing.add(fields);
      } else {
        fields.put("total", part.report.total());
        answered.add(fields);
      }
    }
    Stream<Map<String, Object>> entries =
        switch (view) {
          case SLOWLOG, SLOWREPLIES -> slow(user);
          case HOTKEYS -> keys(user);
          case CLIENTS -> clients();
        };
    Map<String, Object> shown = ReplyValue.map();
    shown.put("missing", missing);
    shown.put("answered", answered);
    shown.put("entries", entries.limit(count).toList());
    return shown;
  }

  private <T> Stream<From<T>> all(Function<Report, List<T>> entries) {
    return parts.stream()
        .flatMap(part ->
            part.report == null
                ? Stream.empty()
                : entries.apply(part.report).stream().map(entry -> new From<>(part.source, entry)));
  }

  private Stream<Map<String, Object>> slow(Permissions user) {
    return all(Report::slow)
        .sorted(Comparator.comparing(From::entry, slowOrder))
        .map(each -> slow(each.source, each.entry, user.readsAllKeys()));
  }

  /**
   * Formats a slow log entry, with either all of its arguments or none. The slow log abbreviates
   * arguments, so the router cannot check reliably which of them the user may see.
   */
  private static Map<String, Object> slow(
      Source source, SlowLog.Numbered numbered, boolean withArguments) {
    SlowLog.Entry entry = numbered.entry();
    List<String> words = entry.words();
    if (!withArguments && words.size() > 1) {
      words = List.of(words.getFirst(), "(redacted)");
    }
    Map<String, Object> fields = ReplyValue.map();
    fields.put("router", source.name());
    fields.put("id", numbered.id());
    fields.put("time", entry.second());
    fields.put("command", words.stream().map(word -> word.getBytes(ISO_8859_1)).toList());
    fields.put("client-address", entry.address());
    fields.put("client-name", entry.name().getBytes(ISO_8859_1));
    fields.putAll(entry.spent().fields());
    return fields;
  }

  private Stream<Map<String, Object>> keys(Permissions user) {
    Map<byte[], KeyRates.Rate> sums = new TreeMap<>(Arrays::compareUnsigned);
    all(Report::keys).forEach(each -> sums.merge(each.entry.name(), each.entry, Survey::sum));
    return sums.values().stream()
        .filter(rate -> mayRead(user, keyOf(rate)))
        .sorted(Comparator.comparingLong(KeyRates.Rate::commands).reversed())
        .map(this::key);
  }

  private static KeyRates.Rate sum(KeyRates.Rate one, KeyRates.Rate other) {
    return new KeyRates.Rate(
        one.name(), one.commands() + other.commands(), one.writes() + other.writes());
  }

  private static byte[] keyOf(KeyRates.Rate rate) {
    byte[] name = rate.name();
    return Arrays.copyOfRange(name, Database.prefixLength(name, 0, name.length), name.length);
  }

  private static boolean mayBeCut(byte[] key) {
    return key.length >= KeyRates.KEY_BYTES_MAX;
  }

  private static boolean mayRead(Permissions user, byte[] key) {
    return mayBeCut(key) ? user.readsAllKeys() : user.readsKey(new String(key, ISO_8859_1));
  }

  private Map<String, Object> key(KeyRates.Rate rate) {
    byte[] key = keyOf(rate);
    Map<String, Object> fields = ReplyValue.map();
    fields.put("key", key);
    fields.put("db", Database.of(rate.name(), 0, rate.name().length));
    fields.put("commands-per-second", rate.commands());
    fields.put("writes-per-second", rate.writes());
    if (routes != null && !mayBeCut(key)) {
      fields.put("group", routes.groupOf(rate.name()));
    }
    return fields;
  }

  private Stream<Map<String, Object>> clients() {
    return all(Report::clients)
        .sorted(Comparator.comparing(each -> each.entry.rank(), ClientRank.FIRST_TO_LAST))
        .map(each -> {
          Map<String, Object> fields = ReplyValue.map();
          fields.put("router", each.source.name());
          fields.put("client-info", each.entry.line().getBytes(ISO_8859_1));
          return fields;
        });
  }
}
