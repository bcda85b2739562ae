package io.pontoon.router.http;

import static io.pontoon.router.http.GateClient.words;

import com.google.gson.JsonObject;
import io.netty.handler.codec.http.FullHttpResponse;
import io.pontoon.common.acl.PasswordHash;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * One page of a prefix scan. A {@code SCAN} call may return more keys than the page has room for;
 * the cursor then names that call and the last key returned, and the next page repeats the call. If
 * the call now ends elsewhere, the keyspace has changed and skipping could lose keys, so its range
 * is scanned again in smaller steps. As with {@code SCAN}, keys may then be returned twice.
 */
@NullMarked
final class KeyScan {
  private static final int LIMIT_DEFAULT = 100;
  private static final int COUNT = 1000;

  /** The most SCAN calls in one request. This bounds the work for a rare prefix. */
  private static final int CALLS_MAX = 1000;

  /** A longer last key is replaced by its digest, so that the cursor fits into a URL. */
  private static final int CURSOR_KEY_BYTES_MAX = 256;

  /**
   * The format of a page cursor. It begins with the SCAN cursor for the next SCAN call. If the page
   * ended in the middle of a call's results, three fields follow: the call's COUNT, the cursor that
   * the call returned, and either the last key of the page or a tilde and that key's digest.
   */
  private static final Pattern CURSOR =
      Pattern.compile("([0-9]{1,20})(?:\\.([1-9][0-9]{0,3})\\.([0-9]{1,20})\\.(~?)([\\w-]*))?");

  private final ApiRequest request;
  private final GateClient client;
  private final int limit;
  private final byte[] pattern;
  private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
  private String start = "0";
  private int count = COUNT;
  private int calls;

  /**
   * The cursor that the previous page's last SCAN call returned; empty unless that call must be
   * repeated.
   */
  private String end = "";

  private byte[] lastKey = {};
  private boolean isDigest;

  private KeyScan(ApiRequest request, GateClient client) {
    this.request = request;
    this.client = client;
    this.limit = (int) request.number("limit", 1, KeyApi.KEYS_MAX, LIMIT_DEFAULT);
    this.pattern = pattern(request.bytes("prefix"));
  }

  static CompletableFuture<FullHttpResponse> run(ApiRequest request, GateClient client) {
    KeyScan scan = new KeyScan(request, client);
    if (!request.text("cursor").isEmpty()) {
      scan.resumeAt(request.text("cursor"));
    }
    return scan.collect().thenCompose(scan::page);
  }

  private static byte[] pattern(byte[] prefix) {
    ByteArrayOutputStream glob = new ByteArrayOutputStream();
    for (byte each : prefix) {
      if ("*?[]\\".indexOf(each) >= 0) {
        glob.write('\\');
      }
      glob.write(each);
    }
    glob.write('*');
    return glob.toByteArray();
  }

  private void resumeAt(String cursor) {
    Matcher parts = CURSOR.matcher(cursor);
    if (!parts.matches() || (parts.group(5) != null && parts.group(5).length() % 4 == 1)) {
      throw new ApiException(400, "invalid cursor; pass the cursor of the previous page unchanged");
    }
    start = parts.group(1);
    if (parts.group(2) != null) {
      count = Integer.parseInt(parts.group(2));
      end = parts.group(3);
      isDigest = !parts.group(4).isEmpty();
      lastKey = Base64.getUrlDecoder().decode(parts.group(5));
    }
  }

  /** Completes with the cursor of the next page; empty after the last. */
  private CompletableFuture<String> collect() {
    List<byte[]> scan = words("SCAN", start, "MATCH", pattern, "COUNT", count, "TYPE", "string");
    return client.call(KeyApi.atLevel(request, scan)).thenCompose(this::take);
  }

  private CompletableFuture<String> take(CommandReply reply) {
    String next = reply.elements().getFirst().text();
    boolean repeats = !end.isEmpty();
    boolean moved = repeats && !end.equals(next);
    end = "";
    if (moved) {
      count = Math.max(1, count / 4);
      return collect();
    }
    NavigableSet<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
    reply.elements().getLast().elements().forEach(key -> found.add(key.bytes()));
    for (byte[] key : repeats ? afterLastKey(found) : found) {
      if (keys.size() == limit) {
        boolean isLong = lastKey.length > CURSOR_KEY_BYTES_MAX;
        String last =
            (isLong ? "~" : "")
                + Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(isLong ? PasswordHash.digest(lastKey) : lastKey);
        return CompletableFuture.completedFuture(start + "." + count + "." + next + "." + last);
      }
      keys.add(key);
      lastKey = key;
    }
    if (next.equals("0") || keys.size() == limit || ++calls == CALLS_MAX) {
      return CompletableFuture.completedFuture(next.equals("0") ? "" : next);
    }
    start = next;
    return collect();
  }

  /**
   * Returns the found keys that sort after the last key of the previous page. The cursor may hold
   * only a digest of that key. If no found key has that digest, the key was deleted, and all found
   * keys are returned.
   */
  private NavigableSet<byte[]> afterLastKey(NavigableSet<byte[]> found) {
    if (!isDigest) {
      return found.tailSet(lastKey, false);
    }
    return found.stream()
        .filter(key -> Arrays.equals(PasswordHash.digest(key), lastKey))
        .findFirst()
        .map(key -> found.tailSet(key, false))
        .orElse(found);
  }

  private CompletableFuture<FullHttpResponse> page(String cursor) {
    List<byte[]> sorted = List.copyOf(keys);
    return sorted.isEmpty()
        ? CompletableFuture.completedFuture(response(sorted, List.of(), cursor))
        : client
            .call(KeyApi.atLevel(request, KeyApi.command("MGET", sorted)))
            .thenApply(values -> response(sorted, values.elements(), cursor));
  }

  private FullHttpResponse response(List<byte[]> sorted, List<CommandReply> values, String cursor) {
    Encoding ofKeys = Encoding.ofKeys(request);
    Encoding ofValues = Encoding.ofValues(request);
    JsonObject items = new JsonObject();
    for (int i = 0; i < sorted.size(); i++) {
      if (!values.get(i).isNil()) { // nil if deleted meanwhile
        items.addProperty(ofKeys.encode(sorted.get(i)), ofValues.encode(values.get(i).bytes()));
      }
    }
    JsonObject data = new JsonObject();
    data.addProperty("prefix", request.text("prefix"));
    data.addProperty("limit", limit);
    data.addProperty("count", items.size());
    data.add("items", items);
    if (!cursor.isEmpty()) {
      data.addProperty("cursor", cursor);
    }
    return Responses.success(data);
  }
}
