package io.pontoon.ops.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Translates the commands of the one-shot verbs into requests to a router's REST API. */
@NullMarked
public final class RestSession implements CommandTarget, AutoCloseable {
  private static final String BYTES = "application/octet-stream";
  private static final Reply NIL = new Reply('$', null, null);

  private final Endpoint server;
  private final Duration timeout;
  private final HttpClient client;

  public RestSession(Endpoint server, int timeoutMillis) {
    this.server = server;
    timeout = Duration.ofMillis(timeoutMillis);
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
    if (server.access().tls() != null) {
      builder.sslContext(server.access().tls().context());
    }
    client = builder.build();
  }

  @Override
  public Reply call(List<String> command) throws StartupException {
    List<String> words = command.subList(1, command.size());
    return switch (command.getFirst()) {
      case "SET" -> set(words);
      case "GET" -> get(words);
      case "DEL" -> delete(words);
      case "SCAN" -> scan(words.getFirst(), words.get(2));
      case "LEADER" -> leader(words);
      default -> throw needsRedisPort(command.getFirst());
    };
  }

  /** The error for something that the REST API does not offer. */
  public static StartupException needsRedisPort(String what) {
    return new StartupException(
        what + " is not available over HTTP; name the router's Redis port with --server");
  }

  private Reply set(List<String> words) throws StartupException {
    String query = "";
    String condition = "";
    for (int i = 2; i < words.size(); i++) {
      String option = words.get(i).toUpperCase(Locale.ROOT);
      if (option.equals("EX") && i + 1 < words.size() && query.isEmpty()) {
        query = "&ttl=" + encoded(words.get(++i));
      } else if ((option.equals("NX") || option.equals("XX")) && condition.isEmpty()) {
        condition = option.equals("NX") ? "If-None-Match" : "If-Match";
      } else {
        throw needsRedisPort("set with options other than EX, NX and XX");
      }
    }
    HttpRequest.Builder request =
        request("key?name=" + encoded(words.getFirst()) + query)
            .header("Content-Type", BYTES)
            .PUT(HttpRequest.BodyPublishers.ofString(words.get(1), ISO_8859_1));
    return send(condition.isEmpty() ? request : request.header(condition, "*"), 412).statusCode()
            == 412
        ? NIL
        : new Reply('+', "OK", null);
  }

  private Reply get(List<String> words) throws StartupException {
    String level =
        words.size() == 1 ? "" : "&consistency=" + encoded(words.get(1).toLowerCase(Locale.ROOT));
    HttpResponse<byte[]> response =
        send(request("key?name=" + encoded(words.getFirst()) + level).header("Accept", BYTES), 404);
    return isMissingKey(response) ? NIL : Reply.of('$', response.body());
  }

  private Reply delete(List<String> keys) throws StartupException {
    JsonArray names = new JsonArray();
    keys.forEach(key -> names.add(Base64.getEncoder().encodeToString(key.getBytes(ISO_8859_1))));
    HttpResponse<byte[]> response =
        send(
            request("batch/delete?key_encoding=base64&error_on_not_exists=true")
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        ReplyJson.object("keys", names).toString())),
            404);
    return new Reply(
        ':', isMissingKey(response) ? "0" : field(response, "success_count").getAsString(), null);
  }

  /**
   * Lists keys. {@code pattern} is an escaped prefix followed by a star. The API lists only string
   * keys.
   */
  private Reply scan(String cursor, String pattern) throws StartupException {
    String prefix = pattern.substring(0, pattern.length() - 1).replaceAll("(?s)\\\\(.)", "$1");
    String next = cursor.equals("0") ? "" : "&cursor=" + encoded(cursor);
    JsonObject page =
        data(
            "scan?limit=1000&encoding=base64&key_encoding=base64&prefix=" + encoded(prefix) + next);
    List<Reply> keys =
        page.getAsJsonObject("items").keySet().stream()
            .map(key -> Reply.of('$', Base64.getDecoder().decode(key)))
            .toList();
    Reply end = new Reply('$', page.has("cursor") ? page.get("cursor").getAsString() : "0", null);
    return new Reply('*', null, List.of(end, new Reply('*', null, keys)));
  }

  private Reply leader(List<String> group) throws StartupException {
    String query = group.isEmpty() ? "" : "?group=" + encoded(group.getFirst());
    return Reply.of(
        '$', data("cluster/leader" + query).get("leader").getAsString().getBytes(UTF_8));
  }

  /** The cluster's status, with its members. */
  JsonObject status() throws StartupException {
    JsonObject status = data("cluster/status");
    status.add("members", field(send(request("cluster/members"), 200), "members"));
    return status;
  }

  private JsonObject data(String path) throws StartupException {
    return field(send(request(path), 200), "data").getAsJsonObject();
  }

  private static String encoded(String word) {
    return URLEncoder.encode(word, ISO_8859_1).replace("+", "%20");
  }

  private HttpRequest.Builder request(String path) {
    Access access = server.access();
    String scheme = access.tls() == null ? "http://" : "https://";
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + server.place() + "/api/v1/" + path))
            .timeout(timeout);
    if (access.password() != null) {
      String login = Objects.requireNonNullElse(access.user(), "default") + ":" + access.password();
      request.header(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }
    return request;
  }

  /** Sends a request, and throws unless its HTTP status is a success or {@code expected}. */
  private HttpResponse<byte[]> send(HttpRequest.Builder builder, int expected)
      throws StartupException {
    HttpRequest request = builder.build();
    try {
      HttpResponse<byte[]> response = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
      if (response.statusCode() / 100 != 2 && response.statusCode() != expected) {
        throw refused(response);
      }
      return response;
    } catch (ConnectException e) {
      throw new StartupException(
          "cannot connect to " + server.place() + "; is that a router's http.port?", e);
    } catch (IOException e) {
      String doubt = request.method().equals("GET") ? "" : " (the command may have been executed)";
      throw new StartupException(
          "no HTTP response from " + server.place() + ": " + e.getMessage() + doubt, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartupException("interrupted", e);
    }
  }

  /** Whether a 404 means a missing key. A server without the API also answers 404. */
  private boolean isMissingKey(HttpResponse<byte[]> response) throws StartupException {
    if (response.statusCode() == 404
        && !field(response, "error").getAsString().startsWith("Key not found")) {
      throw refused(response);
    }
    return response.statusCode() == 404;
  }

  private StartupException refused(HttpResponse<byte[]> response) throws StartupException {
    Reply error = Reply.of('-', field(response, "error").getAsString().getBytes(UTF_8));
    return new StartupException("HTTP " + response.statusCode() + ": " + ReplyText.error(error));
  }

  private JsonElement field(HttpResponse<byte[]> response, String name) throws StartupException {
    JsonElement body;
    try {
      body = JsonParser.parseString(new String(response.body(), UTF_8));
    } catch (JsonParseException notJson) {
      body = new JsonObject();
    }
    if (body instanceof JsonObject object && object.has(name)) {
      return object.get(name);
    }
    throw new StartupException(
        server.place()
            + " answers HTTP "
            + response.statusCode()
            + ", but not as Pontoon's REST API; name a router's http.port");
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
