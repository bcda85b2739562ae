package io.pontoon.router.http;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code If-Match} and {@code If-None-Match} require of a key. Responses have no entity tags,
 * so only {@code *} matches. Responses have no modification dates either. RFC 9110 therefore
 * requires ignoring the conditional headers that compare dates.
 */
@NullMarked
enum Precondition {
  NONE(""),
  EXISTS("If-Match failed: the key does not exist; nothing was changed"),
  ABSENT("If-None-Match failed: the key exists; nothing was changed"),
  IMPOSSIBLE("the precondition cannot hold: keys have no entity tags; use If-Match: * alone");

  private final String failure;

  Precondition(String failure) {
    this.failure = failure;
  }

  static Precondition of(HttpHeaders headers) {
    String match = headers.get(HttpHeaderNames.IF_MATCH);
    boolean absent = headers.containsValue(HttpHeaderNames.IF_NONE_MATCH, "*", false);
    if (match == null) {
      return absent ? ABSENT : NONE;
    }
    return match.strip().equals("*") && !absent ? EXISTS : IMPOSSIBLE;
  }

  ApiException failed() {
    return new ApiException(412, failure);
  }

  /** Applies this precondition to the response of a read that has found its resource. */
  FullHttpResponse afterRead(FullHttpResponse found) {
    return switch (this) {
      case NONE, EXISTS -> found;
      case ABSENT -> found.setStatus(HttpResponseStatus.NOT_MODIFIED);
      case IMPOSSIBLE -> throw failed();
    };
  }
}
