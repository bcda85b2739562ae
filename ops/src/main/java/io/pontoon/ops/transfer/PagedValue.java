package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.ValueSummary;
import io.pontoon.ops.transfer.key.Words;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Reads a value that is too large for DUMP or for the heap, page by page. */
@NullMarked
final class PagedValue {
  private static final int PAGE = 500;
  private static final int STRING_PAGE = 4 << 20;

  /** The index after the highest valid index of an array, as an unsigned number. */
  private static final long NO_INDEX = -1;

  private final KeyReader reader;
  private final Key key;
  private boolean hasFieldExpiry = true;

  PagedValue(KeyReader reader, Key key) {
    this.reader = reader;
    this.key = key;
  }

  void read(ValueSummary to) {
    String type = ask("TYPE").utf8();
    switch (type) {
      case "string" -> to.string(string());
      case "array" -> array(to);
      case "list" -> ranges(List.of(), "LRANGE", 1, part -> to.element(part.getFirst().bytes()));
      case "zset" ->
          ranges(
              List.of("WITHSCORES"),
              "ZRANGE",
              2,
              part -> to.scored(part.getFirst().bytes(), score(part.getLast())));
      case "set" ->
          scan("SSCAN", 1, page -> page.forEach(member -> to.member(member.getFirst().bytes())));
      case "hash" -> scan("HSCAN", 2, page -> fields(page, to));
      case "stream" -> stream(to.stream());
      default -> ModuleType.named(type).ifPresent(module -> to.largeModule(module, this::ask));
    }
  }

  private byte[] string() {
    byte[] all = new byte[(int) ask("STRLEN").number()];
    for (int at = 0; at < all.length; at += STRING_PAGE) {
      byte[] page = ask("GETRANGE", at, Math.min(all.length, at + STRING_PAGE) - 1).bytes();
      System.arraycopy(page, 0, all, at, page.length);
    }
    return all;
  }

  private void array(ValueVisitor to) {
    Reply cursor = ask("ARNEXT");
    to.array(cursor.isNil() ? NO_INDEX : Long.parseUnsignedLong(cursor.utf8()));
    for (long next = 0, count = PAGE; count == PAGE && next != NO_INDEX; next++) {
      List<Reply> page =
          ask(
                  "ARSCAN",
                  Long.toUnsignedString(next),
                  Long.toUnsignedString(NO_INDEX - 1),
                  "LIMIT",
                  PAGE)
              .parts();
      for (Reply pair : page) {
        next = Long.parseUnsignedLong(pair.parts().getFirst().utf8());
        to.indexed(next, pair.parts().getLast().bytes());
      }
      count = page.size();
    }
  }

  private static double score(Reply text) {
    return Double.parseDouble(text.utf8().replace("inf", "Infinity"));
  }

  private void ranges(List<String> options, String command, int width, Consumer<List<Reply>> to) {
    for (long at = 0, count = PAGE; count == PAGE; at += PAGE) {
      List<Object> words = new ArrayList<>(List.of(at, at + PAGE - 1));
      words.addAll(options);
      List<List<Reply>> page = split(ask(command, words.toArray()), width);
      page.forEach(to);
      count = page.size();
    }
  }

  private static List<List<Reply>> split(Reply array, int width) {
    return IntStream.range(0, array.parts().size() / width)
        .mapToObj(i -> array.parts().subList(i * width, (i + 1) * width))
        .toList();
  }

  private void scan(String command, int width, Consumer<List<List<Reply>>> to) {
    KeySet seen = new KeySet();
    String cursor = "0";
    do {
      Reply page = ask(command, cursor, "COUNT", PAGE);
      cursor = page.parts().getFirst().utf8();
      to.accept(
          split(page.parts().getLast(), width).stream()
              .filter(element -> seen.add(0, element.getFirst().bytes()))
              .toList());
    } while (!cursor.equals("0"));
  }

  private void fields(List<List<Reply>> page, ValueVisitor to) {
    if (page.isEmpty()) {
      return;
    }
    List<Reply> deadlines = deadlines(page);
    for (int i = 0; i < page.size(); i++) {
      long deadline = deadlines.isEmpty() ? -1 : deadlines.get(i).number();
      if (deadline < 0) {
        to.field(page.get(i).getFirst().bytes(), page.get(i).getLast().bytes());
      } else {
        to.field(page.get(i).getFirst().bytes(), page.get(i).getLast().bytes(), deadline);
      }
    }
  }

  /** Empty if the server has no expiry of fields, as before Redis 7.4 and Valkey 9. */
  private List<Reply> deadlines(List<List<Reply>> fields) {
    if (hasFieldExpiry) {
      List<byte[]> words = Words.of("HPEXPIRETIME", key.name(), "FIELDS", fields.size());
      fields.forEach(field -> words.add(field.getFirst().bytes()));
      Reply reply = send(words);
      hasFieldExpiry = !reply.isError() || !reply.utf8().startsWith("ERR unknown command");
      if (hasFieldExpiry) {
        return checked(reply).parts();
      }
    }
    return List.of();
  }

  private void stream(StreamVisitor to) {
    pages(
        from -> ask("XRANGE", from, "+", "COUNT", PAGE),
        (id, entry) ->
            to.entry(id[0], id[1], entry.getLast().parts().stream().map(Reply::bytes).toList()));
    Reply head = info("STREAM");
    long[] last = id(field(head, "last-generated-id"));
    // Before Redis 7.0 a stream lacks these counters, and its dump is read with the same defaults.
    long[] deleted = optional(head, "max-deleted-entry-id").map(PagedValue::id).orElse(new long[2]);
    Reply added = optional(head, "entries-added").orElseGet(() -> field(head, "length"));
    to.head(last[0], last[1], deleted[0], deleted[1], added.number());
    for (Reply group : info("GROUPS").parts()) {
      byte[] name = field(group, "name").bytes();
      long[] delivered = id(field(group, "last-delivered-id"));
      long read = optional(group, "entries-read").map(Reply::number).orElse(-1L);
      to.group(name, delivered[0], delivered[1], read);
      for (Reply each : info("CONSUMERS", name).parts()) {
        byte[] consumer = field(each, "name").bytes();
        to.consumer(consumer, 0, 0);
        pages(
            from -> ask("XPENDING", name, from, "+", PAGE, consumer),
            (id, entry) -> to.owned(id[0], id[1]));
      }
      pages(
          from -> ask("XPENDING", name, from, "+", PAGE),
          (id, entry) -> {
            to.pending(id[0], id[1], 0, entry.get(3).number());
            if (entry.get(2).number() < 0) { // a negative idle time: released
              to.released(id[0], id[1]);
            }
          });
    }
  }

  /** Reads a range page by page. Each element must begin with its stream ID. */
  private static void pages(Function<String, Reply> range, BiConsumer<long[], List<Reply>> to) {
    for (String from = "-"; ; ) {
      List<Reply> page = range.apply(from).parts();
      page.forEach(entry -> to.accept(id(entry.parts().getFirst()), entry.parts()));
      if (page.size() < PAGE) {
        return;
      }
      // Redis 5 has no exclusive ranges.
      long[] next = id(page.getLast().parts().getFirst());
      if (++next[1] == 0 && ++next[0] == 0) {
        return;
      }
      from = Long.toUnsignedString(next[0]) + "-" + Long.toUnsignedString(next[1]);
    }
  }

  private static long[] id(Reply text) {
    return Arrays.stream(text.utf8().split("-", 2)).mapToLong(Long::parseUnsignedLong).toArray();
  }

  private static Reply field(Reply pairs, String name) {
    return optional(pairs, name).orElseThrow();
  }

  /** Empty if the field is missing or nil. */
  private static Optional<Reply> optional(Reply pairs, String name) {
    return split(pairs, 2).stream()
        .filter(pair -> pair.getFirst().utf8().equals(name) && !pair.getLast().isNil())
        .map(List::getLast)
        .findFirst();
  }

  private Reply info(String what, Object... rest) {
    return call(Words.of("XINFO", what, key.name()), rest);
  }

  private Reply ask(String command, Object... rest) {
    return call(Words.of(command, key.name()), rest);
  }

  private Reply call(List<byte[]> words, Object... rest) {
    words.addAll(Words.of(rest));
    return checked(send(words));
  }

  private Reply send(List<byte[]> words) {
    String[] command =
        words.stream()
            .map(word -> new String(word, StandardCharsets.ISO_8859_1))
            .toArray(String[]::new);
    return reader.call(key.database(), command);
  }

  private Reply checked(Reply reply) {
    if (reply.isError()) {
      throw new TransferException("cannot compare " + key + ": " + reply.utf8());
    }
    return reply;
  }
}
