package io.pontoon.ops.objectstore;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** An object that cannot be opened. The message names the object, the cause and the remedy. */
@NullMarked
public final class SealException extends IOException {
  private static final long serialVersionUID = 1;

  /** Why the object cannot be opened. */
  public enum Kind {
    /**
     * None of the given keys encrypted the object, or a key was given and the object is not
     * encrypted.
     */
    WRONG_KEY,
    /** The object's bytes have changed since it was written. */
    DAMAGED,
    /** Another program wrote the object, or it was written under another name. */
    FOREIGN,
    /** A later release wrote the object in a format that this release does not know. */
    NEWER
  }

  private final Kind kind;

  public SealException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  static SealException damaged(String name, String reason) {
    return new SealException(
        Kind.DAMAGED,
        "the object %s is damaged: %s; replace it with a copy or an older version, or restore a point that does not need it"
            .formatted(name, reason));
  }
}
