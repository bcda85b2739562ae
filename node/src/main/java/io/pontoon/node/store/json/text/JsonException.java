package io.pontoon.node.store.json.text;

import org.jspecify.annotations.NullMarked;

/** Ends a JSON command before it has changed anything. The message is the error reply. */
@NullMarked
public final class JsonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public JsonException(String reply) {
    super(reply, null, false, false);
  }

  public String reply() {
    return String.valueOf(getMessage());
  }
}
