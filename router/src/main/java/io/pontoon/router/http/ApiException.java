package io.pontoon.router.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.pontoon.router.cluster.reply.Failure;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Ends a request with an error response. With any status but 504, nothing was changed. */
@NullMarked
final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int SHOWN_MAX = 100;

  private final int status;
  private final String error;
  private final @Nullable String detail;

  ApiException(int status, String error) {
    this(status, error, null);
  }

  /**
   * {@code detail} gives the cause and the remedy where the API prescribes the text of {@code
   * error}.
   */
  ApiException(int status, String error, @Nullable String detail) {
    super(error, null, false, false);
    this.status = status;
    this.error = error;
    this.detail = detail;
  }

  /** Translates the error reply of a command. */
  static ApiException ofReply(String text) {
    int status =
        switch (Failure.of(text).kind()) {
          case INDETERMINATE -> 504;
          case BUSY, OUT_OF_ROOM, CLUSTERDOWN, TRYAGAIN, SLOTS_MOVED -> 503;
          case OOM, MISCONF -> 507;
          case WRONGPASS -> 401;
          case WRONGTYPE -> 409;
          case TOO_LARGE, NEEDS_OTHER_KEYS -> 413;
          case ERR -> text.startsWith("ERR max number of clients") ? 429 : 400;
          case NOSESSION, OTHER -> statusOfOther(text);
        };
    return status == 401 && text.startsWith("NOAUTH")
        ? new ApiException(status, text, "send a user and password by Basic authentication")
        : new ApiException(status, text);
  }

  private static int statusOfOther(String text) {
    int reason = text.indexOf("because of: ");
    return switch (text.split(" ", 2)[0]) {
      case "NOAUTH" -> 401;
      case "NOPERM", "DENIED" -> 403;
      case "RATELIMITED" -> 429;
      case "LOADING", "TIMEOUT" -> 503;
      case "EXECABORT" ->
          reason < 0 ? 400 : ofReply(text.substring(reason + "because of: ".length())).status;
      default -> 500;
    };
  }

  /** Returns the ApiException that failed a future, and rethrows any other exception. */
  static ApiException causeOf(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (cause instanceof ApiException known) {
      return known;
    }
    throw new CompletionException(cause);
  }

  /** Quotes a client's input for a message. */
  static String quoted(String input) {
    return "'" + (input.length() > SHOWN_MAX ? input.substring(0, SHOWN_MAX) + "…" : input) + "'";
  }

  HttpResponseStatus status() {
    return HttpResponseStatus.valueOf(status);
  }

  String error() {
    return error;
  }

  @Nullable String detail() {
    return detail;
  }
}
