package io.pontoon.ops.objectstore;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A failed call to an object store. The message names the object, the cause and the remedy. */
@NullMarked
public final class StoreException extends IOException {
  private static final long serialVersionUID = 1;

  /** What went wrong, which tells a caller whether to try again. */
  public enum Kind {
    /** The store works, and has no such object. */
    MISSING,
    /** The credentials are absent or wrong, or lack a right. */
    DENIED,
    /** The store is down, slow or overloaded. */
    UNAVAILABLE,
    /** The store has stayed unavailable although the call was repeated for minutes. */
    OUTAGE,
    /** The store's disk or quota is exhausted. */
    FULL,
    /** The request cannot succeed as it is: for example, the bucket does not exist. */
    INVALID
  }

  private final Kind kind;

  public StoreException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  static StoreException missing(String url, @Nullable Throwable cause) {
    return new StoreException(
        Kind.MISSING,
        url
            + " is missing; check the URL, or bring the object back from a copy or an older"
            + " version",
        cause);
  }

  static StoreException tooLarge(String url) {
    return new StoreException(
        Kind.INVALID,
        url + " is larger than any object of an archive; move it out of the archive's prefix",
        null);
  }
}
