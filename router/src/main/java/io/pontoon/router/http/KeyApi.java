package io.pontoon.router.http;

import static io.pontoon.router.http.GateClient.words;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads, writes and deletes string keys, one at a time or in atomic batches. */
@NullMarked
final class KeyApi {
  static final int KEYS_MAX = 10_000;

  /** The longest TTL, a hundred years. */
  private static final long TTL_SECONDS_MAX = 3_153_600_000L;

  private KeyApi() {}

  static CompletableFuture<FullHttpResponse> get(ApiRequest request, GateClient client) {
    byte[] key = request.key();
    return client
        .call(atLevel(request, words("GET", key)))
        .thenApply(value -> Responses.success(pair(request, key, found(value))));
  }

  static CompletableFuture<FullHttpResponse> getCounted(ApiRequest request, GateClient client) {
    byte[] key = request.key();
    return client
        .call(atLevel(request, words("GET", key)))
        .thenApply(value -> {
          byte[] bytes = found(value);
          return request.prefers(ApiRequest.BINARY)
              ? Responses.of(HttpResponseStatus.OK, ApiRequest.BINARY, bytes)
              : values(request, client, List.of(key), List.of(value));
        });
  }

  static CompletableFuture<FullHttpResponse> getBatch(ApiRequest request, GateClient client) {
    List<byte[]> keys = keys(request);
    return client
        .call(atLevel(request, command("MGET", keys)))
        .thenApply(values -> values(request, client, keys, values.elements()));
  }

  private static FullHttpResponse values(
      ApiRequest request, GateClient client, List<byte[]> keys, List<CommandReply> values) {
    JsonArray pairs = new JsonArray();
    List<String> errors = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (values.get(i).isNil()) {
        errors.add(notFound(request, keys.get(i)));
      } else {
        JsonObject pair = pair(request, keys.get(i), values.get(i).bytes());
        // Clients of this response format expect these fields, although Pontoon's keys have no
        // revisions.
        pair.addProperty("create_revision", 0);
        pair.addProperty("mod_revision", 0);
        pair.addProperty("version", 0);
        pairs.add(pair);
      }
    }
    JsonObject body = new JsonObject();
    body.add("kvs", pairs);
    return Responses.counted(client.map(), body, pairs.size(), errors);
  }

  static CompletableFuture<FullHttpResponse> set(ApiRequest request, GateClient client) {
    JsonObject body = request.json("key", "value");
    List<byte[]> command = setCommand(request, key(request, body.get("key")), value(request, body));
    return setOne(request, client, command).thenApply(_ -> Responses.success("OK"));
  }

  static CompletableFuture<FullHttpResponse> put(ApiRequest request, GateClient client) {
    byte[] value =
        request.hasType(ApiRequest.BINARY) ? request.body() : value(request, request.json("value"));
    return setOne(request, client, setCommand(request, request.key(), value))
        .thenApply(_ -> done(client, 1, List.of()));
  }

  private static CompletableFuture<?> setOne(
      ApiRequest request, GateClient client, List<byte[]> set) {
    Precondition condition = request.precondition();
    set.addAll(
        switch (condition) {
          case NONE -> words();
          case EXISTS -> words("XX");
          case ABSENT -> words("NX");
          case IMPOSSIBLE -> throw condition.failed();
        });
    return client
        .call(write(request, set))
        .thenAccept(reply -> {
          if (reply.isNil()) {
            throw condition.failed();
          }
        });
  }

  /** Completes with whether the key existed. */
  private static CompletableFuture<Boolean> deleteOne(ApiRequest request, GateClient client) {
    Precondition condition = request.precondition();
    if (condition == Precondition.IMPOSSIBLE) {
      throw condition.failed();
    }
    // If the precondition requires the key to be absent, there is nothing to delete, so only check
    // whether it exists.
    String command = condition == Precondition.ABSENT ? "EXISTS" : "DEL";
    return client
        .call(write(request, words(command, request.key())))
        .thenApply(count -> {
          boolean existed = count.number() > 0;
          if (condition == (existed ? Precondition.ABSENT : Precondition.EXISTS)) {
            throw condition.failed();
          }
          return existed;
        });
  }

  static CompletableFuture<FullHttpResponse> getOrSetBatch(ApiRequest request, GateClient client) {
    return request.json("keys", "kvs").has("kvs")
        ? setBatch(request, client)
        : getBatch(request, client);
  }

  static CompletableFuture<FullHttpResponse> setBatch(ApiRequest request, GateClient client) {
    List<List<byte[]>> sets = new ArrayList<>();
    for (JsonElement element : batch(request, "kvs")) {
      JsonObject pair = ApiRequest.object(element, "key", "value");
      sets.add(setCommand(request, key(request, pair.get("key")), value(request, pair)));
    }
    List<byte[]> pairs = sets.stream().flatMap(set -> set.subList(1, 3).stream()).toList();
    CompletableFuture<?> written =
        request.text("ttl").isEmpty()
            ? client.call(write(request, command("MSET", pairs)))
            : transaction(request, client, sets);
    return written.thenApply(_ -> done(client, sets.size(), List.of()));
  }

  private static List<byte[]> setCommand(ApiRequest request, byte[] key, byte[] value) {
    long ttl = request.number("ttl", 1, TTL_SECONDS_MAX, 0);
    return ttl == 0 ? words("SET", key, value) : words("SET", key, value, "EX", ttl);
  }

  static CompletableFuture<FullHttpResponse> delete(ApiRequest request, GateClient client) {
    return deleteOne(request, client).thenApply(_ -> Responses.success("OK"));
  }

  static CompletableFuture<FullHttpResponse> deleteCounted(ApiRequest request, GateClient client) {
    boolean mustExist = mustExist(request);
    return deleteOne(request, client)
        .thenApply(existed -> {
          if (mustExist && !existed) {
            throw new ApiException(404, "Key not found");
          }
          return done(client, 1, List.of());
        });
  }

  static CompletableFuture<FullHttpResponse> deleteBatch(ApiRequest request, GateClient client) {
    List<byte[]> keys = keys(request);
    if (!mustExist(request)) {
      return client
          .call(write(request, command("DEL", keys)))
          .thenApply(_ -> done(client, keys.size(), List.of()));
    }
    // Build the messages first, because the request must not fail once keys have been deleted.
    List<String> messages = keys.stream().map(key -> notFound(request, key)).toList();
    return transaction(request, client, keys.stream().map(key -> words("DEL", key)).toList())
        .thenApply(deleted -> {
          List<String> errors = new ArrayList<>();
          for (int i = 0; i < keys.size(); i++) {
            if (deleted.get(i).number() == 0) {
              errors.add(messages.get(i));
            }
          }
          return done(client, keys.size() - errors.size(), errors);
        });
  }

  private static boolean mustExist(ApiRequest request) {
    return request.choice("error_on_not_exists", "true", "false").equals("true");
  }

  /**
   * Executes the commands in MULTI and EXEC. Each command is sent after the reply to the previous
   * one, so EXEC is never sent if a command is refused.
   */
  private static CompletableFuture<List<CommandReply>> transaction(
      ApiRequest request, GateClient client, List<List<byte[]>> commands) {
    List<byte[]> exec = write(request, words("EXEC"));
    CompletableFuture<CommandReply> queued = client.call(words("MULTI"));
    for (List<byte[]> command : commands) {
      queued = queued.thenCompose(_ -> client.call(command));
    }
    return queued
        .thenCompose(_ -> client.call(exec))
        .thenApply(replies -> replies.elements().stream().map(CommandReply::orThrow).toList());
  }

  /**
   * Returns the command after checking the request's consistency parameter. Every write is
   * committed by a majority, so levels that promise less or more are refused.
   */
  private static List<byte[]> write(ApiRequest request, List<byte[]> command) {
    var _ = request.choice("consistency", "strong", "quorum", "session");
    return command;
  }

  /** The read at the request's consistency level, if it names one. */
  static List<byte[]> atLevel(ApiRequest request, List<byte[]> command) {
    String level =
        request.choice("consistency", "strong", "quorum", "all", "session", "any", "one");
    if (level.isEmpty()) {
      return command;
    }
    // Requests share no session, and QUORUM gives all that SESSION promises.
    List<byte[]> all = words("CONSISTENCY", level.equals("session") ? "quorum" : level);
    all.addAll(command);
    return all;
  }

  static List<byte[]> command(String name, List<byte[]> arguments) {
    List<byte[]> all = words(name);
    all.addAll(arguments);
    return all;
  }

  private static JsonArray batch(ApiRequest request, String field) {
    if (request.json(field).get(field) instanceof JsonArray batch
        && !batch.isEmpty()
        && batch.size() <= KEYS_MAX) {
      return batch;
    }
    throw ApiRequest.invalidBody(field + " must be an array of 1 to " + KEYS_MAX + " elements");
  }

  private static List<byte[]> keys(ApiRequest request) {
    return batch(request, "keys").asList().stream().map(key -> key(request, key)).toList();
  }

  private static byte[] key(ApiRequest request, @Nullable JsonElement key) {
    String text = key == null ? "" : ApiRequest.string(key, "a key");
    return ApiRequest.requireKey(Encoding.ofKeys(request).decode(text));
  }

  private static byte[] value(ApiRequest request, JsonObject pair) {
    return Encoding.ofValues(request).decode(ApiRequest.string(pair.get("value"), "value"));
  }

  private static byte[] found(CommandReply value) {
    if (value.isNil()) {
      throw new ApiException(404, "Key not found");
    }
    return value.bytes();
  }

  private static String notFound(ApiRequest request, byte[] key) {
    return "Key not found: " + Encoding.ofKeys(request).encode(key);
  }

  private static JsonObject pair(ApiRequest request, byte[] key, byte[] value) {
    JsonObject pair = new JsonObject();
    pair.addProperty("key", Encoding.ofKeys(request).encode(key));
    pair.addProperty("value", Encoding.ofValues(request).encode(value));
    return pair;
  }

  private static FullHttpResponse done(GateClient client, int successes, List<String> errors) {
    return Responses.counted(client.map(), new JsonObject(), successes, errors);
  }
}
