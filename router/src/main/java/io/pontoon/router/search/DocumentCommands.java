package io.pontoon.router.search;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.QuerySettings;
import io.pontoon.common.search.query.SearchRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** FT.GET, FT.MGET and FT.DEL, which name the documents of an index by their keys. */
@NullMarked
final class DocumentCommands {
  private static final int KEYS_MAX = 10_000;

  private DocumentCommands() {}

  static void get(SearchCall call) {
    read(call, call.writer());
  }

  static void getMany(SearchCall call) {
    RespWriter out = call.writer();
    out.array(call.words().size() - 1);
    read(call, out);
  }

  /** Redis ignores the option DD, because it always deletes the key. */
  static void delete(SearchCall call) {
    List<String> words = call.words();
    SearchException.refuse(
        words.size() > 3, "ERR wrong number of arguments: the only option is DD");
    KnownIndex index = call.index(words.getFirst());
    call.checkAccess(index.definition(), true);
    byte[] key = Database.named(0, SearchCall.bytes(index.entry().keyPrefix() + words.get(1)));
    find(
        call,
        index,
        words.subList(1, 2),
        false,
        found -> {
          if (found.isEmpty()) {
            replyCount(call, 0);
          } else {
            call.execute(
                "del",
                Args.of(List.of(key)),
                reply -> replyCount(call, ReplyScan.number(reply, 0)));
          }
        });
  }

  private static void replyCount(SearchCall call, long count) {
    RespWriter out = call.writer();
    out.integer(count);
    call.reply(out);
  }

  /** As in Redis, a JSON document has no fields here. */
  private static void read(SearchCall call, RespWriter out) {
    List<String> words = call.words();
    List<String> keys = words.subList(1, words.size());
    SearchException.refuse(
        keys.size() > KEYS_MAX,
        "FT.MGET is limited to " + KEYS_MAX + " keys; send several commands");
    KnownIndex index = call.index(words.getFirst());
    find(
        call,
        index,
        keys,
        !index.definition().json(),
        found -> {
          for (String key : keys) {
            write(found.get(ByteBuffer.wrap(SearchCall.bytes(key))), out);
            if (out.length() > call.bytesMax()) {
              throw SearchException.tooLarge(call.bytesMax());
            }
          }
          call.reply(out);
        });
  }

  private static void write(@Nullable List<ByteBuffer> namesAndValues, RespWriter out) {
    if (namesAndValues == null) {
      out.nil();
      return;
    }
    out.array(namesAndValues.size());
    for (ByteBuffer text : namesAndValues) {
      if (text.hasRemaining()) {
        out.bulk(text.array(), text.arrayOffset() + text.position(), text.remaining());
      } else {
        out.nil();
      }
    }
  }

  /** Passes on those keys that are in the index, each with its fields if they were loaded. */
  private static void find(
      SearchCall call,
      KnownIndex index,
      List<String> keys,
      boolean loads,
      Consumer<Map<ByteBuffer, List<ByteBuffer>>> then) {
    String count = Integer.toString(keys.size());
    List<String> query = new ArrayList<>(List.of("*", "LIMIT", "0", count, "INKEYS", count));
    query.addAll(keys);
    if (!loads) {
      query.add("NOCONTENT");
    }
    QueryCommands.run(
        call,
        new KnownIndex(index.entry().backfilled(), index.definition()),
        SearchRequest.parse(QuerySettings.addTo(query, Map.of(), false), index.definition(), 1),
        new RespWriter(256),
        rows -> then.accept(byKey(rows.toBytes(), loads)));
  }

  /** Reads a reply of FT.SEARCH in RESP2. */
  private static Map<ByteBuffer, List<ByteBuffer>> byKey(byte[] rows, boolean hasFields) {
    Map<ByteBuffer, List<ByteBuffer>> found = new TreeMap<>();
    int at = ReplyScan.after(rows, ReplyScan.afterLine(rows, 0));
    while (at < rows.length) {
      ByteBuffer key =
          ByteBuffer.wrap(rows, ReplyScan.afterLine(rows, at), (int) ReplyScan.number(rows, at));
      at = ReplyScan.after(rows, at);
      found.put(key, hasFields ? ReplyScan.strings(rows, at) : List.of());
      at = hasFields ? ReplyScan.after(rows, at) : at;
    }
    return found;
  }
}
