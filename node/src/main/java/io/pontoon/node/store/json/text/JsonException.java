package io.pontoon.node.store.json.text;

import org.jspecify.annotations.NullMarked;

/** Ends a JSON command before it has changed anything. The message is the error reply. */
@NullMarked
public final class JsonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private enum Kind {
    TOO_LARGE,
    INVALID_PATH,
    OTHER
  }

  private final Kind kind;

  public JsonException(String reply) {
    this(reply, Kind.OTHER);
  }

  private JsonException(String reply, Kind kind) {
    super(reply, null, false, false);
    this.kind = kind;
  }

  public static JsonException invalidPath(String reply) {
    return new JsonException(reply, Kind.INVALID_PATH);
  }

  /** Whether a path has a syntax error, as opposed to exceeding a limit. */
  public boolean isInvalidPath() {
    return kind == Kind.INVALID_PATH;
  }

  static JsonException tooLarge(String reply) {
    return new JsonException(reply, Kind.TOO_LARGE);
  }

  /** Whether the input may be valid, and only exceeds a limit on size or memory. */
  public boolean isTooLarge() {
    return kind == Kind.TOO_LARGE;
  }

  public String reply() {
    return String.valueOf(getMessage());
  }
}
