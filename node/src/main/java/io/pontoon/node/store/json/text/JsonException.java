package io.pontoon.node.store.json.text;

import org.jspecify.annotations.NullMarked;

/** Ends a JSON command before it has changed anything. The message is the error reply. */
@NullMarked
public final class JsonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isTooLarge;

  public JsonException(String reply) {
    this(reply, false);
  }

  private JsonException(String reply, boolean isTooLarge) {
    super(reply, null, false, false);
    this.isTooLarge = isTooLarge;
  }

  static JsonException tooLarge(String reply) {
    return new JsonException(reply, true);
  }

  /** Whether the input may be valid, and only exceeds a limit on size or memory. */
  public boolean isTooLarge() {
    return isTooLarge;
  }

  public String reply() {
    return String.valueOf(getMessage());
  }
}
