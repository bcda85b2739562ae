package io.pontoon.router.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.pontoon.common.topology.ClusterMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Builds responses in the forms of {@link Route.Form}. */
@NullMarked
final class Responses {
  private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();
  private static final AsciiString TYPE_OPTIONS = AsciiString.cached("x-content-type-options");
  private static final AsciiString NO_SNIFF = AsciiString.cached("nosniff");
  private static final int CODE_PARTIAL = 100;

  /** Headers are not validated, because no header value comes from a client. */
  private static final DefaultHttpHeadersFactory HEADERS =
      DefaultHttpHeadersFactory.headersFactory().withValidation(false);

  private Responses() {}

  static FullHttpResponse of(HttpResponseStatus status, CharSequence type, byte[] body) {
    return of(status, type, Unpooled.wrappedBuffer(body));
  }

  private static FullHttpResponse of(HttpResponseStatus status, CharSequence type, ByteBuf body) {
    HttpHeaders headers =
        HEADERS
            .newHeaders()
            .add(HttpHeaderNames.CONTENT_TYPE, type)
            .add(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
            .add(TYPE_OPTIONS, NO_SNIFF);
    return new DefaultFullHttpResponse(
        HttpVersion.HTTP_1_1, status, body, headers, EmptyHttpHeaders.INSTANCE);
  }

  static FullHttpResponse json(HttpResponseStatus status, JsonObject body) {
    JsonBody text = new JsonBody();
    GSON.toJson(body, text);
    return of(status, HttpHeaderValues.APPLICATION_JSON, text.toBuffer());
  }

  static FullHttpResponse success(String data) {
    return success(new JsonPrimitive(data));
  }

  static FullHttpResponse success(JsonElement data) {
    JsonObject body = new JsonObject();
    body.addProperty("success", true);
    body.add("data", data);
    return json(HttpResponseStatus.OK, body);
  }

  /**
   * Builds a response of {@link Route.Form#COUNTED} with the fields of {@code body}. If there are
   * errors, it reports a partial result.
   */
  static FullHttpResponse counted(
      ClusterMap map, JsonObject body, int successes, List<String> errors) {
    JsonObject header = new JsonObject();
    header.addProperty("cluster_id", Long.toHexString(map.clusterId()));
    header.addProperty("node_id", ClusterApi.SELF);
    header.addProperty("revision", map.epoch());
    header.addProperty("raft_term", 0); // each group has its own term
    body.add("header", header);
    addCounts(body, successes, errors);
    body.addProperty("code", errors.isEmpty() ? 0 : CODE_PARTIAL);
    body.addProperty("error", errors.isEmpty() ? "" : "some keys were not found");
    return json(
        errors.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.PARTIAL_CONTENT, body);
  }

  private static void addCounts(JsonObject body, int successes, List<String> errors) {
    JsonArray texts = new JsonArray();
    errors.forEach(texts::add);
    body.addProperty("success_count", successes);
    body.addProperty("error_count", errors.size());
    body.add("errors", texts);
  }

  static FullHttpResponse error(ApiException error, Route.Form form) {
    int status = error.status().code();
    JsonObject body = new JsonObject();
    body.addProperty("success", false);
    body.addProperty("error", error.error());
    if (error.detail() != null) {
      body.addProperty("detail", error.detail());
    }
    if (status == 504) {
      body.addProperty("outcome", "unknown");
    }
    if (form == Route.Form.COUNTED) {
      addCounts(body, 0, List.of(error.error()));
      body.addProperty("code", code(status));
    }
    FullHttpResponse response = json(error.status(), body);
    if (status == 401) {
      response
          .headers()
          .set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"pontoon\", charset=\"UTF-8\"");
    } else if (status == 429 || status == 503) {
      response.headers().set(HttpHeaderNames.RETRY_AFTER, 1);
    }
    return response;
  }

  /** Maps an HTTP status to a gRPC status code. */
  private static int code(int status) {
    return switch (status) {
      case 504 -> 2;
      case 404 -> 5;
      case 403 -> 7;
      case 429, 507 -> 8;
      case 503 -> 9;
      case 500 -> 13;
      case 401 -> 16;
      default -> 3;
    };
  }
}
